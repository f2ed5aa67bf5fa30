# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run kubeadm so that a run killed anywhere is recognised and can be taken up again."""

from __future__ import annotations

import contextlib
import fcntl
import functools
import os
import shutil
import socket
from pathlib import Path
from typing import TYPE_CHECKING, Any, Callable, Iterator, Mapping, Sequence, Tuple, Type

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import ExpectedError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.run_processes import having_open, take_lock
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import Directories, is_dedicated, read_directories
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import pod_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import keep_copy, recording
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import listening_on
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import COMPONENT_METRICS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import Document, render, reset_configuration
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output import redact
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_origin import origin_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.owners_files import stop_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ADMIN_KUBECONFIG,
    CA_CERTIFICATE,
    CA_KEY,
    ETCD_CA,
    ETCD_CA_KEY,
    ETCD_DATA,
    KUBELET_FILES,
    KUBERNETES,
    MANIFESTS,
    PKI,
    STATIC_PODS,
    UNFINISHED_MARK,
    Work,
    certificates_dir,
    read_traces,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.registries import with_advice

# Services on the hosts use this file without Ansible.
if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

LOCK = "run/quorum.kubeadm.lock"
# For how many seconds a kubeadm is waited for that an earlier run has left at work. Each of its phases has a bound of its own, of five minutes at most.
PATIENCE = 600.0
# The files of kubeadm's that a reconfiguration replaces, and would otherwise take for the owner's.
GENERATED = tuple(Path("/", path) for path in (*(f"{MANIFESTS}/{component}.yaml" for component in STATIC_PODS), *KUBELET_FILES.values()))
# `init` and `join` need these ports free. The metrics exporter releases them a moment after their components have ended; a reset waits so many seconds.
FORWARDED_PORTS = (COMPONENT_METRICS["kube-controller-manager"], COMPONENT_METRICS["kube-scheduler"])
PORT_RELEASE = 30.0
_ERRORS = ("error", "Error", "[preflight] Some fatal errors")
_NOISE = ("To see the stack trace of this error", "[preflight] If you know what you are doing")


class KubeadmError(ExpectedError):
    """kubeadm failed; its words are in ``result``, free of secrets."""

    def __init__(self, what: str, result: Result) -> None:
        """Say what failed in kubeadm's own last words."""
        how = f"was killed by signal {-result.rc}" if result.rc < 0 else f"failed (exit status {result.rc})"
        super().__init__(with_advice(f"{what} {how}: {last_words(result)}"))
        self.result = Result(result.rc, redact(result.stdout), redact(result.stderr))

    @property
    def returned(self) -> dict[str, Any]:
        """What a module returns of kubeadm beside its message: exit status and output."""
        return self.result._asdict()


class BusyError(ExpectedError):
    """A kubeadm of an earlier run is still at work."""

    def __init__(self, processes: Sequence[str], patience: float) -> None:
        """Name what is at work, which has been waited for so many seconds."""
        super().__init__(
            f"kubeadm from an earlier run is still running after {patience:g} seconds: {', '.join(processes)}. Wait for it or end it, and run"
            " again"
        )
        self.processes = list(processes)


def last_words(result: Result, lines: int = 12) -> str:
    """Return what explains a failure, without secrets: kubeadm's error, or the end of what it said when it could not say one."""
    said = [line.rstrip() for line in result.stderr.splitlines() if line.strip() and not line.strip().startswith(_NOISE)]
    errors = [number for number, line in enumerate(said) if line.startswith(_ERRORS)]
    if errors:
        return redact("\n".join(said[errors[0] :]))
    steps = [line.rstrip() for line in result.stdout.splitlines() if line.strip()]
    return redact("\n".join(steps[-lines // 2 :] + said[-lines // 2 :])) or "it said nothing"


@contextlib.contextmanager
def exclusively(root: Path = Path("/"), patience: float = PATIENCE, lock: str = LOCK) -> Iterator[Runner]:
    """Yield a runner, with the lock held that one kubeadm at a time may hold, or another lock that is waited for like it.

    When a connection breaks, kubeadm goes on alone: it inherits the lock, and the next run waits for its end
    instead of resetting a node under it.
    """
    path = root / lock
    path.parent.mkdir(parents=True, exist_ok=True)
    descriptor = os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    try:
        if not take_lock(fcntl.flock, descriptor, patience):
            raise BusyError(having_open(path), patience)
        yield functools.partial(run, pass_fds=(descriptor,))
    finally:
        os.close(descriptor)


def wait_for_earlier(root: Path = Path("/"), patience: float = 0.0) -> list[str]:
    """Wait until no kubeadm is at work here that an earlier run has started, with the module around it; return what still is.

    What a node is, it tells only then: a join that goes on alone ends well, and whoever has seen half of it would take it back.
    """
    if not (root / LOCK).exists():
        return []
    try:
        with exclusively(root, patience):
            return []
    except BusyError as error:
        return error.processes


def answer(module: AnsibleModule, work: Callable[[Mapping[str, Any], bool, Runner], Mapping[str, Any]], *refusals: Type[Exception]) -> None:
    """Do the work of a module while no other kubeadm runs, and end the module with what it returns, or with what went wrong.

    refusals: what the work raises, besides kubeadm's failure, with a text that says all there is to say. What the module is to return
    beside that text, an error has as `returned`.
    """
    explained: Tuple[Type[Exception], ...] = (BusyError, KubeadmError, OSError, *refusals)
    try:
        with exclusively() as runner:
            module.exit_json(**work(module.params, module.check_mode, runner))
    except explained as error:
        module.fail_json(msg=str(error), **getattr(error, "returned", {}))


@contextlib.contextmanager
def unfinished(work: Work, root: Path = Path("/")) -> Iterator[None]:
    """Mark the node as being worked on; the mark stays when the work fails or is killed."""
    mark = root / UNFINISHED_MARK
    mark.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    step_records.mark(mark, f"{work}\n")
    yield
    # kubeadm lets everybody read them.
    for path in (root / name for name in KUBELET_FILES.values()):
        if path.exists():
            path.chmod(0o600)
    step_records.clear(mark)


def command(arguments: Sequence[str], must_reset: bool) -> str:
    """Return what is run on a node, for a person to read."""
    return ("kubeadm reset && " if must_reset else "") + " ".join(["kubeadm", *arguments])


def kubeadm(runner: Runner, arguments: Sequence[str], documents: Sequence[Document]) -> Result:
    """Run kubeadm with its configuration on standard input, and raise its own words when it fails."""
    with recording(GENERATED):
        result = runner(["kubeadm", *arguments, "--config", "/dev/stdin"], render(documents))
    if result.rc != 0:
        raise KubeadmError("kubeadm " + " ".join(arguments), result)
    return Result(result.rc, redact(result.stdout), redact(result.stderr))


def own_version(runner: Runner) -> str:
    """Return the version of the kubeadm on this node, for its documents: where they name none, it asks the internet for the newest."""
    answer = runner(["kubeadm", "version", "--output", "short"])
    if answer.rc != 0:
        raise KubeadmError("kubeadm version", answer)
    return answer.stdout.strip()


def empty(directory: Path, keep: Sequence[Path] = ()) -> None:
    """Remove what is in a directory, but not the directory: it may be a mount point."""
    if not directory.is_dir():
        return
    for entry in directory.iterdir():
        if entry in keep:
            continue
        if entry.is_dir() and not entry.is_symlink():
            shutil.rmtree(entry)
        else:
            entry.unlink()


def member_files(directories: Directories) -> list[Path]:
    """Return what a member and its repairs have written there, and nothing else: other directories than the usual one may be shared."""
    log = [] if directories.wal.is_relative_to(directories.data / "member") else sorted(directories.wal.glob("*.wal"))
    return [*(path for name in ("member", "quorum.kubeadm.*", ".quorum.kubeadm.*", "before-repair-*") for path in directories.data.glob(name)), *log]


def clear_member(directories: Directories, kept: Path | None) -> None:
    """Move a member's data into a directory, in the usual layout; without one, delete them."""
    for path in member_files(directories):
        if kept:
            target = kept / "member/wal" / path.name if path.suffix == ".wal" else kept / path.name
            kept.mkdir(mode=0o700, parents=True, exist_ok=True)
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.move(str(path), str(target))
        elif path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()


def reset(
    runner: Runner, cri_socket: str, keep_authority: bool, root: Path = Path("/"), keep_data: Path | None = None, keep_etcd_authority: bool = False
) -> Result:
    """Take a node back to where kubeadm had not yet been, the cluster's CA aside when it is to be kept.

    The CA that was made beforehand is trusted by proxies on other machines already. kubeadm is pointed at a
    directory that does not exist instead of the certificates, so that a kill in between never loses the CA.
    Its etcd phase is skipped: it wants an API server that answers, and leaves the data when there is none.
    keep_data: where etcd's data go instead of being removed. keep_etcd_authority: for the CA that a dedicated etcd runs with already.
    """
    # Another certificatesDir is that of a cluster which others have built. kubeadm empties it, so that no key stays behind.
    own = certificates_dir(root)
    emptied = root / KUBERNETES / "quorum.kubeadm.nowhere" if own == PKI else root / own
    pods = pod_processes.known_pods(root)
    # The reset removes the manifests that tell both.
    directories, is_ours = read_directories(root), read_traces(root).local_etcd_expected or is_dedicated(root)
    stop_pods(runner, root)
    result = kubeadm(runner, ["reset"], [reset_configuration(cri_socket, str(emptied), ["remove-etcd-member"])])
    # kubeadm also succeeds if the runtime has not stopped a pod, and etcd must not run while its data are moved.
    pod_processes.kill({**pods, **pod_processes.known_pods(root)}, root)
    # If a port stays in use, kubeadm's preflight checks name it.
    wait_until(lambda: not listening_on(FORWARDED_PORTS, root), Deadline(PORT_RELEASE), 0.1)
    if keep_data or is_ours:
        clear_member(directories, keep_data)
    if keep_data:
        unused = directories.data != root / ETCD_DATA and (keep_data / "member").exists()
        rest = keep_data.with_name(f"{keep_data.name}-unused") if unused else keep_data
        # With what a repair has moved aside. Not the directory itself, which may be a disk of its own; then this copies.
        for entry in sorted((root / ETCD_DATA).glob("*")):
            rest.mkdir(mode=0o700, parents=True, exist_ok=True)
            shutil.move(str(entry), str(rest / entry.name))
    empty(root / ETCD_DATA)
    of_etcd = [root / ETCD_CA, root / ETCD_CA_KEY] if keep_etcd_authority else []
    if of_etcd:
        empty(root / PKI / "etcd", keep=of_etcd)
    kept = [*([root / CA_CERTIFICATE, root / CA_KEY] if keep_authority else []), *(path.parent for path in of_etcd)]
    empty(root / PKI, keep=(root / UNFINISHED_MARK, *kept))
    return result


def install_kubeconfig(target: Path, root: Path = Path("/"), check_mode: bool = False, warn: Callable[[str], None] = lambda _text: None) -> bool:
    """Copy admin.conf for a user who has none or an old one, mode 0600; return whether that changed anything. One with other clusters stays."""
    source = root / ADMIN_KUBECONFIG
    if not source.exists():  # check mode on a node that is still to be initialised or joined
        return True
    content = source.read_bytes()
    if target.is_file() and target.read_bytes() == content and target.stat().st_mode & 0o777 == 0o600:
        return False
    differs = target.is_file() and target.read_bytes() != content
    there, admin = origin_of(text_of(target) if differs else ""), origin_of(text_of(source))
    if there.servers and not there.gives_way_to(admin):
        warn(f"{socket.gethostname()}: {target} has other clusters or logins, and stays; this cluster's kubeconfig is /{ADMIN_KUBECONFIG}")
        return False
    if not check_mode:
        if differs and not target.is_symlink() and not there.is_copy_of(admin):
            warn(f"{socket.gethostname()}: {target} is replaced; a copy is kept as {keep_copy(target)}")
        target.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        with atomic.users_directory(target.parent) as directory:
            atomic.write(Path(target.name), content, dir_fd=directory)
    return True
