---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _failed_visits
  short_description: Internal. List the nodes on which a procedure failed
  author: Quorum contributors (@quorum)
  description:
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
  # See playbooks/change_endpoint.yml.
