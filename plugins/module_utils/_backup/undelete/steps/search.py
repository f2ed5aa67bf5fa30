# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the newest snapshot on this host that has the wanted objects, or take them out of one."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.proofs import written_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import DIRECTORY
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Name
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.selection import Lacking, select
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep


def _require_whole(path: Path) -> None:
    """A member's database has no hash."""
    if path.stat().st_size % etcd_snapshot.PAGE:
        try:
            etcd_snapshot.verify(path)
        except etcd_snapshot.SnapshotError:
            raise Refused("is damaged: it does not match etcd's hash") from None


def newest(directory: Path, wanted: Sequence[Name], cluster: str) -> dict[str, Any]:
    """Return `searched`, the times of the snapshots; `problems`; and `path` and `taken` if one has the objects."""
    times = {path: written_at(path) for path in directory.glob("*.db")}
    result: dict[str, Any] = {"searched": sorted(times.values()), "problems": []}
    for path in sorted(times, key=times.__getitem__, reverse=True):
        try:
            with path.open("rb") as file:
                if select(file, wanted, with_values=False)["cluster"] in ("", cluster):
                    _require_whole(path)
                    return {**result, "path": str(path), "taken": times[path]}
        except Lacking:
            continue
        except (Refused, OSError) as error:
            result["problems"].append(f"{path} {error}")
    return result


def main(module: AnsibleModule) -> None:
    wanted, path = [Name(*one) for one in module.params["wanted"]], module.params["path"]
    if not path:
        module.exit_json(changed=False, host=module.params["host"], **newest(Path("/", DIRECTORY), wanted, module.params["cluster"]))
    try:
        with open(path, "rb") as file:
            selection = select(file, wanted, is_strict=False)
        _require_whole(Path(path))
    except Refused as error:
        module.exit_json(changed=False, problem=str(error))
    except OSError as error:
        there = ", ".join(sorted(one.name for one in Path("/", DIRECTORY).glob("*.db"))) or "none"
        module.exit_json(changed=False, problem=f"cannot be read: {error.strerror}. The snapshots in /{DIRECTORY} there are: {there}")
    module.exit_json(changed=False, selection=selection, taken=written_at(Path(path)))


STEP = ModuleStep(
    main,
    {
        "wanted": {"type": "list", "elements": "list", "required": True},
        "cluster": {"type": "str", "default": ""},
        "host": {"type": "str", "default": ""},
        "path": {"type": "path"},
    },
    True,
)
