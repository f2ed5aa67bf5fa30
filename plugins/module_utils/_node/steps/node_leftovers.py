# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move the secrets of a cluster off a machine that has left it.

After `node_reset`, a machine still has etcd snapshots, the audit log, what a restore has replaced, backups of files, and logins of registries, repositories and
HTTP proxies. These steps move them to a host that stays, in an archive that `file_part` transfers.
Logs of pods, and the environment of former containers in containerd's database, are only deleted. containerd restarts for that.
Files on network file systems and bind mounts stay, because other hosts may use them. A warning names their places.
"""

from __future__ import annotations

import socket
from pathlib import Path
from typing import Any, Callable, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.file_parts import PART
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.leftovers import archive, containerd, search
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import IN_TRANSIT
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import package_proxy


def _pack(params: Mapping[str, Any], check_mode: bool, root: Path) -> dict[str, Any]:
    offer = params["offer"]
    files = search.find(root, offer["snapshots"], params["audit_log"]).valuable
    if not files or check_mode:
        return {"changed": bool(files), "parts": 0}
    largest = ", ".join(str(file) for file in sorted(files, key=lambda file: -file.lstat().st_size)[:3])
    advice = f"Copy or delete what you can on {socket.gethostname()}, such as {largest}, and run the same command again"
    try:
        path = archive.pack(params["name"], files, root)
    except OSError as error:
        raise Refused(f"its snapshots, logs and backups cannot be packed: {error}. {advice}") from None
    size = path.stat().st_size
    if size > offer["room"]:
        path.unlink()
        raise Refused(f"its snapshots, logs and backups take {size >> 20} MiB, and the host that would keep them has room for {offer['room'] >> 20}. {advice}")
    return {"changed": True, "path": str(path), "parts": -(-size // PART), "checksum": archive.checksum(path)}


def _delete(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path, warn: Callable[[str], None]) -> dict[str, Any]:
    found, dnf = search.find(root, audit_log=params["audit_log"]), root / package_proxy.DNF
    files = [*found.valuable, *found.disposable, *root.glob(IN_TRANSIT)]
    without_proxy = package_proxy.dnf_text(text_if_readable(dnf), "")
    has_login = text_if_readable(dnf).count("proxy_password=") > without_proxy.count("proxy_password=")
    if found.shared:
        warn(f"{socket.gethostname()}: the files in {', '.join(map(str, found.shared))} stay, since other hosts may use that storage; unmount it there")
    if not check_mode:
        # First: a repeated run knows by the files that this is left to do.
        if files:
            containerd.forget_containers(runner, root)
        for file in files:
            file.unlink(missing_ok=True)
        if has_login:
            atomic.rewrite(dnf, without_proxy)
    return {"changed": bool(files) or has_login}


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path, warn: Callable[[str], None]) -> dict[str, Any]:
    """Do one step."""
    if params["step"] == "offer":
        return {"changed": False, "offer": {"room": archive.room(root), "snapshots": search.scheduled_snapshots(root)}}
    if params["step"] == "pack":
        return _pack(params, check_mode, root)
    if params["step"] == "delete":
        return _delete(params, check_mode, runner, root, warn)
    return {"changed": True} if check_mode else {"changed": True, "path": str(archive.accept(params["name"], params["checksum"], root))}


def main(module: AnsibleModule) -> None:
    with failing(module):
        module.exit_json(**work(module.params, module.check_mode, run, Path("/"), module.warn))


STEP = ModuleStep(
    main,
    argument_spec={
        "step": {"type": "str", "choices": ["offer", "pack", "accept", "delete"], "required": True},
        "offer": {"type": "dict", "default": {}},
        "audit_log": {"type": "str", "default": ""},
        "name": {"type": "str"},
        "checksum": {"type": "str"},
    },
    required_if=[("step", "pack", ("name",)), ("step", "accept", ("name", "checksum"))],
    supports_check_mode=True,
)
