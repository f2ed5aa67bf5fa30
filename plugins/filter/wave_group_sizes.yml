---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: wave_group_sizes
  short_description: Return the sizes of the groups from which waves are chosen
  version_added: 0.16.0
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
    serial: "{{ hostvars | default({}) | quorum.kubeadm.wave_group_sizes }}"

RETURN:
  _value:
    description: The numbers of workers. There is at least one number.
    type: list
    elements: int
