# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of signed certificates."""

from __future__ import annotations

import ipaddress

from cryptography import x509

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import CLIENT, SERVER

from builders.company import Issued

USAGES = {SERVER: x509.ExtendedKeyUsageOID.SERVER_AUTH, CLIENT: x509.ExtendedKeyUsageOID.CLIENT_AUTH, "any": x509.ExtendedKeyUsageOID.ANY_EXTENDED_KEY_USAGE}


def usages(*names):
    return x509.ExtendedKeyUsage([USAGES[name] for name in names])


def leaf(issuer, names=("api.lab.test", "10.0.0.1"), *extensions, **more):
    general = [x509.IPAddress(ipaddress.ip_address(name)) if name[0].isdigit() or ":" in name else x509.DNSName(name) for name in names]
    return Issued("server", issuer, x509.BasicConstraints(False, None), x509.SubjectAlternativeName(general), *extensions, **more)
