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

# Follows the option `fault`.
REPEATED = """\
    required: true
  repeat:
    description: Which round of it this is.
    type: int
    default: 1
"""


class ModuleDocFragment:
    """The option `fault` alone, and the options that name a round."""

    # Set below, as ansible-test reads plain texts alone.
    DOCUMENTATION = ROUND = ""


ModuleDocFragment.DOCUMENTATION = OPTIONS % ", ".join(FAULTS)
ModuleDocFragment.ROUND = ModuleDocFragment.DOCUMENTATION + REPEATED
