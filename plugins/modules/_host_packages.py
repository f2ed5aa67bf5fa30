#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install the distribution's packages from a bundle."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _host_packages
short_description: Internal. Install packages with APT or DNF
author: Quorum contributors (@quorum)
description:
  - The module installs what a bundle has. APT or DNF resolves the packages against what the host has installed, without its sources and package lists.
  - The action installs the rest from the host's repositories, and waits up to ten minutes for another package manager.
options:
  packages:
    description: The names of the packages.
    type: list
    elements: str
    required: true
  package_format:
    description: V(deb) or V(rpm), as C(node_info) returns it in C(system.packages). If empty, that module is run first.
    type: str
    default: ""
  state:
    description: V(latest) also updates the packages.
    type: str
    choices: [present, latest]
    default: present
  optional:
    description: Whether a package that no repository has is a warning. Any other error still fails the task.
    type: bool
    default: false
  disable_excludes:
    description: The DNF repository whose excludes do not apply. APT ignores this.
    type: str
  bundle:
    description: A bundle's directory on the controller. The packages that it has for the host are installed from it.
    type: str
    default: ""
  system:
    description: What C(node_info) returns as C(system). With it, that module is not run, and O(package_format) is not needed.
    type: dict
    default: {}
  repositories:
    description: Whether to install what the bundle lacks from the host's repositories. Otherwise those packages are returned as C(remaining).
    type: bool
    default: true
  _index:
    description: Set by the action plugin. The files of the repository's index, in base64.
    type: dict
    default: {}
  _staged:
    description: Set by the action plugin. The checksum of each file that it has copied, by its path on the host.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# See roles/node/tasks/install.yml.
"""

import base64
import shutil
import tempfile
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import sha256_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.local_repository import LocalApt, LocalDnf, Unresolvable
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_packages import BUNDLED, errors
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.interrupted_packages import is_interrupted
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_options import OPTIONS

ROOT = Path("/")


def with_index(directory: Path, index: dict[str, str]) -> Path:
    """Write the index into a directory, and return that."""
    for name, content in index.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_bytes(base64.b64decode(content))
    return directory


def install(given: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    """Install the packages, or return the files that have to be copied first."""
    manager = LocalApt(run, ROOT) if given["system"]["packages"] == "deb" else LocalDnf(run, ROOT)
    packages = manager.missing(given["packages"])
    # APT resolves nothing until an interrupted installation is completed, which a real run does first.
    if not packages or (check_mode and is_interrupted(ROOT)):
        return {"changed": bool(packages)}
    if not given["_staged"]:
        with tempfile.TemporaryDirectory() as temporary:
            try:
                files = manager.resolve(with_index(Path(temporary), given["_index"]), packages)
            except Unresolvable as error:
                return {"changed": False, "_conflict": str(error)}
        if files or check_mode:
            return {"changed": True, "_missing": files}
    directory = with_index(ROOT / BUNDLED, given["_index"])
    for path, digest in given["_staged"].items():
        # Verified where only root can write.
        if sha256_of(str(shutil.copyfile(path, directory / Path(path).name))) != digest:
            raise Refused(f"{Path(path).name} was damaged on its way to the host; run again")
    done = manager.install(directory, packages)
    if done.rc:
        raise Refused(f"{', '.join(packages)} could not be installed from the bundle {given['bundle']}: {errors(done)}")
    shutil.rmtree(directory)
    return {"changed": True}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            **OPTIONS,
            # No secret, but too large for the journal.
            "_index": {"type": "dict", "default": {}, "no_log": True},
            "_staged": {"type": "dict", "default": {}},
        },
        supports_check_mode=True,
    )
    with failing(module):
        module.exit_json(**install(module.params, module.check_mode))


if __name__ == "__main__":
    main()
