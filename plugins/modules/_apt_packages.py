#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install, hold, remove or update packages with APT.

Fetches the package lists before an installation, unless all packages are in APT's cache. If that fails, it warns and installs with the lists that it has.
Keeps existing configuration files, and installs no recommended packages. needrestart does not run after an installation or a removal.
"""

from __future__ import annotations

DOCUMENTATION = r"""
module: _apt_packages
short_description: Internal. Install, hold, remove or update packages with APT
author: Quorum contributors (@quorum)
description: Waits for the locks of APT and dpkg before each command, and names the process that has one if the wait times out. Takes no lock unless needed.
options:
  packages:
    description: The packages, each as C(name) or C(name=version). The version can be a shell pattern. Required, except with V(updated).
    type: list
    elements: str
    default: []
  state:
    description:
      - V(present) installs C(packages), also over a hold or a newer version. V(absent) purges them.
      - V(latest) also updates them if the present package lists have a newer version.
      - V(updated) installs all updates of the system except those of held packages.
    type: str
    choices: [present, latest, absent, updated]
    default: present
  hold:
    description: Whether to hold C(packages), with V(present).
    type: bool
    default: false
  download_only:
    description: Whether V(present), V(latest) and V(updated) only fill APT's cache, which is reported as no change.
    type: bool
    default: false
  optional:
    description: Whether V(present) and V(latest) only warn of a package that no repository has.
    type: bool
    default: false
  or_newest:
    description: Whether V(present) takes the newest version, with a warning, if no repository has the one that is named.
    type: bool
    default: false
  fetch_lists:
    description: Whether V(updated) fetches the package lists first, and fails if any repository does. Check mode fetches none.
    type: bool
    default: true
  patience:
    description: Seconds that each command waits for another package manager.
    type: float
    default: 600
"""

EXAMPLES = r"""
# See roles/containerd/tasks/deb.yml.
"""

import socket
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.apt_packages import Apt

ROOT = Path("/")


def lacking(module: AnsibleModule, apt: Apt, packages: list[str], effect: str) -> list[str]:
    """Return the packages that no repository has, and warn of them."""
    problem = apt.fetch_lists() if apt.unavailable(packages) and not module.check_mode else ""
    unavailable = apt.unavailable(packages)
    if unavailable:
        cause = f". `apt-get update` failed: {problem}" if problem else ""
        module.warn(f"{socket.gethostname()}: {effect}, because no repository has it: {', '.join(unavailable)}{cause}")
    return unavailable


def available(module: AnsibleModule, apt: Apt, packages: list[str]) -> list[str]:
    """Return the packages that a repository has, and warn of the others."""
    unavailable = lacking(module, apt, packages, "not installed")
    return [package for package in packages if package not in unavailable]


def offered(module: AnsibleModule, apt: Apt, packages: list[str]) -> list[str]:
    """Return the packages, without the versions that no repository has."""
    unavailable = lacking(module, apt, packages, "the newest version is taken in place of this one")
    return apt.missing([package.partition("=")[0] if package in unavailable else package for package in packages])


def install(module: AnsibleModule, apt: Apt) -> list[str]:
    """Install what is missing, and return it."""
    packages = (apt.outdated if module.params["state"] == "latest" else apt.missing)(module.params["packages"])
    packages = available(module, apt, packages) if module.params["optional"] else packages
    packages = offered(module, apt, packages) if packages and module.params["or_newest"] else packages
    problem = apt.install(packages, module.params["download_only"]) if packages and not module.check_mode else ""
    if problem:
        module.warn(f"{socket.gethostname()}: `apt-get update` failed, so the existing package lists were used: {problem}")
    return packages


def hold(module: AnsibleModule, apt: Apt) -> list[str]:
    """Hold what is not held, and return it."""
    names = apt.unheld([package.partition("=")[0] for package in module.params["packages"]])
    if names and not module.check_mode:
        apt.hold(names)
    return names


def remove(module: AnsibleModule, apt: Apt) -> list[str]:
    """Purge what is there, and return it."""
    names = list(apt.recorded(module.params["packages"]))
    if names and not module.check_mode:
        apt.purge(names)
    return names


def update(module: AnsibleModule, apt: Apt) -> list[str]:
    """Download or install the updates of the system, and return them."""
    problem = apt.fetch_lists() if module.params["fetch_lists"] and not module.check_mode else ""
    if problem:
        raise Refused(f"`apt-get update` failed: {problem} Repair or remove that source, or renew its key, and run again")
    names = apt.updates()
    if names and not module.check_mode:
        apt.update(module.params["download_only"])
    return names


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "packages": {"type": "list", "elements": "str", "default": []},
            "state": {"type": "str", "choices": ["present", "latest", "absent", "updated"], "default": "present"},
            "hold": {"type": "bool", "default": False},
            "download_only": {"type": "bool", "default": False},
            "optional": {"type": "bool", "default": False},
            "or_newest": {"type": "bool", "default": False},
            "fetch_lists": {"type": "bool", "default": True},
            "patience": {"type": "float", "default": 600},
        },
        supports_check_mode=True,
    )
    state, apt = module.params["state"], Apt(module.params["patience"], run, ROOT)
    # Without a name, dpkg-query lists every package.
    if (state != "updated") != bool(module.params["packages"]):
        module.fail_json(msg="packages is not accepted with the state updated, and required with the others")
    with failing(module):
        packages = {"present": install, "latest": install, "absent": remove, "updated": update}[state](module, apt)
        held = hold(module, apt) if module.params["hold"] and state == "present" else []
    module.exit_json(changed=bool(packages or held) and not module.params["download_only"], packages=packages, held=held)


if __name__ == "__main__":
    main()
