# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files among a member's static pod manifests that the kubelet reads although their owner may not expect it."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MANIFESTS, STATIC_PODS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

KUBEADMS = {f"{component}.yaml" for component in STATIC_PODS}


def _duplicates(host: Host) -> list[list[str]]:
    return host.found["condition"].get("duplicate_manifests", []) if host.found and host.in_service else []


def _problem(host: Host, files: list[str]) -> Problem:
    copies = listed(name for name in files if name not in KUBEADMS) if KUBEADMS & set(files) else "all but one"
    wrong = f"{listed(files)} in /{MANIFESTS} define the same pod, and the kubelet runs {files[-1]}, the last by name"
    return Problem(host.host, wrong, f"compare them, and move {copies} out of that directory")


def check_hidden_manifests(situation: Situation) -> Iterator[Problem]:
    """A procedure that rewrites kubeadm's manifests would wait in vain for the new pod."""
    procedure = situation.request.procedure
    for host in situation.with_kubelet if procedure.replaces_packages or "new settings" in procedure.aspects else ():
        yield from (_problem(host, files) for files in _duplicates(host) if host.in_run and KUBEADMS & set(files[:-1]))


def warn_of_manifests(situation: Situation) -> Iterator[str]:
    """Copies, and files that were renamed in order to stop their pod. The owner's other static pods are no fault."""
    for host in situation.with_kubelet:
        groups = _duplicates(host)
        yield from (f"{_problem(host, files)}." for files in groups)
        names = host.found["condition"]["leftovers"]["static_pods"] if host.found and host.in_service else []
        strays = [name for name in names if not name.endswith((".yaml", ".yml", ".json", ".manifest")) and not any(name in files for files in groups)]
        if strays:
            yield f"{host.host}: /{MANIFESTS} has {listed(strays)}. The kubelet reads files there whatever their suffix: move out what is not meant to run."
