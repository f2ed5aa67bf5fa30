# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the files that kubeadm wrote on a node with those that it would write now."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import addon_edits
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import denial, served_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import (
    Described,
    Difference,
    RunIn,
    Shared,
    compare,
    described,
    own_version,
    render,
    render_shared,
    run_in,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import checkpoints
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import read_api_server

ROOT = Path("/")
API_SECONDS = 30


class Answer(TypedDict):
    """What the module returns."""

    kubeadm: str | None
    problem: str | None
    files: list[Difference]
    needs_drain: bool
    served_names: list[str] | None
    shared: Shared | None


def names(root: Path) -> list[str] | None:
    """Return the names that this node's API server shows, None where there is none to ask."""
    server = read_api_server(root)
    try:
        return served_names(root, server) if server else None
    except OSError:
        return None


def look(
    node: Described,
    shared: bool,
    work: Path,
    root: Path = ROOT,
    runner: Runner = run,
    run_in: RunIn = run_in,
    others: Sequence[Mapping[str, str]] = (),
) -> Answer:
    """Compare the node below `root` with what is described; `others` are files beside kubeadm's, each with path and content."""
    answer = Answer(kubeadm=None, problem=None, files=[], needs_drain=False, served_names=names(root) if node.control_plane else None, shared=None)
    try:
        version = answer["kubeadm"] = own_version(runner)
        rendered = render(node, version, work, run_in)
        answer["needs_drain"] = checkpoints.needs_drain(checkpoints.read(root), checkpoints.Settings.of(rendered.get))
        answer["files"] = compare({**rendered, **{file["path"].lstrip("/"): file["content"] for file in others}}, root)
        answer["shared"] = render_shared(node, version, work, run_in) if shared else None
    except KubeadmError as error:
        answer["problem"] = str(error)
    return answer


def edits_for(params: Mapping[str, Any]) -> dict[str, Any]:
    """Compare the add-ons in the cluster with what this control plane's kubeadm would write."""
    if names(ROOT) is None:
        return {"problem": "the API server does not answer"}
    if denied := denial(ROOT):
        return {"problem": denied}
    with TemporaryDirectory() as patches:
        for patch in params["patches"]:
            Path(patches, Path(patch["path"]).name).write_text(patch["content"], encoding="utf-8")
        try:
            kubectl = local_kubectl(Deadline(API_SECONDS))
            live = addon_edits.read(kubectl)
            # kubeadm would ask the internet for a version.
            if addon_edits.KUBEADM_CONFIG not in live:
                return {"problem": "the ConfigMap kubeadm-config is missing"}
            return addon_edits.report(live, addon_edits.find(live, Path(patches), run, kubectl, ROOT, earlier=True))
        except (KubeadmError, KubectlError, NoControlPlane) as error:
            return {"problem": str(error)}


def answer_for(params: Mapping[str, Any]) -> Answer:
    """Compare this node with the parameters of the module kubeadm_files."""
    # Not module.tmpdir: with pipelining that warns of a missing ~/.ansible/tmp.
    with TemporaryDirectory() as work:
        return look(described(params), params["shared"], Path(work), others=params["files"])
