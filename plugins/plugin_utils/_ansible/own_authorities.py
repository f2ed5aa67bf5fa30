# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's CAs with their keys, for actions: no plan holds them."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from datetime import datetime, timezone
from typing import Any

from ansible.errors import AnsibleActionFail

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.authority import Authority
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.own_authorities import INPUT, PURPOSES, own_authorities, problems, with_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs


def of_task(loader: Any, templar: Any, task_vars: Mapping[str, Any], names: Collection[str] = tuple(PURPOSES)) -> dict[str, Authority]:
    """Those with these names that the input has. Raises AnsibleActionFail if one cannot be installed."""
    variables = resolved(task_vars, {INPUT} & task_vars.keys(), templar.template)
    # Like the plan, take the input from any host of the cluster that has it.
    for host in (host for group in ("control_planes", "workers", "proxies", "etcd") for host in task_vars.get("groups", {}).get(group, ())):
        if variables.get(INPUT) is None and INPUT in task_vars["hostvars"][host]:
            variables = resolved(task_vars["hostvars"][host], [INPUT])
    read = read_inputs(with_files({"": variables}, lambda text: vault.decrypt(loader, text)))
    value = read.cluster.certificate_authorities
    if found := [*read.problems, *problems(value, datetime.now(timezone.utc), names)]:
        raise AnsibleActionFail("\n".join(map(str, found)))
    return {name: authority for name, authority in own_authorities(value).items() if name in names}
