#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install the distribution's packages from a bundle."""

from __future__ import annotations

DOCUMENTATION = r"""
module: bundle_packages
short_description: Install the distribution's packages from a bundle
version_added: 0.17.0
author: Quorum contributors (@quorum)
description:
  - APT or DNF resolves the packages against what the host has installed, and only the files that it needs are copied. Nothing is removed or downgraded.
  - The host's sources and package lists are neither read nor changed.
  - Packages that the bundle lacks, or that do not fit the host, are returned and are no error.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  path:
    description: The bundle's directory on the controller, for the host's architecture.
    type: str
    required: true
  packages:
    description: The names of the packages.
    type: list
    elements: str
    required: true
  system:
    description: What M(quorum.kubeadm.node_info) returns as C(system).
    type: dict
    required: true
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
- name: Install HAProxy from the bundle
  quorum.kubeadm.bundle_packages:
    path: /srv/bundle/1.37.2/amd64
    packages: [haproxy]
    system: "{{ found.node.system }}"
"""

RETURN = r"""
remaining:
  description: The packages that have to come from elsewhere.
  returned: success
  type: list
  elements: str
  sample: [haproxy]
advice:
  description: Why they remain, and how to get them into the bundle. Empty if the bundle has no packages at all.
  returned: success
  type: str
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
        raise Refused(f"{', '.join(packages)} could not be installed from the bundle {given['path']}: {errors(done)}")
    shutil.rmtree(directory)
    return {"changed": True}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "path": {"type": "str", "required": True},
            "packages": {"type": "list", "elements": "str", "required": True},
            "system": {"type": "dict", "required": True},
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
