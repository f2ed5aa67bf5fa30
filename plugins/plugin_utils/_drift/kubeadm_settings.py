# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What becomes of the settings that kubeadm would not write again: the inventory keeps them, or the run is refused with the lines that would."""

from __future__ import annotations

import copy
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import without_secrets
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.containerd_facts import URL_LOGIN
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import drift, structure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings, Template, from_vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.kubeadm_edits import KUBELET, OWN_FILES, SECTIONS, Edit, edits
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.versions import control_plane_version
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import kubeadm_fields
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.component_fields import KUBELET_CONFIGURATION
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DISCARD_SETTINGS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.containerd_config import leaves

HostEdit = tuple[str, Edit]
LISTS = ("extraArgs", "extraVolumes", "extraEnvs")


def _place(edit: Edit) -> tuple[str, ...]:
    """The path of an edit in its document."""
    if edit.kind == "field":
        return edit.path
    return ("nodeRegistration", "kubeletExtraArgs") if edit.component == KUBELET else (*SECTIONS[edit.component], edit.kind)


def _entries(document: Mapping[str, Any], edit: Edit) -> list[Any]:
    """What a document has of an edit's name."""
    return [entry for entry in leaves(document).get(_place(edit)) or [] if entry.get("name") == edit.path[0]]


def with_edit(document: Mapping[str, Any], edit: Edit, value: Any) -> dict[str, Any]:
    """A document with another value for an edit's setting; all else stays, also what is empty."""
    changed = table = copy.deepcopy(dict(document))
    *parents, name = _place(edit)
    for parent in parents:
        table[parent] = table.get(parent) or {}
        table = table[parent]
    table[name] = value if edit.kind == "field" else [*(entry for entry in table.get(name) or [] if entry.get("name") != edit.path[0]), *value]
    return changed


def _described(plan: Mapping[str, Any], host: str, edit: Edit) -> Any:
    """What the inventory has for an edit's setting; None for nothing."""
    if edit.kind == "field":
        return leaves(plan["kubeadm"]["kubelet_configuration"]).get(edit.path, leaves(plan["nodes"][host]["inputs"]["kubelet_config"]).get(edit.path))
    if edit.kind not in LISTS:
        return None
    node = plan["nodes"][host]
    document = node["init_configuration"] if edit.component == KUBELET else node.get("cluster_configuration", plan["kubeadm"]["cluster_configuration"])
    return _entries(document, edit) or None


def _is_replaced_by_input(plan: Mapping[str, Any], edit: Edit) -> bool:
    """Whether a flag that names a file of the owner's would name one that the collection writes from an input."""
    described = _entries(plan["kubeadm"]["cluster_configuration"], edit) if edit[:2] == ("kube-apiserver", "extraArgs") else []
    return edit.critical and any(entry["value"] in OWN_FILES for entry in described)


def _is_same(edit: Edit, value: Any) -> bool:
    if value is None:
        return False
    if edit.kind == "extraVolumes":
        return all(edit.value[0][name] == value[0][name] for name in ("hostPath", "mountPath"))
    return bool(structure.by_name(edit.value) == structure.by_name(value))


def why_not_kept(plan: Mapping[str, Any], edit: Edit, found: Sequence[HostEdit]) -> str:
    """Why no line of the inventory keeps a setting; empty where one does."""
    if edit.component != KUBELET and any(other[:3] == edit[:3] and other.value != edit.value for _host, other in found):
        return "its value differs between control planes, which share one configuration: make it the same on all"
    if edit.kind == "pod":
        return ""
    name, inputs = edit.path[0], plan["inputs"]
    if edit[:2] == ("kube-apiserver", "extraArgs"):
        if _is_replaced_by_input(plan, edit):
            variable = f"cluster_{name.replace('-', '_')}"
            return f"write what {edit.value[-1]['value']} has into {variable}, and run quorum.kubeadm.reconfigure -e {DISCARD_SETTINGS}=yes"
        if name == "anonymous-auth" and (edit.value[-1]["value"] == "false" or inputs["authentication_config"]):
            return "write anonymous into cluster_authentication_config, and run quorum.kubeadm.reconfigure"
        if name.startswith("oidc-") and inputs["authentication_config"]:
            return "write jwt into cluster_authentication_config, and run quorum.kubeadm.reconfigure"
        if re.fullmatch("authorization-(mode|webhook-.*)", name) and inputs["authorization_config"]:
            return "write authorizers into cluster_authorization_config, and run quorum.kubeadm.reconfigure"
    of_kubelet = KUBELET_CONFIGURATION if edit.kind == "field" else kubeadm_fields.NODE_CONFIGURATION
    shape = of_kubelet if edit.component == KUBELET else kubeadm_fields.CLUSTER_CONFIGURATION
    fault = next(kubeadm_fields.faults(with_edit({}, edit, edit.value), shape), None)
    return fault[1] if fault else ""


def _without_secrets(value: Any, path: tuple[str, ...] = ()) -> Any:
    """Inputs with references to a vault in the place of environment variables' values, HTTP headers and logins in URLs."""
    if isinstance(value, Mapping):
        own = (*path, str(value["name"])) if "name" in value else path
        return {name: _without_secrets(item, (*own, name)) for name, item in value.items()}
    if isinstance(value, list):
        return [_without_secrets(item, path) for item in value]
    is_secret = ("extraEnvs" in path and path[-1] == "value") or "staticPodURLHeader" in path or (isinstance(value, str) and URL_LOGIN.search(value))
    return from_vault(*(name for name in path if name not in (*LISTS, "value"))) if is_secret and not isinstance(value, Template) else value


def add_to_patch(plan: Mapping[str, Any], edit: Edit, findings: Findings) -> None:
    directory = plan["inputs"]["kubeadm_patches"]
    if not directory:
        findings.variables()["cluster_kubeadm_patches"] = Template("{{ inventory_dir }}/.patches")
    patch = findings.files.setdefault(f"{directory or '.patches'}/{edit.component}-kept+strategic.yaml", {})
    part, name, value = edit.path[0], edit.path[1], without_secrets(edit.value)
    if part == "container":
        containers = patch.setdefault("spec", {}).setdefault("containers", [])
        if not any(one["name"] == edit.component for one in containers):
            containers.insert(0, {"name": edit.component})
        table = containers[0]
    else:
        table = patch.setdefault(part, {})
    table[name] = [*table.get(name, []), *(item for item in value if item not in table.get(name, []))] if isinstance(value, list) else value


def refuse(plan: Mapping[str, Any], lost: Sequence[HostEdit], findings: Findings) -> None:
    """Note each setting as a problem, with the lines that keep it."""
    for host, edit in lost:
        if edit.kind == "unreadable":
            findings.add(host, f"{edit.path[0]} cannot be read as kubeadm's file, so what it sets is unknown; correct it")
            continue
        obstacle = why_not_kept(plan, edit, lost)
        if obstacle:
            findings.add(host, f"{edit}, which the inventory cannot keep as it is; {obstacle}")
            continue
        findings.add(host, f"{edit}{' with a value that' if edit.replaced else ', which'} the inventory does not have")
        if edit.kind == "pod":
            add_to_patch(plan, edit, findings)
        else:
            add_lines(plan, host, edit, findings)


def add_lines(plan: Mapping[str, Any], host: str, edit: Edit, findings: Findings) -> None:
    """Note the variable with which the inventory would have a setting."""
    name = "kubelet_config" if edit.kind == "field" else "kubeadm_node_config" if edit.component == KUBELET else "kubeadm_config"
    variables, inputs = (findings.variables(host), plan["nodes"][host]["inputs"]) if edit.component == KUBELET else (findings.variables(), plan["inputs"])
    variables[f"cluster_{name}"] = _without_secrets(with_edit(variables.get(f"cluster_{name}", inputs[name]), edit, edit.value))


def _edits_of(host: str, seen: drift.Seen) -> Iterator[tuple[Edit, bool]]:
    """Each with whether the node's kubeadm has another version than the file, so that its defaults may be others."""
    answer = seen.files[host]
    for file in answer["files"]:
        # Of a primary outside --limit, only the files are known.
        of_kubelet = host in seen.found and (not file["path"].startswith(drift.MANIFESTS) or host in seen.plan.get("etcd_hosts", ()))
        version = seen.found[host]["kubelet"]["version"] if of_kubelet else control_plane_version(answer)
        yield from ((edit, version != answer["kubeadm"]) for edit in edits(file))


def critical_losses(seen: drift.Seen) -> list[HostEdit]:
    """What a reconfiguration would remove although stored data or logins depend on it. To describe another value is to ask for it."""
    has_jwt = "jwt" in seen.plan["inputs"]["authentication_config"]
    return [
        (host, edit)
        for host in seen.files
        for edit, _mixed in _edits_of(host, seen)
        if _is_replaced_by_input(seen.plan, edit)
        or (edit.critical and _described(seen.plan, host, edit) is None and not (has_jwt and edit.path[0].startswith("oidc-")))
    ]


def check_joining(seen: drift.Seen, findings: Findings) -> None:
    """A control plane that joins is configured by kubeadm-config: without the others' keys it could not read what they store."""
    lacking = [(host, edit) for host in seen.files for edit, _mixed in _edits_of(host, seen) if edit.critical and edit.component != KUBELET]
    refuse(seen.plan, [(host, edit) for host, edit in lacking if not _is_same(edit, _described(seen.plan, host, edit))], findings)
    for host in seen.plan["joining_control_planes"] if lacking else ():
        first = "run `ansible-playbook quorum.kubeadm.reconfigure` first, with an inventory that has them"
        findings.add(host, f"would join without settings of the other control planes that are not in the ConfigMap kubeadm-config; {first}")


def upgrade_losses(seen: drift.Seen) -> list[HostEdit]:
    """What `kubeadm upgrade` would not write again, which follows the cluster's ConfigMaps. It leaves the kubelet's flags."""

    def is_certain(edit: Edit) -> bool:
        """Whether it is no default of another kubeadm, which an interrupted upgrade has installed already."""
        # kubeadm's own flags for etcd come and go with etcd's versions.
        of_kubeadm = edit[:2] == ("etcd", "extraArgs") and edit.path[0].startswith(("experimental-", "feature-gates", "watch-progress"))
        return edit.critical or not (edit.replaced or of_kubeadm)

    return [
        (host, edit) for host in seen.files for edit, mixed in _edits_of(host, seen) if edit[:2] != (KUBELET, "extraArgs") and (not mixed or is_certain(edit))
    ]


class _GoDumper(yaml.SafeDumper):
    """Quotes also what Go alone reads as a number or a boolean."""


_GoDumper.add_implicit_resolver("tag:yaml.org,2002:float", re.compile(r"[-+]?[0-9.]+([eE][-+]?[0-9]+)?$|0o[0-7]+$"), list("-+0123456789."))
_GoDumper.add_implicit_resolver("tag:yaml.org,2002:bool", re.compile("[yYnN]$"), list("yYnN"))


def check_upgrade(seen: drift.Seen, discards: bool, findings: Findings) -> dict[str, str]:
    """Note what an upgrade would lose. Return the cluster's documents that have to be written before it, with the settings that the inventory keeps."""
    shared = leaves(seen.plan["kubeadm"]["kubelet_configuration"])
    documents: dict[str, Any] = {}
    lost = []
    for host, edit in upgrade_losses(seen):
        described = _described(seen.plan, host, edit)
        if not _is_same(edit, described):
            lost.append((host, edit))
        # What one kubelet has alone is in its patch.
        elif edit.kind != "field" or edit.path in shared:
            name = "kubelet" if edit.kind == "field" else "cluster"
            documents[name] = with_edit(documents.get(name) or structure.parse(seen.cluster["documents"][name]), edit, described)
            _check_files(seen, edit, findings)
    refuse(seen.plan, [] if discards else lost, findings)
    return {name: yaml.dump(document, Dumper=_GoDumper, width=10**6) for name, document in documents.items()}


def _check_files(seen: drift.Seen, edit: Edit, findings: Findings) -> None:
    """A flag of one control plane becomes that of all."""
    names = [os.path.basename(entry["value"]) for entry in edit.value] if edit.kind == "extraArgs" else []
    for host, found in seen.found.items():
        for path in found.get("absent_files", ()) if found["state"] == "control_plane" else ():
            if os.path.basename(path) in names:
                findings.add(host, f"{edit.component} would get --{edit.path[0]}, and there is no {path}; put it there", discardable=False)


def check_compared(seen: drift.Seen, findings: Findings) -> None:
    for host in dict.fromkeys([*seen.plan["compared"], *seen.files]):
        answer: Mapping[str, Any] = seen.files.get(host, {"problem": "it did not answer"})
        if answer["problem"]:
            findings.add(host, f"its files could not be compared with what kubeadm would write: {answer['problem']}")
