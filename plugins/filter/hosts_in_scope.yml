---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: hosts_in_scope
  short_description: Return the hosts that need the work of a play
  version_added: 0.7.0
  author: Quorum contributors (@quorum)
  description:
    - Internal to this collection's playbooks and roles.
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
  - name: Prepare the nodes
    hosts: "{{ hostvars | default({}) | quorum.kubeadm.hosts_in_scope('nodes') }}"

RETURN:
  _value:
    description: The hosts; none if the run has ended earlier.
    type: list
    elements: str
