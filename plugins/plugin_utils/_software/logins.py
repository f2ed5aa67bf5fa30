# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inputs have their URLs without logins, so that no plan or message can show one. Whoever downloads gets them back here."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import fields, replace
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import with_login
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import CONVERSIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import texts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import holds_urls
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX


def restored(value: Any, given: Any) -> Any:
    """A URL, or each one of a list, with the login that it has in the variable that it came from."""
    if isinstance(value, list):
        return [restored(one, given) for one in value]
    if "://" not in value:
        return value
    return with_login(value, texts(CONVERSIONS["list[str]"](given) if str(given).lstrip().startswith("[") else given))


def written(variables: Mapping[str, Mapping[str, Any]], name: str) -> Any:
    """An input of the whole cluster, as it is in the hosts' variables."""
    return next((values[name] for values in variables.values() if values.get(name) is not None), "")


def with_logins(inputs: ClusterInputs, variables: Mapping[str, Mapping[str, Any]]) -> ClusterInputs:
    """All inputs with their logins."""
    names = [definition.name for definition in fields(inputs) if holds_urls(definition)]
    return replace(inputs, **{name: restored(getattr(inputs, name), written(variables, PREFIX + name)) for name in names})
