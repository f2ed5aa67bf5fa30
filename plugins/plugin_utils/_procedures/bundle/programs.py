# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of a bundle, as upstream publishes them."""

from __future__ import annotations

import os
import re
import tarfile
import zlib
from functools import partial
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import Item
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.downloads import CHUNK, Downloads
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.jobs import Jobs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.store import Held, Store, short_hash

CONTAINERD = "2.3.7"
RUNC = "1.4.3"
CNI_PLUGINS = "1.9.1"
# crictl speaks version 1 of the CRI, as every supported containerd does.
CRI_TOOLS = "1.37.0"


class Published(NamedTuple):
    """A program or an archive of programs, with the URL of its checksum, and the paths that it fills in a bundle."""

    name: str
    version: str
    architecture: str
    url: str
    checksum: str
    paths: tuple[str, ...]


def kubernetes(name: str, version: str, architecture: str) -> Published:
    url = f"https://dl.k8s.io/release/v{version}/bin/linux/{architecture}/{name}"
    return Published(name, version, architecture, url, f"{url}.sha256", (f"bin/{name}",))


def helm(inputs: ClusterInputs, architecture: str) -> Published:
    url = f"{inputs.helm_url.rstrip('/')}/helm-v{inputs.helm_version}-linux-{architecture}.tar.gz"
    return Published("helm", inputs.helm_version, architecture, url, f"{url}.sha256sum", ("bin/helm",))


def of_nodes(inputs: ClusterInputs, version: str, architecture: str) -> list[Published]:
    def github(project: str, release: str, file: str, checksum: str, *paths: str) -> Published:
        base = f"https://github.com/{project}/releases/download/v{release}"
        return Published(project, release, architecture, f"{base}/{file}", f"{base}/{checksum.format(file)}", paths)

    containerd = inputs.containerd_version if inputs.containerd_version and inputs.containerd_source in ("", "bundle") else CONTAINERD
    runtime = [path for path in cluster_bundle.CONTAINERD if path != "bin/runc"]
    plugins = [path for path in cluster_bundle.KUBERNETES if path.startswith("bin/cni/")]
    return [
        *(kubernetes(name, version, architecture) for name in ("kubeadm", "kubelet", "kubectl")),
        github("containerd/containerd", containerd, f"containerd-static-{containerd}-linux-{architecture}.tar.gz", "{}.sha256sum", *runtime),
        github("opencontainers/runc", RUNC, f"runc.{architecture}", "runc.sha256sum", "bin/runc"),
        github("containernetworking/plugins", CNI_PLUGINS, f"cni-plugins-linux-{architecture}-v{CNI_PLUGINS}.tgz", "{}.sha256", *plugins),
        github("kubernetes-sigs/cri-tools", CRI_TOOLS, f"crictl-v{CRI_TOOLS}-linux-{architecture}.tar.gz", "{}.sha256", "bin/crictl"),
    ]


def published_checksum(text: str, name: str) -> str:
    """Out of a bare digest, or of the lines of `sha256sum`; empty if there is none."""
    found = re.search(rf"(?m)^([0-9a-fA-F]{{64}})(?:[ \t]+\*?(?:\S*/)?{re.escape(name)})?\s*$", text)
    return found[1].lower() if found else ""


def fetch(published: Published, downloads: Downloads, store: Store, jobs: Jobs) -> list[Held]:
    url, architecture, source = published.url, published.architecture, downloads.source(published.url)
    wanted = {name: Item(path, name, published.version, source, "") for path in published.paths for name in [os.path.basename(path)]}
    found = [held for item in wanted.values() if (held := store.find(architecture, item))]
    if len(found) == len(wanted):
        return found
    with jobs.transfer(f"{published.name} {published.version} ({architecture})") as downloaded:
        sha256 = published_checksum(jobs.start(downloads.read, published.checksum).result().decode(errors="replace"), os.path.basename(url))
        if not sha256:
            raise Refused(f"{downloads.source(published.checksum)} has no checksum of {os.path.basename(url)}; correct the mirror or the proxy")
        file = store.partial / short_hash(url + sha256)
        downloads.save(url, sha256, file)
        downloaded()
        if not url.endswith("gz"):
            return [store.keep(architecture, item._replace(sha256=sha256), file) for item in wanted.values()]
        found = []
        try:
            with tarfile.open(file) as archive:
                while wanted and (member := archive.next()):
                    if os.path.basename(member.name) in wanted and (content := archive.extractfile(member)):
                        item = wanted.pop(os.path.basename(member.name))._replace(digest=f"sha256:{sha256}")
                        found.append(store.write(architecture, item, iter(partial(content.read, CHUNK), b"")))
        except (tarfile.TarError, EOFError, zlib.error):
            raise Refused(f"{source} is not an archive; correct the mirror") from None
        if wanted:
            raise Refused(f"{source} lacks {', '.join(wanted)}; correct the version or the mirror")
        file.unlink()
        return found
