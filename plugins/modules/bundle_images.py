#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Load the images of a bundle into containerd."""

from __future__ import annotations

DOCUMENTATION = r"""
module: bundle_images
short_description: Import the images of a bundle into containerd
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Imports the image archives in C(images/) of a bundle, which is a directory on the controller, into containerd on a node.
  - Transfers only the archives with an image that the node lacks, or has with another digest. A node that is up to date needs one round trip.
  - An archive is an OCI layout whose index names its images in the annotation C(io.containerd.image.name), or in full in
    C(org.opencontainers.image.ref.name). It can also be the output of C(docker save), which has no digest, so an image with that name counts as imported.
  - Pins the images, also those that were there before, so that the kubelet's garbage collection keeps them.
  - Waits a limited time for containerd's socket.
extends_documentation_fragment: [quorum.kubeadm.bundle, quorum.kubeadm.attributes.changes]
attributes:
  diff_mode:
    description: Names the images.
    support: partial
options:
  exclude:
    description:
      - Images that the node does not need, by the last part of their path, such as V(kube-apiserver).
      - An archive is left out when all its images are excluded.
    type: list
    elements: str
    default: []
  repository:
    description:
      - Where the node will look for Kubernetes' own images. A warning follows when the bundle has none below it.
    type: str
  address:
    description:
      - The socket of containerd.
    type: path
    default: /run/containerd/containerd.sock
  namespace:
    description:
      - The namespace of containerd to load into; the kubelet uses V(k8s.io).
    type: str
    default: k8s.io
  timeout:
    description:
      - How many seconds containerd may take to answer.
    type: int
    default: 60
  unpin_except:
    description:
      - If given, nothing is imported. Instead, the images that this module has pinned are unpinned, except for these and those of the bundle.
    type: list
    elements: str
    version_added: 0.17.0
  _archives:
    description: The images in each archive of the bundle, from its list. The action plugin of this name sets it; a task does not.
    type: dict
"""

EXAMPLES = r"""
- name: Load the images of a worker
  quorum.kubeadm.bundle_images:
    path: /srv/bundle-1.37
    exclude: [kube-apiserver, kube-controller-manager, kube-scheduler, etcd]
  become: true
"""

RETURN = r"""
loaded:
  description: The images that were loaded, or would be in check mode.
  returned: success
  type: list
  elements: str
  sample: [registry.k8s.io/pause:3.10.2]
pinned:
  description: The images that were there before and were pinned, or would be in check mode.
  returned: success
  type: list
  elements: str
  version_added: 0.17.0
unpinned:
  description: The images that were unpinned, or would be in check mode.
  returned: success
  type: list
  elements: str
  version_added: 0.17.0
"""

import os
import socket
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import (
    OPTIONS,
    OURS,
    PINNED,
    Image,
    absent,
    ask_runtime,
    labelled,
    parse_list,
    unpinned,
)

# Measured on two cores with 540 MB in eight archives: one at a time 6.9 s, two 4.4 s, four 4.4 s.
SIDE_BY_SIDE = 2


def answers(address: str) -> bool:
    """Tell whether something accepts connections on this socket."""
    with socket.socket(socket.AF_UNIX) as client:
        try:
            client.connect(address)
        except OSError:
            return False
    return True


def wait_for(address: str, timeout: float) -> bool:
    """Wait until containerd accepts connections, for so many seconds at most."""
    return wait_until(lambda: answers(address), Deadline(timeout), 0.2)


def image_table(ctr: Sequence[str]) -> str:
    """Ask containerd for its images."""
    result = ask_runtime(run, [*ctr, "images", "ls"])
    if result.rc:
        raise ValueError(f"`ctr images ls` failed: {result.stderr.strip()}")
    return result.stdout


def set_pins(ctr: Sequence[str], names: Sequence[str], pinned: bool) -> None:
    """Pin or unpin images. A label without a value is removed."""
    labels = [label if pinned else f"{label.partition('=')[0]}=" for label in (PINNED, OURS)]
    for name in names:
        result = ask_runtime(run, [*ctr, "images", "label", name, *labels])
        if result.rc:
            raise ValueError(f"`ctr images label {name}` failed: {result.stderr.strip()}")


def load(ctr: Sequence[str], staging: str, archives: Sequence[str]) -> None:
    """Import transferred archives side by side; each goes away as soon as it is in."""
    importer = [*ctr, "images", "import"]
    # Where ctr has the choice, importing by itself takes half the CPU time of containerd's transfer service, and comes to the same.
    if "--local" in run([*importer, "--help"]).stdout:
        importer.append("--local")

    def import_one(archive: str) -> Result:
        path = os.path.join(staging, archive)
        result = run([*importer, path])
        os.unlink(path)
        return result

    with ThreadPoolExecutor(max_workers=SIDE_BY_SIDE) as pool:
        results = list(pool.map(import_one, archives))
    failed = [f"{archive}: {result.stderr.strip()}" for archive, result in zip(archives, results) if result.rc]
    if failed:
        raise ValueError("`ctr images import` failed: " + "; ".join(failed))


def main() -> None:
    """Answer which archives have something the node lacks; with a staging directory, import those in it."""
    module = AnsibleModule(
        argument_spec={**OPTIONS, "_archives": {"type": "dict"}, "_staging": {"type": "path"}},
        supports_check_mode=True,
    )
    params = module.params
    if params["_archives"] is None:
        module.fail_json(msg="bundle_images works through its action plugin, which reads the bundle on the controller; call it by its full name as a task.")
    archives = {name: [Image(*image) for image in images] for name, images in params["_archives"].items()}
    ctr = ["ctr", "--address", params["address"], "--namespace", params["namespace"]]

    try:
        # In check mode containerd may not even be installed yet.
        if wait_for(params["address"], 0 if module.check_mode else params["timeout"]):
            table = image_table(ctr)
        elif module.check_mode:
            table = "REF TYPE DIGEST"
        else:
            module.fail_json(
                msg=f"containerd does not accept connections on {params['address']} within {params['timeout']} s: "
                "look at `systemctl status containerd` and `journalctl -u containerd`."
            )
        there, wanted = parse_list(table), [image for images in archives.values() for image in images]
        if params["unpin_except"] is not None:
            others = sorted(set(labelled(table, OURS)) - {*params["unpin_except"], *(image.name for image in wanted)})
            set_pins(ctr, [] if module.check_mode else others, pinned=False)
            module.exit_json(changed=bool(others), loaded=[], pinned=[], unpinned=others)
        pinned = unpinned(wanted, table)
        lacking = {name: absent(images, there) for name, images in archives.items()}
        missing = [name for name, images in lacking.items() if images]
        if params["_staging"] and missing:
            load(ctr, params["_staging"], missing)
            table = image_table(ctr)
            there = parse_list(table)
            still = [image.name for name in missing for image in absent(archives[name], there)]
            if still:
                raise ValueError(f"after the import containerd still has no {', '.join(still)}; the archives' contents are not what their index says")
        # While archives are missing, the action calls again.
        if not module.check_mode and (params["_staging"] or not missing):
            set_pins(ctr, unpinned(wanted, table), pinned=True)
    except ValueError as error:
        module.fail_json(msg=f"Bundle {params['path']}: {error}")
    loaded = [image.name for name in missing for image in lacking[name]]
    told = "".join(f"{title}: {', '.join(names)}\n" for title, names in (("images of the bundle", loaded), ("pinned images", pinned)) if names)
    module.exit_json(changed=bool(told), loaded=loaded, pinned=pinned, unpinned=[], diff={"prepared": told} if told else {}, _missing=missing)


if __name__ == "__main__":
    main()
