#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test whether a host reaches its package repositories.

Any response from the server counts as success. A repository is skipped if APT has the package in its cache, or if the package manager's proxy cannot be
determined.
"""

from __future__ import annotations

DOCUMENTATION = r"""
module: _repository_probe
short_description: Internal. Test whether a host reaches its package repositories
author: Quorum contributors (@quorum)
description: >-
  Sends a request to each repository, through the given HTTP proxy, or else the one that APT or the environment sets. It follows redirects of the repository to
  other hosts.
options:
  repositories:
    description: The repositories, each with the package that is to be installed from it.
    type: list
    elements: dict
    default: []
    suboptions:
      url:
        description: Its URL.
        type: str
        required: true
      package:
        description: The package.
        type: str
        required: true
      version:
        description: Its version; empty for any.
        type: str
        default: ""
      input:
        description: The variable that has the URL, for the message.
        type: str
        required: true
  packages:
    description: Packages of the distribution. The repositories from which apt would download them are tested too; dnf is asked whether it offers them.
    type: list
    elements: str
    default: []
  bundle_advice:
    description: What C(_host_packages) advises for C(packages), for the message.
    type: str
    default: ""
  http:
    description: The URL of the HTTP proxy, as for M(quorum.kubeadm.package_proxy).
    type: str
    default: ""
  https:
    description: The proxy for URLs that begin with https. The same when it is empty.
    type: str
    default: ""
  exceptions:
    description: Names, domains, addresses and networks that are asked without that proxy.
    type: list
    elements: str
    default: []
  timeout:
    description: Seconds within which all repositories have to answer.
    type: float
    default: 20
"""

EXAMPLES = r"""
# See playbooks/tasks/nodes/repository_test.yml.
"""

import functools
import os
from collections.abc import Sequence
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.distribution_probe import apt_cannot_get, dnf_cannot_get
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.package_proxy import Proxies
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_probe import distribution_urls, is_cached, routes, unreachable

ROOT = Path("/")


def main() -> None:
    """Entry point."""
    repository = {
        "url": {"type": "str", "required": True},
        "package": {"type": "str", "required": True},
        "version": {"type": "str", "default": ""},
        "input": {"type": "str", "required": True},
    }
    module = AnsibleModule(
        argument_spec={
            "repositories": {"type": "list", "elements": "dict", "default": [], "options": repository},
            "packages": {"type": "list", "elements": "str", "default": []},
            "bundle_advice": {"type": "str", "default": ""},
            "http": {"type": "str", "default": "", "no_log": True},
            "https": {"type": "str", "default": "", "no_log": True},
            "exceptions": {"type": "list", "elements": "str", "default": []},
            "timeout": {"type": "float", "default": 20},
        },
        supports_check_mode=True,
    )
    given = module.params
    cached = functools.cache(run)

    def once(argv: Sequence[str], stdin: str | None = None) -> Result:
        """Two tests ask APT the same, which takes it seconds."""
        return cached(tuple(argv), stdin)

    mirrors = {one["url"]: one["input"] for one in given["repositories"] if not is_cached(one["package"], one["version"], ROOT)}
    of_distribution = distribution_urls(given["packages"], once, ROOT)
    mirrors.update(dict.fromkeys(of_distribution, "the sources of apt"))
    proxies = Proxies(given["http"], given["https"] or given["http"])
    routes_to = functools.partial(routes, given=proxies, exceptions=given["exceptions"], runner=run, root=ROOT)
    tried = {url: routes_to(url) for url in mirrors}
    # urllib would bypass a proxy that the package manager is configured to use.
    os.environ["no_proxy"] = ""
    blocked = [
        {
            "host": without_login(url),
            "target": "(package repository)",
            "reason": reason,
            "advice": (url in of_distribution and given["bundle_advice"])
            or f"repair the network or DNS there, set or correct cluster_http_proxy, or name a mirror in {mirrors[url]}",
        }
        for url, reason in unreachable(tried, given["timeout"], routes_to).items()
    ]
    lacking = apt_cannot_get(given["packages"], proxies, given["exceptions"], given["timeout"], once, ROOT)
    lacking.update(dnf_cannot_get(given["packages"], proxies, run, ROOT))
    advice = given["bundle_advice"] or "install it there beforehand, give the host a repository that has it, or make a bundle with cluster_bundle_systems"
    blocked += [{"host": name, "target": "(package)", "reason": reason, "advice": advice} for name, reason in lacking.items()]
    module.exit_json(changed=False, blocked=blocked)


if __name__ == "__main__":
    main()
