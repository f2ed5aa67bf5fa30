# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Print the manual's page of inputs; `make tables` runs it."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import fields

import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import KINDS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs, HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX

# The headings in docs/reference/inputs.md, by the first input below each.
SECTIONS = {
    "endpoint_type": "Endpoint",
    "name": "Name, version and networks",
    "install_source": "Packages, images and containerd",
    "firewall": "Firewalls and ports",
    "pod_network": "Pod network",
    "charts": "Helm charts",
    "statistics_user": "HAProxy and keepalived",
    "forwarded_ports": "Forwarded ports",
    "drain_job_timeout": "Applications in rolling procedures",
    "node_loss_budget": "Lost machines",
    "etcd_topology": "etcd, snapshots and certificate renewal",
    "metrics_networks": "Metrics",
    "security_profile": "Security",
    "kubeadm_config": "Flags, fields and files of Kubernetes",
    "encryption_keys": "Encryption at rest",
    "ignore_preflight_errors": "Runs",
    "node_address": "Inputs of single hosts",
}


def _table(kind: type) -> Iterator[str]:
    for definition in fields(kind):
        if definition.name in SECTIONS:
            yield from ("", f"## {SECTIONS[definition.name]}", "", "| Variable | Type | Default | Meaning |", "|---|---|---|---|")
        default = definition.metadata["default"]
        # As it is written: without quotes, YAML reads `off` as a boolean.
        text = default if isinstance(default, str) and yaml.safe_load(default) == default else json.dumps(default)
        written = "" if default in ("", None) else f"`{text}`"
        choices: Sequence[str] = definition.metadata["choices"]
        meaning = definition.metadata["meaning"] + (f" One of {', '.join(f'`{choice}`' for choice in choices)}." if choices else "")
        meaning += f" Takes effect {definition.metadata['effective']}." if definition.metadata["effective"] else ""
        yield f"| `{PREFIX}{definition.name}` | {KINDS[str(definition.type)].name} | {written} | {meaning} |"


def markdown() -> str:
    """The text of docs/reference/inputs.md."""
    return "\n".join(
        [
            "# Inputs",
            "",
            "Set them in the inventory, in `group_vars/all/`. Only the [inputs of single hosts](#inputs-of-single-hosts) may differ between hosts.",
            "Any other name that begins with `cluster_` is refused.",
            "[How values are read](../configuration/inventory.md#how-values-are-read) lists the accepted spellings.",
            "[Change an input](../configuration/inventory.md#change-an-input) says how a change reaches an existing cluster.",
            *_table(ClusterInputs),
            *_table(HostInputs),
            "",
        ]
    )


if __name__ == "__main__":
    print(markdown(), end="")
