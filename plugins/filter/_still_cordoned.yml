---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: _still_cordoned
  short_description: Internal. Select the hosts that an earlier run left cordoned
  author: Quorum contributors (@quorum)
  description:
    - Returns the hosts whose nodes an earlier procedure left cordoned, and on which this run has not begun to work.
  options:
    _input:
      description: The C(visits) of the plan.
      type: dict
      required: true
    hostvars:
      description: The variables of all hosts, O(ignore:hostvars).
      type: dict
      required: true
    nodes:
      description: The C(nodes) that M(quorum.kubeadm.cluster_info) returned at the start of the run.
      type: list
      elements: dict
      required: true

EXAMPLES: |
  # See playbooks/end.yml.
