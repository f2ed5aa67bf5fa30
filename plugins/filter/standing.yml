---
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: standing
  short_description: Select the hosts on which a procedure has not failed
  version_added: 0.2.0
  author: Quorum contributors (@quorum)
  description:
    - Internal to this collection's playbooks and roles.
    - Of some hosts those of which no visit has failed (see P(quorum.kubeadm.failed_visits#filter)), in the order given, for something to be asked. All of
      them where none is left.
  options:
    _input:
      description: Names of hosts.
      type: list
      elements: str
      required: true
    hostvars:
      description: The variables of all hosts, O(ignore:hostvars).
      type: dict
      required: true

EXAMPLES: |
  - name: Release the Lease
    quorum.kubeadm._procedure_lease:
      state: free
      run: "{{ plan.lease.run }}"
      procedure: reboot
    delegate_to: "{{ plan.order.control_planes | quorum.kubeadm.standing(hostvars) | first }}"

RETURN:
  _value:
    description: The hosts.
    type: list
    elements: str
