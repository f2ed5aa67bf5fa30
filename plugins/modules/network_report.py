#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report what hosts cannot reach, once for all of them."""

from __future__ import annotations

DOCUMENTATION = r"""
module: network_report
short_description: Report the failed network tests of all hosts
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Reads the registered results of M(quorum.kubeadm.closed_ports), M(quorum.kubeadm.vrrp_probe) and M(quorum.kubeadm.repository_probe) from the hosts of the
    play, and reports one line for each blocked port, protocol or repository.
  - Runs on the controller. Use it with C(run_once).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  variables:
    description: The names under which the results are registered.
    type: list
    elements: str
    required: true
  on_failure:
    description: Whether the task fails or warns if something is blocked.
    type: str
    choices: [fail, warn]
    default: fail
"""

EXAMPLES = r"""
- name: Report the closed ports
  quorum.kubeadm.network_report:
    variables: [tested_ports]
  run_once: true
"""

RETURN = r"""
lines:
  description: One line for each thing that is blocked.
  returned: success
  type: list
  elements: str
  sample: ["cp2 port 6443 (the API server): no answer, from w1 and w2; open it in the firewalls on and between these hosts"]
"""
