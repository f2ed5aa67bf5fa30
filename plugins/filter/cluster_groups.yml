---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: cluster_groups
  short_description: List the cluster's groups that have hosts
  version_added: 0.25.0
  author: Quorum contributors (@quorum)
  description:
    - Internal to this collection's playbooks and roles.
    - For C(hosts) of a play. Ansible warns of a host pattern with a group that does not exist.
  positional: names
  options:
    _input:
      description: The groups of the inventory, O(ignore:groups).
      type: dict
      required: true
    names:
      description: The groups to choose from.
      type: list
      elements: str
      default: [control_planes, workers, proxies]

EXAMPLES: |
  - name: Work on the nodes
    hosts: "{{ groups | default({}) | quorum.kubeadm.cluster_groups(['control_planes', 'workers']) }}"

RETURN:
  _value:
    description: The names of the groups.
    type: list
    elements: str
