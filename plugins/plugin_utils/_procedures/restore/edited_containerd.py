# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore leaves containerd alone where its configuration was edited: it neither loses such settings nor stops for them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, cast

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import runs_pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DISCARD_SETTINGS, YES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node, Request

# Among the facts of such a host, to tell it from one whose runtime the inventory leaves alone.
LEFT_ALONE = "containerd_left_alone"


def _is_edited(found: Mapping[str, Any]) -> bool:
    """A file without a record counts only on a node: on a new machine it is a package's."""
    facts = found["containerd"].get("configuration")
    return bool(facts and facts["text"] and found.get("cri_socket") and (facts["unedited"] is False or (facts["unedited"] is None and runs_pods(found))))


def left_alone(request: Request) -> Request:
    """The request as if the inventory had `cluster_container_runtime: existing` for those hosts."""
    edited = [host for host in request.run if host in request.found and _is_edited(request.found[host])]
    if not edited or request.words.get(DISCARD_SETTINGS) in YES:
        return request
    inputs = read_inputs(request.variables).hosts
    hosts = [host for host in edited if inputs[host].container_runtime != "existing"]
    return replace(
        request,
        variables={**request.variables, **{host: {**request.variables[host], "cluster_container_runtime": "existing"} for host in hosts}},
        found={**request.found, **{host: cast(Node, {**request.found[host], LEFT_ALONE: True}) for host in hosts}},
    )


def warnings(request: Request) -> Iterator[str]:
    hosts = [host for host, found in request.found.items() if LEFT_ALONE in found]
    if hosts:
        yield (
            f"containerd is left as it is on {listed(hosts)}, where its config.toml may have settings that the inventory lacks. After the restore, "
            f"`ansible-playbook quorum.kubeadm.site --check` names them. To overwrite them now, add -e {DISCARD_SETTINGS}=yes."
        )
