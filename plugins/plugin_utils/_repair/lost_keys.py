# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Objects in etcd that an API server cannot decrypt."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, KEY_SIZES, Layout, readers
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.lost_keys import Group, has_key, layout_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import CONTROL_PLANE_LINES, Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.members import seen_in
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.files import ARCHIVE, NAME_ARCHIVE, wanted_of_archive

KIND, DELETE = "lost_key", "repair_delete_encrypted_with"
# The remedies that can restart an API server that is ready.
RESTARTING = ("files.yml",)


def _layouts(facts: Facts) -> dict[str, Layout | None]:
    """The providers of each control plane that is or may be a member; None where they are not known."""
    layouts: dict[str, Layout | None] = {}
    for host in (one.host for one in facts.hosts.values() if one.control_plane):
        found, faults = facts.found.get(host), facts.damage("files").get(host, {}).get("faults", [])
        # A damaged manifest names no file, and would pass for one without encryption.
        if found and found["state"] == "control_plane" and "encryption" in found and all(fault["path"] != f"/{API_SERVER_MANIFEST}" for fault in faults):
            layouts[host] = layout_of(found["encryption"])
        elif not found or found["state"] != "clean":
            layouts[host] = None
    return layouts


def surveyor(facts: Facts) -> str:
    """The control plane that reads all of etcd. That takes a while, so none does it until etcd is well."""
    members = seen_in(facts)
    if any(one.alarms for one in members) or (members and not any(one.quorum for one in members)):
        return ""
    down = [one.host for one in members if not one.quorum]
    able = [host for host, layout in _layouts(facts).items() if layout is not None and facts.hosts[host].in_run and host not in down]
    return min(able, key=lambda host: not facts.found[host].get("api_ready"), default="")


def _remedy(facts: Facts, groups: Sequence[Group], lacking: Sequence[str], layouts: Mapping[str, Layout | None]) -> tuple[str, str, Step | None]:
    """The remedy, its cost and its step."""
    kind, name = groups[0]["kind"], groups[0]["name"]
    unknown = [host for host, layout in layouts.items() if layout is None]
    holders = [host for host, layout in layouts.items() if layout and any(has_key(layout, group) for group in groups)]
    flags = {facts.found[host]["encryption"]["flag"] for host in lacking}
    can_add = flags == {FILE} and kind in KEY_SIZES
    if name in facts.named(DELETE) and not holders:
        if unknown:
            return f"bring back or repair {listed(unknown)} first, which may have the key; nothing is deleted until then", "", None
        cost = "the objects are lost, and finalizers do not run; their encrypted values stay in /var/lib/quorum.kubeadm/backups"
        return "delete the objects from etcd", cost, Step("lost_keys.yml", lacking, {"groups": groups, "deletes": lacking[0]})
    keepers = [host for host, found in facts.found.items() if any(kept == name for kept, _mark in found.get("encryption", {}).get("keyring", []))]
    if can_add and (name in facts.key_names or keepers or ARCHIVE in facts.words):
        archive = wanted_of_archive(facts, str(facts.words[ARCHIVE]), [FILE]) if ARCHIVE in facts.words else {}
        step = Step("lost_keys.yml", lacking, {"groups": groups, "archive": archive, "keepers": keepers[:1]})
        source = archive.get("path", "the inventory" if name in facts.key_names else f"the keyring of {listed(keepers[:1])}")
        return f"give the API servers {name} from {source}, for reading only", "no API server that runs is restarted", step
    if can_add:
        back = f"write {name} into cluster_encryption_keys, after the current key, or {NAME_ARCHIVE}"
    elif flags == {None}:
        back = f"encryption is off: describe it in the inventory again, with {name}, and run `ansible-playbook quorum.kubeadm.reconfigure`"
    else:
        back = f"add the provider {kind} with {name} to {listed(sorted(filter(None, flags)))} again, after the first one"
    otherwise = f"If it is lost for good, add -e {DELETE}={name}, which deletes the objects"
    otherwise = f"It is still on {listed(holders)}" if holders else otherwise
    return f"restart no API server, since it would not become ready; {back}. {otherwise}", "", None


def forbids(cause: Cause, step: Step, facts: Facts) -> bool:
    """Whether a step has to wait for this cause, because it would stop an API server that could not become ready again."""
    return cause.kind == KIND and step.tasks in RESTARTING and any(facts.found[host].get("api_ready") for host in cause.hosts if host in step.hosts)


def diagnose(facts: Facts) -> Iterator[Cause]:
    layouts = _layouts(facts) if facts.encrypted else {}
    known = {host: layout for host, layout in layouts.items() if layout is not None}
    by_key: dict[tuple[str, str], list[Group]] = {}
    for group in facts.encrypted:
        is_ours = group["is_served"] or any(readers(group["resource"], layout) for layout in known.values())
        if is_ours and not all(has_key(layout, group) for layout in known.values()):
            by_key.setdefault((group["kind"], group["name"]), []).append(group)
    for (kind, name), groups in by_key.items():
        lacking = [host for host, layout in known.items() if not all(has_key(layout, group) for group in groups)]
        remedy, cost, step = _remedy(facts, groups, lacking, layouts)
        evidence = [f"{one['count']} of {one['resource']}: {', '.join(one['paths'])}{', ...' * (one['count'] > len(one['paths']))}" for one in groups]
        title = f"the API server lacks the {kind} key {name}, with which objects in etcd are encrypted"
        yield Cause(KIND, lacking, title, evidence, remedy, cost, Rank.WRITES, CONTROL_PLANE_LINES, step=step)
