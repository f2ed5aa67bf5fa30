# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""containerd's database keeps the environment of deleted containers, with the values of Secrets, in pages that it no longer uses."""

from __future__ import annotations

import fcntl
import re
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.database_pages import MALFORMED, Pages
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, checked
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.run_processes import take_lock
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable

UNIT = "containerd.service"
# Seconds until a containerd that was stopped has closed the file.
PATIENCE = 30.0


def _database(root: Path) -> Path:
    configured = re.search(r"(?m)^root\s*=\s*[\"']/(.+)[\"']", text_if_readable(root / "etc/containerd/config.toml"))
    return root / (configured[1] if configured else "var/lib/containerd") / "io.containerd.metadata.v1.bolt/meta.db"


def _overwrite_unused(path: Path) -> None:
    with path.open("rb") as file:
        if not take_lock(fcntl.flock, file.fileno(), PATIENCE):
            raise Refused(f"{path} is in use although {UNIT} is stopped: end the process that has it open, and run the same command again")
        try:
            unused = Pages(file).unused()
        except MALFORMED:
            raise Refused(f"{path} is damaged, and may contain Secrets: stop containerd, delete {path.parents[1]}, and run the same command again") from None
        content = bytearray(file.read())
        for place, length in unused:
            content[place : place + length] = bytes(length)
        # In place, so that the old blocks go, and the lock holds. The pages in use get the bytes that they have.
        atomic.overwrite(path, bytes(content))


def forget_containers(runner: Runner, root: Path) -> None:
    """Overwrite those pages. To delete the database would cost the images, of which this may be the only copy."""
    path = _database(root)
    # Without Kubernetes' namespace, it serves somebody else, such as Docker on a proxy.
    if not path.is_file() or b"k8s.io" not in path.read_bytes():
        return
    # After a killed run it is stopped, and still enabled.
    runs = any(runner(["systemctl", verb, "--quiet", UNIT]).rc == 0 for verb in ("is-active", "is-enabled"))
    if runs:
        checked(runner, "systemctl", "stop", UNIT)
    try:
        _overwrite_unused(path)
    finally:
        if runs:
            checked(runner, "systemctl", "start", UNIT)
