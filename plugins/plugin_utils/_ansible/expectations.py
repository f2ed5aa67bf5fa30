# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What task files expect of a host: the calls of their modules, on the assumption that none changes anything."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any, NamedTuple, TypedDict

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import BundleError
from ansible_collections.quorum.kubeadm.plugins.module_utils._drift.predictions import PREDICTIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import is_empty_loop
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.task_walk import ROLES, Call, Scope, TaskWalk, Unpredictable
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_offers import OFFERS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import INPUT_NAMES, SECRETS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import Untemplated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.worker_view import WorkerView, worker_view

# Modules that only some hosts need, with what they return if there is nothing to do. Each runs by itself, in check mode.
SEPARATE: dict[str, dict[str, Any]] = {
    "containerd_registries": {},
    "host_firewall": {"missing": False},
    "package_proxy": {},
    "ansible.builtin.find": {"files": []},
    "ansible.builtin.yum_repository": {},
}
# Those that tasks/site/compared.yml includes.
COMPARED_ROLES = (
    "containerd control_plane_files endpoint etcd_snapshots firewall haproxy health_reporter keepalived kubeadm_init kubeadm_patches kubernetes metrics "
    "node orderly_shutdown port_forwarder renewal_timer snapshot_uploads"
).split()


def _variables_of(role: str) -> list[str]:
    """The names with the role's prefix in its files. Another one, such as node_exporter_address, must not set a worker apart."""
    files = (path for pattern in ("*/*.yml", "templates/*.j2") for path in (ROLES / role).glob(pattern))
    return [name for path in files for name in re.findall(rf"\b_*{role}_\w+", path.read_text(encoding="utf-8"))]


_WITH_LOGINS = [name for name in INPUT_NAMES if name.endswith("_url")]
# The user's variables that reach roles past the plan.
PAST_THE_PLAN = frozenset((*(name for role in COMPARED_ROLES for name in _variables_of(role)), *(PREFIX + name for name in SECRETS), *_WITH_LOGINS))


class Expected(TypedDict):
    """Each call has its `task`, its `module` and its `arguments`."""

    calls: list[dict[str, Any]]
    warnings: list[str]


class Worker(NamedTuple):
    """All that the task files can read of a worker, besides what is the same for all hosts."""

    view: WorkerView
    variables: dict[str, Any]

    @property
    def key(self) -> str:
        """The same for workers of which the same is expected."""
        return hashlib.sha256(repr((self.view.values, sorted(self.variables.items()))).encode()).hexdigest()


def as_worker(variables: Mapping[str, Any], templar: Templar) -> Worker | None:
    """Read a host's variables; None unless the plan has it as a worker and all of them can be templated."""
    view = worker_view(variables["planned"]["plan"], variables["inventory_hostname"], variables.get("found", {}).get("node", {}))
    if view is None:
        return None
    names = (name for name in variables if name in PAST_THE_PLAN and not is_empty_loop(variables[name]))
    values = resolved(variables, names, templar.copy_with_new_env(available_variables=variables).template)
    return None if any(isinstance(value, Untemplated) for value in values.values()) else Worker(view, values)


def _no_host(call: Call) -> Mapping[str, Any]:
    raise Unpredictable(call.task)


class Evaluation:
    """Collects in `expected`. `ask` runs a command that only reads, on whose output later tasks depend."""

    def __init__(self, loader: DataLoader, templar: Templar, ask: Callable[[Call], Mapping[str, Any]] = _no_host) -> None:
        self._loader, self._templar, self._ask = loader, templar, ask
        self.expected = Expected(calls=[], warnings=[])

    def of(self, file: Path, variables: Mapping[str, Any], extra: Mapping[str, Any]) -> Expected:
        """Evaluate a task file, or raise Unpredictable."""
        TaskWalk(self._loader, self._templar, self._call).file(file.name, Scope(file.parent, variables, extra=extra))
        return self.expected

    def _call(self, call: Call) -> Mapping[str, Any]:
        module = call.module.removeprefix("quorum.kubeadm.")
        if module == "ansible.builtin.command" and call.reads_only:
            return self._ask(call)
        prediction = PREDICTIONS.get(module)
        arguments = dict(call.arguments)
        if module not in ("_kubeadm_files", *SEPARATE) and (prediction is None or not set(arguments) <= set(prediction.options)):
            raise Unpredictable(call.task)
        if prediction and module in OFFERS:
            try:
                offer = OFFERS[module](self._loader.path_dwim(arguments["path"]), {**prediction.options, **arguments})
            except BundleError as error:
                raise Unpredictable(call.task) from error
            arguments |= offer.arguments
            self.expected["warnings"] += offer.warnings
        self.expected["calls"].append({"task": call.task, "module": module, "arguments": arguments})
        return {"changed": False, **(prediction.unchanged if prediction else SEPARATE.get(module, {}))}
