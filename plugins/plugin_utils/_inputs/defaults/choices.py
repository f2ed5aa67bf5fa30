# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The values of inputs that are not set, where the best one depends on the cluster. See docs/design/architecture.md#defaults."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults import balancer, encryption, endpoint_name, kubelets, node_loss, upkeep, version
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.protection import STAYS_OFF, Protection
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.security_profile import PROFILES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


class Subject(NamedTuple):
    choose: Callable[[Situation], Mapping[str, Any]] = lambda _situation: {}
    """Values by input, without `cluster_`. Those of inputs that the owner or the security profile sets are ignored."""
    protections: Callable[[Situation], Iterable[Protection]] = lambda _situation: ()
    """Called with the situation that has all chosen values."""


# Each subject sees the choices of those before it.
SUBJECTS: tuple[Subject, ...] = (
    Subject(protections=encryption.protections),
    Subject(version.choose),
    Subject(endpoint_name.choose),
    Subject(balancer.choose, balancer.protections),
    Subject(upkeep.choose, upkeep.protections),
    Subject(kubelets.choose, kubelets.protections),
    Subject(node_loss.choose, node_loss.protections),
)


def with_defaults(situation: Situation) -> Situation:
    preset, request = PROFILES[situation.inputs.security_profile], situation.request
    for subject in SUBJECTS:
        chosen = {name: value for name, value in subject.choose(situation).items() if name not in preset and not request.is_set(PREFIX + name)}
        if any(getattr(situation.inputs, name) != value for name, value in chosen.items()):
            situation = replace(situation, inputs=replace(situation.inputs, **chosen))
    return situation


def protections(situation: Situation) -> list[Protection]:
    return [one for subject in SUBJECTS for one in subject.protections(situation)]


def left_off(situation: Situation, every: Iterable[Protection]) -> list[str]:
    """What `reconfigure` says of the defaults that it cannot switch on."""
    applies = "new settings" in situation.request.procedure.aspects
    return [f"{one['name']}: {one['text']}." for one in every if applies and STAYS_OFF in one["text"]]
