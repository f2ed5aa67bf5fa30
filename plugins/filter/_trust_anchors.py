# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: _trust_anchors
short_description: Internal. Let OpenSSL trust intermediate CAs without their root
author: Quorum contributors (@quorum)
description:
  - Does to each certificate that is not self-signed what C(openssl x509 -addtrust serverAuth) does, for programs such as HAProxy that have no option
    to accept a partial chain. All other text stays as it is.
options:
  _input:
    description: CA certificates, PEM.
    type: str
    required: true
"""

EXAMPLES = r"""
# See roles/haproxy/vars/main.yml.
"""

import re
import ssl
from collections.abc import Callable
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import der_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import is_certificate, is_root

# OpenSSL's X509_CERT_AUX, which follows the certificate: SEQUENCE { trust SEQUENCE { serverAuth } }.
TRUSTED_FOR_SERVERS = bytes.fromhex("300c300a06082b06010505070301")


def _anchor(block: re.Match[str]) -> str:
    if not is_certificate(block[0]) or is_root(block[0]):
        return block[0]
    return ssl.DER_cert_to_PEM_cert(der_certificate(block[0]) + TRUSTED_FOR_SERVERS).replace(" CERTIFICATE-", " TRUSTED CERTIFICATE-").rstrip()


def trust_anchors(pem: str | None) -> str | None:
    """In check mode, a new cluster has no CA."""
    return pem and re.sub("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----", _anchor, pem)


class FilterModule:
    """The filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """By name."""
        return {"_trust_anchors": trust_anchors}
