# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshots, renewal and defragmentation: what keeps a cluster going that nobody looks after."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import DIRECTORY, has_timer
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_retention import DAYS
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.names import short_hash
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import DEFRAGMENT_FLAGS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.archive_place import snapshot_command, why_no_backup
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import duration, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import lineage
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import defragmentation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd.dedicated import stored_external
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.protection import Protection, off, on
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

BACKUPS, OFF_SITE, RENEWAL, DEFRAGMENTATION = "backups", "backup off the control planes", "certificate renewal", "etcd defragmentation"
REACH = "a week of backups"
# An older archive no longer counts as a backup.
STALE = timedelta(days=30)


def _has_foreign_etcd(situation: Situation) -> bool:
    """Also if the inventory does not say so yet."""
    return not situation.etcd.ours or (situation.etcd.beside_api_servers and bool(stored_external(situation)))


def _has_external_ca(situation: Situation) -> bool:
    """One control plane that has lost the CA's key is damage, and no reason to remove the timers."""
    keys = [host.found.get("has_ca_key", True) for host in situation.control_planes if host.found and host.state == "control_plane"]
    return bool(keys) and not any(keys)


def _archive_directory(situation: Situation) -> str:
    """Named after the CA, since most clusters have the same name. It stays after a rotation. Other playbooks know of it once `snapshot` has made it."""
    found = [host.found for host in situation.nodes if host.found and host.in_service]
    ca = next((one["ca_hash"] for one in found if one["ca_hash"]), None)
    data = os.environ.get("XDG_DATA_HOME", "")
    parent = os.path.join(data if os.path.isabs(data) else os.path.expanduser("~/.local/share"), "quorum.kubeadm", "snapshots")
    former = sorted(lineage(ca, found)) if os.path.isdir(parent) else []
    places = [os.path.join(parent, f"{situation.inputs.name}-{short_hash(one)}") for one in (ca or "", *former)]
    return next(filter(os.path.isdir, places), places[0] if "snapshot_encrypt" in situation.request.procedure.words else "")


def choose(situation: Situation) -> dict[str, Any]:
    return {
        **({"snapshot_schedule": ""} if _has_foreign_etcd(situation) else {}),
        **({"renewal_schedule": ""} if _has_external_ca(situation) else {}),
        "snapshot_directory": _archive_directory(situation),
    }


def _timer(situation: Situation, name: str, variable: str, lacking: list[str], text: str) -> Iterator[Protection]:
    """lacking: the hosts without the timer. If the inventory asks for it, that is a fault, which `verify` reports in a line of its own."""
    request = situation.request
    lacking = [host for host in lacking if not (request.procedure.gives_steps and host in request.run)]
    if not lacking:
        yield on(name, text)
    elif not request.is_set(variable):
        yield off(name, f"no timer on {listed(lacking)} yet; {situation.run_apply}")


def _backups(situation: Situation) -> Iterator[Protection]:
    schedule, keep = situation.inputs.snapshot_schedule, situation.inputs.snapshot_keep
    if _has_foreign_etcd(situation):
        yield off(BACKUPS, "someone else operates etcd, and has to take its snapshots")
    elif not schedule:
        yield off(BACKUPS, f"lost data of etcd cannot be restored; remove cluster_snapshot_schedule, and {situation.run_apply}")
    else:
        lacking = [host.host for host in situation.etcd_members if host.found and not has_timer(host.found["snapshots"])]
        what = f"{schedule} etcd snapshots" if schedule.endswith("ly") else f"etcd snapshots ({schedule})"
        room = {host.host: host.found["snapshots"].get("room_for_days") for host in situation.etcd_members if host.found and not keep}
        short = {host: days for host, days in room.items() if days is not None}
        kept = f"the newest {keep} are kept" if keep else "kept while the disk has room" if short else f"kept for up to {DAYS} days"
        text = f"{what} on each {'etcd host' if situation.etcd.dedicated else 'control plane'}, {kept}"
        yield from _timer(situation, BACKUPS, "cluster_snapshot_schedule", lacking, text)
        if short:
            reach = listed(f"{'less than a day' if not days else '1 day' if days == 1 else f'{days} days'} on {host}" for host, days in short.items())
            yield off(REACH, f"the disk has room for {reach}; free or enlarge the disk of /{DIRECTORY}, or set cluster_snapshot_keep")


def _ages(situation: Situation) -> Iterator[tuple[timedelta, str]]:
    """Of the archives that the control planes know to have left them."""
    for found in (host.found for host in situation.control_planes if host.found and host.in_service):
        uploaded = found["uploads"]["last"] if "uploads" in found else None
        for time, how in ((found["snapshots"].get("archived"), "written by `snapshot`"), (uploaded, "uploaded")):
            # The record is a file that anybody may have edited.
            with contextlib.suppress(TypeError, ValueError):
                yield situation.request.now - datetime.fromisoformat(time or ""), how


def _off_site(situation: Situation) -> Protection:
    newest = min(_ages(situation), default=None)
    by_hand = why[1] if (why := why_no_backup(situation)) else f"run {snapshot_command(situation)}, or set cluster_snapshot_destination for uploads"
    advice = "run `systemctl start quorum-snapshot-uploads` on a control plane" if situation.inputs.snapshot_destination else by_hand
    if newest is None:
        return off(OFF_SITE, f"none yet; {advice}")
    text = f"the last archive was {newest[1]} {duration(newest[0].total_seconds())} ago"
    return on(OFF_SITE, text) if newest[0] <= STALE else off(OFF_SITE, f"{text}; {advice}")


def _renewal(situation: Situation) -> Iterator[Protection]:
    if _has_external_ca(situation):
        yield off(RENEWAL, "the control planes have no ca.key; renew the certificates with your own CA before they expire")
    elif not situation.inputs.renewal_schedule:
        yield off(RENEWAL, f"the cluster stops when its certificates expire; remove cluster_renewal_schedule, and {situation.run_apply}")
    else:
        lacking = [host.host for host in situation.with_kubelet if host.found and not ("renewal" in host.found and host.found["renewal"]["installed"])]
        yield from _timer(situation, RENEWAL, "cluster_renewal_schedule", lacking, "each host renews its certificates before they expire")


def _defragmentation(situation: Situation) -> Protection:
    if _has_foreign_etcd(situation):
        return off(DEFRAGMENTATION, "someone else operates etcd, and has to defragment it")
    flags = ((situation.inputs.kubeadm_config.get("etcd") or {}).get("local") or {}).get("extraArgs") or []
    own = [str(flag.get("value")) for flag in flags if flag.get("name") in DEFRAGMENT_FLAGS]
    values = [max(host.etcd.get("defragmentation", {}).values(), default="0") for host in situation.etcd_members if host.in_service]
    if situation.course.initialise or not values:
        values = own[-1:] or [defragmentation.threshold(situation) or "0"]
    if "0" not in values:
        return on(DEFRAGMENTATION, f"when a member starts, if that frees {values[0]} MiB")
    if own[-1:] == ["0"] or (not own and defragmentation.is_owners(situation)):
        advice = f"remove your own {defragmentation.FLAG}, and run `reconfigure`"
    elif own or defragmentation.is_supported(situation):
        advice = "run `ansible-playbook quorum.kubeadm.reconfigure`"
    else:
        advice = "upgrade to etcd 3.6 (Kubernetes 1.34), and run `reconfigure`"
    return off(DEFRAGMENTATION, f"the database never shrinks; {advice}")


def protections(situation: Situation) -> Iterator[Protection]:
    yield from _backups(situation)
    # This run makes the first upload, and reports it itself.
    uploads = situation.inputs.snapshot_destination and situation.request.procedure.builds
    if not uploads or any(_ages(situation)):
        yield _off_site(situation)
    yield from _renewal(situation)
    yield _defragmentation(situation)
