# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the file on the controller may get the administrator's kubeconfig."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_origin import Origin, origin_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import lineage, pins
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import split_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.outside_clients import outside_server
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeconfig
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def _wanted(situation: Situation, there: Origin) -> Origin | None:
    """What is known of the kubeconfig that the run will fetch; None until a restore has its snapshot."""
    course, restoration = situation.course, situation.request.restoration
    if "restoring" in situation.request.procedure.aspects and course.initialise and not (restoration and restoration.snapshot):
        return None
    primary = situation.hosts[course.primary]
    server = outside_server(situation) or situation.endpoint_host_port
    # Another cluster may have the same endpoint. Only one that is built now, or that had this CA, explains the file.
    has_successor = course.initialise or not there.authorities.isdisjoint(lineage(course.ca_hash, situation.request.found.values()))
    servers = [url for url in there.servers if has_successor and split_endpoint(url.removeprefix("https://")) == split_endpoint(server)]
    trusted = pins(primary.found.get("ca_certificate") or "") if primary.found else set()
    return Origin(servers, {*trusted, *filter(None, [course.ca_hash])}, [], False)


def check_kubeconfig(situation: Situation) -> Iterator[Problem]:
    if situation.inputs.fetch_kubeconfig_to:
        path = Path(situation.inputs.fetch_kubeconfig_to)
        if fault := kubeconfig.fault(path, _wanted(situation, origin_of(kubeconfig.read(path)))):
            yield Problem("cluster_fetch_kubeconfig_to", *fault)
