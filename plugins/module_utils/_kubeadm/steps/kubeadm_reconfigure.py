# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Apply new settings to a node of a running cluster.

Also restarts a component that started before a change to a file that its flags name, such as an audit policy. An API server gets time to reload a file that it
watches, such as an AuthenticationConfiguration.
Deletes the checkpoints of the kubelet's CPU and memory managers if their settings change. Drain the node for that.
If a component does not stay up, or the API server answers its clients differently, all files are restored, the components run with them again, and the module
fails with the reason. The next run checks the result of an interrupted one.
While etcd restarts, the kubelet uses the API server of another control plane, if there is one. The kubelet is restarted for that, before and after.
Move traffic away from the node first.
"""

from __future__ import annotations

from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Callable, Mapping, TypedDict

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Failed, Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import last_check, raft_log
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import back_up
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import (
    ARGUMENTS,
    NODE_ARGUMENTS,
    RunIn,
    compare,
    described,
    documents,
    own_version,
    render,
    run_in,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import BusyError, KubeadmError, exclusively
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import back_off, kept_files, kubelet_server, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, image
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.reconfiguration import KUBELET, KUBELET_PATHS, Change, Trial, component_of, kept_by
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import COMPONENTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import DROP_IN, drop_in
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import canary, comparison, controllers

ROOT = Path("/")
# For how many seconds each component may come up.
PATIENCE = static_pods.RESTARTING


class Outcome(TypedDict):
    """What the module returns."""

    changed: bool
    started: list[str]
    files: list[str]
    diff: list[dict[str, str]]


def planned(params: Mapping[str, Any], work: Path, runner: Runner, root: Path = ROOT, run_in: RunIn = run_in) -> Change:
    """Return what is to be changed on the node."""
    node = described(params)
    version = own_version(runner)
    wanted = [file for file in compare(render(node, version, work, run_in), root) if component_of(file["path"]) in params["components"]]
    budget, there = params.get("node_loss_budget"), text_of(root / DROP_IN)
    if budget is not None and KUBELET in params["components"] and there != drop_in(budget):
        wanted.append({"path": f"/{DROP_IN}", "there": there or None, "wanted": drop_in(budget)})
    return Change(wanted, documents(node, version, None) if params["certificate"] else [])


def try_api_server(change: Change, root: Path, warn: Callable[[str], object]) -> None:
    """Try the settings that the API server is about to get, in its manifest or in the files that this names."""
    wanted = [file["wanted"] for file in change.files if component_of(file["path"]) == static_pods.KUBE_APISERVER]
    changes = wanted or static_pods.outdated(root, [static_pods.KUBE_APISERVER])
    if changes and (why := canary.check(wanted[0] if wanted else text_of(root / API_SERVER_MANIFEST), root)):
        warn(f"The new settings were not tried in a second API server first: {why}.")


def check_work(change: Change, root: Path) -> None:
    """Raise NotUp unless the components that are up also do their work."""
    comparison.check(root)
    if static_pods.CONTROLLER_MANAGER in change.components:
        controllers.wait_for_leader(local_kubectl(Deadline(controllers.PATIENCE), root), root)


def reconfigure(params: Mapping[str, Any], change: Change, check_mode: bool, runner: Runner, root: Path = ROOT, warn: Callable[[str], object] = str) -> Outcome:
    """Make the change."""
    outdated = static_pods.outdated(root)
    started = [component for component in (*COMPONENTS, KUBELET) if component in change.components or component in outdated]
    if not check_mode:
        if any("/etcd:3.7." in (image(file["wanted"]) or "").replace(":v", ":") for file in change.files if component_of(file["path"]) == static_pods.ETCD):
            raft_log.prepare_for_3_7(root)
        kept_files.keep(kept_by(change, params["files"], root), root)
        loses_server = static_pods.KUBE_APISERVER in started and kubelet_server.has_budget(root)
        with kubelet_server.elsewhere(runner, root, when=static_pods.ETCD in started or loses_server):
            if static_pods.ETCD in started:
                # Before the check, which must be the last step.
                back_off.clear(outdated, runner, root)
                last_check.wait_until_spare(root)
            before = partial(try_api_server, change, root, warn) if params.get("canary") else lambda: None
            started = Trial(runner, PATIENCE, root, before, partial(check_work, change, root)).run(change, params.get("state") != "tried")
        if params.get("forget_answers"):
            comparison.forget(root)
    return Outcome(changed=bool(started), started=started, files=[file["path"] for file in change.files], diff=differences(change))


def conclude(harm: str, runner: Runner, root: Path = ROOT) -> None:
    """End a trial. The way back may restart etcd or the API server, for which the kubelet needs another one."""
    restarts = any(kept_files.differs(static_pods.manifest_of(one), root) for one in (static_pods.ETCD, static_pods.KUBE_APISERVER))
    with kubelet_server.elsewhere(runner, root, when=bool(harm) and restarts):
        Trial(runner, PATIENCE, root).conclude(harm)


def differences(change: Change) -> list[dict[str, str]]:
    """Return what Ansible shows with --diff."""
    shown = [
        {"before_header": file["path"], "after_header": file["path"], "before": file["there"] or "", "after": file["wanted"]} for file in change.files
    ]
    return [*shown, *([{"prepared": "the API server's certificate is reissued\n"}] if change.certificate else [])]


def main(module: AnsibleModule) -> None:
    try:
        if module.params["state"] == "kept":
            if not module.check_mode:
                if module.params["forget_answers"]:
                    comparison.forget(ROOT)
                if not module.params["resumed"]:
                    kept_files.forget(ROOT)
                kept_files.keep((path.lstrip("/") for path in module.params["files"]), ROOT)
            module.exit_json(changed=False, started=[], files=[], unjudged=any(kept_files.differs(path, ROOT) for path in KUBELET_PATHS))
        if module.params["state"] == "concluded":
            if not module.check_mode:
                with exclusively() as runner:
                    conclude(module.params["harm"], runner)
            module.exit_json(changed=False, started=[], files=[])
        # Not module.tmpdir: with pipelining that warns of a missing ~/.ansible/tmp.
        with exclusively() as runner, TemporaryDirectory() as work:
            change = planned(module.params, Path(work), runner)
            back_up(module, (TextFile(file["path"], file["wanted"], 0o600) for file in change.files))
            module.exit_json(**reconfigure(module.params, change, module.check_mode, runner, warn=module.warn))
    except KubeadmError as error:
        # It refuses the documents: no component has been touched.
        if not module.check_mode:
            kept_files.put_back(ROOT)
            kept_files.forget(ROOT)
        module.fail_json(msg=str(error), restored=True, **error.returned)
    except Failed as error:
        module.fail_json(msg=str(error), restored=error.restored)
    except (BusyError, OSError, Refused, static_pods.NotUp) as error:
        module.fail_json(msg=str(error))


STEP = ModuleStep(
    main,
    argument_spec={
        **ARGUMENTS,
        **NODE_ARGUMENTS,
        "state": {"type": "str", "choices": ["present", "kept", "tried", "concluded"], "default": "present"},
        "harm": {"type": "str", "default": ""},
        "resumed": {"type": "bool", "default": True},
        "components": {"type": "list", "elements": "str", "choices": [*COMPONENTS, KUBELET], "default": []},
        "certificate": {"type": "bool", "default": False},
        "node_loss_budget": {"type": "int"},
        "canary": {"type": "bool", "default": False},
        "forget_answers": {"type": "bool", "default": False},
        "files": {"type": "list", "elements": "path", "default": []},
    },
    supports_check_mode=True,
)
