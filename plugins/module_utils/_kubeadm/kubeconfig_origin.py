# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which cluster a kubeconfig is for, and so whether the administrator's may take its place."""

from __future__ import annotations

from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import common_name, public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded, is_certificate, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import CERTIFICATE_DATA


class Origin(NamedTuple):
    """What a kubeconfig leads to."""

    servers: list[str]
    authorities: set[str]
    """The hashes of its CAs."""
    names: list[str | None]
    """Those in its client certificates."""
    has_other_logins: bool
    """Such as a token, a plugin, or a second user."""

    @property
    def is_plain(self) -> bool:
        """Whether it has one cluster and at most a certificate for it, as admin.conf has."""
        return len(self.servers) == 1 and not self.has_other_logins

    def is_copy_of(self, admin: Origin) -> bool:
        """Whether nothing is lost when that one replaces it."""
        return self.is_plain and self.names == admin.names and not self.authorities.isdisjoint(admin.authorities)

    def gives_way_to(self, admin: Origin) -> bool:
        """Whether it is for the same cluster, or for one that was at the same server before."""
        return self.is_plain and (self.servers == admin.servers or not self.authorities.isdisjoint(admin.authorities))


def origin_of(kubeconfig: str) -> Origin:
    """Read a kubeconfig. Any other text has no servers."""
    try:
        entries = list(yaml_reader.scalars(kubeconfig))
        logins = [entry.name for entry in entries if entry.path[:1] == ("users",) and "user" in entry.path]
        trusted = "".join(decoded(entry.value) for entry in entries if entry.name == "certificate-authority-data")
        clients = [decoded(entry.value) for entry in entries if entry.name == CERTIFICATE_DATA]
        return Origin(
            servers=[entry.value for entry in entries if entry.name == "server" and len(entry.path) > 1],
            authorities={public_key_pin(block) for block in public_blocks(trusted) if is_certificate(block)},
            names=[common_name(client) for client in clients if is_certificate(client)],
            has_other_logins=len(logins) > 2 or not all(name.startswith("client-") for name in logins),
        )
    except (ValueError, RecursionError):
        return Origin([], set(), [], False)
