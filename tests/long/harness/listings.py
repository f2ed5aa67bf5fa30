# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a machine, compared with the table of what the collection leaves on a host."""

from __future__ import annotations

import json
from fnmatch import fnmatchcase

from .commands import FILES, ROOT, command, environment

# The keys of the table whose files are there after a reset.
STAYING = ("lines", "software", "boot", "owner")
# What the operating system writes by itself, at a login, or when any package is installed.
OF_THE_SYSTEM = """
    etc/.pwd.lock etc/group* etc/gshadow* etc/passwd* etc/shadow* etc/ld.so.cache etc/rc?.d etc/alternatives
    home/deploy/.ansible root/.ansible
    run/adduser run/credentials run/dbus run/lock run/log run/motd.* run/mount run/sshd* run/sudo run/systemd run/user run/utmp
    tmp/.*-unix tmp/systemd-private-* var/tmp/systemd-private-*
    var/backups var/cache/apt var/cache/debconf var/cache/ldconfig var/lib/apt var/lib/dpkg var/lib/sudo
    var/lib/systemd/deb-systemd-* var/lib/systemd/timers/stamp-dpkg-*
    var/log/alternatives.log var/log/apt var/log/dpkg.log var/log/faillog var/log/journal var/log/lastlog var/log/wtmp
"""
# What everybody may read among secrets.
PUBLIC = """
    etc/kubernetes/pki/*.crt etc/kubernetes/pki/etcd/*.crt var/lib/kubelet/pki/*.crt etc/haproxy/kubernetes-ca.crt etc/cni/net.d/*.conflist
    etc/kubernetes/quorum.kubeadm/patches
"""


def read_table():
    """Each pattern with who removes it and whether it is secret. In a process of its own, since the long tests do not import the collection."""
    program = "import json; from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import STORED; print(json.dumps(STORED))"
    return by_pattern(json.loads(command("python", "-c", program, env=environment(PYTHONPATH=str(ROOT / "collections")))))


def by_pattern(stored):
    return {one.lstrip("/"): (remover, secret) for remover, rows in stored.items() for paths, _purpose, _bound, secret in rows for one in paths.split()}


def listing(machine, secrets):
    return json.loads(machine.python((FILES / "list_files.py").read_text(), *secrets))


def overlaps(pattern, path):
    """Whether the path matches, or is below or above what does."""
    return all(map(fnmatchcase, path.split("/"), pattern.split("/")))


def closest(patterns, path):
    """The deepest pattern that includes the path, or None."""
    return max((one for one in patterns if one.count("/") <= path.count("/") and overlaps(one, path)), key=lambda one: one.count("/"), default=None)


def findings(table, fresh, later, is_reset):
    """Yield a line for each difference between two listings that the table does not account for."""
    system, public = OF_THE_SYSTEM.split(), PUBLIC.split()
    yield from (f"lost: /{path}" for path in fresh if path not in later and not closest(system, path))
    for path, file in later.items():
        if path in fresh and fresh[path]["state"] == file["state"]:
            continue
        remover, secret = table.get(closest(table, path), (None, False))
        is_directory = file["state"].startswith("d")
        is_parent = is_directory and any(overlaps(pattern, path) for pattern in table)
        if not (remover or is_parent or file["packaged"] or closest(system, path)):
            yield f"not in the table: /{path}"
        if is_reset and remover and remover not in STAYING and not is_directory:
            yield f"not removed: /{path}"
        if file["has_secret"] and not secret:
            yield f"not listed as secret: /{path}"
        if file["readable"] and (file["has_secret"] or (secret and not closest(public, path))):
            yield f"readable by others: /{path}"
