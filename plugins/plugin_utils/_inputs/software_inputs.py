# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inputs that say where programs and images come from."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import without_v
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.document_checks import (
    _http_proxy,
    _mirrors,
    _no_proxy,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import ONCE, RECONFIGURED, _expanded, option
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.value_checks import (
    _architecture_names,
    _architectures,
    _bundle_path,
    _containerd_version,
    _distributions_url,
    _download_mirrors,
    _image_repository,
    _images,
    _repository_url,
    _url,
)


def _systems(value: Any) -> Any:
    items = value.strip("[]").split(",") if isinstance(value, str) else [value] if isinstance(value, dict) else value
    return [{"name": item} if isinstance(item, str) else item for item in items if item] if isinstance(items, list) else value


@dataclass(frozen=True)
class SoftwareInputs:
    """Packages, bundles, images and containerd."""

    install_source: str = option(
        "packages",
        "Source of kubelet, kubeadm and kubectl: `packages` is the upstream repository or a mirror, `bundle` is a directory on the controller.",
        choices=("packages", "bundle"),
    )
    bundle_path: str = option(
        "",
        "Directory of the bundle on the controller. `{version}` is replaced by the Kubernetes version, so that an upgrade finds the bundle of each version.",
        check=_bundle_path,
        convert=_expanded,
        example="/srv/bundle",
    )
    bundle_architectures: list[str] = option(
        ["amd64"], "Architectures for which `bundle` fetches: `amd64`, `arm64` or both.", check=_architectures, spelling=_architecture_names
    )
    bundle_images: list[str] = option([], "Further images for the bundle, named as in pods.", check=_images, example="[docker.io/library/nginx:1.29]")
    bundle_mirrors: dict[str, str] = option(
        {},
        "Mirrors for `bundle`. A key is the beginning of a URL or of an image's name, and its value the URL that replaces it, which may contain a login. "
        "The value `none` leaves such images out.",
        check=_download_mirrors,
        example="{dl.k8s.io: https://mirror.example.org/k8s}",
    )
    bundle_systems: list[dict[str, Any]] = option(
        [],
        "The systems whose packages `bundle` fetches, such as `debian-12`, `ubuntu-24.04` or `rocky-9`. An item is a name, or a mapping with `name` and "
        "optionally `packages`, `key` and `repositories`.",
        spelling=_systems,
        example="[debian-12]",
    )
    repository_url: str = option(
        "https://pkgs.k8s.io/core:/stable:/v{minor}",
        "URL of the Kubernetes package repository or a mirror, without the trailing `deb` or `rpm`. `{minor}` is replaced by the minor version, such as 1.37.",
        check=_repository_url,
    )
    repository_key_url: str = option("", "URL of that repository's signing key. Not set: the same path as in the upstream repository.", check=_url)
    image_repository: str = option(
        "registry.k8s.io",
        "Registry and path of the Kubernetes images. On an existing cluster, `site` already changes containerd's sandbox image.",
        check=_image_repository,
        effective=RECONFIGURED,
    )

    containerd_source: str = option(
        "",
        "Source of containerd: `bundle`, `repository` (Docker's `containerd.io`) or `distribution`. Not set: `bundle` when installing from a bundle, "
        "otherwise `repository`.",
        choices=("bundle", "repository", "distribution"),
    )
    containerd_version: str = option(
        "",
        "Exact version of containerd to install and hold. Not set: a new cluster gets the newest version, and a node that joins gets that of the others.",
        check=_containerd_version,
        spelling=without_v,
        example="2.3.7",
    )
    containerd_repository_url: str = option(
        "https://download.docker.com/linux", "URL of Docker's package repository or a mirror, without the name of the distribution.", check=_distributions_url
    )
    containerd_repository_key_url: str = option("", "URL of that repository's signing key. Not set: the same path as in Docker's repository.", check=_url)
    registry_mirrors: list[dict[str, Any]] = option(
        [],
        "Registry mirrors for containerd. Each item has `registry`, `endpoints` and optionally `server`, the fallback if no endpoint has an image. Each "
        "endpoint has `url`, and optionally `ca` and `client_certificate` (PEM), `username`, `password`, `override_path` and `skip_verify`. Takes effect at "
        "the next pull.",
        check=_mirrors,
        example="[{registry: docker.io, endpoints: [{url: https://mirror.example.org}]}]",
    )
    http_proxy: str = option(
        "",
        "HTTP proxy for package managers and image pulls, such as `http://proxy.example.org:3128`.",
        check=_http_proxy,
        example="http://proxy.example.org:3128",
    )
    https_proxy: str = option("", "Proxy for HTTPS URLs. Not set: `cluster_http_proxy`.", check=_http_proxy, example="http://proxy.example.org:3128")
    no_proxy: list[str] = option(
        [],
        "Host names, domains (`.example.org`), addresses and CIDRs that bypass the HTTP proxy. The endpoint, localhost, and the node, pod and Service "
        "networks always bypass it.",
        check=_no_proxy,
        example="[.example.org, 192.0.2.0/24]",
    )
    allow_old_containerd: bool = option(False, "Accept a containerd older than 2.0 for Kubernetes 1.36 and later, which upstream does not support.")
    restrict_oom_score_adj: bool = option(False, "Prevent containerd from setting OOM scores below its own. Only for nodes that are containers.")
    cgroup_driver: str = option("systemd", "The cgroup driver of the kubelet and containerd.", choices=("systemd", "cgroupfs"), effective=ONCE)
