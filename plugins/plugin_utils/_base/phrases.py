# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How messages put several things into one sentence."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Iterable, Sequence

RUN_APPLY = "run `ansible-playbook quorum.kubeadm.apply`"
RUN_REPAIR = "run `ansible-playbook quorum.kubeadm.repair`"
RUN_RECONFIGURE = "run `ansible-playbook quorum.kubeadm.reconfigure`"
RUN_SITE = "run `ansible-playbook quorum.kubeadm.site`"


def listed(names: Iterable[str]) -> str:
    """`a`, `a and b`, `a, b and c`."""
    texts = list(dict.fromkeys(names))
    return " and ".join([", ".join(texts[:-1]), texts[-1]] if len(texts) > 1 else texts)


def abridged(names: Sequence[str], shown: int) -> str:
    """`a, b`, or `a, b and 3 more`."""
    return ", ".join(names[:shown]) + (f" and {len(names) - shown} more" if len(names) > shown else "")


def duration(seconds: float, whole: Callable[[float], int] = round) -> str:
    """`1 second`, `90 seconds`, `43 minutes`, `5 hours`, `3 days`."""
    unit, size = next((pair for pair in (("day", 86400), ("hour", 3600), ("minute", 60)) if seconds >= 2 * pair[1]), ("second", 1))
    count = max(whole(seconds / size), 0)
    return f"{count} {unit}{'' if count == 1 else 's'}"


def shortened(ca_hash: str | None) -> str:
    """A CA's hash as far as a person compares it."""
    return f"CA {ca_hash[:23]}…" if ca_hash else "no CA"


def aligned(rows: Iterable[tuple[Sequence[str], str]]) -> list[str]:
    """Rows of subjects and what is said of them, as indented lines with two columns; of no subject nothing is said."""
    told = [(", ".join(subjects), said) for subjects, said in rows if subjects]
    # A long list of hosts does not widen all other rows.
    width = max((len(subject) for subject, _said in told if len(subject) <= 80), default=0)
    return [f"  {subject:<{width}}  {said}" for subject, said in told]


def remove_command(names: Iterable[str]) -> str:
    """What a person types to take nodes out of the cluster."""
    return f"ansible-playbook quorum.kubeadm.remove_node -e remove={','.join(names)}"


def if_lost(names: Iterable[str]) -> list[str]:
    """The two ways on without a machine."""
    return [f"if a machine is permanently lost, give a new machine its name and {RUN_APPLY}", f"to go on without a lost machine, run `{remove_command(names)}`"]


def as_option(name: str, value: object) -> str:
    """A variable as a person types it on the command line. It is a switch, a number, or some names."""
    text = " ".join(map(str, value)) if isinstance(value, (list, tuple)) else ("yes" if value else "no") if isinstance(value, bool) else str(value)
    return "-e " + shlex.quote(f"{name}={','.join(text.replace(',', ' ').split())}")


def verb(hosts: Sequence[str], one: str, several: str) -> str:
    return one if len(hosts) == 1 else several
