---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _hosts_in_scope
  short_description: Internal. Return the hosts that need the work of a play
  author: Quorum contributors (@quorum)
  description: A host that matches the inventory is left out.
  options:
    _input:
      description: The variables of all hosts, O(ignore:hostvars). Those of the run have what C(_plan:scope) returned as C(__site_scope).
      type: dict
      required: true
    play:
      description: One of the lists that it returns.
      type: str
      required: true

EXAMPLES: |
  # See playbooks/restore.yml.
