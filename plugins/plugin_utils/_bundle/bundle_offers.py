# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files and images of a bundle that a task asks for."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import Wanted, read_sums, select
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import DIRECTORY, component, read_archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_layout import image_name


class Offer(NamedTuple):
    """What a node can have of a bundle."""

    files: Mapping[str, Wanted]
    """By the name under which the module finds each in its staging directory, and names it when it is missing."""
    arguments: Mapping[str, Any]
    """What tells the module of them."""
    warnings: list[str] = []


def files_offer(bundle: str, args: Mapping[str, Any]) -> Offer:
    """Return the files, by their checksums: what has the same contents travels once."""
    files = select(bundle, read_sums(bundle), args["files"])
    return Offer({file.sha256: file for file in files}, {"_wanted": [list(file) for file in files]})


def images_offer(bundle: str, args: Mapping[str, Any]) -> Offer:
    """Return the archives, by their names in the directory of images."""
    files = {os.path.basename(file.src): file for file in select(bundle, read_sums(bundle), [{"src": DIRECTORY, "dest": ""}])}
    archives = {name: read_archive(os.path.join(bundle, file.src)) for name, file in files.items()}
    wanted = {name: images for name, images in archives.items() if any(component(image.name) not in args["exclude"] for image in images)}
    repository = args["repository"]
    elsewhere = repository and not any(image.name.startswith(f"{repository}/") for images in archives.values() for image in images)
    warning = f"No image of bundle {bundle} is below {repository}, where this node will look for Kubernetes' images: it must be able to pull them."
    kept = {"unpin_except": list(map(image_name, args["unpin_except"]))} if args.get("unpin_except") else {}
    return Offer(files, {"_archives": wanted, **kept}, [warning] if elsewhere else [])


OFFERS = {"bundle_files": files_offer, "bundle_images": images_offer}
