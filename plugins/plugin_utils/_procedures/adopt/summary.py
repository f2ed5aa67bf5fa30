# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table with which `adopt` ends."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from itertools import islice
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Drift
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import Description
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.inventory_files import VAULT, Vault

HEADINGS = {"described": "Described:", "stays": "Stays with its owner:", "unmanaged": "Cannot be managed:"}


def _row(note: Mapping[str, Any], description: Description) -> tuple[list[str], str]:
    hosts = "all nodes" if len(note["hosts"]) > 1 and set(note["hosts"]) == set(description.nodes) else listed(note["hosts"])
    return [note["subject"]], f"{hosts}: {note['text']}" if hosts else note["text"]


def _table(description: Description, vault: Vault) -> Iterator[str]:
    groups = [([group.replace("_", " ")], listed(hosts)) for group, hosts in description.groups.items() if hosts]
    rows = {verdict: [_row(note, description) for note in description.notes if note["verdict"] == verdict] for verdict in HEADINGS}
    rows["described"] = [*groups, *rows["described"], *([(["secrets"], f"{listed(vault)}, encrypted in {VAULT}")] if vault else [])]
    lines = iter(aligned(row for part in rows.values() for row in part))
    for verdict, heading in HEADINGS.items():
        yield heading if rows[verdict] else f"{heading} nothing."
        yield from islice(lines, len(rows[verdict]))


def lines(description: Description, vault: Vault, drift: Drift, refusals: Sequence[Problem], directory: str, written: bool) -> list[str]:
    """What was adopted, what the playbooks will say of it, and what to run next. refusals: those of `site`."""
    done = f"Wrote the inventory {directory}" if written else f"Check mode: would write the inventory {directory}"
    told = [f"{done} for the cluster {description.get('name')}. No host was changed.", *_table(description, vault), *drift.lines]
    if refusals:
        told += ["Before you run site, which would refuse this inventory:", *(f"  {problem}" for problem in refusals)]
    verify = f"ansible-playbook quorum.kubeadm.verify -i {shlex.quote(directory)}"
    told.append(f"Next: {verify}" if written else "Next: run the same command without --check.")
    return printable(told)


def printable(texts: Sequence[str]) -> list[str]:
    """Texts from nodes, without characters that would control the terminal."""
    return [re.sub(r"[\x00-\x1f\x7f-\x9f]+", " ", text) for text in texts]
