# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the hosts that take part: whether they answer, their systems and their names."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file import is_loopback_name
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import UNKNOWN, UNREACHED, explain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, remove_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import is_dns_name
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import lost_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import grouped, name_in_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

# By the id of /etc/os-release; of EL the first number of the version counts.
DEBIAN_LIKE = {"debian": ("12", "13"), "ubuntu": ("22.04", "24.04", "26.04")}
EL, EL_MAJORS = ("rhel", "centos", "rocky", "almalinux", "ol"), ("9", "10")
SYSTEMS = "Debian 12 or 13, Ubuntu 22.04, 24.04 or 26.04, or EL 9 or 10"

# Upstream's packages and images, by what `uname -m` says.
ARCHITECTURES = ("x86_64", "aarch64", "ppc64le", "s390x")


def _unreached(situation: Situation, hosts: list[str]) -> Iterator[Problem]:
    said = situation.request.silent
    silent = [situation.hosts[host] for host in hosts]
    for reason, alike in grouped(silent, lambda host: explain(said[host.host]) if host.host in said else None).items():
        why = f" ({reason.wrong})" if reason else ""
        # check_nodes_serve says this for the procedures that visit nodes.
        lost = [] if "walking" in situation.request.procedure.aspects else [host for host in alike if host in lost_members(situation)]
        gone = f"; if the machine is gone, run `{remove_command(lost)}`" if lost else ""
        yield Problem(listed(alike), UNREACHED + why, (reason.write if reason else UNKNOWN) + gone)


def check_reached(situation: Situation) -> Iterator[Problem]:
    yield from _unreached(situation, [host.host for host in situation.hosts.values() if host.in_run and host.found is None])
    for host in situation.hosts.values():
        if host.in_run and host.found and host.found["busy"]:
            yield Problem(
                host.host,
                f"kubeadm from an earlier run is still running ({listed(host.found['busy'])})",
                "wait for it or end it, and run again",
            )


def check_systems(situation: Situation) -> Iterator[Problem]:
    for host in situation.hosts.values():
        if host.found:
            system = host.found["system"]
            major = system["version_id"].partition(".")[0]
            if system["version_id"] not in DEBIAN_LIKE.get(system["id"], ()) and not (system["id"] in EL and major in EL_MAJORS):
                runs = system["name"] or f"{system['id']} {system['version_id']}"
                yield Problem(host.host, f"runs {runs}, which is not supported", f"install {SYSTEMS}")
            elif system["architecture"] not in ARCHITECTURES:
                wrong = f"has the architecture {system['architecture']}, which Kubernetes does not support"
                yield Problem(host.host, wrong, f"use a machine with {' or '.join(ARCHITECTURES)}")


def _copies(situation: Situation) -> Iterator[Problem]:
    request = situation.request
    # `site` resets what a join has left, and nothing that may have somebody's data.
    wiped = {host.host for host in request.procedure.resets(situation) if not request.procedure.gives_steps}
    staying = [host for host in situation.copies if host in request.run and host not in wiped]
    # One copy would keep another from being removed.
    command = remove_command([host for host in situation.copies if host in request.run])
    for host in staying:
        yield Problem(
            host,
            f"is a copy of {situation.copies[host]}: its files have that name, which belongs to another machine",
            f"run `{command}`, which resets the copy and leaves {situation.copies[host]} alone; `ansible-playbook quorum.kubeadm.site` then joins it "
            "under its own name. While no API server answers, exclude the copy with --limit",
        )


def check_names(situation: Situation) -> Iterator[Problem]:
    yield from _copies(situation)
    for host in situation.with_kubelet:
        if len(host.name) > 63 or not is_dns_name(host.name):
            wrong = "cannot be the name of a node" if host.name == host.host else f"{host.name!r} cannot be the name of a node"
            yield Problem(host.host, wrong, "use at most 63 lower-case letters, digits, dashes and dots in the inventory")
        if host.name == situation.inputs.endpoint_name and not situation.endpoint_is_owners:
            yield Problem("cluster_endpoint_name", f"{host.name} is the name of a node", "write another name")
    named = {host.host: host for host in (*situation.with_kubelet, *situation.leaving)}
    for name, hosts in grouped(named.values(), lambda host: host.name).items():
        # Of a name that every machine has for itself, machine_checks says more.
        if len(hosts) > 1 and not is_loopback_name(name):
            write = "give each a unique name with `hostnamectl hostname`, or in the inventory, with the address in ansible_host"
            if any(name_in_files(named[host].found) for host in hosts if host != name):
                write = "correct ansible_host if it leads to the wrong machine; on a copy of the node, run `kubeadm reset --skip-phases=remove-etcd-member`"
            yield Problem(listed(hosts), f"have the same name {name}", write)
