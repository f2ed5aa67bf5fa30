# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installing a bundle's packages: sends the index, and then the files that the host's package manager asks for."""

from __future__ import annotations

import base64
import os
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail

from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import BundleError, Wanted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.bundle_action import blame
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import HostAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_packages import files_of, has_packages, lacking, parse_file_name, place, system_name


def _advice(bundle: str, system: str, files: Mapping[str, str], absent: list[str], conflict: str) -> str:
    if conflict:
        return (
            f"the packages of the bundle {bundle} do not fit those installed ({conflict}): run quorum.kubeadm.bundle with -e bundle_refresh=yes if the "
            "host is newer, or add what has to be updated with them to `packages` in cluster_bundle_systems"
        )
    if not files:
        return f"the bundle {bundle} has no packages for {system}: add that to cluster_bundle_systems and run quorum.kubeadm.bundle"
    # The inventory does not say which kernel a host runs.
    first = "".join(f"add {name} to `packages` in cluster_bundle_systems and " for name in absent if name.startswith("kernel-"))
    return f"the bundle {bundle} lacks {', '.join(absent)} for {system}: {first}run quorum.kubeadm.bundle with this inventory" if absent else ""


class PackageAction(HostAction):
    """The base of the action _host_packages."""

    def from_bundle(self, path: str, packages: list[str], system: Mapping[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Install those of the packages that the bundle has. The others are `remaining`, and `advice` says how to get them into the bundle."""
        bundle = path and self._loader.path_dwim(path)
        if not has_packages(bundle):
            return {"changed": False, "remaining": packages, "advice": ""}
        try:
            files = files_of(bundle, system)
        except BundleError as error:
            raise AnsibleActionFail(str(error)) from error
        absent = lacking(files, packages)
        arguments = {"bundle": bundle, "packages": [name for name in packages if name not in absent], "system": system}
        result: dict[str, Any] = self._install(arguments, files, task_vars) if arguments["packages"] else {"changed": False}
        conflict = result.pop("_conflict", "")
        return {**result, "remaining": packages if conflict else absent, "advice": _advice(bundle, system_name(system), files, absent, conflict)}

    def _install(self, arguments: dict[str, Any], files: Mapping[str, str], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        bundle, prefix = arguments["bundle"], place(arguments["system"])

        def verified(names: Iterable[str]) -> dict[str, str]:
            paths = {name: os.path.join(bundle, prefix, name) for name in names}
            blame(bundle, [Wanted(prefix + name, "", files.get(name, "")) for name in paths])
            return paths

        def run_module(**more: Any) -> dict[str, Any]:
            return dict(self._execute_module(module_name="quorum.kubeadm._host_packages", module_args={**arguments, **more}, task_vars=task_vars))

        of_index = verified(name for name in files if not parse_file_name(name)[0])
        index = {name: base64.b64encode(Path(path).read_bytes()).decode() for name, path in of_index.items()}
        result = run_module(_index=index)
        missing = verified(result.pop("_missing", []))
        if not missing or self._task.check_mode:
            return result
        staging, staged = self._connection._shell.tmpdir or self._make_tmp_path(), {}
        for name, path in missing.items():
            there = self._connection._shell.join_path(staging, name)
            self._transfer_file(path, there)
            staged[there] = files[name]
        return run_module(_index=index, _staged=staged)
