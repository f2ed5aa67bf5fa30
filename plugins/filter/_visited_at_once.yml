---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _visited_at_once
  short_description: Internal. Return how many workers are maintained at the same time
  author: Quorum contributors (@quorum)
  description:
    - For the C(serial) of a play, which sees no variable of a host by itself.
  options:
    _input:
      description: The variables of all hosts, O(ignore:hostvars). Those of the run have what C(_waves:order) returned as C(walk).
      type: dict
      required: true

EXAMPLES: |
  # See playbooks/tasks/upgrade/one_version.yml.
