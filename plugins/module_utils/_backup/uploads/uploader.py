# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The service of the role snapshot_uploads: archive the cluster, encrypt the archive, and upload it.

All control planes start at the same time and take turns. The first uploads; the others find its archive, or try themselves if it has failed. Local snapshots
have a service of their own, so nothing that goes wrong here affects them.
"""

from __future__ import annotations

import contextlib
import json
import logging
import shutil
import signal
import socket
import subprocess
from datetime import datetime, timedelta, timezone
from functools import partial
from pathlib import Path
from typing import IO, Any, Callable, Collection, Iterator, Mapping, Sequence, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import archive, etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_retention import require_usable
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads import status
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.destination import TRANSFER, Destination, Directory, destination_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.names import ArchiveName, archives, short_hash, short_id, surplus
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import SEARCH_PATH, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.file_parts import PART, read_part
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.yaml_parser import YamlError, parse
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, etcd_lock, external
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import wait_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_reading import cluster
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl, read_control_plane
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_ip import require_own_address

ROOT = Path("/")
LOCK = "quorum.kubeadm/upload"
# By how much the timers and clocks of control planes may differ. If they differ by more, there is a second archive.
TOLERANCE = timedelta(seconds=10)
# Seconds.
ETCD_ANSWER = 15
PROBLEMS = (*FAILURES, Refused, NoControlPlane, KubectlError, etcd.EtcdError, etcd_snapshot.SnapshotError)


def _now() -> datetime:
    return datetime.now(timezone.utc).replace(microsecond=0)


def checked_destination(settings: Mapping[str, Any], root: Path) -> Destination:
    """A directory whose mount is missing would take the archives silently, onto the disk whose loss they are for."""
    destination = destination_at(settings["destination"], settings["s3"], settings["proxy"])
    if missing := [name for name in ("age", *destination.PROGRAMS) if not shutil.which(name, path=SEARCH_PATH)]:
        raise Refused(f"{' and '.join(missing)} could not be installed: make the packages available (on EL, enable EPEL), and run quorum.kubeadm.site")
    if isinstance(destination, Directory):
        # Listing it triggers an automount.
        destination.names()
        if destination.path.stat().st_dev in (root.stat().st_dev, (root / status.DIRECTORY).stat().st_dev):
            raise Refused(f"{destination.path} is on this host's own file system: mount the storage there")
        if problem := status.read_storage(destination.path, run)["problem"]:
            raise Refused(problem)
    return destination


@contextlib.contextmanager
def encrypting(path: Path, recipients: Sequence[str]) -> Iterator[IO[bytes]]:
    """Yield a pipe whose content age writes to a file."""
    command = ["age", *(f"--recipient={recipient}" for recipient in recipients), f"--output={path}"]
    # pylint: disable-next=ansible-bad-function  # run_command needs an AnsibleModule
    with subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.PIPE) as age:
        with contextlib.suppress(BrokenPipeError):
            yield cast("IO[bytes]", age.stdin)
        _output, error = age.communicate()
    if age.returncode:
        raise Refused(error.decode(errors="replace").partition("\n")[0] or f"age ended with status {age.returncode}")


def require_configuration(found: Mapping[str, Any]) -> None:
    """A cluster works without it, so its archives would replace all that can be restored."""
    with contextlib.suppress(YamlError):
        if found["name"] and found["version"] and parse(found["documents"]["cluster"]):
            return
    raise Refused("the ConfigMap kubeadm-config is missing or damaged, so an archive could not be restored: run quorum.kubeadm.repair")


def _write_archive(path: Path, recipients: Sequence[str], ca_hash: str, root: Path) -> archive.Description:
    database = path.with_name("etcd.db")
    context, url = external.healthy_member(root, ETCD_ANSWER)
    with etcd_lock.turn(context, url):
        taken = _now()
        written = etcd.patiently(lambda: etcd_snapshot.fetch(url, database, context, copies=2))
    require_usable(database)
    contents = archive.Contents(files=shared_keys.read(root), cluster=dict(cluster(local_kubectl(Deadline(RESTART), root), root)), key="")
    require_configuration(contents["cluster"])
    snapshot = {"taken": taken.strftime(archive.TIME), "revision": etcd_snapshot.revision(database), "size": database.stat().st_size, "sha256": written.sha256}
    description = archive.describe({**snapshot, "keys": None}, contents["cluster"], socket.gethostname(), ca_hash, PART, encrypted=False)
    with encrypting(path, recipients) as pipe:
        archive.write_tar(pipe, description, contents, (read_part(database, number) for number in range(archive.part_count(description))))
    database.unlink()
    return description


def store(
    destination: Destination,
    ids: tuple[str, str],
    began: datetime,
    keep: int,
    file: Path,
    write: Callable[[], archive.Description],
    former: Collection[str] = (),
    since: str = "",
    days: int = 0,
) -> tuple[ArchiveName, str]:
    """Upload the file that `write` makes, unless another control plane has uploaded since `began`. Return the archive, and why old ones were not deleted.

    ids: of the CA and of etcd, as names have them. since: archives that were taken before this time stay.
    """
    earlier = archives(destination.names())
    for name in earlier:
        if (name.ca, name.etcd) == ids and began - TOLERANCE <= name.taken <= _now() + TOLERANCE:
            logging.info("%s has just been uploaded", name)
            return name, ""
    description = write()
    name = ArchiveName(archive.taken_at(description), description["cluster"], *ids)
    destination.put(file, str(name))
    logging.info("uploaded %s, %.1f MiB", name, file.stat().st_size / 2**20)
    try:
        for old in surplus((one for one in earlier if one.taken.strftime(archive.TIME) >= since), name, keep, former, days):
            destination.delete(str(old))
            logging.info("deleted %s", old)
    except OSError as error:
        return name, f"the archive was uploaded, but old ones were not deleted: {error}"
    return name, ""


def with_recipients(before: Mapping[str, Any], recipients: Sequence[str], now: datetime) -> dict[str, Any]:
    """Return what changes in the status. Nothing here shows that anybody has the secret of a new key, so it replaces no archive that only other keys open.

    A new host knows nothing of earlier archives, and leaves them to the others. The status of an earlier release has no recipients.
    """
    is_new = not before or set(recipients).isdisjoint(before.get("recipients", recipients))
    return {"recipients": list(recipients), "since": (now - TOLERANCE).strftime(archive.TIME) if is_new else before.get("since", "")}


def upload(settings: Mapping[str, Any], root: Path, since: str = "") -> dict[str, str]:
    """Return what changes in the status."""
    require_own_address(root, run)
    began, own, destination = _now(), read_control_plane(root), checked_destination(settings, root)
    if missing := shared_keys.missing(shared_keys.read(root)):
        raise Refused(f"this control plane has no {', '.join(missing)}, without which the cluster cannot be restored")
    # After a boot, or during an upgrade.
    if problem := wait_ready(root, own.api_server, RESTART):
        raise Refused(problem)
    file = root / status.DIRECTORY / "staging/archive"
    shutil.rmtree(file.parent, ignore_errors=True)
    context, url = external.healthy_member(root, ETCD_ANSWER)
    ids = short_hash(own.ca_hash), short_id(etcd.asker_with(context, ETCD_ANSWER)(f"{url}/v3/maintenance/status", {})["header"]["cluster_id"])
    former = shared_keys.history(shared_keys.read(root))["certificates"]
    with etcd_lock.turn(context, url, LOCK, etcd_lock.PATIENCE + TRANSFER):
        write = partial(_write_archive, file, settings["recipients"], own.ca_hash, root)
        name, problem = store(destination, ids, began, settings["keep"], file, write, former, since, settings.get("days", 0))
    return {"last": name.taken.strftime(archive.TIME), "url": f"{settings['destination'].rstrip('/')}/{name}", "problem": problem}


def main(action: str) -> None:
    """`action` is `upload`, or `test` to list the destination only."""
    logging.basicConfig(format="%(message)s", level=logging.INFO)
    settings = json.loads((ROOT / status.SETTINGS).read_bytes())
    if action == "test":
        try:
            checked_destination(settings, ROOT).names()
        except PROBLEMS as error:
            raise SystemExit(str(error)) from None
        return
    # So that a service which is stopped releases its locks.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    with status.attempt(ROOT) as result:
        result.update(with_recipients(result, settings["recipients"], _now()))
        try:
            result.update(upload(settings, ROOT, result["since"]))
        except (*PROBLEMS, KeyboardInterrupt) as error:
            result.update(problem=str(error) or status.INTERRUPTED)
    if result["problem"]:
        raise SystemExit(result["problem"])
