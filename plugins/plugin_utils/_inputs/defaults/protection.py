# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What protects a cluster, as the summary of `site` and the output of `verify` say it."""

from __future__ import annotations

from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_RECONFIGURE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

STAYS_OFF = "this stays off, because"


class Protection(TypedDict):
    """One protection, as it is when the run has ended."""

    name: str
    is_on: bool
    text: str
    """If it is on, what it does. If it is off, what that costs and which line or command turns it on."""


def on(name: str, text: str) -> Protection:
    return Protection(name=name, is_on=True, text=text)


def off(name: str, text: str) -> Protection:
    return Protection(name=name, is_on=False, text=text)


def remedy(situation: Situation, name: str, obstacle: str = "", run: str = RUN_RECONFIGURE) -> str:
    """What turns on the protection of an input, named without `cluster_`. `obstacle` is why its default stays off."""
    if situation.request.is_set(f"cluster_{name}"):
        return run if getattr(situation.inputs, name) else f"remove cluster_{name} from the inventory, and {run}"
    return f"{STAYS_OFF} {obstacle}" if obstacle else run
