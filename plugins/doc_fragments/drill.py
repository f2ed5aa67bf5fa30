# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the modules of the drill say alike: the faults there are, out of their table."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS

OPTIONS = """
options:
  fault:
    description: What is broken; C(docs/operations/drill.md) describes each.
    type: str
    choices: [%s]
"""


class ModuleDocFragment:
    """The option `fault` alone, and those of a client of the endpoint."""

    # Set below, as ansible-test reads plain texts alone.
    DOCUMENTATION = ""

    CLIENT = r"""
options:
  state:
    description: Whether the client runs.
    type: str
    choices: [present, absent]
    default: present
  address:
    description: The endpoint's address, or a name that resolves to it.
    type: str
  port:
    description: The endpoint's port.
    type: int
  server_name:
    description: The endpoint's name, against which certificates are verified.
    type: str
  ca_certificate:
    description: The cluster's CA certificate, in PEM format.
    type: str
  token:
    description: A token that may manage ConfigMaps in O(namespace), such as the one from C(_drill_access).
    type: str
  namespace:
    description: The namespace for the client's ConfigMaps.
    type: str
    default: quorum-drill
  labels:
    description: Further labels for the client's ConfigMaps.
    type: dict
    default: {}
    version_added: 0.14.0
"""


ModuleDocFragment.DOCUMENTATION = OPTIONS % ", ".join(FAULTS)
