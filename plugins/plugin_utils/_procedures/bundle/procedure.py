# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `bundle`: fetch everything that an inventory needs, without contacting a host."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_warnings import check_variables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_checks import check_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.checks import (
    OVERWRITE,
    PUSH,
    REFRESH,
    VERIFY_IMAGE,
    check_controller,
    check_path,
    check_wishes,
)

BUNDLE = Procedure(
    name="bundle",
    playbook="quorum.kubeadm.bundle",
    aspects=frozenset(),
    needs_hosts=False,
    words=(PUSH, OVERWRITE, REFRESH, VERIFY_IMAGE),
    switches=(OVERWRITE, REFRESH),
    # Inventories have had variables such as bundle_dir before this procedure.
    owns_prefix=False,
    checks=(check_variables, check_words, check_wishes, check_path, check_controller),
)
