---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: visited_at_once
  short_description: Return how many workers are maintained at the same time
  version_added: 0.2.0
  author: Quorum contributors (@quorum)
  description:
    - Internal to this collection's playbooks and roles.
    - For the C(serial) of a play, which sees no variable of a host by itself.
  options:
    _input:
      description: The variables of all hosts, O(ignore:hostvars). Those of the run have what C(_waves:order) returned as C(walk).
      type: dict
      required: true

EXAMPLES: |
  - name: Reboot workers
    hosts: "{{ groups.visited_workers | default([]) }}"
    serial: "{{ hostvars | default({}) | quorum.kubeadm.visited_at_once }}"

RETURN:
  _value:
    description: The number, or 1 if no node is visited.
    type: int
