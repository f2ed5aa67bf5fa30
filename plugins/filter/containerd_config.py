# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: containerd_config
short_description: Merge fields into containerd's configuration
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Returns a C(config.toml) with further fields. Tables merge, all other values replace. If the fields change nothing, the text is returned as it is.
  - Fails for a field that is wrong, and if the directories or the snapshotter would change under running containers.
positional: _input, fields, facts
options:
  _input:
    description: The configuration, TOML, whose first line is a comment.
    type: str
    required: true
  fields:
    description: The fields, in containerd's own words.
    type: dict
    required: true
  facts:
    description: What M(quorum.kubeadm.node_info) returned as C(node.containerd.configuration).
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the configuration with another root
  ansible.builtin.debug:
    msg: "{{ lookup('ansible.builtin.template', 'config.toml.j2') | quorum.kubeadm.containerd_config({'root': '/srv/containerd'}, {}) }}"
"""

RETURN = r"""
_value:
  description: The configuration.
  type: str
"""

from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import containerd_config as config


def containerd_config(text: str, fields: Mapping[str, Any], facts: Mapping[str, Any]) -> str:
    """The configuration with the fields."""
    given = plain(fields)
    for wrong, write in config.faults(given):
        raise AnsibleFilterError(f"containerd_config {wrong}; {write}")
    merged = config.with_fields(str(text), given)
    wanted = config.parsed(merged)
    for name, (_path, there, value) in config.moves(plain(facts), wanted, wanted[("version",)]).items():
        raise AnsibleFilterError(config.move_problem(name, there, value))
    return merged


class FilterModule:
    """The filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """By name."""
        return {"containerd_config": containerd_config}
