---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: failed_visits
  short_description: List the nodes on which a procedure failed
  version_added: 0.2.0
  author: Quorum contributors (@quorum)
  description:
    - Internal to this collection's playbooks and roles.
    - Of the nodes that a procedure visits, those whose visit has begun and failed, or was not seen to come to its end, each with the reason.
    - A gate that has failed has a line too. So has a stop by C(stop_after) or C(stop_before), except with O(at_end).
    - A visit leaves the facts C(visit_began), C(visit_stage), C(visit_failed) and C(visit_ended).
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
    at_end:
      description: Whether all visits are over. If none has failed, those that never began are then reported.
      type: bool
      default: false

EXAMPLES: |
  - name: Visit the next node only when all is well
    ansible.builtin.include_tasks: tasks/maintenance/visit.yml
    when: walk.visits.nodes | quorum.kubeadm.failed_visits(hostvars) | length == 0

RETURN:
  _value:
    description: A line for each of them.
    type: list
    elements: str
