---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _unless_skipped
  short_description: Internal. Give a play no hosts in a stage of apply that is not due
  author: Quorum contributors (@quorum)
  description:
    - The other filters that choose the hosts of a play do this themselves.
  options:
    _input:
      description: The host patterns of the play.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of all hosts.
      type: dict
      required: true

EXAMPLES: |
  # See playbooks/change_endpoint.yml.
