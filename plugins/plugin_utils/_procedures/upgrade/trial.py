# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks and the plan of an upgrade on trial."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator, Sequence
from typing import Any, Literal, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import component
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.emulation import COMPONENTS, CONFLICTING_FLAGS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import as_option, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_contents
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.trial_state import WAYS_OUT, trial_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import Upgrade, minor

WORD = "upgrade_trial"


class PlannedTrial(TypedDict):
    """The key `trial` of a plan that puts control planes on trial or takes them back."""

    state: Literal["present", "absent"]
    version: str
    """That of the images which they get."""
    bundles: dict[str, str]
    """By host, if a bundle has them."""
    others: list[str]
    """The other components in these bundles, which are not loaded."""


def planned_trial(situation: Situation, state: Literal["present", "absent"], version: str, hosts: Sequence[str]) -> PlannedTrial:
    paths = {host: situation.bundle_path(version, situation.hosts[host]) for host in hosts if situation.inputs.install_source == "bundle"}
    images = {path: bundle_contents.images(path) for path in set(paths.values())}
    bundles = {host: path for host, path in paths.items() if any(image.endswith(f"/{COMPONENTS[0]}:v{version}") for image in images[path])}
    others = {component(image) for path in bundles.values() for image in images[path]}.difference(COMPONENTS)
    return PlannedTrial(state=state, version=version, bundles=bundles, others=sorted(others))


def without_kubeadm(version: str, snapshot: str = "") -> Upgrade:
    """The key `upgrade` of such a plan."""
    return Upgrade(there=version, version=version, further=[], own_etcd=False, snapshot=snapshot, nodes={}, etcd=None)


def _versions(situation: Situation) -> tuple[str, str] | None:
    """The old and the new one, if the next step of the upgrade is a minor version."""
    following = situation.upgrade
    return (following["there"], following["version"]) if following and minor(following["version"]) > minor(following["there"]) else None


def check_start(situation: Situation) -> Iterator[Problem]:
    following, living = situation.upgrade, situation.request.cluster
    if living is None or following is None:
        return
    if not following["nodes"]:
        yield Problem("cluster_kubernetes_version", f"is {following['version']}, which the cluster has", "write the release of the next minor version to try")
        return
    there, version = following["there"], following["version"]
    if version == there:
        write = f"first run `ansible-playbook quorum.kubeadm.upgrade -e cluster_kubernetes_version={there}` without it"
        yield Problem(f"-e {WORD}", f"the upgrade to {there} has not reached {listed(following['nodes'])}", write)
    elif not _versions(situation):
        write = f"upgrade to {version} without it; `ansible-playbook quorum.kubeadm.rollback` can take a patch release back"
        yield Problem(f"-e {WORD}", f"is for a minor version, and the next step is from {there} to {version}", write)
    for flag in (flag for flag in CONFLICTING_FLAGS if flag.lstrip("-") in (living["documents"]["cluster"] or "")):
        write = "take it out of cluster_kubeadm_config, and run `ansible-playbook quorum.kubeadm.reconfigure` with the old cluster_kubernetes_version"
        yield Problem(f"-e {WORD}", f"the cluster sets {flag} itself", write)


def was_interrupted(situation: Situation) -> bool:
    """Whether the Lease is that of a trial."""
    return situation.lease is not None and as_option(WORD, value=True) in (situation.lease.get("options") or "")


def is_finish_meant(situation: Situation) -> bool:
    """Whether the word says what is meant, or the run changes no minor version."""
    return WORD in situation.request.words or not _versions(situation)


def _time(snapshot: str) -> str:
    return snapshot.rpartition("-")[2]


def own_snapshots(situation: Situation) -> list[tuple[str, str]]:
    """The path and the host of each snapshot that a change of version has taken. Hosts also keep those of a cluster that was reset."""
    cluster = situation.request.cluster
    created = re.sub("[-:]", "", cluster.get("created", "")) if cluster else ""
    kept = [(path, host) for host, found in situation.request.found.items() if found["upgrade"] for path in found["upgrade"].get("snapshots", ())]
    return [(path, host) for path, host in kept if _time(path) > created]


def last_snapshot(situation: Situation) -> str:
    """The path of the newest one. That of a trial outlasts its rollback."""
    return max((path for path, _host in own_snapshots(situation)), key=_time, default="")


def check_rolled_back(situation: Situation) -> Iterator[Problem]:
    """The inventory still has the version after `rollback`, and an `apply` for something else would install it for good."""
    if situation.request.procedure.playbook != "quorum.kubeadm.apply" or situation.upgrade_under_way or not (versions := _versions(situation)):
        return
    (there, tried), wanted = versions, situation.inputs.kubernetes_version
    if f"/before-trial-{tried}-" in last_snapshot(situation):
        write = f"write {there} to stay, or run `ansible-playbook quorum.kubeadm.upgrade` to install {wanted} for good"
        yield Problem("cluster_kubernetes_version", f"is {wanted}, but the trial of {tried} was taken back", write)


def check_finish_is_meant(situation: Situation) -> Iterator[Problem]:
    """Without the word, the run cannot be taken back."""
    for name in () if is_finish_meant(situation) else sorted(situation.request.said):
        # Ansible's name for what follows -e without an equals sign.
        if name == "_raw_params":
            yield Problem("-e", "has a name without a value", f"write it like -e {WORD}=yes")
        elif not name.startswith("upgrade_") and difflib.get_close_matches(name.lower(), (WORD, "trial_upgrade"), cutoff=0.8):
            yield Problem(f"-e {name}", "does not begin a trial", f"write -e {WORD}=yes, or add -e {WORD}=no")


def check_kept(situation: Situation) -> Iterator[Problem]:
    """kubeadm would write the old minor version over the manifests, and so end the trial unnoticed."""
    trial, following = trial_of(situation.request.found), situation.upgrade
    if trial and following and minor(following["version"]) < minor(trial.new) and set(following["nodes"]) & set(trial.hosts):
        write = f"write {trial.new}, or run `ansible-playbook quorum.kubeadm.rollback` first"
        yield Problem("cluster_kubernetes_version", f"the next step is {following['version']}, but {trial.new} is on trial", write)


def todo(situation: Situation) -> list[str]:
    done = [situation.version] * len(COMPONENTS)
    hosts = situation.control_planes if _versions(situation) else []
    return [host.host for host in hosts if host.found and [one["new"] for one in host.found.get("trial", {}).values()] != done]


def planned(situation: Situation) -> dict[str, Any]:
    versions = _versions(situation)
    if versions is None:
        return {}
    old, new = versions
    snapshot = "" if trial_of(situation.request.found) else f"before-trial-{new}"
    return {"upgrade": without_kubeadm(old, snapshot), "trial": planned_trial(situation, "present", new, todo(situation))}


def summary(situation: Situation) -> Iterator[str]:
    if (versions := _versions(situation)) and todo(situation):
        old, new = versions
        yield f"Plan: puts Kubernetes {new} on trial in the cluster {situation.inputs.name}."
        yield f"Plan: API servers, controller managers and schedulers emulate 1.{minor(old)}; etcd, kubelets and add-ons stay as they are."


def warn_of_bundle(situation: Situation) -> Iterator[str]:
    hosts, old = todo(situation), situation.configured_version or ""
    if situation.inputs.install_source == "bundle" and set(hosts) - set(planned_trial(situation, "absent", old, hosts)["bundles"]):
        yield f"cluster_bundle_path lacks Kubernetes {old}. `site` needs it during the trial, and `rollback` if a node has lost the old images."


def closing(situation: Situation) -> Iterator[str]:
    if _versions(situation):
        yield f"Done: Kubernetes {situation.version} is on trial."
        yield f"Next: {WAYS_OUT}."


def finish_summary(situation: Situation) -> Iterator[str]:
    """For an upgrade without the word."""
    trial = trial_of(situation.request.found)
    if trial and _versions(situation):
        yield "Plan: this finishes the trial; `rollback` cannot take it back afterwards."
    elif trial and not trial.is_finishing:
        yield f"Plan: Kubernetes {trial.new} stays on trial; to finish it, write that version into cluster_kubernetes_version."


def for_joining(situation: Situation) -> dict[str, PlannedTrial]:
    """The key of `site`: a control plane joins with the cluster's version, and is then put on trial like the others."""
    trial, hosts = trial_of(situation.request.found), situation.joining_as(control_plane=True)
    is_open = trial and not trial.is_finishing and trial.old == situation.configured_version
    return {"trial": planned_trial(situation, "present", trial.new, hosts)} if trial and is_open and hosts else {}


def check_joining(situation: Situation) -> Iterator[Problem]:
    for trial in for_joining(situation).values() if situation.inputs.install_source == "bundle" else ():
        if lacking := [host for host in situation.joining_as(control_plane=True) if host not in trial["bundles"]]:
            wrong = f"lacks Kubernetes {trial['version']} for {listed(lacking)}, and the control planes have that version on trial"
            yield Problem("cluster_bundle_path", wrong, "write a bundle with both versions, or run `ansible-playbook quorum.kubeadm.rollback` first")
