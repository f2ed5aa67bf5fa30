# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `site` needs of an existing cluster, and what it warns of."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, remove_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain.volume_checks import warn_of_abandoned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import dead_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.trial_state import trial_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import only_ahead


def needs_stacked_etcd(situation: Situation, _visited: Sequence[Host]) -> str:
    if situation.joining_as(control_plane=True):
        return "a control plane would join with an etcd member of its own"
    if situation.proxies_have_etcd and any(proxy.in_run for proxy in situation.proxies):
        return "the proxies would check an etcd member on each control plane"
    return ""


def warnings(situation: Situation) -> list[str]:
    """What `site` finds in the cluster, and leaves to another procedure."""
    warnings = list(warn_of_abandoned(situation))
    configured = situation.configured_version or ""
    if situation.upgrade_under_way and (ahead := only_ahead(situation.versions, configured)):
        warnings.append(
            f"{listed(ahead)}: the kubelet is newer than the cluster's version, {configured}, and stays so in this run. "
            "`ansible-playbook quorum.kubeadm.upgrade` gives every node cluster_kubernetes_version."
        )
    elif situation.upgrade_under_way:
        warnings.append(
            f"An upgrade to {situation.configured_version} is under way, and not every node has it: `ansible-playbook quorum.kubeadm.upgrade` ends it. "
            "Nodes that join until then get the version that the control plane has, the others are left as they are."
        )
    elif trial := trial_of(situation.request.found):
        warnings.append(f"{trial}.")
    dead = dead_members(situation)
    known = {name for host in situation.hosts.values() for name in (host.host, host.name)} | set(dead)
    living = situation.request.cluster
    left_out = [node["name"] for node in living["nodes"] if node["name"] not in known] if living else []
    if left_out:
        warnings.append(
            f"{listed(left_out)}: in the cluster, and not in the inventory, which changes nothing there. Write it into the inventory, or take it out of the "
            f"cluster by `{remove_command(left_out)}`."
        )
    if dead:
        warnings.append(f"etcd has the member {listed(dead)}, which does not answer: if the machine is gone, run `{remove_command(dead)}`.")
    return warnings
