# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files of an inventory that Ansible misreads or skips because of their encoding, without saying so."""

from __future__ import annotations

import os
import re
from codecs import BOM_UTF8
from collections.abc import Iterable, Iterator
from pathlib import Path

import yaml
from ansible import constants

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.encodings import SAVE_AS_UTF8, UTF16_MARKS, decoded, why_not_utf8
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem

# Before a comment or an empty line of an INI file, the mark becomes a host of this name, and the rest is read well.
MARK = "\ufeff"
BECOMES_A_HOST = "begins with a byte-order mark, which Ansible takes for the name of a host"
HIDES_THE_START = "begins with a byte-order mark, so Ansible misreads its first line"


def _is_ignored(name: str) -> bool:
    is_listed = name.endswith(tuple(constants.INVENTORY_IGNORE_EXTS)) or any(re.search(one, name) for one in constants.INVENTORY_IGNORE_PATTERNS)
    return is_listed or name.startswith(".") or name in ("group_vars", "host_vars", "vars_plugins")


def _files(paths: Iterable[Path]) -> Iterator[Path]:
    for path in (path for path in paths if os.access(path, os.R_OK)):
        if path.is_dir():
            yield from _files(entry for entry in sorted(path.iterdir()) if not _is_ignored(entry.name))
        elif path.is_file():
            yield path


def yaml_fault(data: bytes) -> str:
    """YAML may begin with UTF-8's mark, unless it is encrypted."""
    return HIDES_THE_START if data.startswith(BOM_UTF8 + b"$ANSIBLE_VAULT") else why_not_utf8(data)


def _is_yaml(data: bytes) -> bool:
    try:
        return isinstance(yaml.compose(decoded(data, "replace"), yaml.SafeLoader), yaml.MappingNode)
    except yaml.YAMLError:
        return False


def _fault(path: Path) -> str:
    data = path.read_bytes()
    if not (data.startswith(BOM_UTF8) or why_not_utf8(data)):
        return ""
    # Without a group it is no inventory, but perhaps a certificate beside one.
    if not (path.suffix in (".ini", ".yml", ".yaml") or _is_yaml(data) or re.search(r"^\s*\[|^\$ANSIBLE_VAULT", decoded(data, "replace"), re.MULTILINE)):
        return ""
    if data.startswith(UTF16_MARKS) or path.suffix in (".yml", ".yaml") or _is_yaml(data):
        return yaml_fault(data)
    # An INI file may have other bytes than UTF-8, and so may a program.
    if not data.startswith(BOM_UTF8):
        return ""
    return BECOMES_A_HOST if re.match(rb"[ \t]*([#\r\n]|$)", data.removeprefix(BOM_UTF8)) else HIDES_THE_START


def problems(sources: Iterable[str]) -> list[Problem]:
    """Of the files with hosts behind the values of -i."""
    return [Problem(str(path), fault, SAVE_AS_UTF8) for path in _files(map(Path, sources)) if (fault := _fault(path))]
