# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The archive's limits, its files and its index. Nothing is written before its secrets are removed."""

from __future__ import annotations

import gzip
import io
import json
import os
import re
import tarfile
import time
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any
from urllib.parse import quote

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._support.parts import Part
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import to_int
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeconfig import unwritable
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.configuration import Cleaner
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.redaction import Redactor
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.words import NUMBERS, OUTPUT

SUFFIX = ".tar.gz"


def destination(words: Mapping[str, Any]) -> Path:
    """The file that the user has named, or a new one in that directory."""
    path = Path(os.path.abspath(os.path.expanduser(str(words.get(OUTPUT) or os.curdir))))
    return path if path.name.endswith((SUFFIX, ".tgz")) else path / time.strftime(f"support-%Y%m%dT%H%M%SZ{SUFFIX}", time.gmtime())


def number(words: Mapping[str, Any], name: str) -> Any:
    return NUMBERS[name] if words.get(name) in (None, "") else to_int(words[name])


def problems(words: Mapping[str, Any]) -> Iterator[Problem]:
    """Checked here, because the run goes on after a refusal of the plan."""
    path = destination(words)
    if not isinstance(words.get(OUTPUT) or "", (str, int)):
        yield Problem(f"-e {OUTPUT}", "is not a path", "write a directory on the controller")
    elif wrong := f"{path} exists" if os.path.lexists(path) else unwritable(path):
        yield Problem(f"-e {OUTPUT}", wrong, "write another directory or file on the controller")
    for name, default in NUMBERS.items():
        if not re.fullmatch(r"[1-9]\d{0,3}", str(number(words, name))):
            yield Problem(f"-e {name}", f"is {words[name]!r}", f"write a whole number from 1 to 9999, such as {default}")


def log_sizes(hosts: Sequence[str], servers: Collection[str], megabytes: int) -> dict[str, int]:
    """Bytes for each host. A control plane or an etcd host gets ten times a worker's share, and none more than a sixteenth."""
    weights = {host: 10 if host in servers else 1 for host in hosts}
    total, shares = megabytes << 20, sum(weights.values())
    return {host: min(total // 16, total * weight // shares) for host, weight in weights.items()}


def versions(node: Mapping[str, Any]) -> dict[str, Any]:
    """Those of a host, from the result of node_info."""
    programs = {name: node[name]["version"] for name in ("containerd", "kubelet", "kubeadm")}
    return {"system": node["system"]["name"], "kernel": node["kernel"], "python": node["python"], **programs, **node["images"]}


def cleaned(parts: Iterable[Part], redactor: Redactor) -> Iterator[Part]:
    """The parts as texts without secrets."""
    for part in map(Cleaner().part, parts):
        content = redactor.data(part.content)
        if not isinstance(content, str):
            content = yaml.safe_dump(content, sort_keys=False, width=1000) if part.kind == "yaml" else json.dumps(content, indent=1, ensure_ascii=False) + "\n"
        yield Part(part.name + (".json" if part.kind == "toml" else ""), "text", content, " ".join(redactor.text(part.note).split()))


def _stored(scratch: str, host: str) -> Path:
    return Path(scratch, f"{quote(host, safe='')}.gz")


def store(scratch: str, host: str, parts: Iterable[Part]) -> None:
    """Keep a host's cleaned parts on disk: registered, the logs of all hosts would be in Ansible's memory."""
    _stored(scratch, host).write_bytes(gzip.compress(json.dumps(sorted(parts)).encode(), 1))


def load(scratch: str, host: str) -> list[Part]:
    return [Part(*part) for part in json.loads(gzip.decompress(_stored(scratch, host).read_bytes()))]


def write(path: Path, heading: str, parts: Iterable[Part]) -> None:
    """Write the parts and their index. The file has mode 0600, and appears only when it is complete."""
    path.parent.mkdir(parents=True, exist_ok=True)
    top, index = re.sub(r"\.(tar\.gz|tgz)$", "", path.name).strip(".") or "support", [heading, "", f"{'Bytes':>9}  File"]

    def add(name: str, text: str) -> int:
        content = text.encode(errors="replace")
        # Hosts choose these names.
        member = tarfile.TarInfo("/".join([top, *(step for step in name.split("/") if step.strip("."))]))
        member.size, member.mode, member.mtime = len(content), 0o600, int(time.time())
        archive.addfile(member, io.BytesIO(content))
        return member.size

    with atomic.writing(path, temporary=atomic.unique()) as file, tarfile.open(path.name, "w:gz", file, compresslevel=6) as archive:
        for part in parts:
            size = add(part.name, part.content) if part.content else "-"
            index.append(f"{size:>9}  {part.name}" + (f"  ({part.note})" if part.note else ""))
        add("index.txt", "\n".join([*index, ""]))
