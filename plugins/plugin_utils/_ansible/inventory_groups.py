# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs that would end well because they do nothing: without hosts in the groups that playbooks work on, or past the plan."""

from __future__ import annotations

import difflib
import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Groups

# What others call these groups: Kubespray, k3s-ansible, and older guides of kubeadm.
OTHER_NAMES = {
    "control_planes": "master masters kube_master kube_control_plane control_plane controller controllers manager managers server servers",
    "workers": "worker node nodes kube_node kube_nodes agent agents minion minions compute",
    "proxies": "proxy haproxy keepalived lb lbs loadbalancer loadbalancers load_balancers",
}
_MEANT = {name: group for group, names in OTHER_NAMES.items() for name in names.split()}
# Words around such a name that do not change its meaning: worker_nodes, k8s-masters.
_AFFIXES = re.compile("^(k8s|k3s|rke2?|kube|kubernetes|cluster)_|_(nodes?|hosts?|servers?|machines?|group)$")
WANTED = "put the hosts into the groups control_planes and workers"
# The group etcd is the cluster's only with a dedicated topology, which the plan finds out.
CANDIDATES = (*Groups._fields, "etcd")


class Started(NamedTuple):
    """How ansible-playbook was started, as far as it decides what is done."""

    sources: Sequence[str]
    """What was given as inventory; none: nothing was."""
    selected: Sequence[str] | None = None
    """The hosts that `--limit` leaves; None without."""
    limit: str = ""
    tags: Sequence[str] = ()
    skip_tags: Sequence[str] = ()
    start_at_task: str = ""
    """The last three are empty where the playbook is one of the user's own, which may have tags and tasks of its own."""


def cluster_groups(groups: Mapping[str, Sequence[str]], names: Sequence[str] = Groups._fields) -> list[str]:
    """Return those of the named groups that have hosts. Ansible warns of a host pattern with a group that does not exist."""
    return [name for name in names if groups.get(name)]


def meant(name: str) -> str | None:
    """The group of ours that another one stands for in its user's mind."""
    plain = re.sub("[^a-z0-9]+", "_", name.lower())
    if name in Groups._fields:
        return None
    core = _AFFIXES.sub("", plain)
    nearest = difflib.get_close_matches(core, Groups._fields, n=1, cutoff=0.8) or (["workers"] if {"worker", "workers"} & set(plain.split("_")) else [])
    return _MEANT.get(plain) or _MEANT.get(core) or next(iter(nearest), None)


def _shown(hosts: Sequence[str]) -> str:
    return abridged(hosts, 6)


def _renaming(groups: Mapping[str, Sequence[str]]) -> str:
    renamed = [f"{name} to {ours}" for name, hosts in groups.items() for ours in [meant(name)] if ours and hosts]
    return f"rename {', '.join(renamed)}, or list each under `children` of that group" if renamed else WANTED


def _no_hosts(groups: Mapping[str, Sequence[str]], started: Started) -> Problem:
    """The inventory has no host that a playbook works on."""
    subject = "the inventory" + (f" {', '.join(started.sources)}" if started.sources else "")
    others = {name: hosts for name, hosts in groups.items() if hosts and name not in ("all", "ungrouped")}
    if others:
        found = "; ".join(f"{name} ({_shown(hosts)})" for name, hosts in others.items())
        return Problem(subject, f"has no hosts in the groups control_planes and workers, but in {found}", _renaming(others))
    if groups.get("all"):
        return Problem(subject, f"has hosts in no group ({_shown(groups['all'])})", WANTED)
    if not started.sources:
        return Problem("the inventory", "was not given", "write it after -i, such as -i inventories/onprem")
    return Problem(subject, "has no hosts", f"{WANTED}; where Ansible could not parse it, its warnings above say why")


def problems(groups: Mapping[str, Sequence[str]], started: Started) -> Iterator[Problem]:
    """Why a run would do nothing, or other things than its playbook says; takes the hosts of all groups of the inventory."""
    missing = [source for source in started.sources if "," not in source and not os.path.exists(source)]
    for source in missing:
        yield Problem(f"-i {source}", "there is no such file or directory", "write the path of the inventory")
    ours = [host for group in Groups._fields for host in groups.get(group, [])]
    if not ours and not missing:
        yield _no_hosts(groups, started)
    # Whether the group etcd belongs to the cluster, the plan knows.
    if ours and started.selected is not None and not {*ours, *groups.get("etcd", [])} & set(started.selected):
        found = f"selects {_shown(started.selected)}, which is in none of the groups {', '.join(Groups._fields)}"
        yield Problem(f"--limit {started.limit}", found, "write hosts of these groups, or leave it out")
    # No task here has a tag, and each needs what the first ones have found.
    if not {"all", "untagged"} & set(started.tags or ["all"]):
        yield Problem(f"--tags {','.join(started.tags)}", "would leave out every task, since none has a tag", "leave it out")
    if {"all", "untagged"} & set(started.skip_tags):
        yield Problem(f"--skip-tags {','.join(started.skip_tags)}", "would leave out every task, since none has a tag", "leave it out")
    if started.start_at_task:
        yield Problem(
            f"--start-at-task {started.start_at_task!r}",
            "would pass over the plan, which every later task needs",
            "leave it out; a run that was interrupted is completed by the next",
        )


def outside(groups: Mapping[str, Sequence[str]], planned: Collection[str]) -> list[str]:
    """The line of the plan that names the inventory's other hosts, by group. It is no warning: many inventories have machines for other purposes."""
    others = {name: [host for host in hosts if host not in planned and host != "localhost"] for name, hosts in groups.items() if name != "all"}
    # Groups that look like ours come first, so that a long list does not hide them.
    named = [f"{name} ({_shown(others[name])})" for name in sorted(others, key=lambda name: meant(name) is None) if others[name]]
    hint = " The group etcd is used only with cluster_etcd_topology: dedicated." if others.get("etcd") else ""
    return [f"Plan: hosts of other groups are not part of the cluster: {_shown(named)}.{hint}"] if named else []


def warnings(groups: Mapping[str, Sequence[str]]) -> Iterator[str]:
    """Hosts that may have been meant to be in one of our groups, in an inventory that has some there."""
    ours = {host for group in Groups._fields for host in groups.get(group, [])}
    for name, hosts in groups.items():
        group, left_out = meant(name), [host for host in hosts if host not in ours]
        # A large inventory has groups of such names for other things.
        if group in ("control_planes", "workers") and left_out and not groups.get(group):
            names = _shown(left_out)
            advice = f"If they are to be in the cluster, rename the group, or list it under `children` of {group}."
            yield f"The group {name} means nothing here, and {group} has no hosts. Left out: {names}. {advice}"
    alone = [host for host in groups.get("ungrouped", []) if host not in ours and host != "localhost"]
    if alone:
        yield f"Left out, since they are in no group: {_shown(alone)}. Put them into control_planes or workers if they are to be in the cluster."
