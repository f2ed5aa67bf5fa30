# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether pods get the cluster's CA with its issuers."""

from __future__ import annotations

from pathlib import PurePosixPath

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import CHAIN, CLUSTER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import authorities_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.own_authorities import own_authorities
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def root_ca_file(situation: Situation) -> str | None:
    """The controller manager's flag; None for kubeadm's default. An existing cluster decides by what it has, so that the input may be removed."""
    path = f"{situation.certificates_dir}/{PurePosixPath(CHAIN).name}"
    if situation.is_new:
        own = own_authorities(situation.inputs.certificate_authorities).get(CLUSTER)
        return path if own and own.issuers else None
    found = [authorities_of(host.found) for host in situation.control_planes if host.state == "control_plane" or situation.request.restoration]
    # A cluster that was built by hand may have a file of this name that nothing reads.
    if any(one["chain"] and (not situation.inputs.kubeadm_defaults or one["rotation"] or one["retired"]) for one in found):
        return path
    # The file may be lost, or its hosts unreachable.
    living = situation.request.cluster
    stored = " ".join((living["documents"]["cluster"] or "").split()) if living else ""
    return path if f"name: root-ca-file value: {path} " in f"{stored} " else None
