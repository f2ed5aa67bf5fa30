# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe what the nodes run with and the ConfigMaps do not say, and the files that flags name."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import EXTERNAL, PROVIDER_ID
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE_FLAG
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import HIDDEN, without_secrets
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import PKI
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud.controller import ELSEWHERE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud.kubelets import INSTANCE_TYPE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import addon_settings, drift, kubeadm_settings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.kubeadm_edits import KUBELET, SECTIONS, Edit, edits
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.kubeadm_settings import HostEdit
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.node_files import COMPONENTS, named_files, read_by_flags
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node import node_marks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.documents import set_accepted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt.facts import INPUTS, Description, Facts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.containerd_config import leaves, nested

# The flags whose files hold no secret, unless there is a private key in them.
PUBLIC_FILES = re.compile(r"audit-policy-file|.*ca-file|(authentication|authorization|admission-control)-config(-file)?|config")
# What kubeadm itself keeps among the certificates, and the chain, which joins and rotations keep with the CA.
KUBEADMS_FILES = re.compile(r".*/(ca|ca-chain|sa|apiserver.*|front-proxy-.*)\.(crt|key|pub)")


def _input_of(edit: Edit) -> str:
    return "kubelet_config" if edit.kind == "field" else "kubeadm_node_config" if edit.component == KUBELET else "kubeadm_config"


def _without_own_labels(host: str, edit: Edit, description: Description) -> Edit | None:
    """The kubelet's flag also has the labels of cluster_node_labels, which get its order."""
    if edit[:3] != (KUBELET, "extraArgs", (node_marks.FLAG,)):
        return edit
    described, labels = description.get("node_labels", host), edit.value[-1]["value"].split(",")
    names = [label.partition("=")[0] for label in labels]
    description.set(host, node_labels={name: described[name] for name in [*names, *described] if name in described})
    others = [label for label, name in zip(labels, names, strict=True) if name not in described]
    return edit._replace(value=[{"name": node_marks.FLAG, "value": ",".join(others)}]) if others else None


def _found(seen: drift.Seen, facts: Facts) -> Iterator[HostEdit]:
    """What the nodes have, and kubeadm would not write from the description."""
    of_kubelets = [
        (host, edit) for host, answer in seen.files.items() for file in answer["files"] for edit in edits(file) if edit[:2] == (KUBELET, "extraArgs")
    ]
    for host, edit in [*kubeadm_settings.upgrade_losses(seen), *of_kubelets]:
        # They follow from etcd.external, which is named once.
        if not (facts.has_external_etcd and (edit.path[0].startswith("etcd-") or edit.component == "etcd")):
            yield host, edit


def _why_not(edit: Edit, found: Sequence[HostEdit], plan: Mapping[str, Any]) -> str:
    if edit.kind == "unreadable":
        return "correct it"
    if edit.kind == "pod" and without_secrets(edit.value) != edit.value:
        return "it has environment variables, and a patch is not encrypted; write it into cluster_kubeadm_patches yourself"
    return kubeadm_settings.why_not_kept(plan, edit, found)


def _keep(host: str, edit: Edit, description: Description) -> None:
    name, owner = _input_of(edit), host if edit.component == KUBELET else None
    if edit[:3] == ("etcd", "extraArgs", ("election-timeout",)):
        description.set(etcd_election_timeout=int(edit.value[-1]["value"]))
    elif edit[:3] == (KUBELET, "extraArgs", (PROVIDER_ID,)) and not read(INPUTS["provider_id"], edit.value[-1]["value"])[1]:
        description.set(host, provider_id=edit.value[-1]["value"])
    elif not (edit.component == KUBELET and edit.value == [EXTERNAL] and description.get("cloud_controller")):
        set_accepted(name, kubeadm_settings.with_edit(description.get(name, owner), edit, edit.value), description, owner)


def _cloud_controller(found: Sequence[HostEdit], facts: Facts, description: Description) -> None:
    """If the controller has initialised all nodes, new ones need its flag too. Otherwise the flag stays with the hosts that have it."""
    flagged = {host for host, edit in found if edit.component == KUBELET and edit.value == [EXTERNAL]}
    is_initialised = all(INSTANCE_TYPE in node["labels"] for node in facts.cluster["nodes"])
    if flagged and is_initialised and flagged >= {host for host in description.nodes if host in facts.found}:
        description.set(cloud_controller=ELSEWHERE)


def _missing(answer: Mapping[str, Any]) -> list[Edit]:
    """What the description has and a node does not: the edits of its files the other way round."""
    files = [{**file, "there": file["wanted"], "wanted": file["there"]} for file in answer["files"] if file["there"]]
    return [edit for file in files for edit in edits(file) if not edit.replaced]


def _drop_unused(seen: drift.Seen, description: Description) -> None:
    """Leave out what is only in the ConfigMaps."""
    missing = {host: _missing(answer) for host, answer in seen.files.items()}
    control_planes = [[edit[:3] for edit in missing[host]] for host in description.groups["control_planes"] if host in missing]
    for host, lacking in missing.items():
        for edit in lacking:
            if edit.kind == "field":
                fields = {path: value for path, value in leaves(description.get("kubelet_config", host)).items() if path != edit.path}
                description.set(host, kubelet_config=nested(fields))
            elif edit.kind in kubeadm_settings.LISTS and edit.component in SECTIONS and all(edit[:3] in other for other in control_planes):
                fields = leaves(kubeadm_settings.with_edit(description.get("kubeadm_config"), edit, []))
                description.set(kubeadm_config=nested({path: value for path, value in fields.items() if value != []}))


def describe(seen: drift.Seen, facts: Facts, description: Description) -> None:
    """Change the description to what the nodes' files say. `seen` has them beside what kubeadm makes of it."""
    _drop_unused(seen, description)
    found, patches = list(_found(seen, facts)), Findings()
    kept: dict[str, list[str]] = {}
    _cloud_controller(found, facts, description)
    for host, as_found in found:
        edit = _without_own_labels(host, as_found, description)
        if edit is None:
            continue
        is_timeout = edit.path == ("election-timeout",) and edit.value[-1]["value"].isdigit()
        why = "" if is_timeout else _why_not(edit, found, seen.plan)
        if why:
            what = f"{edit.path[0]} is not a file that kubeadm writes" if edit.kind == "unreadable" else f"{edit}, which the inventory cannot hold"
            description.note("unmanaged", "setting", f"{what}; {why}", host)
            continue
        if edit.kind == "pod":
            kubeadm_settings.add_to_patch(seen.plan, edit, patches)
        else:
            _keep(host, edit, description)
        kept.setdefault(host, []).append(str(edit))
    for path, patch in patches.files.items():
        if path.endswith(".yaml"):
            name = path.rpartition("/")[2]
            # An earlier patch of this name stays, as the first document of the file.
            description.patches[name] = "\n---\n".join(filter(None, [description.patches.get(name), yaml.safe_dump(patch, sort_keys=False)]))
    for host, texts in kept.items():
        for text in texts:
            description.note("described", "set on the node", text, host)


def describe_addons(report: addon_settings.Report, description: Description) -> None:
    """Name the edits of CoreDNS and kube-proxy, and write the patches for those that need one."""
    objects = dict(report.get("objects", {}))
    for name, one in objects.items():
        if one["overridden"] and HIDDEN not in (text := yaml.safe_dump(one["patch"], sort_keys=False)):
            description.patches[addon_settings.patch_name(name, description.patches)] = text
            description.note("described", "add-on patch", f"{name} has {', '.join(one['overridden'])}")
            objects[name] = {**one, "overridden": []}
    for line in addon_settings.kept(report):
        description.note("stays", "add-on edit", f"{line}; upgrade and reconfigure keep that")
    for line in addon_settings.lost({**report, "objects": objects}):
        description.note("unmanaged", "add-on edit", line)


def describe_applied(edits: dict[str, list[str]], description: Description) -> None:
    """Name the edits of the pod network and of Helm releases."""
    for subject, lines in edits.items():
        for line in lines:
            description.note("stays", subject, line)


def named(facts: Facts, description: Description) -> dict[str, str]:
    """The files on control planes that the described flags name, each with its flag."""
    situation = description.situation(facts)
    files = named_files(situation.inputs, HostInputs())
    return {file.path: file.place.split()[0] for file in files if not file.path.startswith(f"{situation.certificates_dir}/")}


def describe_files(facts: Facts, description: Description) -> None:
    """Describe those files, so that a control plane that joins gets them."""
    hosts = [host for host in description.groups["control_planes"] if host in facts.files]
    files = []
    for path, flag in named(facts, description).items():
        copies = [facts.files[host].get(path) for host in hosts]
        first = copies[0]
        if first is None or first["content"] is None or any(copy is None or copy["content"] != first["content"] for copy in copies):
            description.note("stays", "file", f"{path} is not the same text on all control planes; copy it to a new one before it joins")
            continue
        is_secret = not PUBLIC_FILES.fullmatch(flag) or "PRIVATE KEY" in first["content"]
        file = {
            "path": path,
            "content": first["content"],
            **({"mode": first["mode"]} if first["mode"] != "0600" else {}),
            **({"secret": True} if is_secret else {}),
        }
        if read(INPUTS["files"], [file])[1]:
            description.note("stays", "file", f"{path}; copy it to a new control plane before it joins")
            continue
        files.append(file)
        if flag == FILE_FLAG:
            advice = "from now on, change its keys in the vault and run quorum.kubeadm.reconfigure"
            description.note("described", "encryption at rest", f"by {path}, in cluster_files: {advice}")
    description.set(files=files)
    components = [description.get("kubeadm_config").get(name, {}) for name in COMPONENTS]
    directories = (f"/{PKI}/", f"{description.situation(facts).certificates_dir}/")
    beside = [path for part in components for _flag, path in read_by_flags(part) if path.startswith(directories)]
    for path in beside:
        if not KUBEADMS_FILES.fullmatch(path):
            description.note("stays", "file", f"{path}, among kubeadm's certificates; copy it to a new control plane before it joins")
