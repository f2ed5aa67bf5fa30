---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _planned_hosts
  short_description: Internal. Select the hosts of a play from the plan
  author: Quorum contributors (@quorum)
  description:
    - For the C(hosts) of a play, which sees no variable of a host by itself. A play without hosts costs nothing, where each task that is skipped costs every
      host some time and a line.
  options:
    _input:
      description: The variables of all hosts, O(ignore:hostvars). Those of the run have what C(_plan:make) returned as C(planned).
      type: dict
      required: true
    fields:
      description: Fields of the plan that name hosts, one after the other.
      type: list
      elements: str
      required: true

EXAMPLES: |
  # See playbooks/restore.yml.
