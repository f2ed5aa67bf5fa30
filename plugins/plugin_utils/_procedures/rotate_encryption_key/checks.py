# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps API servers from being given another key."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, IDENTITY, KEY_SIZES, KMS, by_mark
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, remove_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption import encryption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def check_rotation(situation: Situation) -> Iterator[Problem]:
    """Whether all API servers can be given another key: one that is left out could not read what the others write."""
    if not encryption.is_described(situation) and not encryption.there(situation):
        return
    members = [host for host in situation.control_planes if host.state != "clean"]
    for host in members:
        if not host.in_run:
            yield Problem(host.host, "is left out by --limit, and could not read what the others write", "run without --limit")
        elif host.found and not host.found["api_ready"]:
            yield Problem(host.host, f"its API server is not ready ({host.found['api_problem'] or 'no reason given'})", RUN_REPAIR)
        elif host.found and host.found["encryption"]["flag"] == FILE and not host.found["encryption"]["layout"]:
            yield Problem(host.host, f"{FILE} is lost or damaged", RUN_REPAIR)
        elif host.found and host.found["encryption"]["flag"] != FILE:
            yield Problem(host.host, f"its API server does not read {FILE} yet", "run `ansible-playbook quorum.kubeadm.reconfigure` first")
    for host in map(situation.hosts.__getitem__, encryption.erased_members(situation)):
        if host.etcd_only and not host.in_run:
            yield Problem(host.host, "is left out by --limit, and etcd's files there would keep the old values", "run without --limit")
    living, known = situation.request.cluster, [host.name for host in members]
    for node in living["nodes"] if living else ():
        if node["control_plane"] and node["name"] not in known:
            write = f"write it into the inventory; if its machine is gone or was replaced, run `{remove_command([node['name']])}`"
            yield Problem(node["name"], "is a control plane, and not in the inventory: it could not read what the others write", write)


def check_retired_key(situation: Situation) -> Iterator[Problem]:
    """An inventory from before the last rotation would undo it. One that also has the key in use means to."""
    given, layouts = list(by_mark(situation.inputs.encryption_keys)), encryption.there(situation).values()
    if not given or situation.inputs.encryption_provider not in KEY_SIZES or not encryption.is_held(*given[0], situation):
        return
    name, lists = given[0][0], [providers for made in layouts for providers in made.values() if providers]
    # A run may be killed between the keyring and the API server's file.
    is_begun = situation.lease is not None and any(step.endswith(f" new key {name}") for step in situation.lease["steps"])
    if is_begun or any((one["name"], one["mark"]) == given[0] for providers in lists for one in providers):
        return
    # Of a KMS, check_encryption_keys asks for the socket.
    if unlisted := sorted({one["name"] for one, *_others in lists if one["kind"] not in (IDENTITY, KMS) and (one["name"], one["mark"]) not in given}):
        yield Problem(
            "cluster_encryption_keys",
            f"begins with the retired key {name}, and lacks {listed(unlisted)}, with which the cluster encrypts now",
            f"update your inventory, or write a new key first; to return to {name}, add the key in use after it, from {FILE} on a control plane",
        )
