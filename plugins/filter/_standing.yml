---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _standing
  short_description: Internal. Select the hosts on which a procedure has not failed
  author: Quorum contributors (@quorum)
  description:
    - Of some hosts those of which no visit has failed (see C(_failed_visits)), in the order given, for something to be asked. All of
      them where none is left.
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

EXAMPLES: |
  # See playbooks/end.yml.
