#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the package manager of a host go through an HTTP proxy."""

from __future__ import annotations

DOCUMENTATION = r"""
module: package_proxy
short_description: Configure an HTTP proxy for the package manager
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Writes the proxy to the configuration of APT or dnf, where it takes precedence over C(http_proxy) in the environment. If it contains a password, the file
    has mode 0600.
  - Without a proxy, removes the configuration that it wrote earlier.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes: {diff_mode: {support: full}}
options:
  http:
    description: The URL of the proxy, such as C(http://proxy.example.org:3128). No proxy when it is empty.
    type: str
    default: ""
  https:
    description: The proxy for URLs that begin with https. The same when it is empty. dnf has one for both, which is this.
    type: str
    default: ""
  exceptions:
    description:
      - Names, domains such as C(.example.org), addresses and networks that are asked directly.
      - apt asks the repositories among them directly that are in its files, or in O(repositories). dnf has no exceptions but C(proxy=) in the file of a
        repository.
    type: list
    elements: str
    default: []
  repositories:
    description: URLs of repositories that apt is still to learn of.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Let the package manager go through the proxy
  quorum.kubeadm.package_proxy:
    http: http://proxy.example.org:3128
    exceptions: [.example.org, 192.0.2.0/24]
"""

RETURN = r"""
file:
  description: The file that was written or removed, or would be; empty when nothing changed.
  returned: success
  type: str
  sample: /etc/apt/apt.conf.d/99quorum-kubeadm-proxy
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import APT, HIDDEN, Proxies, wanted
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, difference, is_as_wanted, look, write

ROOT = Path("/")


def main() -> None:
    """Write or remove the file."""
    module = AnsibleModule(
        argument_spec={
            "http": {"type": "str", "default": "", "no_log": True},
            "https": {"type": "str", "default": "", "no_log": True},
            "exceptions": {"type": "list", "elements": "str", "default": []},
            "repositories": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    given = module.params
    try:
        file = wanted(Proxies(given["http"], given["https"] or given["http"]), given["exceptions"], given["repositories"], ROOT)
        path = file.path if file else str(ROOT / APT)
        found = look(path)
        changed = found.content is not None if file is None else not is_as_wanted(file, found)
        if changed and not module.check_mode:
            if file:
                write(file)
                module.set_default_selinux_context(path, False)
            else:
                Path(path).unlink()
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}")
    module.exit_json(changed=changed, file=path if changed else "", diff=difference(file or TextFile(path, "", 0), found, HIDDEN) if changed else {})


if __name__ == "__main__":
    main()
