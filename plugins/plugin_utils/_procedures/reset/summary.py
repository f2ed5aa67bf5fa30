# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `reset` prints at its end."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.api_server_files import AUDIT_LOGS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.remove_node.summary import kept_software


def closing(situation: Situation) -> list[str]:
    inputs = situation.inputs
    kept = ", ".join([*kept_software(situation), f"logs in /var/log/pods{f' and {AUDIT_LOGS}' if inputs.audit_log else ''}", "snapshots of etcd"])
    left = [host.host for host in situation.hosts.values() if not host.in_run]
    rows = [
        (["kept"], kept),
        (["rebuild it with"], "ansible-playbook quorum.kubeadm.apply"),
        (["keep switched off"] if left else [], f"{', '.join(left)}, which this run excluded. To clean it later, run this again with --limit"),
        (["no longer valid"] if inputs.fetch_kubeconfig_to else [], inputs.fetch_kubeconfig_to),
    ]
    return [f"Done: the cluster {inputs.name} is off {', '.join(host.host for host in situation.hosts.values() if host.in_run)}.", *aligned(rows)]
