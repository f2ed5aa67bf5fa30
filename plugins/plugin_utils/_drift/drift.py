# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is there beside what is described: each difference between a living cluster and its inventory, and the procedure that applies it.

What kubeadm makes of the description is asked of kubeadm itself, on each node (module kubeadm_files); here the two are compared as structure. What the next
run of `site` applies by itself is no difference, and what can never change is refused before (check_changes in change_checks.py).
"""

from __future__ import annotations

import ipaddress
import json
import os
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, Literal, NamedTuple

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import remembered_marks
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import taint_kind, taint_text
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import PAUSE_FLAG
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import addon_settings, wording
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.structure import LOADER, Change, by_name, changes, parse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.versions import control_plane_version, other_program
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.wording import SERVED_NAME
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption import encryption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import split_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import api_server_fields
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import api_server_files, kubeadm_patches
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.node_marks import CONTROL_PLANE_TAINT, is_passing
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import dns_and_api, timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import runs_pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.installation import KUBELET_CONFIG

Brings = Literal["upgrade", "reconfigure", "rotate_encryption_key"]
# In the order in which a person runs them: an upgrade writes the cluster's own documents anew on each node, so what differs goes after it. API servers have
# to read the file with the keys before these can be changed.
PROCEDURES: tuple[Brings, ...] = ("upgrade", "reconfigure", "rotate_encryption_key")
ByHost = Mapping[str, Mapping[str, Any]]

# kubeadm writes the path of systemd-resolved's file where it finds that service (cmd/kubeadm/app/componentconfigs/kubelet.go), on the node where it runs.
SYSTEMD_RESOLVED = "/run/systemd/resolve/resolv.conf"
# A control plane mounts those of them that were there when kubeadm wrote its manifest (caCertsExtraVolumePaths in phases/controlplane/volumes.go).
CA_VOLUMES = frozenset({"etc-pki-ca-trust", "etc-pki-tls-certs", "etc-ca-certificates", "usr-share-ca-certificates", "usr-local-share-ca-certificates"})
MANIFESTS = "/etc/kubernetes/manifests/"
PATCH_OF_THIS_NODE = kubeadm_patches.of_kubelet({})["path"]
# The ConfigMaps of kube-system that kubeadm writes its documents to.
DOCUMENTS = ("kubeadm-config", "kubelet-config")


class Difference(NamedTuple):
    """One thing that is not as it is described."""

    subject: str
    """What differs: a component and its flag or field, a label, a taint, a name in a certificate."""
    host: str
    """The host of the inventory; empty for what the cluster keeps for all nodes."""
    there: str
    """What is there, empty for nothing."""
    wanted: str
    """What is described, empty for nothing."""
    procedure: Brings
    """The procedure that applies it."""

    def __str__(self) -> str:
        return wording.instruction(self.subject, self.there, self.wanted)


class Seen(NamedTuple):
    """What a living cluster is compared by. A host that is missing in a mapping was not asked."""

    plan: Mapping[str, Any]
    cluster: Mapping[str, Any]
    """What `cluster_info` returned as `cluster`."""
    found: ByHost
    """What `node_info` returned as `node`, by host."""
    files: ByHost
    """What `kubeadm_files` returned, by host."""
    written: ByHost = {}
    """What the role control_plane_files would write of `cluster_files`, by host."""

    @property
    def members(self) -> dict[str, Mapping[str, Any]]:
        """The planned nodes and dedicated etcd hosts that belong to the cluster, by host."""
        return {host: node for host, node in self.plan["nodes"].items() if host in self.found and runs_pods(self.found[host])}

    @property
    def nodes(self) -> dict[str, Mapping[str, Any]]:
        """The nodes as the cluster knows them, by name."""
        return {node["name"]: node for node in self.cluster.get("nodes", [])}


class Drift(NamedTuple):
    """What a comparison came to."""

    differences: list[Difference]
    """Those of a procedure and of a subject together, in the inventory's order of hosts."""
    not_compared: dict[str, str]
    """Why hosts that belong to the cluster could not be compared, by host."""
    addon_edits: addon_settings.Report = {}

    def said(self, rows: Callable[[Sequence[Difference]], list[str]], running: str = "") -> list[str]:
        """The differences as they are printed, below the command that applies them, unless that procedure is `running`."""
        told = []
        for procedure in PROCEDURES:
            if found := [one for one in self.differences if one.procedure == procedure]:
                who = "This run" if procedure == running else f"`ansible-playbook quorum.kubeadm.{procedure}`"
                told += [f"{who} applies these changes:", *rows(found)]
        return told + [f"{host} could not be compared: {why}" for host, why in self.not_compared.items()]

    @property
    def rows(self) -> list[str]:
        """Every difference; those of several hosts in one row."""
        return self.said(each_difference)

    @property
    def lines(self) -> list[str]:
        return with_heading(self.rows)


def with_heading(rows: Sequence[str]) -> list[str]:
    """Nothing where there is no difference."""
    return ["Drift: the cluster differs from the inventory.", *(f"  {row}" for row in rows)] if rows else []


def each_difference(found: Sequence[Difference]) -> list[str]:
    return aligned((having, text) for text, having in _together(found).items())


def _together(found: Sequence[Difference]) -> dict[str, list[str]]:
    """Who has each difference. Of the documents that the cluster keeps, the fields alone where nodes differ too: theirs say what has changed."""
    having: dict[str, list[str]] = {}
    fields: dict[str, list[str]] = {}
    of_nodes = any(one.host for one in found)
    for one in found:
        document, _space, path = one.subject.partition(" ")
        if of_nodes and document in DOCUMENTS:
            fields.setdefault(document, []).append(path)
        else:
            having.setdefault(str(one), []).append(one.host or "the cluster")
    return {**having, **{f"update {', '.join(paths)} in {document}": ["the cluster"] for document, paths in fields.items()}}


def compare(seen: Seen) -> Drift:
    """Find all differences."""
    found = [*_versions(seen), *_shared(seen)]
    found += [Difference(name, "", there, wanted, "reconfigure") for name, there, wanted in dns_and_api.differences(seen.plan["inputs"], seen.cluster)]
    for host in seen.members:
        found += [*_files(host, seen), *_processes(host, seen), *_names(host, seen), *_labels(host, seen), *_taints(host, seen), *_encryption(host, seen)]
        found += [*_own_files(host, seen), *(Difference(*one, "reconfigure") for one in timings.kubelet_drift(host, seen.plan, seen.found[host]))]
    return Drift(
        differences=sorted(found, key=lambda one: (PROCEDURES.index(one.procedure), one.subject)),
        not_compared={host: str(seen.files[host]["problem"]) for host in seen.members if host in seen.files and seen.files[host]["problem"]},
        addon_edits=addon_settings.report_in(seen.files),
    )


# Versions.


def _versions(seen: Seen) -> Iterator[Difference]:
    inputs = seen.plan["inputs"]
    wanted, containerd = inputs["kubernetes_version"], seen.plan["containerd"]["version"]
    kept = seen.cluster.get("version")
    if kept and kept != wanted:
        yield Difference("Kubernetes", "", kept, wanted, "upgrade")
    for host, planned in seen.members.items():
        running, kubeadm = seen.nodes.get(planned["name"], {}).get("version"), seen.files.get(host, {}).get("kubeadm")
        if other := other_program(wanted, running, seen.found[host]["kubelet"]["version"], kubeadm, bool(seen.plan.get("restore"))):
            yield Difference(f"{other[0]} version", host, other[1], wanted, "upgrade")
        control_plane = control_plane_version(seen.files[host]) if planned["control_plane"] and host in seen.files else None
        if control_plane and control_plane != wanted:
            yield Difference("control plane version", host, control_plane, wanted, "upgrade")
        runtime = seen.found[host]["containerd"]["version"]
        if containerd and runtime and runtime != containerd and not planned.get("existing_runtime"):
            yield Difference("containerd", host, runtime, containerd, "upgrade")


# The files that kubeadm wrote on each node.


def _files(host: str, seen: Seen) -> Iterator[Difference]:
    """While versions on a node are mixed, its files are the upgrade's."""
    answer = seen.files.get(host)
    if answer is None or answer["problem"]:
        return
    is_mixed = {True: control_plane_version(answer) != answer["kubeadm"], False: seen.found[host]["kubelet"]["version"] != answer["kubeadm"]}
    reads_kubeadms_files = seen.found[host]["kubelet"].get("config") in (None, KUBELET_CONFIG)
    for file in answer["files"]:
        component = os.path.splitext(os.path.basename(file["path"]))[0]
        is_manifest = file["path"].startswith(MANIFESTS)
        if file["path"] in api_server_fields.PATHS.values():
            yield from _documents(host, file)
            continue
        if is_mixed[is_manifest and host not in seen.plan.get("etcd_hosts", ())] or not (is_manifest or reads_kubeadms_files):
            continue
        if file["there"] is None:
            yield Difference(file["path"], host, "", wording.KUBEADMS_FILE, "reconfigure")
        elif is_manifest:
            yield from _each(component, host, changes(_pod(file["there"], component), _pod(file["wanted"], component)))
        elif component == "kubeadm-flags":
            yield from _each("kubelet", host, changes(_flags(kubelet_words(file["there"])), _flags(kubelet_words(file["wanted"]))))
        else:
            yield from _each("kubelet", host, _kubelet_changes(file["there"], file["wanted"]))


def _own_files(host: str, seen: Seen) -> Iterator[Difference]:
    for result in seen.written.get(host, {}).get("results", []):
        if result.get("changed"):
            yield Difference(result["item"]["path"], host, "missing or out of date", wording.INVENTORYS, "reconfigure")


def _documents(host: str, file: Mapping[str, Any]) -> Iterator[Difference]:
    """What differs in a document that an API server reads; of its fields, which can be long, the names alone."""
    if file["there"] is None:
        yield Difference(file["path"], host, "", wording.INVENTORYS, "reconfigure")
        return
    for field in dict.fromkeys(change.path.partition(".")[0] for change in changes(parse(file["there"]), parse(file["wanted"]))):
        how = ", which API servers read without a restart" if api_server_files.is_reloaded(file["path"], field) else ""
        yield Difference(f"{os.path.basename(file['path'])} {field}".strip(), host, "out of date", f"{wording.INVENTORYS}{how}", "reconfigure")


def _each(component: str, host: str, found: Iterable[Change]) -> Iterator[Difference]:
    for path, there, wanted in found:
        yield Difference(f"{component} {path}".strip(), host, there, wanted, "reconfigure")


def _flags(words: Iterable[str]) -> dict[str, str]:
    """A command's flags, each with its value, or with all of them where it is repeated."""
    flags: dict[str, list[str]] = {}
    for word in words:
        name, _equals, value = word.partition("=")
        flags.setdefault(name, []).append(value)
    return {name: ", ".join(value or '""' for value in values) for name, values in flags.items()}


def _pod(manifest: str, component: str) -> Any:
    """A static pod as structure: its own container at the top, flags by their names."""
    pod = by_name(parse(manifest))
    try:
        specification = pod["spec"]
        container = specification.pop("containers").pop(component)
        command = container.pop("command")
    except (TypeError, KeyError, AttributeError):
        return pod
    for part in (specification, container):
        for list_of in ("volumes", "volumeMounts"):
            if list_of in part:
                part[list_of] = {name: item for name, item in part[list_of].items() if name not in CA_VOLUMES}
    pod.pop("spec")
    return {**pod, **specification, **container, **_flags(command[1:])}


def kubelet_words(environment: str) -> list[str]:
    """The flags in kubeadm-flags.env, which Go has quoted (writeKubeletFlagBytesToDisk in phases/kubelet/flags.go)."""
    quoted = environment.strip().partition("=")[2]
    try:
        words = str(json.loads(quoted)).split()
    except ValueError:
        words = quoted.strip("\"'").split()
    # Upgrades leave it with the tag that the node joined with, until they remove it.
    return [word for word in words if not word.startswith(f"--{PAUSE_FLAG}=")]


def _kubelet_changes(there: str | None, wanted: str | None) -> Iterator[Change]:
    """Where two KubeletConfigurations differ; the file of resolv.conf that kubeadm chose is the machine's own."""
    for change in changes(by_name(parse(there)), by_name(parse(wanted))):
        if change.path != "resolvConf" or {change.there, change.wanted} != {"", SYSTEMD_RESOLVED}:
            yield change


def _processes(host: str, seen: Seen) -> Iterator[Difference]:
    """What runs with older files than there are, a renewed certificate for one, and a kubelet that a killed run has left with another API server."""
    left = seen.found[host].get("kubelet_elsewhere")
    if left:
        yield Difference("the kubelet's API server", host, left[0], left[1], "reconfigure")
    for component in seen.found[host].get("outdated_components", []):
        yield Difference(f"{component} process", host, "older than the files that it reads", wording.RESTARTED, "reconfigure")


# What the cluster keeps for all nodes.


def _shared(seen: Seen) -> Iterator[Difference]:
    answer = next((one for one in seen.files.values() if one.get("shared")), None)
    # kubeadm's defaults are those of its own version.
    if answer is None or not seen.cluster.get("reachable") or answer["kubeadm"] != seen.cluster.get("version"):
        return
    shared, documents = answer["shared"], seen.cluster["documents"]
    for change in changes(_configuration(documents["cluster"]), _configuration(shared["cluster"])):
        yield Difference(f"kubeadm-config {change.path}", "", change.there, change.wanted, "reconfigure")
    # What one node has otherwise, each node has as a patch, whatever the cluster's document says. Of the runtime's socket, each has instance-config.yaml.
    of_nodes = _patched_everywhere(seen) | {"containerRuntimeEndpoint"}
    for change in _kubelet_changes(documents["kubelet"], shared["kubelet"]):
        if change.path.partition(".")[0] not in of_nodes:
            yield Difference(f"kubelet-config {change.path}", "", change.there, change.wanted, "reconfigure")
    for name, there, wanted in _addons(shared["addons"], documents, seen.cluster["addons"]):
        yield Difference(name, "", there, wanted, "reconfigure")


def _patched_everywhere(seen: Seen) -> set[str]:
    """The fields of the KubeletConfiguration that are set apart on every node of the plan."""
    nodes = [node for host, node in seen.plan["nodes"].items() if host not in seen.plan.get("etcd_hosts", ())]
    patches = [json.loads(patch["content"]) for node in nodes for patch in node["patches"] if patch["path"] == PATCH_OF_THIS_NODE]
    return set.intersection(*map(set, patches)) if len(patches) == len(nodes) else set()


def _configuration(text: str | None) -> Any:
    """A ClusterConfiguration, in which names in certificates have no order."""
    document = by_name(parse(text))
    if isinstance(document, dict):
        server = document.get("apiServer", {})
        if "certSANs" in server:
            server["certSANs"] = sorted(server["certSANs"])
    return document


def _addons(manifests: str, documents: Mapping[str, Any], images: Mapping[str, str]) -> Iterator[Change]:
    """kube-proxy's configuration, and the images; all else of an addon is its administrator's."""
    for document in yaml.load_all(manifests, LOADER):
        if not document:
            continue
        kind, name = document["kind"], document["metadata"]["name"]
        # A pod network may have replaced kube-proxy.
        if (kind, name) == ("ConfigMap", "kube-proxy") and name in images:
            there, wanted = documents["kube_proxy"], document["data"]["config.conf"]
            for change in changes(by_name(parse(there)), by_name(parse(wanted))):
                yield change._replace(path=f"kube-proxy {change.path}")
        elif kind in ("DaemonSet", "Deployment") and name in images:
            wanted = document["spec"]["template"]["spec"]["containers"][0]["image"]
            if images[name] != wanted:
                yield Change(f"{name} image", images[name], wanted)


# What API server and cluster say of each node.


def api_server_names(planned: Mapping[str, Any], configuration: Mapping[str, Any]) -> list[str]:
    """The names and addresses in the certificate that kubeadm makes for an API server (GetAPIServerAltNames in util/pkiutil/pki_helpers.go).

    planned: a control plane of the plan. configuration: the ClusterConfiguration.
    """
    networking = configuration["networking"]
    endpoint = split_endpoint(configuration.get("controlPlaneEndpoint"))
    service = ipaddress.ip_network(networking["serviceSubnet"].partition(",")[0])
    names = [
        planned["name"],
        *("kubernetes", "kubernetes.default", "kubernetes.default.svc", f"kubernetes.default.svc.{networking['dnsDomain']}"),
        str(service[1]),
        planned["address"],
        *(endpoint[:1] if endpoint else ()),
        *configuration.get("apiServer", {}).get("certSANs", []),
    ]
    return list(dict.fromkeys(str(as_address(name) or name.lower()) for name in names))


def _names(host: str, seen: Seen) -> Iterator[Difference]:
    served = seen.files.get(host, {}).get("served_names")
    if served is None:
        return
    wanted = api_server_names(seen.members[host], seen.plan["kubeadm"]["cluster_configuration"])
    yield from (Difference(SERVED_NAME, host, "", name, "reconfigure") for name in wanted if name not in served)
    yield from (Difference(SERVED_NAME, host, name, "", "reconfigure") for name in served if name not in wanted)


def _registration(host: str, seen: Seen) -> Mapping[str, Any]:
    registration: Mapping[str, Any] = seen.members[host]["init_configuration"]["nodeRegistration"]
    return registration


def _recorded(host: str, flag: str, seen: Seen) -> list[str]:
    """The values of a list that the kubelet of a host was given when it joined, where its flags are to be others now."""
    for file in seen.files.get(host, {}).get("files", []):
        if file["path"].endswith("/kubeadm-flags.env"):
            return [value for value in _flags(kubelet_words(file["there"] or "")).get(flag, "").split(",") if value]
    return []


def _labels(host: str, seen: Seen) -> Iterator[Difference]:
    node = seen.nodes.get(seen.members[host]["name"])
    # What was read before the run does not have the labels that it has set.
    if node is None or host in seen.plan.get("marked", ()):
        return
    flags = [flag["value"] for flag in _registration(host, seen).get("kubeletExtraArgs", []) if flag["name"] == "node-labels"]
    wanted = dict(_label(text) for value in flags for text in value.split(",") if text) | seen.members[host]["inputs"]["node_labels"]
    for name, value in wanted.items():
        if node["labels"].get(name) != value:
            yield Difference(f"label {name}", host, _quoted(node["labels"].get(name)), _quoted(value), "reconfigure")
    recorded = [name for name, _value in map(_label, _recorded(host, "--node-labels", seen))]
    ours = [*recorded, *(mark for mark in remembered_marks(node["annotations"]) if ":" not in mark)]
    for name in dict.fromkeys(ours):
        if name not in wanted and name in node["labels"]:
            yield Difference(f"label {name}", host, _quoted(node["labels"][name]), "", "reconfigure")


def _label(text: str) -> tuple[str, str]:
    name, _equals, value = text.partition("=")
    return name, value


def _quoted(value: str | None) -> str:
    return "" if value is None else value or '""'


def _taints(host: str, seen: Seen) -> Iterator[Difference]:
    planned = seen.members[host]
    node = seen.nodes.get(planned["name"])
    if node is None:
        return
    described = _registration(host, seen).get("taints")
    default = [CONTROL_PLANE_TAINT] if planned["control_plane"] else []
    wanted = dict(map(_taint, map(taint_text, default if described is None else described)))
    there = dict(map(_taint, map(taint_text, node["taints"])))
    # An administrator's own taints, and those that controllers set, are none of the inventory's business.
    registered = [taint_text(CONTROL_PLANE_TAINT), *_recorded(host, "--register-with-taints", seen)]
    ours = [*map(taint_kind, registered), *(mark for mark in remembered_marks(node["annotations"]) if ":" in mark)]
    for name in dict.fromkeys([*wanted, *ours]):
        if there.get(name) != wanted.get(name) and (name in there or not is_passing(name)):
            yield Difference(f"taint {name}", host, there.get(name, ""), wanted.get(name, ""), "reconfigure")


def _taint(text: str) -> tuple[str, str]:
    """What a taint is known by, and the whole of it."""
    return taint_kind(text), text


def _encryption(host: str, seen: Seen) -> Iterator[Difference]:
    """By what a control plane encrypts; where it is not to encrypt anything, its flags differ at the most."""
    described = seen.plan["encryption"]["described"]
    if not described or not seen.members[host]["control_plane"]:
        return
    there = seen.found[host]["encryption"]["layout"] or {}
    for resource in dict.fromkeys([*described, *there]):
        has, wanted = (encryption.said(made.get(resource, [])) for made in (there, described))
        if has != wanted:
            yield Difference(f"encryption of {resource}", host, has, wanted, "rotate_encryption_key")
