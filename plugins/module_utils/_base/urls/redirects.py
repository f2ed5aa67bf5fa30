# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow redirects, and give a login to no other server: another host, another port, or the same one without TLS."""

from __future__ import annotations

import urllib.request
from collections.abc import Callable
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urljoin

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import login_of, origin, without_login


class Redirects(urllib.request.HTTPRedirectHandler):
    """For an opener of urllib, whose requests have the header Authorization."""

    def redirect_request(self, req: urllib.request.Request, *others: Any, **named: Any) -> urllib.request.Request | None:
        following = super().redirect_request(req, *others, **named)
        if following and origin(following.full_url) != origin(req.full_url):
            following.remove_header("Authorization")
            following.remove_header("Proxy-authorization")
        return following


def opened(fetch: Callable[..., Any], url: str, **options: Any) -> Any:
    """The same for Ansible's open_url, which takes no handler, and answers a challenge on any port of the host."""
    login, asked = login_of(url), without_login(url)
    for _redirect in range(Redirects.max_redirections if login else 0):
        if origin(asked) not in (origin(url), origin(url).replace("http://", "https://")):
            break
        try:
            return fetch(asked, url_username=login["username"], url_password=login["password"], follow_redirects="none", **options)
        except HTTPError as error:
            target = urljoin(asked, error.headers.get("Location", ""))
            if not (300 <= error.code < 400 and target != asked and target.startswith(("http://", "https://"))):
                raise
            error.close()
            asked = target
    return fetch(asked, **options)
