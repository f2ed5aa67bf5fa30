# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTPS from this machine, which no fault hits, to the lab's."""

from __future__ import annotations

import http.client
import json
import ssl
import tempfile


def tls_context(authority, certificate_and_key):
    context = ssl.create_default_context(cadata=authority)
    context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    with tempfile.NamedTemporaryFile("w") as file:
        print(certificate_and_key, file=file, flush=True)
        context.load_cert_chain(file.name)
    return context


def ask(connection, method, path, body=None):
    """The status and the JSON of the answer; (None, None) without one. No request is repeated."""
    try:
        connection.request(method, path, None if body is None else json.dumps(body).encode(), {"Content-Type": "application/json"})
        answer = connection.getresponse()
        return answer.status, json.load(answer)
    except (OSError, ValueError, http.client.HTTPException):
        connection.close()
        return None, None
