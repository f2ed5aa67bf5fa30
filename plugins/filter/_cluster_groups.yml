---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _cluster_groups
  short_description: Internal. List the cluster's groups that have hosts
  author: Quorum contributors (@quorum)
  description:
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
  # See playbooks/change_endpoint.yml.
