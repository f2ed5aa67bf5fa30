---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: node_names
  short_description: Return the names of the Nodes of hosts
  version_added: 0.14.0
  author: Quorum contributors (@quorum)
  description:
    - Internal to this collection's playbooks and roles.
    - Reads the results of C(_plan:look) that are registered as C(found).
  options:
    _input:
      description: Names of hosts.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of all hosts, O(ignore:hostvars).
      type: dict
      required: true
    elsewhere:
      description: Results of C(_plan:look) for hosts beyond the play, from a loop over their names.
      type: list
      elements: dict
      default: []

EXAMPLES: |
  - name: Gather facts about the running cluster
    quorum.kubeadm.cluster_info:
      drain_facts: true
      drained_nodes: "{{ ansible_play_hosts | quorum.kubeadm.node_names(hostvars) }}"
    delegate_to: cp1
    run_once: true

RETURN:
  _value:
    description: The names; none at all if a member of the cluster does not know its own.
    type: list
    elements: str
