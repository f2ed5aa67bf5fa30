# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of _host_packages: for what no bundle has, runs apt_packages, or ansible.builtin.dnf once no other package manager holds a lock."""

from __future__ import annotations

from typing import Any

from ansible.plugins.action import ActionBase
from ansible.plugins.action.dnf import ActionModule as Dnf

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_options import OPTIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.packages_action import PackageAction

# Seconds, as apt_packages and package_manager wait by default.
LOCK_TIMEOUT = 600


class ActionModule(PackageAction, Dnf):  # type: ignore[misc]  # the base class is untyped
    """Dnf chooses between DNF 4 and DNF 5. Check mode is that of the modules."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        ActionBase.run(self, tmp, task_vars)
        _validation, given = self.validate_argument_spec(argument_spec=OPTIONS)
        system = given["system"]
        if not system and (given["bundle"] or not given["package_format"]):
            found = self._module("node_info", {}, task_vars)
            if found.get("failed"):
                return found
            system = found["node"]["system"]
        bundled = self.from_bundle(given["bundle"], given["packages"], system, task_vars)
        if not given["repositories"]:
            return bundled
        remaining, advice = bundled.pop("remaining"), bundled.pop("advice")
        if bundled.get("failed") or not remaining:
            return bundled
        done = self._from_repositories({**given, "packages": remaining}, given["package_format"] or system["packages"], task_vars)
        if done.get("failed") and advice:
            done["msg"] = f"{done.get('msg', '')} Also, {advice}"
        return {**done, "changed": True} if bundled["changed"] else done

    def _from_repositories(self, given: dict[str, Any], package_format: str, task_vars: dict[str, Any] | None) -> dict[str, Any]:
        if package_format == "deb":
            return self._module("_apt_packages", {name: given[name] for name in ("packages", "state", "optional")}, task_vars)
        # DNF itself would wait without a timeout.
        waited = self._module("_package_manager", {"wait": True}, task_vars)
        if waited.get("failed"):
            return waited
        done = self._dnf(given, task_vars)
        return {**done, "changed": bool(waited.get("changed") or done.get("changed"))}

    def _module(self, name: str, arguments: dict[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        return dict(self._execute_module(module_name=f"quorum.kubeadm.{name}", module_args=arguments, task_vars=task_vars))

    def _dnf(self, given: dict[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Install with DNF, which installs nothing if one of the packages is not available."""
        own = self._task.args
        self._task.args = {"name": given["packages"], "state": given["state"], "lock_timeout": LOCK_TIMEOUT}
        if given["disable_excludes"]:
            self._task.args["disable_excludes"] = given["disable_excludes"]
        try:
            done: dict[str, Any] = super().run(task_vars=task_vars)
        finally:
            self._task.args = own
        unavailable = [name for name in given["packages"] if f"No package {name} available." in (done.get("failures") or [])]
        if not (given["optional"] and unavailable):
            return done
        self._display.warning(f"{(task_vars or {}).get('inventory_hostname')}: not installed, because no repository has it: {', '.join(unavailable)}")
        others = [name for name in given["packages"] if name not in unavailable]
        return self._dnf({**given, "packages": others}, task_vars) if others else {"changed": False}
