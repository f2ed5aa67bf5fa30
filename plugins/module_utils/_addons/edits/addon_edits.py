# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the owner's edits of CoreDNS and kube-proxy, and keep them while kubeadm replaces these objects."""

from __future__ import annotations

import contextlib
import json
import re
import shutil
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.addons import FORMER_DISTRIBUTION
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import fields
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits import kubeadm_objects as known
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.fields import Edit, value_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import objects_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ADDONS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBERNETES, read_api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import pings

# Exists from before kubeadm runs until the edits are back in the cluster.
WORK = f"{KUBERNETES}/quorum.kubeadm/addon-edits"
RECORD = f"{WORK}/edits.json"
MANAGER = "quorum.kubeadm-kept-edits"
KUBEADM_CONFIG = "configmap/kubeadm-config"
# Seconds for the API server after kubeadm has failed, which may be because there is none.
AFTER_FAILURE = 15

Objects = Mapping[str, KubernetesObject]


class Edited(NamedTuple):
    """One object with edits."""

    wanted: KubernetesObject
    """What kubeadm would write."""
    kept: list[Edit]
    patched: list[Edit]
    """The fields that only a patch can keep: edits of what the inventory's patches set too, and what earlier patches have set."""
    image: str
    """An image from another repository than kubeadm's, or empty. Images follow the inventory and the version."""


def read(kubectl: Kubectl, addons: Iterable[str] = tuple(ADDONS)) -> Objects:
    names = [KUBEADM_CONFIG, *(name for addon in addons for name in known.OBJECTS[addon])]
    found = kubectl.within().objects("get", *names, "--namespace=kube-system", "--ignore-not-found", "--show-managed-fields")
    return {known.name_of(one): one for one in found}


def render(addon: str, cluster: str, patches: Path | None, runner: Runner, kubectl: Kubectl, root: Path) -> Objects:
    server = read_api_server(root)
    init: dict[str, Any] = {"localAPIEndpoint": {"advertiseAddress": server.address, "bindPort": server.port}} if server else {}
    init.update({"patches": {"directory": str(patches)}} if patches else {})
    words = ["kubeadm", "init", "phase", "addon", addon, "--print-manifest"]
    result = runner([*words, "--config", "/dev/stdin"], f"{cluster}\n{kubeadm_config.render([kubeadm_config.init_configuration(init)])}")
    if result.rc:
        raise KubeadmError(" ".join(words), result)
    # kubeadm logs its patches among the manifests, and writes no line break before a patched one.
    text = re.sub(r"(?m)^---", "---\n", re.sub(r"(?m)^\[\w+\] .*\n", "", result.stdout))
    return {known.name_of(one): one for one in objects_of(kubectl, text)}


def _differs(edit: Edit, document: KubernetesObject) -> bool:
    """The API server returns the quantity 1 as "1"."""
    value = value_at(document, edit.path)
    return bool(value != edit.value and str(value) != edit.value)


def compare(live: KubernetesObject, plain: KubernetesObject, wanted: KubernetesObject) -> Edited:
    """`plain` and `wanted` are what kubeadm writes without and with the inventory's patches."""
    kept, patched, image = [], [], ""
    for edit in known.touched(live):
        gets = value_at(wanted, edit.path)
        if gets != value_at(plain, edit.path):
            patched.append(edit)
        elif edit.path == known.IMAGES.get(known.name_of(live)):
            image = edit.value if known.split_image(edit.value)[0] != known.split_image(gets)[0] else ""
        elif _differs(edit, wanted):
            kept.append(edit)
    return Edited(wanted, kept, patched, image)


def from_earlier_patches(live: KubernetesObject, plain: KubernetesObject, wanted: KubernetesObject, kubectl: Kubectl) -> list[Edit]:
    """What kubeadm itself has written into a workload from patches that the inventory does not have, as in an adopted cluster."""
    image = known.IMAGES[known.name_of(live)]
    # With another image, another kubeadm may have written it.
    if value_at(live, image) != value_at(wanted, image):
        return []
    try:
        (defaulted,) = kubectl.within().objects("replace", "--dry-run=server", "-f", "-", stdin=json.dumps(wanted))
    except KubectlError:
        # A denial of kubeadm's objects has a check of its own.
        return []
    return [edit for edit in known.written(live) if _differs(edit, defaulted) and value_at(wanted, edit.path) == value_at(plain, edit.path)]


def find(live: Objects, patches: Path | None, runner: Runner, kubectl: Kubectl, root: Path, earlier: bool = False) -> dict[str, Edited]:
    """The edits by object; with `earlier`, also what earlier patches have set."""
    workloads = live.keys() & known.PATCH_TARGETS.keys() if earlier else set()
    cluster = value_at(live.get(KUBEADM_CONFIG, {}), fields.dotted("data.ClusterConfiguration")) or ""
    switched_on = {entry.path for entry in yaml_reader.scalars(cluster) if yaml_reader.is_true(entry.value)}
    found = {}
    for addon, section in ADDONS.items():
        names = [name for name in known.OBJECTS[addon] if name in workloads or (name in live and known.touched(live[name]))]
        if names and (section, "disabled") not in switched_on:
            plain = render(addon, cluster, None, runner, kubectl, root)
            is_patched = patches and any(any(patches.glob(f"{known.PATCH_TARGETS[name]}*")) for name in names if name in known.PATCH_TARGETS)
            wanted = render(addon, cluster, patches, runner, kubectl, root) if is_patched else plain
            found.update({name: compare(live[name], plain[name], wanted[name]) for name in names})
            for name in workloads.intersection(names):
                found[name].patched.extend(from_earlier_patches(live[name], plain[name], wanted[name], kubectl))
    return found


def _owners(kept: list[Edit]) -> list[Edit]:
    """Without what DNS on every node sets in the Service, which is kept in the same way."""
    ours = (("f:metadata", "f:annotations", f"f:{FORMER_DISTRIBUTION}"), fields.dotted("spec.trafficDistribution"))
    return [edit for edit in kept if edit.path not in ours] if any(edit.path == ours[0] for edit in kept) else kept


def _without_pings(one: Edited, live: KubernetesObject) -> Edited:
    kept, patched = ([edit for edit in edits if not pings.is_ours(edit, live)] for edits in (one.kept, one.patched))
    return one._replace(kept=kept, patched=patched)


def report(live: Objects, found: Mapping[str, Edited]) -> dict[str, Any]:
    """What the controller needs, without secrets."""
    image, deployment = known.IMAGES[known.DEPLOYMENT], live.get(known.DEPLOYMENT, {})
    found = {name: _without_pings(one, live[name]) if name == known.DAEMON_SET else one for name, one in found.items()}
    return {
        "objects": {
            name: {
                "kept": [str(edit) for edit in _owners(one.kept)],
                "overridden": [str(edit) for edit in one.patched if _differs(edit, one.wanted)],
                "patch": kubeadm_config.without_secrets(fields.strategic_patch(one.patched)),
                "scheduling": [str(edit) for edit in one.kept if edit.path[:4] in known.SCHEDULING],
                "image": one.image,
            }
            for name, one in found.items()
        },
        "directives": directives(value_at(live.get(known.DNS_CONFIG, {}), known.COREFILE) or "") if known.DNS_CONFIG in live else None,
        "dns_image_edited": bool(deployment) and any(edit.path == image for edit in known.touched(deployment)),
    }


def directives(corefile: str) -> list[str]:
    """The plugins of a Corefile, and their options as `PLUGIN OPTION`. Their arguments can be secrets."""
    found, depth, plugin, is_argument = [], 0, "", False
    for token in re.findall(r'"(?:\\.|[^"\\])*"|#[^\n]*|\n|[^\s#]+', corefile, re.DOTALL):
        if token in ("\n", "{"):
            depth, is_argument = depth + (token == "{"), False
        elif is_argument or token.startswith("#"):
            continue
        elif token == "}":
            depth -= 1
        else:
            word, is_argument = token.strip('"'), True
            plugin = word if depth == 1 else plugin
            found += {1: [plugin], 2: [f"{plugin} {word}"]}.get(depth, [])
    return list(dict.fromkeys(found))


def _still_lost(edits: Iterable[Edit], live: KubernetesObject) -> list[Edit]:
    """Without what the owner has set again since, and without a Corefile that kubeadm has migrated."""
    again = {edit.path for edit in known.touched(live)}
    migrated = Edit(known.COREFILE, value_at(live, fields.dotted("data.Corefile-backup")))
    return [edit for edit in edits if edit.path not in again and edit != migrated]


def _replace_waiting_pods(kubectl: Kubectl, account: str) -> None:
    """A pod gets the imagePullSecrets of its ServiceAccount only when it is created."""
    pods = kubectl.within().objects("get", "pods", "--namespace=kube-system", f"--field-selector=spec.serviceAccountName={account}")
    names = [pod["metadata"]["name"] for pod in pods if pod["status"]["phase"] == "Pending" and not pod["spec"].get("imagePullSecrets")]
    if names:
        kubectl.within()("delete", "pods", *names, "--namespace=kube-system", "--ignore-not-found", "--wait=false")


def put_back(kubectl: Kubectl, root: Path) -> bool:
    """Make the recorded edits again, also those of a run that was killed. Return whether there was a record."""
    record = root / RECORD
    recorded = step_records.load(record, strict=True)
    if recorded is None:
        return False
    live = read(kubectl)
    for name, stored in recorded.items():
        edits = [Edit(tuple(path), value) for path, value in stored]
        operations = fields.put(live[name], _still_lost(edits, live[name])) if name in live else []
        if operations:
            options = ("--namespace=kube-system", "--type=json", f"--field-manager={MANAGER}", "--patch-file=/dev/stdin")
            try:
                kubectl.within()("patch", name, *options, stdin=json.dumps(operations))
            except KubectlError as error:
                advice = f"They are in {record}. Run again, or make them yourself and delete that file."
                raise KubectlError(f"The edits of {name} could not be put back after kubeadm: {error}\n{advice}") from None
        if any(edit.path == fields.dotted("imagePullSecrets") for edit in edits):
            _replace_waiting_pods(kubectl, name.partition("/")[2])
    shutil.rmtree(record.parent)
    return True


def _prepare(found: Mapping[str, Edited], patches: Path | None, root: Path) -> str:
    """Record the edits, and add those of the workloads to a copy of the patches, so that no pod starts without them."""
    directory = root / WORK / "patches"
    shutil.rmtree(root / WORK, ignore_errors=True)
    (root / WORK).mkdir(mode=0o700, parents=True)
    directory.mkdir()
    if patches and patches.is_dir():
        shutil.copytree(patches, directory, dirs_exist_ok=True)
    for name in found.keys() & known.PATCH_TARGETS.keys():
        # kubeadm applies patches in the order of their names.
        file = directory / f"{known.PATCH_TARGETS[name]}~edits+json.json"
        file.write_text(json.dumps(fields.put(found[name].wanted, found[name].kept)), encoding="utf-8")
    step_records.store(root / RECORD, {name: one.kept for name, one in found.items()})
    return str(directory)


@contextlib.contextmanager
def keeping(addons: Iterable[str], patches: str | None, runner: Runner, kubectl: Kubectl, root: Path) -> Iterator[str | None]:
    """Surround a kubeadm that may write these add-ons. Yields the directory of patches that it must use in the place of `patches`."""
    put_back(kubectl, root)
    given = Path(patches) if patches else None
    found = {name: one for name, one in find(read(kubectl, addons), given, runner, kubectl, root).items() if one.kept}
    try:
        yield _prepare(found, given, root) if found else patches
    except Exception:
        with contextlib.suppress(KubectlError):
            put_back(kubectl.within(AFTER_FAILURE), root)
        raise
    put_back(kubectl, root)
