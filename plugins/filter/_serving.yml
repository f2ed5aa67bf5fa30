---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _serving
  short_description: Internal. Select the hosts whose API server is ready
  author: Quorum contributors (@quorum)
  description:
    - Selects the hosts whose API server was ready when C(_plan:look) ran, in the order given.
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
    facts_variable:
      description: The variable that the result of C(_plan:look) was registered as.
      type: str
      default: found
    elsewhere:
      description: Results of C(_plan:look) for hosts beyond the play, from a loop over their names.
      type: list
      elements: dict
      default: []

EXAMPLES: |
  # See playbooks/adopt.yml.
