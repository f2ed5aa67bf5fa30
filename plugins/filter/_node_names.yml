---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _node_names
  short_description: Internal. Return the names of the Nodes of hosts
  author: Quorum contributors (@quorum)
  description:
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
  # See playbooks/tasks/nodes/facts_and_plan.yml.
