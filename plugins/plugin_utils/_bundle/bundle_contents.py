# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a bundle's directory has of the charts, manifests and images that an inventory names by their places on the internet."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import BundleError, read_sums
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import read_archive
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.containers import containers_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import Item, image_name

MAKE = "run `ansible-playbook quorum.kubeadm.bundle` with this inventory, and copy the bundle again"
# containerd's name for all registries.
ANY_REGISTRY = "_default"


def items(bundle: str) -> list[Item]:
    """Empty for a bundle without a list, which is not expected to have everything, and for one that check_bundle refuses."""
    try:
        return bundle_layout.read(bundle) if bundle and read_sums(bundle) else []
    except BundleError:
        return []


def images(bundle: str) -> list[str]:
    """By the archives, since the owner may have added some; none if one cannot be read."""
    try:
        return [image.name for path in read_sums(bundle) if path.startswith("images/") for image in read_archive(os.path.join(bundle, path))]
    except BundleError:
        return []


def omitted(bundle: str) -> list[str]:
    """The images that were left out on purpose: the site has them, or they do not exist for this architecture."""
    return [item.name for item in items(bundle) if item.path.startswith("omitted/")]


def manifest(bundle: str, source: str) -> str:
    """The bundle's copy of a URL if there is one, otherwise the source."""
    name = bundle_layout.manifest_name(source)
    return next((os.path.join(bundle, item.path) for item in items(bundle) if item.path.startswith("manifests/") and item.name in (source, name)), source)


def can_pull(image: str, registries: Collection[str]) -> bool:
    return ANY_REGISTRY in registries or image_name(image).partition("/")[0] in registries


def _always_pulls(container: dict[str, Any]) -> bool:
    """With the API server's default, for which the tag counts also beside a digest."""
    is_latest = image_name(container["image"]).endswith(":latest") or ":latest@" in container["image"]
    return bool(container["imagePullPolicy"] == "Always") if container.get("imagePullPolicy") else is_latest


def image_faults(bundle: str, objects: Any, registries: Collection[str]) -> Iterator[tuple[str, str]]:
    """Why pods of these objects would not start, and what to do. `registries` are those that the nodes reach."""
    there, left_out = images(bundle), omitted(bundle)
    containers = [one for one in containers_of(objects) if image_name(one["image"]) not in left_out]
    lacking = sorted({image_name(one["image"]) for one in containers}.difference(there))
    if lacking and there:
        yield f"needs {', '.join(lacking)}, which {bundle} lacks", f"{MAKE} (an image that it does not find goes into cluster_bundle_images)"
    pulled = sorted({one["image"] for one in containers if _always_pulls(one) and not can_pull(one["image"], registries)})
    if pulled:
        yield (
            f"has imagePullPolicy Always for {', '.join(pulled)}, so its pods do not start without a registry",
            "set it to IfNotPresent, or name the registry in cluster_registry_mirrors if the nodes reach it",
        )
