# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings that a procedure would lose, and the lines for the inventory that keep them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed

BEGIN, END = "# --- ", "# --- end"
ALL_HOSTS = "group_vars/all"


class Template(str):
    """A text that Ansible is meant to resolve, such as a reference to a variable in a vault."""


@dataclass
class Findings:
    """What the checks of one run have found."""

    problems: dict[str, list[str]] = field(default_factory=dict)
    """The hosts that have each problem."""
    files: dict[str, dict[str, Any]] = field(default_factory=dict)
    """The content to add, by file of the inventory."""
    discardable: bool = False
    """Whether the user's consent removes a problem."""
    kept: list[str] = field(default_factory=list)
    """Edits in the cluster that the run keeps by itself."""
    obstacles: list[str] = field(default_factory=list)
    """Settings at which kubeadm would stop."""

    def add(self, host: str, problem: str, discardable: bool = True) -> None:
        """Note a problem of a host."""
        hosts = self.problems.setdefault(problem, [])
        hosts += [] if host in hosts else [host]
        self.discardable |= discardable

    def variables(self, host: str | None = None) -> dict[str, Any]:
        """The variables to write for a host, or for all."""
        return self.files.setdefault(f"host_vars/{host}" if host else ALL_HOSTS, {})

    @property
    def rows(self) -> list[str]:
        """One line for each problem."""
        return [f"- {listed(hosts)}: {problem}" for problem, hosts in self.problems.items()]


def from_vault(*words: str) -> Template:
    """What stands in the place of a secret."""
    return Template("{{ vault_" + re.sub("[^a-z0-9]+", "_", "_".join(words).lower()) + " }}")


class _Dumper(yaml.SafeDumper):
    def ignore_aliases(self, data: Any) -> bool:
        return True

    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:
        super().increase_indent(flow, False)


def _text(dumper: yaml.SafeDumper, text: str) -> yaml.ScalarNode:
    """What was read on a node is no template."""
    if re.search("{[{%#]|^#jinja2:", text):
        return dumper.represent_scalar("!unsafe", text, '"')
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, "|" if "\n" in text else None)


_Dumper.add_representer(str, _text)
_Dumper.add_representer(Template, lambda dumper, text: dumper.represent_scalar("tag:yaml.org,2002:str", str(text), '"'))


def dump(variables: Mapping[str, Any]) -> str:
    """Variables as a file of an inventory has them."""
    return str(yaml.dump(dict(variables), Dumper=_Dumper, sort_keys=False, width=10**6))


def blocks(files: Mapping[str, Mapping[str, Any]]) -> Iterable[str]:
    """The lines as they are printed: each file's below a comment that names it."""
    for name, content in files.items():
        yield f"{BEGIN}{name}"
        # Ansible does not read kubeadm's patches.
        text = dump(content) if name.startswith(("group_vars/", "host_vars/")) else yaml.safe_dump(dict(content), sort_keys=False, width=10**6)
        yield from text.splitlines()
    yield END
