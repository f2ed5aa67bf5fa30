# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: _cluster_hosts
short_description: Internal. Return the host pattern of the cluster
author: Quorum contributors (@quorum)
description:
  - Returns the groups that this collection's playbooks work on, for C(hosts) of a play, as far as they have hosts.
  - Fails where the run would end well because it does nothing - without an inventory, with hosts in other groups only, or with options that pass over the plan.
    Ansible itself skips a play without hosts.
  - What is wrong is printed, since Ansible adds the place in the playbook to the message of an error.
options:
  _terms:
    description: Nothing.
    type: list
    elements: str
"""

EXAMPLES = r"""
# See playbooks/bundle.yml.
"""

import difflib
import os
import platform
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible.errors import AnsibleError, AnsibleLookupError
from ansible.inventory.manager import InventoryManager
from ansible.plugins.lookup import LookupBase
from ansible.release import __version__
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import FILE, INPUT, SMALLER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import inventory_encoding, inventory_groups, settings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import complete_all_commands
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.guards import interfaces
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import is_skipped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.encodings import SAVE_AS_UTF8, decoded
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import yaml_excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output import invocation

# As in meta/runtime.yml.
OLDEST_CORE = (2, 22)
OLDEST_PYTHON = (3, 15)
INSTALL = "install a later one, for example with `uv tool install --python 3.15 ansible-core`"
# Options that only show what a playbook has.
SHOWING = ("syntax", "listhosts", "listtasks", "listtags")


def is_ours(playbook: str) -> bool:
    """Whether a playbook of the command line is one of this collection, by its name or by its path; others in a clone are the user's own."""
    return bool(invocation.playbook_name(playbook))


def version_problems(core: str, python: str) -> Iterator[Problem]:
    """Of an older ansible-core Ansible only warns, and the run would fail in the middle."""
    for name, version, oldest in (("ansible-core", core, OLDEST_CORE), ("Python", python, OLDEST_PYTHON)):
        if tuple(map(int, version.split(".")[:2])) < oldest:
            wanted = ".".join(map(str, oldest))
            yield Problem(f"{name} {version}", f"is older than {wanted}, which this collection requires on the controller", INSTALL)


def _entries(sources: Sequence[str]) -> list[Path]:
    """The files and directories of variables beside inventories."""
    places = dict.fromkeys(Path(source) if os.path.isdir(source) else Path(source).parent for source in sources if "," not in source)
    return [entry for place in places for kind in ("group_vars", "host_vars") if (place / kind).is_dir() for entry in sorted((place / kind).iterdir())]


def _files(entry: Path) -> list[Path]:
    """What the vars plugin host_group_vars reads of such an entry."""
    inner = sorted(entry.rglob("*")) if entry.is_dir() else [entry]
    return [path for path in inner if path.is_file() and path.suffix in ("", ".yml", ".yaml", ".json") and not path.name.startswith(".")]


def _place_of_limit(path: Path) -> str:
    """The variable of a file at which it becomes too large."""
    with path.open("rb") as file:
        names = re.findall(rb"\n(\w{1,100}):", b"\n" + file.read(FILE.size))
    return f"{names[-1].decode()} in {path}" if names else str(path)


class LookupModule(LookupBase):  # type: ignore[misc]  # the base class is untyped
    """Looks at the groups of the inventory, and at the command line."""

    def run(self, terms: Sequence[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the pattern, or fail."""
        if is_skipped((variables or {}).get("hostvars", {})):
            return []
        # No other code of the collection runs in Ansible's main process with every callback.
        complete_all_commands()
        settings.complete()
        options = context.CLIARGS
        if not any(options.get(name) for name in SHOWING):
            given = (variables or {}).get("groups", {})
            groups = {str(name): [str(host) for host in hosts] for name, hosts in given.items()}
            started = self._started(options, groups)
            # The groups of a file that was misread say nothing.
            misread = inventory_encoding.problems(started.sources)
            of_ansible = list(version_problems(__version__, platform.python_version())) or interfaces.problems(self._loader)
            problems = [*of_ansible, *(misread or inventory_groups.problems(groups, started)), *self._unreadable(groups, started.sources)]
            if problems:
                heading = "The run cannot start; nothing on any host was changed."
                Display().display("\n".join([heading, *(f"- {problem}" for problem in problems)]), color=constants.COLOR_ERROR)
                raise AnsibleLookupError(f"{len(problems)} problem{'s' if len(problems) > 1 else ''}; the lines above say what to write or do")
            for warning in [*inventory_groups.warnings(groups), *self._unread(groups, started.sources)]:
                Display().warning(warning)
        # Variables of the inventory are not known yet, so the first play skips these hosts if the topology does not use them.
        there = inventory_groups.cluster_groups((variables or {}).get("groups", {}), inventory_groups.CANDIDATES)
        return [":".join(there) or Groups._fields[0]]

    def _unreadable(self, groups: Mapping[str, Sequence[str]], sources: Sequence[str]) -> Iterator[Problem]:
        """Files of variables that Ansible is going to read for hosts of the cluster, and cannot: its own error does not say where they are."""
        ours = {host for group in Groups._fields for host in groups.get(group, [])}
        names = {*ours, *(group for group, hosts in groups.items() if ours & set(hosts))}
        for path in (path for entry in _entries(sources) if {entry.name, entry.stem} & names for path in _files(entry)):
            if os.access(path, os.R_OK) and path.stat().st_size > FILE.size:
                yield Problem(_place_of_limit(path), FILE.too_large, "make it smaller")
                continue
            if os.access(path, os.R_OK) and (fault := inventory_encoding.fault(path.read_bytes(), is_yaml=True)):
                yield Problem(str(path), fault, SAVE_AS_UTF8)
                continue
            try:
                content = self._loader.load_from_file(str(path), cache="none")
            except AnsibleError as error:
                # Ansible takes the end of its stack for a mistake in the syntax.
                if os.access(path, os.R_OK) and (found := yaml_excess(path.read_bytes(), FILE._replace(depth=INPUT.depth))):
                    yield Problem(f"{found.key} in {path}" if found.key else str(path), found.wrong, SMALLER)
                    continue
                # Of a file that is encrypted, the place would be its content.
                where = str(error.obj) if str(error.obj).startswith(str(path)) else str(path)
                yield Problem(where, str(error).rstrip("."), "run with --ask-vault-pass" if "vault" in str(error) else "correct it")
            else:
                if content and not isinstance(content, Mapping):
                    yield Problem(str(path), "holds no variables by name", "write such as `cluster_name: lab` on each line, without a dash before it")

    def _unread(self, groups: Mapping[str, Sequence[str]], sources: Sequence[str]) -> Iterator[str]:
        """Files with inputs that Ansible passes over, since nothing in the inventory has their name."""
        known = {"group_vars": set(groups), "host_vars": set(groups.get("all", []))}
        for entry in _entries(sources):
            names = known[entry.parent.name]
            if {entry.name, entry.stem} & names or not any(PREFIX in decoded(path.read_bytes(), "replace") for path in _files(entry)):
                continue
            kind = "group" if entry.parent.name == "group_vars" else "host"
            meant = inventory_groups.meant(entry.stem) if kind == "group" else None
            nearest = [meant] if meant in names else difflib.get_close_matches(entry.stem, names, n=1, cutoff=0.7)
            advice = f"Is {nearest[0]} meant?" if nearest else f"Name it after a {kind}."
            yield f"{entry} has inputs that nobody reads: the inventory has no {kind} {entry.stem}. {advice}"

    def _started(self, options: Mapping[str, Any], groups: Mapping[str, Sequence[str]]) -> inventory_groups.Started:
        sources = [str(source) for source in options.get("inventory") or []]
        given = [source for source in sources if source != "/etc/ansible/hosts" or os.path.exists(source)]
        limit, ours = options.get("subset") or "", any(map(is_ours, options.get("args") or []))
        return inventory_groups.Started(
            sources=given,
            selected=self._selected(sources, limit, groups) if limit else None,
            limit=limit,
            tags=options.get("tags") or () if ours else (),
            skip_tags=options.get("skip_tags") or () if ours else (),
            start_at_task=options.get("start_at_task") or "" if ours else "",
        )

    def _selected(self, sources: Sequence[str], limit: str, groups: Mapping[str, Sequence[str]]) -> list[str]:
        """The hosts of the inventory that a limit leaves."""
        names = limit.split(",")
        if all(name in groups or name in groups.get("all", ()) for name in names):
            return [host for name in names for host in groups.get(name, [name])]
        # A pattern: Ansible does not say what it has made of it.
        inventory = InventoryManager(loader=self._loader, sources=sources)
        inventory.subset(limit)
        return [str(host) for host in inventory.get_hosts()]
