# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetch the inventory's charts, and render them as the cluster will."""

from __future__ import annotations

import hashlib
import json
import re
import tempfile
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from typing import Any
from urllib.parse import urljoin, urlsplit

import yaml
from ansible.utils.vars import merge_hash

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.client import Helm
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import Wanted, same_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import ManifestError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import login_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import pod_network_chart, release_output
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.chart_checks import normalized
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.manifest_source import parse_manifest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import TEXT_LOADER, yaml_excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.downloads import Downloads, WrongChecksum, mirrored
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.jobs import Transient
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.registries import TRANSIENT, at_url


def releases(situation: Situation) -> list[dict[str, Any]]:
    """In the order and with the values of playbooks/tasks/charts/releases.yml."""
    inputs = situation.inputs
    given = [item for item in map(normalized, inputs.charts) if item.get("state") != "absent"]
    # With the values for a bundle, and the source for one that lacks the chart.
    network = pod_network_chart.release(replace(situation, inputs=replace(inputs, install_source="bundle", bundle_path="/dev/null")))
    own = [normalized(merge_hash({**inputs.pod_network_chart, **network}, {"values": inputs.pod_network_values}))] if network else []
    return list(json.loads(json.dumps(sorted([*own, *given], key=lambda item: not item.get("before_pod_network")))))


def entries_of(index: str, chart: str, version: str, source: str) -> list[Mapping[str, Any]]:
    """A version of a chart in the index of a repository, which may list it more than once."""
    # An index can have tens of megabytes, of which only the chart's part is parsed where it is indented as Helm does.
    part = re.search(rf"(?ms)^  {re.escape(chart)}:\n.*?(?=^(  )?[^\s#-]|\Z)", index)
    text = f"entries:\n{part[0]}" if part else index
    if excess := yaml_excess(text):
        raise Refused(f"{source} {excess.wrong}; write the path of a copy as the chart")
    try:
        entries = yaml.load(text, Loader=TEXT_LOADER)["entries"].get(chart, [])
        versions = [entry["version"] for entry in entries if entry.get("urls")]
    except (yaml.YAMLError, KeyError, TypeError, AttributeError):
        raise Refused(f"{source} is not the index of a chart repository; correct the URL") from None
    if found := [entry for entry in entries if entry.get("urls") and same_version(entry["version"], version)]:
        return found
    write = f"write a version that it has, such as {', '.join(versions[:3])}" if versions else "correct the chart's name"
    raise Refused(f"{source} has no {chart} {version}; {write}")


def from_repository(release: Mapping[str, Any], downloads: Downloads) -> tuple[str, bytes]:
    """The source and the archive. An index often points to another site, for which `helm pull` would use no mirror."""
    index = f"{release['repository'].rstrip('/')}/index.yaml"
    *others, last = entries_of(downloads.read(index, release).decode(errors="replace"), release["chart"], release["version"], downloads.source(index))
    for entry in others:
        with suppress(WrongChecksum):
            return _archive(entry, index, release, downloads)
    return _archive(last, index, release, downloads)


def _archive(entry: Mapping[str, Any], index: str, release: Mapping[str, Any], downloads: Downloads) -> tuple[str, bytes]:
    url, asked = urljoin(downloads.source(index), entry["urls"][0]), mirrored(index, downloads.mirrors)
    if urlsplit(url).scheme not in ("http", "https"):
        raise Refused(f"{downloads.source(index)} points to {url}; write that without its tag as the chart, and no repository")
    login = {} if urlsplit(url)[:2] != urlsplit(downloads.source(index))[:2] else release if asked == index else login_of(asked)
    content = downloads.read(url, {**login, "ca": release.get("ca", "")})
    if entry.get("digest"):
        otherwise = "; if the index is wrong, run `helm pull`, and write the archive's path as the chart"
        downloads.verify(url, hashlib.sha256(content).hexdigest(), entry["digest"].removeprefix("sha256:"), otherwise)
    return downloads.source(url), content


@contextmanager
def helm_for(release: Mapping[str, Any], program: Path, scratch: Path, proxy: Mapping[str, str]) -> Iterator[Helm]:
    """A Helm that knows no cluster, and whose errors have no secrets."""
    with tempfile.TemporaryDirectory(dir=scratch) as home:
        try:
            yield Helm(program, Path(home), {"KUBECONFIG": f"{home}/none"}, proxy)
        except Refused as error:
            text = release_output.shown([release], {"problem": str(error), "releases": []}, proxy)[2][0]
            raise (Transient if TRANSIENT.search(text) else Refused)(f"the release {release['name']}: {text}") from None


def from_registry(wanted: Wanted, helm: Helm, inputs: ClusterInputs) -> tuple[str, bytes]:
    if (url := mirrored(wanted.chart, inputs.bundle_mirrors)) != wanted.chart:
        remote = at_url(url, inputs)
        access = {key: remote.endpoint.get(key, "") for key in ("username", "password", "ca")}
        wanted = wanted._replace(chart=f"oci://{remote.repository}", plain_http=url.startswith("http://"), **access)
    return wanted.chart, Path(helm.fetch(wanted)).read_bytes()


def api_versions(objects: Iterable[KubernetesObject]) -> Iterator[str]:
    """What the CustomResourceDefinitions among objects add to the APIs that a later chart can test for."""
    for spec in (one.get("spec", {}) for one in objects if one["kind"] == "CustomResourceDefinition"):
        for version in spec.get("versions", ()):
            yield f"{spec['group']}/{version['name']}"
            yield f"{spec['group']}/{version['name']}/{spec['names']['kind']}"


def render(wanted: Wanted, chart: str, helm: Helm, kubernetes: str, apis: Iterable[str]) -> list[KubernetesObject]:
    """With hooks, whose pods need images too."""
    options = ["--include-crds", "--skip-tests", f"--kube-version={kubernetes}", *(f"--api-versions={api}" for api in sorted(apis))]
    try:
        return parse_manifest(helm.on_release("template", wanted, chart, *options), "the chart")
    except ManifestError:  # its message would quote a Secret
        raise Refused("its chart renders to something that is not a Kubernetes object; correct the values or the chart") from None
    except Refused as error:
        raise Refused(f"its images are unknown: {error}; write values with which `helm template` works for Kubernetes {kubernetes}") from None
