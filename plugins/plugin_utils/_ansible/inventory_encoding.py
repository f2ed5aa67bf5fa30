# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files of an inventory that Ansible misreads or skips because of their encoding, without saying so."""

from __future__ import annotations

import os
import re
from codecs import BOM_UTF8, BOM_UTF16_BE, BOM_UTF16_LE
from collections.abc import Iterable, Iterator
from pathlib import Path

from ansible import constants

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.encodings import SAVE_AS_UTF8
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem

YAML_SUFFIXES = (".yml", ".yaml", ".json")


def _is_ignored(name: str) -> bool:
    is_listed = name.endswith(tuple(constants.INVENTORY_IGNORE_EXTS)) or any(re.search(one, name) for one in constants.INVENTORY_IGNORE_PATTERNS)
    return is_listed or name.startswith(".") or name in ("group_vars", "host_vars", "vars_plugins")


def _files(paths: Iterable[Path]) -> Iterator[Path]:
    for path in (path for path in paths if os.access(path, os.R_OK)):
        if path.is_dir():
            yield from _files(entry for entry in sorted(path.iterdir()) if not _is_ignored(entry.name))
        elif path.is_file():
            yield path


def fault(data: bytes, is_yaml: bool) -> str:
    """Return why Ansible would misread a file, or nothing. It shows no content, which may be secret."""
    try:
        text = data.decode("utf-8-sig")
    except UnicodeDecodeError:
        # A program, or a certificate in DER.
        is_binary = not is_yaml and b"\0" in data and not data.startswith((BOM_UTF16_LE, BOM_UTF16_BE))
        return "" if is_binary else "is not UTF-8 text"
    # Only the YAML parser skips the mark.
    is_misread = data.startswith(BOM_UTF8) and (not is_yaml or text.startswith("$ANSIBLE_VAULT"))
    return "begins with a byte-order mark" if is_misread else ""


def problems(sources: Iterable[str]) -> list[Problem]:
    """Of the files with hosts behind the values of -i."""
    faults = {path: fault(path.read_bytes(), path.suffix in YAML_SUFFIXES) for path in _files(map(Path, sources))}
    return [Problem(str(path), wrong, SAVE_AS_UTF8) for path, wrong in faults.items() if wrong]
