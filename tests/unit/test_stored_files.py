# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of what is left on a host, and the comparison by which a long test checks it."""

from __future__ import annotations

import glob
import hashlib
import importlib
import re
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import STORED, removed_by
from ansible_collections.quorum.kubeadm.tests import reference_pages
from ansible_collections.quorum.kubeadm.tests.long.files import list_files
from ansible_collections.quorum.kubeadm.tests.long.harness import listings

from builders.machines import lay_out

ROOT = Path(__file__).parents[2]
TABLE = listings.by_pattern(STORED)
PATH = r"(?<![\w./}-])/?((?:etc|var|run|usr|opt|root|tmp)/[\w./*-]*[\w*])"
# A support archive looks for every unit there.
ONLY_READ = "usr/lib/systemd/system/quorum-*"


def named_paths():
    """Those with the collection's name, also in constants that are put together, and those that a task or a role's list of files has."""
    for file in (file for top in ("plugins", "roles", "playbooks") for file in (ROOT / top).rglob("*") if file.is_file() and file.suffix != ".pyc"):
        text, name = file.read_text(encoding="utf-8"), file.relative_to(ROOT)
        if name.parts[1] == "module_utils" and file.suffix == ".py":
            module = importlib.import_module(".".join(["ansible_collections.quorum.kubeadm", *name.with_suffix("").parts]))
            text += "\n".join(str(value) for key, value in vars(module).items() if key.isupper() and isinstance(value, (str, Path, tuple, dict)))
        yield from ((str(name), path) for path in re.findall(PATH, text.replace("-{name}", "-*")) if "quorum" in path and not path.startswith(ONLY_READ))
        if file.suffix == ".yml":
            yield from ((str(name), path) for path in re.findall(rf"\b(?:path|dest): \"?{PATH}", text))


def test_every_path_of_the_collection_is_in_the_table():
    named = set(named_paths())
    assert len({path for _file, path in named}) > 80
    # The code may name a pattern too.
    assert sorted((file, path) for file, path in named if not any(listings.overlaps(one, path) or listings.overlaps(path, one) for one in TABLE)) == []


def test_a_path_has_one_row():
    assert sorted(pattern.lstrip("/") for rows in STORED.values() for row in rows for pattern in row.paths.split()) == sorted(TABLE)


def test_the_page_has_every_remover():
    assert [remover for removers, _text in reference_pages.REMOVERS.values() for remover in removers] == list(STORED)


def test_the_role_gets_no_pattern():
    assert [path for path in removed_by("software") if glob.escape(path) != path] == []


@pytest.mark.parametrize(
    ("path", "content", "mode", "found"),
    [
        ("var/lib/quorum.kubeadm/snapshots/timer-1.db", "password", 0o600, []),
        ("var/lib/quorum.kubeadm/snapshots/timer-1.db", "data", 0o644, ["readable by others"]),
        ("var/lib/quorum.kubeadm/other", "data", 0o600, ["not in the table"]),
        ("var/log/dpkg.log", "data", 0o644, []),
        ("var/log/dpkg.log", "password", 0o644, ["not listed as secret", "readable by others"]),
        ("etc/systemd/system/kubelet.service.d/10-kubeadm.conf", "data", 0o644, []),
        ("etc/systemd/system/kubelet.service.d/20-quorum-kubeadm.conf", "data", 0o644, ["not removed"]),
        ("etc/packaged", "data", 0o644, []),
        ("etc/packaged", "edited", 0o644, ["not in the table"]),
        ("etc/owners", "edited", 0o644, ["not in the table"]),
        ("etc/owners", None, None, ["lost"]),
    ],
)
def test_what_a_comparison_finds_after_a_reset(tmp_path, path, content, mode, found):
    def listing():
        for directory in tmp_path.glob("**/"):
            directory.chmod(0o755)
        return dict(list_files.walk(tmp_path, ["password"]))

    digest = hashlib.md5(b"data", usedforsecurity=False).hexdigest()
    lay_out(tmp_path, {"etc/owners": "data", "var/lib/dpkg/status": f"Conffiles:\n /etc/packaged {digest}\n"})
    fresh = listing()
    if content:
        (lay_out(tmp_path, {path: content}) / path).chmod(mode)
    else:
        (tmp_path / path).unlink()
    assert list(listings.findings(TABLE, fresh, listing(), is_reset=True)) == [f"{one}: /{path}" for one in found]
