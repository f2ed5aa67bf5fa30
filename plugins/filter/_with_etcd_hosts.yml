---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _with_etcd_hosts
  short_description: Internal. Add the dedicated etcd hosts to the hosts of a play
  author: Quorum contributors (@quorum)
  description:
    - A pattern cannot name the group C(etcd), which most inventories lack and some have for another purpose.
  options:
    _input:
      description: The variables of all hosts, O(ignore:hostvars). Those of the run have what C(_plan:make) returned as C(planned).
      type: dict
      required: true
    pattern:
      description: The other hosts of the play.
      type: str
      default: control_planes:workers:proxies
    always:
      description: Whether to return them also in a stage of C(apply) that is not due.
      type: bool
      default: false

EXAMPLES: |
  # See playbooks/begin.yml.
