# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The feature gates of Kubernetes: no component starts with one that it does not know, or with another value of one that is locked."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import minors, tables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import slips

NEWEST = minors.NEWEST


def of_flags(flags: Mapping[str, str] | Iterable[Mapping[str, str]] | None) -> dict[str, bool]:
    """The gates that the flags of a component set; until v1beta3 these were a mapping."""
    named = flags.items() if isinstance(flags, Mapping) else [(flag["name"], flag["value"]) for flag in flags or ()]
    said = [gate.partition("=") for name, value in named if name == "feature-gates" for gate in value.split(",")]
    # As the components read them: without blanks, and by strconv.ParseBool.
    return {name.strip(): value.strip().lower() in ("1", "t", "true") for name, equals, value in said if equals}


def of_control_planes(configuration: Mapping[str, Any]) -> dict[str, bool]:
    """The gates that a ClusterConfiguration sets."""
    components = [configuration.get(name) or {} for name in ("apiServer", "controllerManager", "scheduler")]
    return {name: value for component in components for name, value in of_flags(component.get("extraArgs")).items()}


def faults(gates: Mapping[str, bool], minor: int) -> Iterator[Fault]:
    """What keeps a component of Kubernetes 1.`minor` from starting with these."""
    for name, value in gates.items():
        known = tables.of(min(max(minor, minors.OLDEST), NEWEST))["gates"]
        if name in known:
            if minor >= minors.OLDEST and known[name] not in (None, value):
                yield f"has the feature gate {name}, which is always {'off' if value else 'on'} in Kubernetes 1.{minor}", "leave it out"
            continue
        since = tables.first_minors(lambda release: release["gates"]).get(name)
        meant = next((near for _name, near in slips([name], list(known))), None) or next((gate for gate in known if gate.lower() == name.lower()), None)
        if since and since > minor:
            yield f"has the feature gate {name}, which Kubernetes has since 1.{since}, and 1.{minor} is wanted", "leave it out"
        # Another patch release of a minor before the newest two may have a gate that none of the tables has.
        elif since or meant or minor >= NEWEST - 1:
            advice = f"did you mean {meant}?" if meant and not since else "leave it out"
            yield f"has the feature gate {name}, which Kubernetes 1.{minor} does not have", advice
