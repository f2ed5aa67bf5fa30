# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rotation that a cluster is in, and the workers that have missed one."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import AUTHORITIES, CLUSTER, ETCD, SERVICE_ACCOUNT, Rotation
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import (
    BEFORE,
    DISTRUST,
    ISSUE,
    SERVE,
    STAGES,
    TRUST,
    Progress,
    is_before,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import authorities_of, lineage
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node

# What node_info has read, by host.
Found = Mapping[str, Any]

COMMAND = "ansible-playbook quorum.kubeadm.rotate_ca"
ROTATE, FINISH, REVERT, RESTART_PODS, IGNORE_DEPENDENTS = "rotate", "rotate_finish", "rotate_revert", "restart_pods", "ignore_dependents"
# By kubeadm's names of their certificates.
NAMES = dict(zip(("ca", "etcd-ca", "front-proxy-ca"), AUTHORITIES))


def titles(names: Iterable[str]) -> str:
    return listed(one.title for name, one in AUTHORITIES.items() if name in names)


def progress_of(found: Node) -> Progress:
    return found.get("rotation") or Progress(reached=BEFORE, keyless=[], own_flags={})


def current(found: Found) -> Rotation | None:
    """The rotation of the control planes. One of them is enough to say that it is taken back, or made at once."""
    control_planes = [one for one in found.values() if one.get("state") == "control_plane"]
    without = [authorities_of(one)["trusted"] for one in control_planes if not authorities_of(one)["rotation"]]

    def has_ended_without(one: Node, record: Rotation) -> bool:
        """A control plane that was removed meanwhile may come back. No host ends a rotation before all members have made the last stage."""
        has_ended = not record["reverted"] and any(record["new"].items() <= trusted.items() for trusted in without)
        return has_ended and is_before(progress_of(one)["reached"], DISTRUST)

    records = [record for one in control_planes if (record := authorities_of(one)["rotation"]) and not has_ended_without(one, record)]
    return max(records, key=lambda record: (record["reverted"], record["at_once"]), default=None)


def affects_workers(names: Iterable[str]) -> bool:
    """Whether kubelets and pods use one of these authorities."""
    return not {CLUSTER, SERVICE_ACCOUNT}.isdisjoint(names)


def takes_part(found: Node, names: Iterable[str]) -> bool:
    if found["state"] == "worker":
        return affects_workers(names)
    return found["state"] == "control_plane" or (ETCD in names and ETCD in authorities_of(found)["trusted"] and found["etcd"]["dedicated"])


def trusts_only(found: Node, side: Mapping[str, str]) -> bool:
    """Whether a host has these authorities and no others, as far as it has their files at all."""
    return all(text == side[name] for name, text in authorities_of(found)["trusted"].items() if name in side)


def is_irreversible(rotation: Rotation, found: Found) -> bool:
    """Whether a host has dropped an old authority."""
    recorded = [authorities_of(one) for one in found.values() if authorities_of(one)["rotation"] == rotation]
    return any(one["trusted"].get(name) == new for one in recorded for name, new in rotation["new"].items())


def stages(rotation: Rotation, found: Found) -> dict[str, str]:
    """The stage that each host has reached, of those that take part."""
    ends = rotation["reverted"] or is_irreversible(rotation, found)

    def reached(one: Node) -> str:
        own = authorities_of(one)["rotation"]
        if own and own["new"] == rotation["new"]:
            return progress_of(one)["reached"]
        # It has deleted its record already, or never had the one that is taken back.
        if own is None and ends and trusts_only(one, rotation["new"]):
            return DISTRUST
        return TRUST if rotation["reverted"] else BEFORE

    return {host: reached(one) for host, one in found.items() if takes_part(one, rotation["new"])}


def cut_off(rotation: Rotation, found: Found) -> list[str]:
    """The workers that have come back after the last stage began, without the first two."""
    reached = stages(rotation, found)
    has_begun = not rotation["reverted"] and CLUSTER in rotation["new"] and {SERVE, DISTRUST}.intersection(reached.values())
    return [host for host, stage in reached.items() if has_begun and found[host]["state"] == "worker" and is_before(stage, ISSUE)]


def describe(rotation: Rotation, found: Found) -> tuple[str, str]:
    """How far it is, and what to do next."""
    reached = sorted(stages(rotation, found).values(), key=STAGES.index)
    subject = f"the rotation of {titles(rotation['new'])}{', which is being reverted,' if rotation['reverted'] else ''}"
    if rotation["at_once"]:
        return f"{subject} did not finish", f"run `{COMMAND} -e {RESTART_PODS}=yes`"
    if late := cut_off(rotation, found):
        without = f"{COMMAND} -e {FINISH}=yes --limit 'all,!{',!'.join(late)}'"
        return f"{subject} is in stage 3 of 3", f"finish it with `{without}`, and then run `{catch_up_command(late)}`"
    if is_before(reached[0], ISSUE):
        return f"{subject} is in stage {STAGES.index(reached[0]) + 1} of 3", f"continue it with `{COMMAND}`"
    has_begun = reached[-1] == DISTRUST or (reached[-1] == SERVE and not rotation["reverted"])
    return f"{subject} {'is in' if has_begun else 'is waiting for'} stage 3 of 3", f"finish it with `{COMMAND} -e {FINISH}=yes`"


def missed(found: Found) -> list[str]:
    """The workers that were away when a rotation ended, and still have a CA that was replaced."""
    primary = next((one for one in found.values() if one.get("state") == "control_plane" and CLUSTER in authorities_of(one)["trusted"]), None)
    if primary is None:
        return []
    rotation, related = current(found), lineage(primary["ca_hash"], found.values())
    retired = {block for text in {authorities_of(one)["retired"] for one in found.values()} for block in public_blocks(text)}
    valid = {*public_blocks(authorities_of(primary)["trusted"][CLUSTER]), *(rotation["old"].values() if rotation else ())}

    def is_behind(one: Node) -> bool:
        has_old_record = authorities_of(one)["rotation"] is not None and rotation is None
        outdated = retired - valid - set(rotation["new"].values() if rotation else ())
        return has_old_record or bool(outdated.intersection(public_blocks(authorities_of(one)["trusted"].get(CLUSTER, ""))))

    return [host for host, one in found.items() if one.get("state") == "worker" and one.get("ca_hash") in related and is_behind(one)]


def catch_up_command(hosts: Iterable[str]) -> str:
    return f"{COMMAND} -e {RESTART_PODS}=yes --limit {','.join(hosts)}"


def expiry_advice(expired: Iterable[str]) -> str:
    """What to do about these certificates."""
    if names := dict.fromkeys(NAMES[name] for name in expired if name in NAMES):
        return f"run `{COMMAND} -e {ROTATE}={','.join(names)} -e {RESTART_PODS}=yes`"
    return "run `ansible-playbook quorum.kubeadm.renew_certificates`"
