# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What writing containerd's config.toml would lose on a node."""

from __future__ import annotations

import tomllib
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import HEADER
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.containerd_facts import CONFIG
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.inventory_lines import Findings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import runs_pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import containerd_config as config
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.containerd_config import CRI, IMAGES, RUNC, RUNTIME, FieldPath

INPUT = "cluster_containerd_config"
SANDBOX = ((*CRI, "sandbox_image"), (*IMAGES, "pinned_images", "sandbox"))
# What the role's templates write on every node, in either version.
OF_THE_ROLE: dict[FieldPath, Any] = {
    ("imports",): ["/etc/containerd/conf.d/*.toml"],
    (*CRI, "cni", "bin_dir"): "/opt/cni/bin",
    (*CRI, "cni", "conf_dir"): "/etc/cni/net.d",
    **{(*plugin, "registry", "config_path"): "/etc/containerd/certs.d" for plugin in (CRI, IMAGES)},
    **{(*plugin, "containerd", "default_runtime_name"): "runc" for plugin in (CRI, RUNTIME)},
    **{(*plugin, *RUNC, "runtime_type"): "io.containerd.runc.v2" for plugin in (CRI, RUNTIME)},
}
# Defaults that are known also where containerd is not installed.
DEFAULTS: dict[FieldPath, Any] = {("root",): "/var/lib/containerd", ("state",): "/run/containerd"}
# What the files of packages set: Docker's containerd.io, and the containerd of Debian and of Fedora.
OF_PACKAGES: tuple[tuple[FieldPath, Any], ...] = (
    (("disabled_plugins",), ["cri"]),
    ((*CRI, "cni", "bin_dir"), "/usr/lib/cni"),
    ((*CRI, "cni", "bin_dir"), "/usr/libexec/cni/"),
    (("plugins", "io.containerd.internal.v1.opt", "path"), "/var/lib/containerd/opt"),
)


def _release(plan: Mapping[str, Any], host: str, found: Mapping[str, Any]) -> str:
    """The version of containerd that the role writes the file for; empty for the newest."""
    present, wanted = found["containerd"]["version"] or "", plan["inputs"]["containerd_version"]
    stays = plan["nodes"][host]["keeps_containerd"] or (plan["containerd"]["source"] != "bundle" and not wanted)
    return str(present if stays and present else wanted)


def _is_from_an_input(path: FieldPath, value: Any, plan: Mapping[str, Any], presumed: bool) -> bool:
    """presumed: an earlier release wrote the file, possibly with other inputs, and kept no record."""
    if path in SANDBOX:
        repository, pause, _tag = str(value).rpartition("/pause:")
        return bool(pause) and (presumed or repository in (plan["inputs"]["image_repository"], "registry.k8s.io", "k8s.gcr.io"))
    if path[-1] == "restrict_oom_score_adj":
        return presumed or value == plan["inputs"]["restrict_oom_score_adj"]
    # The cgroup driver has to be the kubelet's.
    return path == ("version",) or path[2:] == (*RUNC, "options", "SystemdCgroup")


def _is_default(path: FieldPath, value: Any, defaults: Mapping[FieldPath, Any], same_version: bool) -> bool:
    """Many files begin as the output of `containerd config default`, also of an older containerd, whose fields have other paths."""
    if path in defaults:
        return bool(defaults[path] == value)
    of_other_runtime = path[2:4] == RUNC[:2] and path[2:5] != RUNC
    renamed = [defaults[one] for one in defaults if one[-1] == path[-1]] if path[:2] == CRI and not same_version and not of_other_runtime else []
    return value in renamed if renamed else not value


def _lost(plan: Mapping[str, Any], found: Mapping[str, Any], given: Mapping[FieldPath, Any]) -> dict[FieldPath, Any]:
    """The values of the present file that neither the role nor the inventory has."""
    facts = found["containerd"]["configuration"]
    there, defaults = config.parsed(facts["text"]), DEFAULTS | config.parsed(facts["defaults"])
    presumed = facts["unedited"] is None and facts["text"].startswith(HEADER)
    same_version = there.get(("version",)) == defaults.get(("version",))

    def is_lost(path: FieldPath, value: Any) -> bool:
        if path in given:
            return path != ("version",) and given[path] != value and not _is_default(path, value, defaults, same_version)
        if OF_THE_ROLE.get(path) == value or _is_from_an_input(path, value, plan, presumed) or _is_default(path, value, defaults, same_version):
            return False
        return runs_pods(found) or (path, value) not in OF_PACKAGES

    return {path: value for path, value in there.items() if is_lost(path, value)}


def check(host: str, plan: Mapping[str, Any], found: Mapping[str, Any], discards: bool, findings: Findings) -> None:
    """Note what the role containerd would lose on a host. found: what node_info returned. discards: whether the user has consented to losses."""
    if plan["nodes"][host]["inputs"].get("container_runtime") == "existing":
        return
    facts, fields = found["containerd"]["configuration"], plan["nodes"][host]["inputs"]["containerd_config"]
    given, release = config.leaves(fields), _release(plan, host, found)
    version = fields.get("version") or (2 if plan["containerd"]["source"] == "distribution" or release.startswith("1.") else 3)
    if version > 2 and release.startswith("1."):
        findings.add(host, f"{INPUT} has version {version}, which containerd {release} cannot read; write version: 2", discardable=False)
    for wrong, write in config.version_faults(fields, version):
        findings.add(host, f"{INPUT} {wrong}; {write}", discardable=False)

    keep: dict[FieldPath, Any] = {}
    if facts["text"] and not facts["unedited"] and not discards:
        try:
            there_version = tomllib.loads(facts["text"]).get("version")
        except tomllib.TOMLDecodeError as error:
            findings.add(host, f"{CONFIG} is not valid TOML ({error}), so what it sets is unknown; correct it")
            return
        for path, value in _lost(plan, found, given).items():
            fault = next(config.field_faults(path, value), None)
            if fault:
                findings.add(host, f"{CONFIG} has {config.dotted(path)}, which {INPUT} cannot keep; {fault[1]}, and delete it from the file")
            else:
                findings.add(host, f"{CONFIG} has {config.dotted(path)} = {config.toml_value(value)}, which the inventory does not have")
                keep[path] = value
        # The names of plugins and their fields depend on it.
        if there_version in config.VERSIONS and there_version != version and any(path[0] == "plugins" for path in keep):
            keep = {("version",): there_version, **keep}
    for name, (path, there, wanted) in config.moves(facts, given, version).items():
        if not any(kept[-1] == path[-1] and value == there for kept, value in keep.items()):
            findings.add(host, config.move_problem(name, there, wanted), discardable=False)
            keep[path] = there
    if keep:
        findings.variables(host)[INPUT] = config.nested(given | keep)
