# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What stands in the way of an upgrade: one small check each."""

from __future__ import annotations

from collections.abc import Iterator

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import UNFINISHED_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import calico_manifest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_APPLY, RUN_REPAIR, listed, remove_command, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain import drain_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import machine_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import component_flags, feature_gates, tables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeadm_documents import ADDON_PHASES_SINCE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import known_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DESPITE_BUDGETS, YES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import available_versions, etcd_step, trial
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.steps import etcd_problems, path_problems
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade import upgrade

OLDEST_CALICO = {minor: row.oldest_calico for minor, row in MINORS.items()}
# What kubeadm-config may hold of earlier versions: the first minor that refuses it, the text, what it is, and what to do.
REMOVED_SETTINGS = tuple((minor, *setting) for minor, row in MINORS.items() for setting in row.removed_settings)


def _raises_minor(following: upgrade.Upgrade | None) -> bool:
    """Whether the control plane gets another minor version: one that has it in part is worse off where it is, and a patch release takes nothing away."""
    return following is not None and upgrade.minor(following["version"]) > upgrade.minor(following["there"])


def check_upgrade_path(situation: Situation) -> Iterator[Problem]:
    if situation.configured_version and not situation.refused_inputs & {"cluster_kubernetes_version", "cluster_upgrade_path"}:
        there = upgrade.control_plane_version(situation.versions, situation.configured_version)
        listed, following = situation.inputs.upgrade_path, situation.upgrade
        found = [following["version"], *following["further"]] if following else []
        yield from path_problems(there, situation.inputs.kubernetes_version, listed, found, "" if listed else available_versions.advice(situation))


def check_upgrade_hosts(situation: Situation) -> Iterator[Problem]:
    living, following = situation.request.cluster, situation.upgrade
    if living is None or following is None:
        return
    unfinished = [host.host for host in situation.nodes if host.state in UNFINISHED_STATES]
    if unfinished:
        yield Problem(
            listed(unfinished),
            f"{verb(unfinished, 'has', 'have')} an unfinished kubeadm run",
            "run `ansible-playbook quorum.kubeadm.site` first, which ends it",
        )
    known = {host.name for host in situation.nodes}.union(*situation.inventory)
    strangers = [node["name"] for node in living["nodes"] if node["control_plane"] and node["name"] not in known]
    if strangers:
        wrong = f"{verb(strangers, 'is a control plane', 'are control planes')} of the cluster, and not in the inventory"
        yield Problem(listed(strangers), wrong, f"add {verb(strangers, 'it', 'them')} there, or run `{remove_command(strangers)}`")
    left_out = [host.host for host in situation.with_kubelet if (host.control_plane or host.etcd_only) and host.host in following["nodes"] and not host.in_run]
    if left_out:
        yield Problem(listed(left_out), f"would keep the old version, since this run excludes {verb(left_out, 'it', 'them')}", "run without --limit")


def check_upgrade_health(situation: Situation) -> Iterator[Problem]:
    """Others than nodes at which an earlier run stopped: those are the next to be worked on."""
    living, following = situation.request.cluster, situation.upgrade
    if living is None or following is None or not following["nodes"]:
        return
    excused = [situation.hosts[host].name for host in situation.left_in_maintenance]
    for host in situation.control_planes:
        if host.state == "control_plane" and host.found and not host.found["api_ready"] and host.name not in excused:
            problem = host.found["api_problem"] or "no reason given"
            yield Problem(host.host, f"its API server is not ready ({problem})", RUN_REPAIR)
    silent = living["external_etcd"]["problem"] if situation.etcd.dedicated and "external_etcd" in living else living["etcd_problem"]
    if silent:
        hosts = "etcd hosts" if situation.etcd.dedicated else "control planes"
        yield Problem("etcd", f"does not answer: {silent}", f"{RUN_REPAIR}, or see /var/log/pods on the {hosts}")
    sick = [member["name"] or member["id"] for member in known_members(situation) if not member["healthy"] and member["name"] not in excused]
    learners = [member["name"] or member["id"] for member in known_members(situation) if member["learner"]]
    if sick:
        yield Problem(
            f"etcd {verb(sick, 'member', 'members')} {listed(sick)}",
            f"{verb(sick, 'is', 'are')} not healthy",
            f"{RUN_REPAIR}, or replace {verb(sick, 'its machine', 'their machines')}; until then, no other member may stop",
        )
    if learners:
        yield Problem(f"etcd member {listed(learners)}", "is a learner, which has no vote", "wait until it is promoted, or remove it")


def check_upgrade_budgets(situation: Situation) -> Iterator[Problem]:
    """Before the first node rather than at the third; where a run goes on, a pod may wait for just the node that it has to put back."""
    living, following = situation.request.cluster, situation.upgrade
    if living is None or following is None or situation.left_in_maintenance or not any(visit["drain"] for visit in following["nodes"].values()):
        return
    if situation.said(DESPITE_BUDGETS):
        return
    for budget in drain_checks.strict_budgets(situation, [situation.hosts[host] for host in following["nodes"]]):
        counts = f"{budget['healthy']} are healthy, {budget['required']} have to be"
        yield Problem(
            f"PodDisruptionBudget {budget['namespace']}/{budget['name']}",
            f"lets none of its {budget['pods']} pods go ({counts}), so no node that has one can be drained",
            f"repair its pods, run more of them, or allow one to be missing; or add -e {DESPITE_BUDGETS}=yes, if an operator moves them at a cordon",
        )


def check_upgrade_etcd(situation: Situation) -> Iterator[Problem]:
    following = situation.upgrade
    if following:
        too_old = etcd_problems(etcd_step.tags(situation), [following["version"], *following["further"]], etcd_step.is_automatic(situation, following))
        # A trial leaves etcd as it is.
        yield from too_old or (() if situation.said(trial.WORD) else etcd_step.check_tag(situation))
        yield from etcd_step.check_bundles(situation)


def check_upgrade_settings(situation: Situation) -> Iterator[Problem]:
    living, following = situation.request.cluster, situation.upgrade
    text = living["documents"]["cluster"] or "" if living and following else ""
    target = upgrade.minor(following["version"]) if following else 0
    for first, phrase, subject, write in REMOVED_SETTINGS:
        if target >= first and phrase in text:
            yield Problem(f"kubeadm-config in kube-system: {subject}", f"Kubernetes 1.{first} no longer has it", write)
    for gate in (yaml.safe_load(text) or {}).get("featureGates") or {} if target in MINORS else ():
        if gate not in tables.of(target)["kubeadm_gates"]:
            yield Problem(
                f"kubeadm-config in kube-system: the feature gate {gate}",
                f"kubeadm 1.{target} no longer has it",
                "take it out of cluster_kubeadm_config, and run `ansible-playbook quorum.kubeadm.reconfigure` with the old cluster_kubernetes_version",
            )


def check_upgrade_gates(situation: Situation) -> Iterator[Problem]:
    """Feature gates that the new version no longer has, or no longer lets anybody switch: its components would not start."""
    living, following = situation.request.cluster, situation.upgrade
    if living is None or following is None:
        return
    documents = {name: yaml.safe_load(living["documents"][name] or "") or {} for name in ("cluster", "kubelet", "kube_proxy")}
    there = (
        ("kubeadm-config", "cluster_kubeadm_config", feature_gates.of_control_planes(documents["cluster"])),
        ("kubelet-config", "cluster_kubelet_config", documents["kubelet"].get("featureGates") or {}),
        ("kube-proxy", "cluster_kube_proxy_config", documents["kube_proxy"].get("featureGates") or {}),
    )
    for name, variable, gates in there:
        for wrong, _write in feature_gates.faults(gates, upgrade.minor(following["version"])):
            yield Problem(f"{name} in kube-system", wrong, f"take it out of {variable}, and run `ansible-playbook quorum.kubeadm.reconfigure` first")


def check_upgrade_kubelet_flags(situation: Situation) -> Iterator[Problem]:
    """Flags that the inventory does not know of; check_removed_flags names the others."""
    found: dict[str, list[str]] = {}
    for host in situation.members if situation.upgrade else ():
        # Where a run has stopped, the old kubelet may still run with a flag that kubeadm has removed from its file.
        facts = host.found["upgrade"] if host.found and host.host not in situation.left_in_maintenance else None
        described = [flag["name"] for flag in host.inputs.kubeadm_node_config.get("nodeRegistration", {}).get("kubeletExtraArgs", [])]
        flags = [{"name": name, "value": ""} for name in (facts.get("kubelet_flags", []) if facts else ()) if name not in described]
        for wrong, _write in component_flags.removed("kubelet", flags, situation.kubernetes_minor):
            found.setdefault(wrong, []).append(host.host)
    for wrong, hosts in found.items():
        yield Problem(f"the kubelet of {listed(hosts)}", wrong, "delete it from the file that `systemctl cat kubelet` names for it, and restart the kubelet")


def check_upgrade_kube_proxy(situation: Situation) -> Iterator[Problem]:
    living, following = situation.request.cluster, situation.upgrade
    if living is None or following is None or situation.kubernetes_minor >= ADDON_PHASES_SINCE:
        return
    if situation.lacks_kube_proxy and living["documents"]["kube_proxy"] and any(host.host in following["nodes"] for host in situation.control_planes):
        yield Problem(
            "the ConfigMap kube-proxy in kube-system",
            f"makes kubeadm {situation.version} install kube-proxy, which the cluster does not have",
            "delete it by `kubectl --namespace kube-system delete configmap kube-proxy`",
        )


# From this minor on, a kubelet ends on a host with cgroup v1 unless it is told not to.
FAILS_CGROUP_V1 = 35


def check_upgrade_cgroups(situation: Situation) -> Iterator[Problem]:
    """An upgrade writes a kubelet's configuration from the cluster's ConfigMap and the node's own patch, not from what the inventory says of all nodes."""
    living, following = situation.request.cluster, situation.upgrade
    if living is None or following is None or situation.kubernetes_minor < FAILS_CGROUP_V1:
        return
    stored = (yaml.safe_load(living["documents"]["kubelet"] or "") or {}).get("failCgroupV1") is False
    described = [host for host in situation.nodes if host.inputs.kubelet_config.get("failCgroupV1") is False]
    patched = described if len(described) < len(situation.nodes) else []
    earlier = [host for host in situation.members if host.found and upgrade.older(host.found["kubelet"]["version"], f"1.{FAILS_CGROUP_V1}.0")]
    hosts = [host.host for host in earlier if host.found and not host.found["condition"]["cgroup_v2"] and not stored and host not in patched]
    if hosts:
        yield Problem(
            listed(hosts),
            f"{verb(hosts, 'uses', 'use')} cgroup v1, on which the kubelet of Kubernetes {following['version']} does not start",
            f"boot {verb(hosts, 'it', 'them')} with systemd.unified_cgroup_hierarchy=1; or write failCgroupV1: "
            "false into cluster_kubelet_config and SystemVerification into "
            "cluster_ignore_preflight_errors, and first run `ansible-playbook quorum.kubeadm.reconfigure` with the old cluster_kubernetes_version",
        )


def check_upgrade_apis(situation: Situation) -> Iterator[Problem]:
    """The metric counts from the start of an API server, and does not say who asked; only an audit log would."""
    following = situation.upgrade
    if following is None or not _raises_minor(following):
        return
    # Of the whole path: its first step restarts the API servers, after which they have forgotten who asks once a day.
    last = [following["version"], *following["further"]][-1]
    used: dict[str, list[str]] = {}
    for host in situation.control_planes:
        facts = host.found["upgrade"] if host.found else None
        if facts and facts["metrics_problem"]:
            yield Problem(host.host, f"does not report which deprecated APIs are in use ({facts['metrics_problem']})", "repair its API server, and run again")
        for group, version, resource, removed in facts["deprecated_apis"] if facts else ():
            if (release(f"{removed}.0") or ()) <= (1, upgrade.minor(last), 0):
                used.setdefault(f"{resource} of {group or 'core'}/{version} (removed in {removed})", []).append(host.host)
    for api, hosts in used.items():
        yield Problem(
            listed(hosts),
            f"a client uses {api}, which Kubernetes {last} does not have",
            "find the client in the audit log, migrate it to a newer API, and restart that API server, which counts since its start",
        )


def following_calico(situation: Situation) -> str:
    """The release that `apply` installs before an upgrade for which the default Calico is too old; empty if it cannot, or if the inventory decides."""
    inputs, there, running = situation.inputs, situation.calico_there, upgrade.minor(situation.configured_version or "")
    # A registry or bundle of the owner's may lack the images.
    is_owners = situation.request.is_set("cluster_calico_version") or situation.calico_manifest or inputs.calico_image_registry or situation.uses_bundle
    needed = OLDEST_CALICO.get(upgrade.minor(inputs.kubernetes_version), (0, 0))
    if inputs.pod_network != "calico" or not there or is_owners or needed <= (release(situation.calico_version) or needed)[:2]:
        return ""
    wanted, (first, last) = f"{needed[0]}.{needed[1]}.0", calico_manifest.TESTED[needed]
    return wanted if first <= running <= last and not calico_manifest.unreachable(there, wanted) else ""


def calico_problem(situation: Situation, version: str) -> Problem | None:
    """Where the cluster has a Calico that is older than the first one tested with this version."""
    living = situation.request.cluster
    there = release(calico_manifest.node_release(living["addons"].get("calico-node", ""))) if living else None
    oldest = OLDEST_CALICO.get(upgrade.minor(version))
    if not (there and oldest and there[:2] < oldest):
        return None
    is_ours, is_trial = situation.inputs.pod_network == "calico", situation.request.words.get(trial.WORD) in YES
    wrong = f"the cluster has Calico {'.'.join(map(str, there))}, which is not tested with Kubernetes {version}"
    if not is_trial and (following := following_calico(situation)):
        return Problem("the pod network", wrong, f"{RUN_APPLY}, which installs Calico {following} first")
    if not is_ours:
        how = "in the way that you installed it"
    elif situation.calico_manifest:
        # `apply` does not raise a manifest of the user's own before an upgrade.
        how = "in cluster_calico_manifest, and run `ansible-playbook quorum.kubeadm.apply` with the old cluster_kubernetes_version"
    elif is_trial:
        how = "in the inventory, and run `ansible-playbook quorum.kubeadm.apply` with the old cluster_kubernetes_version"
    else:
        how = "in the inventory, and run `ansible-playbook quorum.kubeadm.apply`, which installs it before the upgrade"
    return Problem("cluster_calico_version" if is_ours else "the pod network", wrong, f"raise it to {oldest[0]}.{oldest[1]} first, {how}")


def check_upgrade_calico(situation: Situation) -> Iterator[Problem]:
    problem = calico_problem(situation, situation.version) if _raises_minor(situation.upgrade) else None
    if problem:
        yield problem


def check_upgrade_room(situation: Situation) -> Iterator[Problem]:
    following = situation.upgrade
    for host in situation.with_kubelet:
        facts = host.found["upgrade"] if host.found and following and host.host in following["nodes"] else None
        for disk in machine_checks.disks(host) if facts else ():
            needed = {place["path"]: upgrade.room_mb(place["path"], host.control_plane, facts["etcd_mb"] if facts else 0) for place in disk}
            if disk[0]["free_mb"] < sum(needed.values()):
                yield Problem(
                    host.host,
                    f"{listed(path for path, size in needed.items() if size)} has {disk[0]['free_mb']} MB left, and the upgrade takes up to "
                    f"{sum(needed.values())} MB",
                    "make room there",
                )


# By how many minor versions a kubelet may be older than the API servers (Kubernetes' version skew policy).
KUBELET_SKEW = 3


def check_skew(situation: Situation) -> Iterator[Problem]:
    """A kubelet that stays behind must still be supported by the last version of the upgrade."""
    following = situation.upgrade
    if following is None or not following["nodes"]:
        return
    last = [following["version"], *following["further"]][-1]
    running = {one.host: one.running for one in situation.versions}
    for host in situation.left_behind:
        version = (running.get(host.host) or "").partition("-")[0]
        if upgrade.older(version, last) and upgrade.minor(last) - upgrade.minor(version) > KUBELET_SKEW:
            yield Problem(
                host.host,
                f"would be left behind with kubelet {version}, more than {KUBELET_SKEW} minor versions older than Kubernetes {last}",
                f"bring it back and upgrade it first, or run `{remove_command([host.host])}`",
            )
