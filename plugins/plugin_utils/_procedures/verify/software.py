# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warn of daemons that run with replaced files, and of repository keys that expire. There is a line only if there is something to do."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_keys import RENEWAL
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import BELOW, Check, Evidence, _is_member, _listed, _together

KEY_INPUTS = {"kubernetes": "cluster_repository_key_url", "containerd": "cluster_containerd_repository_key_url"}


def _warning(name: str, rows: list[str]) -> Iterator[Check]:
    if rows:
        yield Check(name, True, "".join(f"{BELOW}{row}" for row in rows), warning=True)


def _daemons(evidence: Evidence) -> Iterator[Check]:
    outdated = {host: found["outdated_daemons"] for host, found in evidence.found.items() if found.get("outdated_daemons")}
    # `reboot` visits members alone.
    members = [host for host in outdated if _is_member(evidence.found[host])]
    others = [host for host in outdated if host not in members]
    rows = _together((host, f"{unit} runs with an old {_listed(files)}") for host, units in outdated.items() for unit, files in units.items())
    rows += [f"run quorum.kubeadm.reboot, which drains and reboots {_listed(members)} in turn"] if members else []
    rows += [f"reboot {_listed(others)} yourself, one at a time: quorum.kubeadm.reboot visits only nodes of the cluster"] if others else []
    yield from _warning("Daemons run with the installed programs and libraries", rows)


def _repository_keys(evidence: Evidence) -> Iterator[Check]:
    keys = [(host, key) for host, found in evidence.found.items() for key in found.get("expiring_keys", [])]
    rows = _together((host, f"the key of {key['repository']} {'expired' if key['expired'] else 'expires'} on {key['expires']}") for host, key in keys)
    inputs = " or ".join(dict.fromkeys(KEY_INPUTS[key["repository"]] for _host, key in keys))
    rows += [f"run quorum.kubeadm.site, which fetches it again; if the repository has no newer key, write where one is into {inputs}"] if keys else []
    yield from _warning(f"No repository key expires within {RENEWAL // 86400} days", rows)
