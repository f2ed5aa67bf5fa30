# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of the administrator's kubeconfig in the home directories of a control plane."""

from __future__ import annotations

import contextlib
import os
import stat
from pathlib import Path
from typing import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._pki.certificates import common_name, organizations
from ansible_collections.quorum.kubeadm.plugins.module_utils._pki.key_pairs import decoded, is_client_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import ADMIN_KUBECONFIG, CERTIFICATE_DATA, KEY_DATA
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of

# Where kubeadm's own words tell an administrator to put it.
PLACES = ("root/.kube/config", "home/*/.kube/config")
# Characters. Any user can put a file there.
_LONGEST = 2**18


def _without_credentials(kubeconfig: str) -> str:
    found = [entry.node for entry in yaml_reader.scalars(kubeconfig) if entry.name in (CERTIFICATE_DATA, KEY_DATA)]
    return yaml_reader.replace(kubeconfig, [(node.start, yaml_reader.with_comment(kubeconfig, node.end), "") for node in found])


def _embedded(kubeconfig: str, name: str) -> str:
    return decoded(yaml_reader.first(kubeconfig, name) or "")


def _is_copy(text: str, admin: str, former_ca: str = "") -> bool:
    """All but the credentials is public, so they have to prove that the file's owner is, or was, the administrator."""
    try:
        own, wanted = (_embedded(one, CERTIFICATE_DATA) for one in (text, admin))
        return (
            _without_credentials(text) == _without_credentials(admin)
            and is_client_of(own, _embedded(text, KEY_DATA), _embedded(admin, "certificate-authority-data") + former_ca)
            and common_name(own) == common_name(wanted)
            # The latter is the group of admin.conf before kubeadm 1.29.
            and (organizations(own) >= organizations(wanted) or "system:masters" in organizations(own))
        )
    except (ValueError, RecursionError):
        return False


def is_only_for(kubeconfig: str, authorities: str) -> bool:
    """Tell whether a kubeconfig has one login and no other, by a certificate that one of these CAs has signed."""
    try:
        logins = sorted(entry.name for entry in yaml_reader.scalars(kubeconfig) if entry.path[:1] == ("users",) and "user" in entry.path)
        return logins == [CERTIFICATE_DATA, KEY_DATA] and is_client_of(_embedded(kubeconfig, CERTIFICATE_DATA), _embedded(kubeconfig, KEY_DATA), authorities)
    except (ValueError, RecursionError):
        return False


def update_copies(root: Path, check_mode: bool = False, renewed: bool = False, former_ca: str = "") -> list[Path]:
    """Write the administrator's kubeconfig over older copies of it, and return these: they differ from it in the certificate and its key alone.

    Where it is `renewed`, which check mode only foresees, these are all copies. `former_ca` is the one that a rotation is replacing.
    """
    admin = text_of(root / ADMIN_KUBECONFIG)
    return _visit(root, lambda text: renewed if text == admin else _is_copy(text, admin, former_ca), check_mode) if admin else []


def find_copies(root: Path, every: bool) -> list[Path]:
    """Return the copies of the administrator's kubeconfig that are older than it, or every one."""
    return update_copies(root, check_mode=True, renewed=every)


def replace_copies_of(former: str, root: Path) -> list[Path]:
    """Write the administrator's kubeconfig over the copies of a former one, and return them."""
    admin = text_of(root / ADMIN_KUBECONFIG)
    return _visit(root, lambda text: text != admin and _is_copy(text, former), False) if admin else []


def _visit(root: Path, is_wanted: Callable[[str], bool], check_mode: bool) -> list[Path]:
    """A user can replace the file or its directory by a link at any moment, so each is opened once, and no link is followed."""
    copies = []
    for path in (path for place in PLACES for path in sorted(root.glob(place))):
        with contextlib.ExitStack() as opened:
            try:
                directory = os.open(path.parent, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
                opened.callback(os.close, directory)
                descriptor = os.open(path.name, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=directory)
                opened.callback(os.close, descriptor)
                status = os.fstat(descriptor)
                with open(descriptor, encoding="utf-8", errors="replace", closefd=False) as file:
                    text = file.read(_LONGEST) if stat.S_ISREG(status.st_mode) else ""
            except OSError:
                continue
            if is_wanted(text):
                copies.append(path)
                if not check_mode:
                    atomic.rewrite(Path(path.name), (root / ADMIN_KUBECONFIG).read_bytes(), status, dir_fd=directory)
    return copies
