# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of the administrator's kubeconfig in the home directories of a control plane."""

from __future__ import annotations

import contextlib
import os
import stat
from datetime import datetime, timezone
from pathlib import Path
from typing import Callable, Iterator, NamedTuple, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import common_name, organizations, validity
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded, is_client_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG, CERTIFICATE_DATA, KEY_DATA

# Where kubeadm's own words tell an administrator to put it.
PLACES = ("root/.kube/config", "home/*/.kube/config")
# The one that `site` writes.
OWN = PLACES[:1]
# Where people keep further ones.
ANYWHERE = tuple(f"{home}/{name}" for home in ("root", "home/*") for name in (".kube/*", "*.conf", "*config*"))
ADMINISTRATORS = {"kubernetes-admin", "kubernetes-super-admin"}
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


def _expiry(kubeconfig: str) -> datetime:
    return validity(_embedded(kubeconfig, CERTIFICATE_DATA)).not_after


def _has_access(text: str, former: str) -> bool:
    """Who has let a copy expire has lost access, unless the administrator's own kubeconfig expired no later."""
    expiry = _expiry(text)
    try:
        return expiry > datetime.now(timezone.utc) or expiry >= _expiry(former)
    except ValueError:
        return False


def _refresh(root: Path, is_copy: Callable[[str], bool], former: str, check_mode: bool, places: Sequence[str] = PLACES) -> list[Path]:
    admin, copies = text_of(root / ADMIN_KUBECONFIG), []
    for file in _opened(root, places) if admin else ():
        if is_copy(file.text) and (file.path == root / PLACES[0] or file.text in (admin, former) or _has_access(file.text, former)):
            copies.append(file.path)
            if not check_mode:
                atomic.rewrite(Path(file.path.name), (root / ADMIN_KUBECONFIG).read_bytes(), file.status, dir_fd=file.directory)
    return copies


def update_copies(
    root: Path, check_mode: bool = False, renewed: bool = False, former_ca: str = "", former: str = "", places: Sequence[str] = PLACES
) -> list[Path]:
    """Write the administrator's kubeconfig over older copies that still give access, and return these: they differ from it in the credentials alone.

    Where it is `renewed`, which check mode only foresees, these are all copies. `former_ca` is the one that a rotation is replacing, and `former` the
    kubeconfig before the renewal.
    """
    admin = text_of(root / ADMIN_KUBECONFIG)
    return _refresh(root, lambda text: renewed if text == admin else _is_copy(text, admin, former_ca), former, check_mode, places)


def find_copies(root: Path, every: bool) -> list[Path]:
    """Return the copies of the administrator's kubeconfig that are older than it, or every one; expired ones too."""
    admin = text_of(root / ADMIN_KUBECONFIG)
    return [file.path for file in _opened(root, PLACES) if admin and (every if file.text == admin else _is_copy(file.text, admin))]


def replace_copies_of(former: str, root: Path) -> list[Path]:
    """Write the administrator's kubeconfig over the copies of a former one that have not expired, and return them."""
    admin = text_of(root / ADMIN_KUBECONFIG)
    return _refresh(root, lambda text: text != admin and _is_copy(text, former), "", False)


def remove_logins(root: Path, authorities: str, is_own: Callable[[Path], bool], check_mode: bool) -> tuple[list[Path], list[Path]]:
    """Remove the kubeconfigs in home directories that have only an administrator's login by these CAs. Return them, and those with other logins by them."""
    removed, kept = [], []
    for file in _opened(root, ANYWHERE):
        logins = _logins(file.text, authorities)
        if logins and set(logins) <= ADMINISTRATORS and is_only_for(file.text, authorities) and is_own(file.path):
            removed.append(file.path)
            if not check_mode:
                os.unlink(file.path.name, dir_fd=file.directory)
        elif logins:
            kept.append(file.path)
    return removed, kept


def _logins(kubeconfig: str, authorities: str) -> list[str | None]:
    try:
        pairs = zip(*(map(decoded, yaml_reader.values(kubeconfig, name)) for name in (CERTIFICATE_DATA, KEY_DATA))) if KEY_DATA in kubeconfig else ()
        return [common_name(certificate) for certificate, key in pairs if is_client_of(certificate, key, authorities)]
    except (ValueError, RecursionError):
        return []


class _File(NamedTuple):
    path: Path
    text: str
    status: os.stat_result
    directory: int


def _opened(root: Path, places: Sequence[str]) -> Iterator[_File]:
    """A user can replace the file or its directory by a link at any moment, so each is opened once, and no link is followed."""
    for path in dict.fromkeys(path for place in places for path in sorted(root.glob(place))):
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
            yield _File(path, text, status, directory)
