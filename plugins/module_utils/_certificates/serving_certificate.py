# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the certificate of an API server while it serves. That happens outside a visit, since it needs no restart."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, flag
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison


@contextlib.contextmanager
def replacing(root: Path) -> Iterator[None]:
    """Put the old pair back and raise Harmful, if clients are not answered as before once the API server shows the new one."""
    manifest = text_of(root / API_SERVER_MANIFEST)
    paths = [root / value.lstrip("/") for name in ("tls-private-key-file", "tls-cert-file") if (value := flag(manifest, name))]
    put_back = backups.in_memory(paths)
    baseline = comparison.take(root)
    yield
    try:
        if baseline:
            comparison.check(root, baseline)
    except comparison.Harmful as error:
        put_back()
        raise comparison.Harmful(f"{error}\nIts previous certificate is back.") from None
