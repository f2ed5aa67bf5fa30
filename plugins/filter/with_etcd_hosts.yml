---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: with_etcd_hosts
  short_description: Add the dedicated etcd hosts to the hosts of a play
  version_added: 0.6.0
  author: Quorum contributors (@quorum)
  description:
    - Internal to this collection's playbooks and roles.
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

EXAMPLES: |
  - name: Prepare the hosts that run a kubelet
    hosts: "{{ hostvars | default({}) | quorum.kubeadm.with_etcd_hosts('control_planes:workers') }}"

RETURN:
  _value:
    description: The pattern, and the names of those hosts.
    type: list
    elements: str
