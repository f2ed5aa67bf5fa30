# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take off a host what Kubernetes, a pod network and this collection have left there."""

from __future__ import annotations

import os
import shutil
from pathlib import Path
from time import gmtime, strftime
from typing import Any, Callable, Iterable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, checked, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import packet_filter
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_change import set_entries
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import owners_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import REGISTRATION
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import reset
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_copies import find_copies, remove_logins
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import node_remains
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.leftovers.storage import Storage
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import SUPER_ADMIN_KUBECONFIG
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import KUBE_APISERVER, end, processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.dnf_automatic import AUTOMATIC, with_excluded
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import configured_cri_socket

ROOT = Path("/")
FAMILIES = ("iptables", "ip6tables")
# A kernel may have rules of both kinds, and kube-proxy chooses by what it finds.
FILTERS = [f"{family}{kind}" for kind in ("-nft", "-legacy", "") for family in FAMILIES]
CTR = ("ctr", "--namespace", "k8s.io")
RULES = "run/quorum.kubeadm.rules"
IN_CONTAINER = (
    *("run", "--rm", "--net-host", "--cap-add", "CAP_NET_ADMIN", "--cap-add", "CAP_NET_RAW"),
    *("--mount", f"type=bind,src=/{RULES.partition('/')[0]},dst=/{RULES.partition('/')[0]},options=rbind:rw"),
)
# Whose lines in /etc/hosts: those of the roles node and endpoint.
OWNERS = ("nodes", "endpoint")
HOSTS_FILE = "etc/hosts"
# Copies of the owner's static pods and files, in a directory for each reset.
REMOVED = "var/lib/quorum.kubeadm/removed-static-pods"


def _some(names: Iterable[str], most: int = 5) -> str:
    unique = list(dict.fromkeys(names))
    return ", ".join(unique[:most]) + (f" and {len(unique) - most} more" if len(unique) > most else "")


class Cleaning:
    """A host and what is taken off it, one thing after the other as it is found; in check mode it is only named."""

    def __init__(self, check_mode: bool, runner: Runner = run, root: Path = ROOT) -> None:
        self.changes: list[str] = []
        self._check_mode, self._run, self._root = check_mode, runner, root

    def _change(self, what: str, make: Callable[..., Any], *arguments: Any) -> None:
        self.changes.append(what)
        if not self._check_mode:
            make(*arguments)

    def _must(self, argv: Sequence[str]) -> str:
        return checked(self._run, *argv)

    def stop(self, *units: str) -> None:
        """Stop units, and let them not start at boot."""
        for unit in node_remains.to_be_stopped(self._run, units):
            self._change(f"stop {unit}", self._must, ["systemctl", "disable", "--now", unit])

    def leave(self, timeout: float) -> None:
        """Stop the kubelet, which would start everything anew, and let the API server end in order."""
        self.stop(node_remains.KUBELET)
        if processes(KUBE_APISERVER, self._root):
            self._change("let the API server leave", end, KUBE_APISERVER, timeout, self._root)

    def proxies(self) -> None:
        """Stop HAProxy and keepalived where they are ours, and the units that are."""
        self.stop(*node_remains.own_proxies(self._root))
        self.stop(*(path.name for path in sorted((self._root / node_remains.SYSTEMD).glob("quorum-*")) if path.is_file()))

    def credentials(self) -> str:
        """Remove the copies of credentials that would still open the cluster; return a notice of other secrets among the backups, empty without any.

        Call while the host has the CAs by which they are recognised.
        """
        own, directory = node_remains.backed_up_credentials(self._root), node_remains.backup_directory(self._root)
        self._remove_all([*own, *node_remains.replaced_credentials(self._root)])
        names = _some((str(path.relative_to(directory)) for path in node_remains.backups_with_secrets(self._root) if path not in own), 10)
        return f"backups that may contain secrets stay in {directory} ({names}); delete them if you do not need them" if names else ""

    def keep_static_pods(self) -> str:
        """Copy the owner's static pods, the files that they mount, and the owner's files of the kubelet; return a notice, empty if there are none."""
        root, kept = self._root, self._root / REMOVED / strftime("%Y%m%dT%H%M%SZ", gmtime())
        files = [*owners_files.of_static_pods(root), *owners_files.of_kubelet(root)]
        # A restore or a join was killed after its reset. The next `init` would put these into another cluster.
        held = root / owners_files.HELD
        paths = [path for path in owners_files.held_files(root) if path != Path(SUPER_ADMIN_KUBECONFIG)]
        files += [root / path for path in paths if (root / path).is_file()]
        left = [held / path for path in paths if not (root / path).is_file()]
        copies = {source: found for source, found in ((root, files), (held, left)) if found}
        for source, found in copies.items():
            self._change(f"copy {_some(map(str, found))} to {kept}", owners_files.copy, found, source, kept)
        self._remove_all([held] if held.exists() else [])
        names = _some(f"/{file.relative_to(source)}" for source, found in copies.items() for file in found)
        return f"the reset removes your own static pods and files ({names}), and keeps a copy in {kept}" if names else ""

    def kubeconfigs(self) -> str:
        """Remove the administrator's kubeconfigs from home directories; return a notice of other logins to the cluster there, empty without any."""
        is_own = Storage(self._root).is_own
        # They are known by a file that kubeadm removes.
        copies = list(filter(is_own, find_copies(self._root, every=True)))
        for copy in copies:
            self._change(f"remove {copy}", copy.unlink)
        removed, kept = remove_logins(self._root, node_remains.own_authorities(self._root), is_own, self._check_mode)
        self.changes += [f"remove {path}" for path in removed if path not in copies]
        names = _some(str(path) for path in kept if path not in copies)
        return f"kubeconfigs with a login to the cluster stay, since they are personal, have other logins too, or are shared ({names})" if names else ""

    def kubernetes(self) -> None:
        """Undo what kubeadm did. The CA stays for now: by it and a mark the host is known as one that is not clean yet."""
        if node_remains.has_node(self._root):
            self._change("run kubeadm reset", reset, self._run, configured_cri_socket(self._root) or REGISTRATION["criSocket"], True, self._root)
        self.stop(node_remains.KUBELET)

    def network(self, pod_subnets: Sequence[str]) -> None:
        """Remove what the pod network and kube-proxy have set up in the kernel."""
        subnets = node_remains.networks(pod_subnets)
        for name in node_remains.interfaces(self._must(["ip", "-json", "-details", "address"]), subnets):
            self._change(f"remove interface {name}", self._remove_interface, name)
        shown = {family: self._run(["ip", "-json", family, "route"]).stdout for family in ("-4", "-6")}
        for route in node_remains.routes(shown, subnets):
            self._change(f"remove the route to {route.destination}", self._run, ["ip", route.family, "route", "delete", route.destination])
        self._rules()

    def pod_network(self, pod_subnets: Sequence[str]) -> None:
        """Remove all that a pod network has left; a node that joins anew gets other addresses for its pods."""
        self.network(pod_subnets)
        self._remove_all(node_remains.files_of_pod_network(self._root))

    def _rules(self) -> None:
        """Remove the rules of kube-proxy and pod networks, with the host's own programs or, where it has none, with those of kube-proxy's image."""
        tools: list[str] = []
        programs = [program for program in FILTERS if self._run([program, "--version"]).rc == 0]
        if not programs:
            image = next((name for name in self._run([*CTR, "images", "list", "--quiet"]).stdout.split() if "/kube-proxy:" in name), None)
            tools, programs = ([*CTR, *IN_CONTAINER, image, f"quorum-reset-{os.getpid()}"], list(FAMILIES)) if image else (tools, programs)
        found: dict[tuple[str, str], str] = {}
        for program in programs:
            rules = packet_filter.removal(self._run([*tools, f"{program}-save"]).stdout)
            if rules:
                # Of two names of the same program the first is enough.
                found.setdefault((program.partition("-")[0], rules), program)
        for (family, rules), program in found.items():
            self._change(f"remove rules of Kubernetes from {family}", self._restore, [*tools, f"{program}-restore", "--noflush"], rules)
        for table in packet_filter.tables(self._run([*tools, "nft", "list", "tables"]).stdout) if programs else ():
            self._change(f"remove table {table}", self._must, [*tools, "nft", "delete", "table", *table.split()])

    def _restore(self, argv: Sequence[str], rules: str) -> None:
        # ctr never ends the standard input of a container.
        file = self._root / RULES
        atomic.write(file, rules)
        self._must([*argv, str(file)])
        file.unlink()

    def _remove_interface(self, name: str) -> None:
        # tunl0 goes with its kernel module alone. Others may have gone with the pod at their other end.
        if self._run(["ip", "link", "delete", name]).rc:
            self._run(["ip", "address", "flush", "dev", name])

    def files(self, given: Sequence[str]) -> None:
        """Remove the files and lines that are there for the node alone."""
        found = node_remains.files(self._root, given)
        self._remove_all(found)
        if any(str(path.relative_to(self._root)).startswith(node_remains.SYSTEMD) for path in found) and not self._check_mode:
            self._must(["systemctl", "daemon-reload"])
        for owner in OWNERS:
            change = set_entries(owner, [], (), str(self._root / HOSTS_FILE), str(self._root), self._check_mode)
            if change.edits:
                self.changes.append(f"remove the lines of {owner} from /{HOSTS_FILE}")
        automatic = (self._root / AUTOMATIC).resolve()
        there = automatic.read_bytes().decode("latin-1") if automatic.is_file() else ""
        if (without := with_excluded(there, [])) != there:
            self._change(f"remove the excluded packages from /{AUTOMATIC}", atomic.rewrite, automatic, without.encode("latin-1"))

    def _remove_all(self, paths: Sequence[Path]) -> None:
        for point in node_remains.mounts_in(self._root, paths):
            self._change(f"unmount {point}", self._must, ["umount", "--lazy", str(point)])
        for path in paths:
            self._change(f"remove {path}", self._remove, path)

    @staticmethod
    def _remove(path: Path) -> None:
        if path.is_dir() and not path.is_symlink():
            shutil.rmtree(path)
        else:
            path.unlink()
