# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a difference is printed: as the change that a procedure makes."""

from __future__ import annotations

SERVED_NAME = "a name in the API server's certificate"
# In the place of a wanted value that is too long to be shown.
KUBEADMS_FILE, KUBEADMS_DOCUMENT, INVENTORYS = "a file of kubeadm's", "a document of kubeadm's", "the inventory's"
RESTARTED = "started anew"


def instruction(subject: str, there: str, wanted: str) -> str:
    """Say what has to be done to a subject; a value that is missing, or not wanted, is empty."""
    if subject == SERVED_NAME:
        return f"add {wanted} to the API server's certificate" if wanted else f"remove {there} from the API server's certificate"
    if subject.startswith("taint ") and not (there and wanted):
        return f"add taint {wanted}" if wanted else f"remove taint {there}"
    if wanted == RESTARTED:
        return f"restart {subject.removesuffix(' process')}, which is older than the files that it reads"
    if wanted == KUBEADMS_DOCUMENT:
        return f"rewrite the configuration of {subject}, which is not valid"
    if wanted == KUBEADMS_FILE or wanted.startswith(INVENTORYS):
        return f"{'update' if there else 'create'} {subject}{wanted.removeprefix(KUBEADMS_FILE).removeprefix(INVENTORYS)}"
    if there and wanted:
        return f"change {subject} from {there} to {wanted}"
    return f"set {subject} to {wanted}" if wanted else f"remove {subject} (now {there})"
