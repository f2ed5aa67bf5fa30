# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedy for the alarm NOSPACE. The alarm is cleared last, so a run that was killed is simply repeated."""

from __future__ import annotations

import base64
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_MANIFEST
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import ETCD, NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import database, member, pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files.settings import with_flags

# Above this share of the quota, the alarm would be back at once.
FULL = 0.95
NEARLY_FULL = 0.8
QUOTA = "quota-backend-bytes"
# Seconds for a member that has just restarted.
OTHERS = 60
PROOF = {"key": base64.b64encode(b"/quorum.kubeadm/write-test").decode()}


def make_room(own: member.Local, root: Path, timeout: float) -> str | None:
    """Compact, defragment the members that answer, clear the alarm and write. Raise Refused if live data fills etcd; return a warning if it nearly does."""
    ask, patiently = etcd.asker(root, 10), etcd.patient(etcd.asker(root, timeout))
    # The defragmentation that a killed run has asked for goes on.
    revision = patiently(f"{own.client_url}/v3/kv/range", PROOF)["header"]["revision"]
    voters = [url for one in etcd.list_members(patiently, [own.client_url]) if not one["learner"] for url in one["client_urls"][:1]]
    urls = sorted((url for url in voters if member.agreed_members(ask, url)), key=lambda url: etcd.status(patiently, [url])["leader"])
    for url in urls:
        etcd.compact(patiently, url, revision)
        etcd.defragment(patiently, [url])
        wait_until(lambda: member.agreed_members(ask, own.client_url), Deadline(30), 0.2)
    statuses = [etcd.status(patiently, [url]) for url in {own.client_url, *urls}]
    size, quota = max(((one["db_size"] or 0, one["quota"] or own.quota) for one in statuses), key=lambda pair: pair[0] / pair[1])
    warning = None
    if size / quota >= NEARLY_FULL:
        warning = (
            f"live data takes {size >> 20} of etcd's {quota >> 20} MiB. The largest resources: {database.largest(own.database) or 'none stands out'}. "
            f'Delete objects, or write {{name: {QUOTA}, value: "{2 * max(size, quota) >> 20 << 20}"}} into etcd.local.extraArgs of cluster_kubeadm_config'
        )
    if size / quota >= FULL:
        raise Refused(f"NOSPACE is still raised, because {warning}. Then run `ansible-playbook quorum.kubeadm.repair`, which also raises the quota")
    ask = etcd.patient(ask)
    member.disarm(ask, own.client_url, "NOSPACE")
    ask(f"{own.client_url}/v3/kv/put", PROOF)
    ask(f"{own.client_url}/v3/kv/deleterange", PROOF)
    if again := member.alarmed(ask, own.client_url, "NOSPACE"):
        raise Refused(f"the member {again[0]} has raised NOSPACE again: check that it answers this host, and run again")
    return warning and f"{warning} and run `ansible-playbook quorum.kubeadm.reconfigure`"


def _run_with(manifest: str, root: Path) -> None:
    path, old = root / ETCD_MANIFEST, static_pods.pids(ETCD, root)
    with backups.recording([path]):
        atomic.rewrite(path, manifest)
    static_pods.wait_up(ETCD, old, static_pods.RESTARTING, root)


def raise_quota(own: member.Local, quota: int, runner: Runner, root: Path) -> None:
    """Restart the member with a larger quota. Raise Refused, with the old manifest back, if it does not start."""
    if own.quota >= quota:
        return
    pods.require_startable([ETCD], runner, root)
    ask, before = etcd.asker(root, 5), text_of(root / ETCD_MANIFEST)
    urls = [url for one in member.agreed_members(ask, own.client_url) if not one["learner"] for url in one["client_urls"][:1]]
    if not urls:
        raise Refused("this etcd member is not part of a quorum, so it was not restarted: run `ansible-playbook quorum.kubeadm.repair` to see the cause")
    # One that stays down is no reason to stop: it cannot be rebuilt before there is room, and no write succeeds anyway.
    wait_until(lambda: all(member.agreed_members(ask, url) for url in urls), Deadline(OTHERS), 1.0)
    with kubelet_server.elsewhere(runner, root, when=True):
        try:
            _run_with(with_flags(before, [f"--{QUOTA}={quota}"]), root)
        except NotUp as error:
            _run_with(before, root)
            raise Refused(f"etcd runs with its old quota again, because it did not start with --{QUOTA}={quota}: {error}") from None
