---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _wave_group_sizes
  short_description: Internal. Return the sizes of the groups from which waves are chosen
  author: Quorum contributors (@quorum)
  description:
    - For the C(serial) of a play, which sees no variable of a host by itself.
  options:
    _input:
      description: The variables of all hosts, O(ignore:hostvars). Those of the run have what C(_waves:order) returned as C(walk).
      type: dict
      required: true

EXAMPLES: |
  # See playbooks/visits.yml.
