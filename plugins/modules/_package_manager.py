#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepare a host's package manager.

Downloads the key of Kubernetes' or containerd's repository again if it expires within 30 days, and installs it if it is valid for longer. Otherwise it warns.
While the keys are good, it does not use the network. The key of an APT source that somebody else has written is left alone.
"""

from __future__ import annotations

DOCUMENTATION = r"""
module: _package_manager
short_description: Internal. Exempt daemons from automatic restarts, and renew repository keys
author: Quorum contributors (@quorum)
description: Exempts daemons from needrestart, and their packages from unattended-upgrades and dnf-automatic. Only the last has to be installed already.
options:
  daemons:
    description: The daemons to exempt, in addition to those that are exempt already.
    type: list
    elements: str
    choices: [containerd, kubelet, haproxy, keepalived]
    default: []
  key_urls:
    description: The URLs of the keys, by V(kubernetes) and V(containerd). Where one is missing or empty, it follows from the repository's file on the host.
    type: dict
    default: {}
  installs_from:
    description:
      - The repository from which DNF installs next. If its key expires within 30 days, a later minor version's copy of that key is imported first.
      - The key is also imported if it or the repository needs a login, because DNF has only one login for both.
    type: str
    choices: [kubernetes, containerd]
  wait:
    description: Whether to wait until no package manager holds a lock. For use before C(ansible.builtin.dnf), which would wait without a timeout.
    type: bool
    default: false
  patience:
    description: Seconds to wait for another package manager.
    type: float
    default: 600
"""

EXAMPLES = r"""
# See roles/containerd/tasks/rpm.yml.
"""

import os
import socket
import time
from functools import partial
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.urls import open_url

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, difference, text_of, unwritten, write
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import login_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import back_up
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import daemons, dnf_automatic, openpgp
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_locks import wait_for_locks
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import proxy_of_apt
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_keys import (
    InstalledKey,
    copies_in_rpm,
    day,
    dnf_logs_in,
    download_key,
    due,
    extended,
    for_apt,
    not_in_rpm,
    proxy_of_dnf,
    replace_in_rpm,
)

ROOT = Path("/")


def newer_key(module: AnsibleModule, key: InstalledKey) -> str | None:
    """Return the repository's present key if that is valid for longer. Only warn if not: a run that installs nothing does not need it."""
    url = module.params["key_urls"].get(key.repository) or key.url
    try:
        download = partial(download_key, open_url, proxy=proxy_of_apt(url, run) if key.file else proxy_of_dnf(key.repository, ROOT))
        text = for_apt(url, key.url, text_of(Path(key.file)), download, time.time()) if key.file else extended(download(url), url, download, time.time())
        if (openpgp.expiry(text) or 0) > max(key.expires, time.time()):
            return text
        problem = "the repository offers no valid key that expires later"
    except Refused as error:
        problem = str(error)
    module.warn(f"{socket.gethostname()}: the key of the repository {key.repository} is valid until {day(key.expires)}, and was not renewed: {problem}")
    return None


def first_key(name: str, given_url: str = "") -> dict[InstalledKey, str]:
    """Return the key to import before a repository's first package, where DNF would import a copy that is due, or send the wrong login."""
    url = not_in_rpm(name, run, ROOT)
    if not url:
        return {}
    url = given_url or url
    download = partial(download_key, open_url, proxy=proxy_of_dnf(name, ROOT))
    try:
        offered = download(url)
    except Refused:  # DNF may reach it, or else says why not.
        return {}
    text = extended(offered, url, download, time.time())
    copies = copies_in_rpm(text, run)
    by_dnf = 0 if login_of(url) or dnf_logs_in(name, ROOT) else openpgp.expiry(offered) or 0
    key = InstalledKey(name, url, min(copies.values(), default=by_dnf), rpm_names=tuple(copies))
    return {key: text} if (openpgp.expiry(text) or 0) > key.expires else {}


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "daemons": {"type": "list", "elements": "str", "choices": list(daemons.DAEMONS), "default": []},
            "key_urls": {"type": "dict", "default": {}, "no_log": False},
            "installs_from": {"type": "str", "choices": ["kubernetes", "containerd"]},
            "wait": {"type": "bool", "default": False},
            "patience": {"type": "float", "default": 600},
        },
        supports_check_mode=True,
    )
    given = module.params
    with failing(module):
        renewed = {key: text for key in due(time.time(), run, ROOT) if (text := newer_key(module, key))}
        renewed.update(first_key(given["installs_from"], given["key_urls"].get(given["installs_from"], "")) if given["installs_from"] else {})
        files = daemons.exemptions([*given["daemons"], *daemons.exempt(ROOT)], ROOT) if given["daemons"] else []
        edits = unwritten([*files, *(TextFile(key.file, text, 0o644) for key, text in renewed.items() if key.file)])
        of_rpm = {key: text for key, text in renewed.items() if not key.file}
        back_up(module, (file for file, _found in edits))
        if not module.check_mode:
            # Before the wait: needrestart runs at the end of an update that is under way.
            for file, _found in edits:
                write(file)
            if given["wait"] or of_rpm:
                wait_for_locks(Deadline(given["patience"]), ROOT)
            for key, text in of_rpm.items():
                replace_in_rpm(key, text, run)
    automatic = os.path.realpath(ROOT / dnf_automatic.AUTOMATIC)
    diff = [difference(file, found, dnf_automatic.HIDDEN if file.path == automatic else None) for file, found in edits]
    module.exit_json(changed=bool(edits or renewed), renewed=[key.repository for key in renewed], diff=diff)


if __name__ == "__main__":
    main()
