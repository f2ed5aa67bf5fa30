#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Have apt know a repository, beside whatever it knows already."""

from __future__ import annotations

DOCUMENTATION = r"""
module: apt_source
short_description: Add an APT repository
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - APT stops working if two files list the same repository with different keys. If another file, in either format, already lists the repository, this module
    writes none and removes the one that it wrote earlier.
  - If all O(packages) are installed or in APT's cache, the key is not downloaded, and the result says that the package lists need no update. The key is
    downloaded through the HTTP proxy in APT's configuration.
  - If the key expires within 30 days and O(key_url) has a minor version of Kubernetes in its path, a later version's copy of the same key is taken. The
    earlier copies stay behind it in the file, because APT on Debian 13 judges a key at the time of the repository's signature.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes: {diff_mode: {support: full}}
options:
  name:
    description: The name of the files, in C(/etc/apt/sources.list.d) and C(/etc/apt/keyrings).
    type: str
    required: true
  uri:
    description: The repository. A login in the URL goes into a file in C(/etc/apt/auth.conf.d), which only root can read.
    type: str
    required: true
  suite:
    description: The release of the distribution, or V(/).
    type: str
    required: true
  components:
    description: The parts of the repository; none with a O(suite) that ends in V(/).
    type: list
    elements: str
    default: []
  key_url:
    description: Where its key is, in ASCII.
    type: str
    required: true
  packages:
    description:
      - What is to be installed from it next, as C(apt-get install) takes it. Empty leaves a repository unnamed whose key is not there yet.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Name the repository
  quorum.kubeadm.apt_source:
    name: kubernetes
    uri: https://pkgs.k8s.io/core:/stable:/v1.37/deb/
    suite: /
    key_url: https://pkgs.k8s.io/core:/stable:/v1.37/deb/Release.key
    packages: [kubeadm=1.37.2-*]
  register: repository

- name: Install kubeadm
  ansible.builtin.apt:
    name: kubeadm=1.37.2-*
    update_cache: "{{ repository.fetches }}"
"""

RETURN = r"""
known:
  description: Whether apt knows O(packages). Check mode fetches no lists, so it can predict an installation only then.
  returned: success
  type: bool
fetches:
  description: Whether apt has to fetch anything for O(packages).
  returned: success
  type: bool
"""

import time
from functools import partial
from pathlib import Path
from typing import NamedTuple

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.urls import open_url

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, difference, text_of, unwritten, write
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import IN_TEXT
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import back_up
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import openpgp
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.own_source import OwnSource
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import proxy_of_apt
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_keys import KEY_INPUTS, day, download_key, for_apt, own_key_url

ROOT = Path("/")
HIDDEN = f"{IN_TEXT}|(?<= login ).+"
ASK = ["apt-get", "--quiet=2", "--yes", "--print-uris", "--no-install-recommends", "--allow-change-held-packages", "--allow-downgrades", "install"]


class Need(NamedTuple):
    """Whether apt knows packages, and whether it would have to fetch anything to install them."""

    known: bool
    fetches: bool


def need(packages: list[str], runner: Runner = run) -> Need:
    """Ask apt, which prints what it would fetch, and fails for what it does not know yet."""
    if not packages:
        return Need(known=True, fetches=False)
    result = runner([*ASK, *packages])
    return Need(known=result.rc == 0, fetches=result.rc != 0 or bool(result.stdout.strip()))


def fetch_key(module: AnsibleModule, url: str, installed: str, runner: Runner = run) -> str | None:
    """Return the repository's key, through the proxy that apt has; None, with a warning, where one is there already and this cannot be had."""
    try:
        download = partial(download_key, open_url, proxy=proxy_of_apt(url, runner))
        return for_apt(url, own_key_url(module.params["name"], module.params["uri"]), installed, download, time.time())
    except Refused as error:
        if not installed:
            raise Refused(f"{error}. Correct the URL of the repository's key, or the network access to it") from error
        module.warn(f"{error}. The installed key is used.")
        return None


def warn_if_expired(module: AnsibleModule, text: str) -> None:
    """Say what APT's error will not. It is no failure yet, since APT can install from the lists that it has."""
    name, expires = module.params["name"], openpgp.expiry(text) or openpgp.NEVER
    if expires <= time.time():
        variable = KEY_INPUTS.get(name, "key_url")
        module.warn(f"The key of the repository {name} expired on {day(expires)}, so APT may report EXPKEYSIG. Write the URL of a valid one into {variable}.")


def main() -> None:
    """Write the files that are missing."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "uri": {"type": "str", "required": True},
            "suite": {"type": "str", "required": True},
            "components": {"type": "list", "elements": "str", "default": []},
            "key_url": {"type": "str", "required": True, "no_log": False},
            "packages": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    given = module.params
    source = OwnSource.of(given, ROOT)
    key = source.key
    known, needed = need(given["packages"])
    files: list[TextFile] = []
    with failing(module):
        if source.uses_own_key and needed:
            text = fetch_key(module, given["key_url"], text_of(key))
            files += [TextFile(str(key), text, 0o644)] if text else []
            warn_if_expired(module, files[0].content if files else text_of(key))
        edits = unwritten([*files, *source.files(has_key=bool(files) or key.exists())])
        unwanted = source.unwanted
        back_up(module, (file for file, _found in edits))
        if not module.check_mode:
            for file, _found in edits:
                write(file)
            for path in unwanted:
                path.unlink()
    module.exit_json(changed=bool(edits or unwanted), known=known, fetches=needed, diff=[difference(file, found, HIDDEN) for file, found in edits])


if __name__ == "__main__":
    main()
