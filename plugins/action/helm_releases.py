# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of helm_releases: reads local charts, brings the bundle's Helm, and keeps secrets out of what is shown."""

from __future__ import annotations

import json
import os
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.options import OPTIONS
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import chart_source, release_output
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.chart_checks import POD_NETWORK_KEYS, release_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import refuse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_contents


def _check_images(release: dict[str, Any], arguments: dict[str, Any]) -> None:
    """Takes the manifests out of a release's result, since they were not asked for to be shown."""
    release["secret"].pop("before", None)
    objects = release_output.objects_in(release["secret"].pop("after", ""))
    has_proxy = arguments["proxy"].get("http_proxy") or arguments["proxy"].get("https_proxy")
    faults = bundle_contents.image_faults(arguments["bundle"], objects, [bundle_contents.ANY_REGISTRY] if has_proxy else arguments["registries"])
    release["problem"] = release["problem"] or ". It also ".join("; ".join(fault) for fault in faults)


class ActionModule(SecretAction):
    """Runs the module, and again if it lacks Helm."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        arguments = plain(self.validate_argument_spec(argument_spec=OPTIONS)[1])
        # As Helm has them: every key is a text.
        items, stage = json.loads(json.dumps(arguments["releases"])), arguments["stage"]
        faults = ["; ".join(fault) for fault in release_faults(items, POD_NETWORK_KEYS)]
        if faults:
            raise AnsibleActionFail(f"releases: {'. '.join(faults)}")
        try:
            found = self._ask(arguments, task_vars)
        except Refused as error:
            found = {"problem": str(error), "releases": []}
        releases, diffs, problems = release_output.shown(items, found, arguments["proxy"])
        result = {"changed": stage == "apply" and any(one["done"] or (self._task.check_mode and one["reason"]) for one in releases), "releases": releases}
        if stage == "inspect":
            return {**result, "problems": problems}
        if problems:
            done = "".join(f" Done before it: {one['action']} {one['name']}." for one in releases if one["done"])
            title = "The Helm releases cannot be applied; nothing on any host was changed." if stage == "check" else f"A Helm release has failed.{done}"
            return {**result, "releases": [], **refuse("\n".join([title, *(f"- {problem}" for problem in problems)]), len(problems))}
        planned = aligned(([f"{one['namespace']}/{one['name']}"], one["reason"]) for one in releases if one["reason"])
        if stage == "check" and planned:
            Display().display("\n".join(["Plan: change Helm releases.", *planned]))
        return {**result, **({"diff": diffs} if diffs else {})}

    def _ask(self, arguments: dict[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        bundle, stage = arguments["bundle"], arguments["stage"]
        helm = {"version": arguments["helm_version"], "url": arguments["helm_url"], "sha256": chart_source.helm_checksum(bundle) if bundle else ""}
        releases = [chart_source.wanted(item, bundle)._asdict() for item in arguments["releases"]]
        checks_images = stage == "check" and bool(bundle_contents.items(bundle))
        with_manifests = checks_images or (bool(self._task.diff) and stage == "apply")

        def run_module(**more: str) -> dict[str, Any]:
            request = {"releases": releases, "helm": {**helm, **more}, "proxy": arguments["proxy"], "diff": with_manifests}
            return self.secretly("helm_releases", {**arguments, "releases": [], "proxy": {}, "_request": json.dumps(request)}, task_vars)

        found = run_module()
        if found.get("needs_helm"):
            staged = self._connection._shell.join_path(self._connection._shell.tmpdir or self._make_tmp_path(), "helm")
            self._transfer_file(os.path.join(bundle, chart_source.HELM), staged)
            found = run_module(staged=staged)
        for release in found["releases"] if checks_images else ():
            _check_images(release, arguments)
        return found
