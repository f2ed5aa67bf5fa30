# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input cluster_certificate_authorities.

Only its form is checked with the other inputs. Its content matters where a CA is installed: an existing cluster needs neither the files nor valid ones.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from itertools import permutations
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT as LIMITS
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.authority import Authority, Unusable, faults, is_below, parse

INPUT = "cluster_certificate_authorities"
# What each CA issues certificates for.
PURPOSES = {"cluster": ("serverAuth", "clientAuth"), "etcd": ("serverAuth", "clientAuth"), "front_proxy": ("clientAuth",)}
PARTS = ("certificate", "key")


@dataclass(frozen=True)
class File:
    """Stands for a path in the input, once the file was read."""

    content: bytes = field(default=b"", repr=False)
    fault: Fault | None = None


def _is_path(value: object) -> bool:
    return isinstance(value, str) and value.startswith(("/", "~")) and value.isprintable() and "-----" not in value


def form_faults(value: dict[str, Any]) -> Iterator[Fault]:
    """No message shows a value, which may be a key."""
    for name, entry in value.items():
        if name not in PURPOSES:
            yield f"has {str(name)[:24]!r}, which is not one of the CAs", "write cluster, etcd or front_proxy, each with certificate and key"
        elif isinstance(entry, dict) and set(entry) == {"certificate"}:
            yield f"{name} has no key, and a CA without its key is not supported", "have an intermediate CA issued for this cluster, and give its key"
        elif not isinstance(entry, dict) or set(entry) != set(PARTS):
            yield f"{name} does not consist of certificate and key", "write these two; the issuers go into the certificate's file"
        else:
            for part, given in entry.items():
                if not (isinstance(given, File) or _is_path(given) or (isinstance(given, str) and "-----BEGIN " in given)):
                    advice = 'write one, such as "{{ inventory_dir }}/../pki/ca.pem"'
                    yield f"the {part} of {name} is neither PEM text nor an absolute path on the controller", advice


def _file(path: str, decrypt: Callable[[bytes], bytes]) -> File:
    try:
        content = read_file(os.path.expanduser(path), LIMITS)
        return File(decrypt(content) if content.startswith(b"$ANSIBLE_VAULT;") else content)
    except OSError as error:
        return File(fault=(f"{path} cannot be read on the controller: {error.strerror}", "put the file there, or correct its path"))
    except RefusedValue as error:
        return File(fault=(f"{path} is encrypted", str(error)))


def with_files(variables: Mapping[str, Mapping[str, Any]], decrypt: Callable[[bytes], bytes]) -> dict[str, Mapping[str, Any]]:
    """The hosts' variables, with a File for each path in the input."""
    files: dict[str, File] = {}

    def loaded(value: Any) -> Any:
        if isinstance(value, dict):
            return {name: loaded(item) for name, item in value.items()}
        if _is_path(value) and value not in files:
            files[value] = _file(value, decrypt)
        return files[value] if _is_path(value) else value

    return {host: {**own, INPUT: loaded(own[INPUT])} if INPUT in own else own for host, own in variables.items()}


def _content(given: str | File) -> bytes:
    if isinstance(given, str):
        return given.encode(errors="replace")
    if given.fault:
        raise Unusable(*given.fault)
    return given.content


def _parsed(entry: Mapping[str, Any]) -> Authority:
    return parse(_content(entry["certificate"]), _content(entry["key"]))


def own_authorities(value: Mapping[str, Any]) -> dict[str, Authority]:
    """The CAs of `inputs.certificate_authorities` that can be read, valid or not. Ask `problems` before you install one."""
    found = {}
    for name, entry in value.items():
        with suppress(Unusable):
            found[name] = _parsed(entry)
    return found


def problems(value: Mapping[str, Any], now: datetime, names: Collection[str] = tuple(PURPOSES)) -> Iterator[Problem]:
    """Why the CAs with these names cannot be installed now."""
    for name in (name for name in value if name in names):
        try:
            found = list(faults(_parsed(value[name]), PURPOSES[name], now))
        except Unusable as error:
            found = [error.fault]
        yield from (Problem(f"{INPUT}.{name}", *fault) for fault in found)
    advice = "give each purpose a CA of its own, side by side below your root, or leave one out"
    for (name, one), (other, upper) in permutations(own_authorities(value).items(), 2):
        if name not in names and other not in names:
            continue
        if public_key_pin(one.certificate) == public_key_pin(upper.certificate):
            if name < other:
                yield Problem(INPUT, f"{name} and {other} have the same key, so the clients of each would be accepted by the other", advice)
        elif is_below(one, upper.certificate):
            yield Problem(INPUT, f"{name} is issued by {other}, so its clients would be accepted wherever those of {other} are", advice)
