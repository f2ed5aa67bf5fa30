# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace this host's member: by a learner of the cluster, or by a new cluster with its own data. Each step is decided by what is observed."""

from __future__ import annotations

import json
import os
import shutil
import tempfile
import time
import uuid
from datetime import datetime, timezone
from pathlib import Path
from typing import Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, step_records, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, etcdutl, joining
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, ETCD_MANIFEST, flag, image
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import ETCD, KUBE_APISERVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import database, member, pods, reader

PAUSE = 0.3
# Seconds for a change of the members.
CHANGE = 60


def as_joining(manifest: str, members: str) -> str:
    """Return the manifest of a member that joins these members if it has no data, and never starts a cluster."""
    items = [one for one in yaml_reader.entries(manifest) if one.name == yaml_reader.ITEM]
    wanted = {"--initial-cluster": members, "--initial-cluster-state": "existing", "--force-new-cluster": "false"}
    anchor = next(one for prefix in ("--initial-cluster=", "--name=") for one in items if one.value.startswith(prefix))
    separator = ", " if anchor.flow else "\n" + manifest[yaml_reader.line_start(manifest, anchor.node.start) : anchor.node.start]
    changes = []
    for name, value in wanted.items():
        text = json.dumps(f"{name}={value}") if anchor.flow else f"{name}={value}"
        there = [(one.node.start, one.node.end, text) for one in items if one.value.partition("=")[0] == name]
        changes += there if there or value == "false" else [(anchor.node.end, anchor.node.end, separator + text)]
    return yaml_reader.replace(manifest, changes)


def _write_manifest(members: str, root: Path) -> None:
    path = root / ETCD_MANIFEST
    with backups.recording([path]):
        atomic.rewrite(path, as_joining(text_of(path), members))


def _move_aside(own: member.Local) -> list[str]:
    """Within the directory, which may be a mount point: a rename needs no room, and cannot stop halfway."""
    kept = []
    for path in (own.data / "member", own.wal):
        if path.exists():
            kept.append(tempfile.mkdtemp(prefix=time.strftime("before-repair-%Y%m%dT%H%M%SZ-", time.gmtime()), dir=path.parent))
            path.rename(Path(kept[-1], path.name))
    return kept


def _require_room(own: member.Local, size: int) -> None:
    """For the new data beside the old, which must be movable. The log may have a disk of its own."""
    own.data.mkdir(mode=0o700, parents=True, exist_ok=True)
    for directory, needed in ((own.data, size + etcd_snapshot.WAL), (own.wal.parent, etcd_snapshot.WAL)):
        if directory.exists() and (free := shutil.disk_usage(directory).free) < needed:
            raise Refused(f"{directory} has {free >> 20} MiB free, and the new data needs {needed >> 20} MiB beside the old: make room there, and run again")
    for path in (own.data / "member", own.wal):
        if os.path.ismount(path):
            raise Refused(f"{path} is a mount point, so the old data cannot be moved aside: mount that disk at {path.parent}, with the data in {path.name}/")


def _finish(own: member.Local, deadline: Deadline, runner: Runner, root: Path) -> str | None:
    ask = etcd.asker(root)
    if not wait_until(lambda: member.agreed_members(ask, own.client_url), deadline, PAUSE):
        raise Refused(f"etcd is not ready after {deadline.seconds:g} seconds. Last log lines: {static_pods.last_words(ETCD, root)}")
    # No API server starts under an alarm, which the next remedy clears.
    problem = pods.resume_api_server(runner, root) if etcd.is_healthy(etcd.asker(root, 10), [own.client_url]) else None
    shutil.rmtree(own.staged, ignore_errors=True)
    step_records.clear(own.mark)
    return problem


def _members_with_majority(ask: etcd.Ask, peers: Sequence[str], leaving: Sequence[str], peer_url: str) -> list[etcd.Member]:
    """Return the members if these peers are a majority of the voters that remain."""
    for _attempt in attempts(Deadline(15), PAUSE):
        answers = [members for url in peers if (members := member.agreed_members(ask, url))]
        voters = [one for members in answers[:1] for one in members if not (one["learner"] or one["id"] in leaving or peer_url in one["peer_urls"])]
        if len(answers) > len(voters) // 2:
            return answers[0]
    raise Refused(
        f"{len(answers) or 'none'} of the etcd members {', '.join(peers)} answered this host as part of a quorum, "
        "which is too few to replace a member: nothing was changed. Check the network between them, and run again"
    )


def _require_agreement(ask: etcd.Ask, peers: Sequence[str], members: Sequence[etcd.Member], root: Path) -> None:
    revision = min(int(ask(f"{url}/v3/maintenance/status", {})["header"]["revision"]) for url in peers)
    sums = {one["name"]: member.checksum(root, one["peer_urls"][0], revision) for one in members if set(peers) & set(one["client_urls"])}
    if None in sums.values() or len(set(sums.values())) > 1:
        raise Refused(
            f"this member's data differs from a peer's, but the peers do not agree either (hashes at revision {revision}: {sums}), so nothing was changed. "
            "If a second run says the same, restore a snapshot or the database that you trust: "
            "run `ansible-playbook quorum.kubeadm.restore -e restore=...`"
        )


def _require_place_for_learner(ask: etcd.Ask, peers: Sequence[str], leaving: Sequence[str], root: Path) -> None:
    """A member that runs ends when it is removed. etcd takes one learner by default, and before 3.7 none while a voter is down."""
    takes_more = "max-learners" in text_of(root / ETCD_MANIFEST)
    needs_all = (etcd.status(ask, peers)["version"] or "").startswith(("3.4.", "3.5.", "3.6."))
    for _attempt in attempts(Deadline(15), PAUSE):
        others = [one for one in etcd.list_members(ask, peers) if one["id"] not in leaving]
        problems = [f"{one['name'] or one['id']} is a learner" for one in others if one["learner"] and not takes_more]
        voters = [one for one in others if needs_all and not one["learner"]]
        problems += [f"{one['name'] or one['id']} is down" for one in voters if not any(member.agreed_members(ask, url) for url in one["client_urls"])]
        if not problems:
            return
    raise Refused(f"etcd cannot add the rebuilt member while {' and '.join(problems)}, so nothing was changed. Bring back or remove that member, and run again")


def _remove(ask: etcd.Ask, peers: Sequence[str], leaving: Sequence[str]) -> None:
    """Until no peer lists them: one that lags would pass the old member off as the new one."""
    problem = "it is still listed"
    for _attempt in attempts(Deadline(CHANGE), PAUSE):
        lists = [member.agreed_members(ask, url) for url in peers]
        listed = [one for members in lists for one in members if one["id"] in leaving]
        if any(lists) and not listed:
            return
        try:
            for one in listed[:1]:
                etcd.remove(ask, peers, one)
        except etcd.EtcdError as error:
            problem = str(error)
    raise Refused(f"etcd has not removed the damaged member within {CHANGE} seconds: {problem}")


def rebuild(
    own: member.Local, peers: Sequence[str], damaged: Sequence[str], disarm: bool, deadline: Deadline, runner: Runner, root: Path
) -> tuple[list[str], str | None]:
    """Return where the old data is, and why the API server is not ready.

    damaged: the IDs to remove. Before 3.7, etcd adds no learner while any voter is down. disarm: whether the alarm CORRUPT ends with them.
    """
    ask, kept = etcd.asker(root, 5), []
    members = _members_with_majority(ask, peers, damaged, own.peer_url)
    listed = [one["id"] for one in members if own.peer_url in one["peer_urls"]]
    if database.identity(own.wal)[0] not in set(listed) - set(damaged):
        _require_room(own, etcd.status(ask, peers)["db_size"] or 0)
        if reader.DISAGREES in (reader.logged(own, root) or ""):
            _require_agreement(ask, peers, members, root)
        # Their caches may hold the wrong data. An API server that has other members is in service.
        has_others = "," in (flag(text_of(root / API_SERVER_MANIFEST), "etcd-servers") or "") and not static_pods.why_unhealthy(KUBE_APISERVER, root)
        restarting = [ETCD, *(() if has_others else pods.CLIENTS)]
        pods.require_startable(restarting, runner, root)
        if pods.running(ETCD, root):
            _require_place_for_learner(ask, peers, [*damaged, *listed], root)
        step_records.mark(own.mark, "rebuild")
        # A member that has lost its log must never vote again under its old ID.
        _remove(ask, peers, [*damaged, *listed])
        try:
            initial = joining.announce(ask, peers, own.name, own.peer_url, Deadline(CHANGE))
        except etcd.EtcdError as error:
            raise Refused(
                f"etcd refuses to add the rebuilt member: {error}. Bring back or remove the other members that are down or learners, and run again"
            ) from None
        with pods.stopped(restarting, runner, root):
            _write_manifest(initial, root)
            kept = _move_aside(own)
    elif not pods.running(ETCD, root):
        kubelet.restart(runner)
    if disarm:
        member.disarm(ask, peers[0], "CORRUPT")
    try:
        joining.promote(ask, peers, own.peer_url, deadline, lambda _pause: time.sleep(PAUSE), data=own.database.parent)
    except etcd.EtcdError as error:
        raise Refused(
            f"the rebuilt member (a learner) has not caught up in {deadline.seconds:g} seconds: {error}. Last log lines: {static_pods.last_words(ETCD, root)}"
        ) from None
    return kept, _finish(own, deadline, runner, root)


def _require_unwritten(own: member.Local, before: database.Contents | None) -> None:
    if before and database.contents(own.database) != before:
        shutil.rmtree(own.staged)
        raise Refused("etcd wrote to its database while it was being copied, so the data was not replaced: run again")


def _stage(own: member.Local, runner: Runner, root: Path) -> None:
    shutil.rmtree(own.staged, ignore_errors=True)
    _require_room(own, own.database.stat().st_size)
    with etcdutl.etcdutl(image(text_of(root / ETCD_MANIFEST)) or "", runner, root) as program:
        place = etcdutl.Place(own.name, own.peer_url, f"repaired-{uuid.uuid4().hex}")
        bump = etcdutl.least_bump(etcd_snapshot.revision(own.database), datetime.now(timezone.utc))
        etcdutl.restore(program, own.database, own.staged, place, runner, hashed=False, bump=bump)
    # With kubeadm's RootlessControlPlane, etcd has a user of its own.
    status = own.database.stat()
    for path in own.staged.rglob("*"):
        os.chown(path, status.st_uid, status.st_gid)


def continue_alone(own: member.Local, cluster: str, gone: Sequence[str], deadline: Deadline, runner: Runner, root: Path) -> tuple[list[str], str | None]:
    """Make a cluster of this member's data, if it is still of the one with this ID; return as `rebuild` does.

    Not by --force-new-cluster: that keeps the cluster's ID, and issues the revisions of lost writes again, which watchers and caches have seen.
    """
    kept, before = [], None
    pods.require_startable([ETCD, *pods.CLIENTS], runner, root)
    if cluster and database.identity(own.wal)[1] == cluster:
        if alive := reader.answering(gone):
            raise Refused(
                f"a machine answers at {', '.join(alive)}, so it is not gone: nothing was changed. Start its etcd member, or power the machine off, "
                "and run again"
            )
        # From here on, the mark says that the staged data is complete.
        step_records.clear(own.mark)
        before = database.contents(own.database)
        _stage(own, runner, root)
        if member.agreed_members(etcd.asker(root, 2), own.client_url):
            shutil.rmtree(own.staged)
            raise Refused("etcd has a quorum again: nothing was changed. Run `ansible-playbook quorum.kubeadm.repair` to see what is left to repair")
        _require_unwritten(own, before)
    if before or (own.mark.exists() and (own.staged / "member").exists()):
        with pods.stopped([ETCD, *pods.CLIENTS], runner, root):
            _require_unwritten(own, before)
            _write_manifest(f"{own.name}={own.peer_url}", root)
            step_records.mark(own.mark, "continue")
            kept = _move_aside(own)
            if own.wal != own.data / "member/wal":
                shutil.copytree(own.staged / "member/wal", own.wal)
            (own.staged / "member").rename(own.data / "member")
    elif not pods.running(ETCD, root):
        kubelet.restart(runner)
    return kept, _finish(own, deadline, runner, root)
