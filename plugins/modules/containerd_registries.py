#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell containerd where to pull the images of registries from."""

from __future__ import annotations

DOCUMENTATION = r"""
module: containerd_registries
short_description: Configure the registries from which containerd pulls images
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Writes C(hosts.toml) and the certificates that it names for each registry below C(/etc/containerd/certs.d), all with mode 0600. containerd reads them at
    every pull and needs no restart.
  - Removes the files that it wrote for registries that are no longer listed. Other files are kept.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes: {diff_mode: {support: full}}
options:
  registries:
    description: The registries, each with the places where their images are.
    type: list
    elements: dict
    required: true
    suboptions:
      registry:
        description: The registry's name as it stands in image references, with a port if there is one. V(_default) stands for all that are not listed.
        type: str
        required: true
      server:
        description: Where to ask when no endpoint has an image. The registry itself when it is not given.
        type: str
      endpoints:
        description: Where to ask, in this order.
        type: list
        elements: dict
        required: true
        suboptions:
          url:
            description: The endpoint's URL.
            type: str
            required: true
          override_path:
            description: Whether the URL has the registry API's path in it already.
            type: bool
            default: false
          skip_verify:
            description: Whether to accept any certificate.
            type: bool
            default: false
          ca:
            description: The certificates of the CAs to trust besides the system's, PEM.
            type: str
          client_certificate:
            description: A client certificate with its key, PEM, one after the other.
            type: str
          username:
            description: Who logs in.
            type: str
          password:
            description: The password for that, or a token.
            type: str
"""

EXAMPLES = r"""
- name: Pull Kubernetes' images from a registry inside the network
  quorum.kubeadm.containerd_registries:
    registries:
      - registry: registry.k8s.io
        endpoints:
          - url: https://registry.example.org/v2/k8s
            override_path: true
            ca: "{{ lookup('ansible.builtin.file', 'registry-ca.pem') }}"
            username: kubernetes
            password: "{{ vault_registry_password }}"
"""

RETURN = r"""
files:
  description: The files that were written, or would be.
  returned: success
  type: list
  elements: str
  sample: [/etc/containerd/certs.d/registry.k8s.io/hosts.toml]
removed:
  description: The files that were removed, or would be.
  returned: success
  type: list
  elements: str
  sample: []
"""

from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, difference, look, unwritten, write
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import back_up
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.registries import HIDDEN, files_of, superfluous

ROOT = Path("/")
ENDPOINT = {
    "url": {"type": "str", "required": True},
    "override_path": {"type": "bool", "default": False},
    "skip_verify": {"type": "bool", "default": False},
    "ca": {"type": "str"},
    "client_certificate": {"type": "str", "no_log": True},
    "username": {"type": "str"},
    "password": {"type": "str", "no_log": True},
}


def remove(path: Path) -> None:
    """Remove a file, and its directory with the last one."""
    path.unlink()
    if not any(path.parent.iterdir()):
        path.parent.rmdir()


def main() -> None:
    """Write the files that differ, and remove those that are left over."""
    module = SilentModule(
        argument_spec={
            "registries": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {
                    "registry": {"type": "str", "required": True},
                    "server": {"type": "str"},
                    "endpoints": {"type": "list", "elements": "dict", "required": True, "options": ENDPOINT, "required_together": [("username", "password")]},
                },
            },
        },
        supports_check_mode=True,
    )
    wanted = [file for registry in module.params["registries"] for file in files_of(registry, ROOT)]
    try:
        pending = unwritten(wanted)
        left = [(path, look(str(path))) for path in superfluous(wanted, ROOT)]
        back_up(module, (file for file, _found in pending))
        if not module.check_mode:
            for file, _found in pending:
                write(file)
                module.set_default_selinux_context(file.path, False)
            for path, _found in left:
                remove(path)
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}")
    module.exit_json(
        changed=bool(pending or left),
        files=[file.path for file, _found in pending],
        removed=[str(path) for path, _found in left],
        diff=[difference(file, found, HIDDEN) for file, found in [*pending, *((TextFile(str(path), "", 0o600), found) for path, found in left)]],
    )


if __name__ == "__main__":
    main()
