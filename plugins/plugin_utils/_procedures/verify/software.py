# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warn of an upgrade on trial, of outdated daemons, and of repository keys that expire. There is a line only if there is something to do."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_keys import KEY_INPUTS, RENEWAL
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Check, Evidence, _is_member, _listed, _rows, _together
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.trial_state import trial_of


def _warning(name: str, rows: list[str]) -> Iterator[Check]:
    if rows:
        yield Check(name, True, _rows(*rows), warning=True)


def _trial(evidence: Evidence) -> Iterator[Check]:
    trial = trial_of(evidence.found)
    yield from _warning("An upgrade is on trial", re.split("[:;] ", str(trial)) if trial else [])


def _daemons(evidence: Evidence) -> Iterator[Check]:
    outdated = {host: found["outdated_daemons"] for host, found in evidence.found.items() if found.get("outdated_daemons")}
    # `reboot` visits members alone.
    members = [host for host in outdated if _is_member(evidence.found[host])]
    others = [host for host in outdated if host not in members]
    rows = _together((host, f"{unit} runs with an old {_listed(files)}") for host, units in outdated.items() for unit, files in units.items())
    rows += [f"run `ansible-playbook quorum.kubeadm.reboot`, which drains and reboots {_listed(members)} in turn"] if members else []
    rows += [f"reboot {_listed(others)} yourself, one at a time: quorum.kubeadm.reboot visits only nodes of the cluster"] if others else []
    yield from _warning("Daemons run with the installed programs and libraries", rows)


def _containerd_advice(evidence: Evidence, host: str, package: str, version: str) -> str:
    """`upgrade` compares upstream's versions, so it does not see a distribution's fix to the installed one."""
    upstream = re.sub(r"^\d+:|[-~+].*", "", version)
    if upstream != evidence.found[host]["containerd"]["version"]:
        return f"write {upstream} into cluster_containerd_version and run `ansible-playbook quorum.kubeadm.upgrade`, which drains one node at a time"
    deb = evidence.found[host]["system"]["packages"] == "deb"
    command = f"apt-get install --allow-change-held-packages {package} && apt-mark hold {package}" if deb else f"dnf upgrade --disableexcludes=all {package}"
    return f"no playbook installs a new revision of the same containerd: drain one node at a time, run `{command}` on it, and uncordon it"


def _updates(evidence: Evidence) -> Iterator[Check]:
    # The owner's own runtime is the owner's to update.
    unmanaged = [host for host, node in evidence.plan["nodes"].items() if node.get("inputs", {}).get("container_runtime") == "existing"]
    every = [(host, package, version) for host, found in evidence.found.items() for package, version in found.get("pending_updates", {}).items()]
    of_proxies = [update for update in every if not update[1].startswith("containerd")]
    of_containerd = [update for update in every if update not in of_proxies and update[0] not in unmanaged]
    proxies = list(dict.fromkeys(host for host, _package, _version in of_proxies))
    others = [host for host in proxies if not _is_member(evidence.found[host])]
    rows = _together((host, f"{package} {version} is available") for host, package, version in of_proxies)
    rows += ["run `ansible-playbook quorum.kubeadm.reboot -e reboot_update=yes`, which drains and updates the nodes in turn"] if proxies != others else []
    rows += [f"update {_listed(others)} yourself, one at a time: quorum.kubeadm.reboot visits only nodes of the cluster"] if others else []
    rows += _together((host, f"{package} {version} is available") for host, package, version in of_containerd)
    rows += dict.fromkeys(_containerd_advice(evidence, *update) for update in of_containerd)
    yield from _warning("Daemons that are exempt from automatic updates are up to date", rows)


def _repository_keys(evidence: Evidence) -> Iterator[Check]:
    keys = [(host, key) for host, found in evidence.found.items() for key in found.get("expiring_keys", [])]
    rows = _together((host, f"the key of {key['repository']} {'expired' if key['expired'] else 'expires'} on {key['expires']}") for host, key in keys)
    inputs = " or ".join(dict.fromkeys(KEY_INPUTS[key["repository"]] for _host, key in keys))
    rows += [f"{evidence.run_apply}, which fetches it again; if the repository has no newer key, write the location of one into {inputs}"] if keys else []
    yield from _warning(f"No repository key expires within {RENEWAL // 86400} days", rows)
