# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find and make the changes that Kubernetes needs on a Linux host."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import checked, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, difference, is_as_wanted, look, text_if_readable, write
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import node_settings as pure
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_change import set_entries
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file import Entry

HOSTS_FILE = "/etc/hosts"
MODULES_FILE = "/etc/modules-load.d/quorum-kubeadm.conf"
SYSCTL_FILE = "/etc/sysctl.d/99-zz-quorum-kubeadm.conf"
# A link to it. The last file by name wins, and a name such as hardening.conf comes after every number.
LAST_SYSCTL_FILE = "/etc/sysctl.d/zzzz-quorum-kubeadm.conf"
# `sysctl --system` reads it after all of sysctl.d.
SYSCTL_CONF = "/etc/sysctl.conf"
BOOT_UNIT = "quorum-kernel-settings.service"
# The first of all, so that at boot every other file overrides it, also one that is added later.
MINIMUMS_FILE = "/etc/sysctl.d/00-00-quorum-kubeadm.conf"
SYSCTL_DIRECTORIES = ("/etc/sysctl.d", "/run/sysctl.d", "/usr/local/lib/sysctl.d", "/usr/lib/sysctl.d")
CONTAINER = "/run/systemd/container"
NETWORK_MANAGER = "/etc/NetworkManager"
UNMANAGED_FILE = f"{NETWORK_MANAGER}/conf.d/90-quorum-kubeadm.conf"
# Written by systemd-networkd while it runs.
NETWORKD_STATE = "/run/systemd/netif/state"
NETWORKD_FILE = "/etc/systemd/network/05-quorum-kubeadm.network"
NETWORKD_SETTINGS = "/etc/systemd/networkd.conf.d/90-quorum-kubeadm.conf"
# Whatever else systemd would turn on, a partition it found or zram, hangs on swap.target; the others call swapon themselves.
SWAP_UNITS = ("swap.target", "zramswap.service", "zram-config.service", "dphys-swapfile.service")
UNIT_DIRECTORIES = ("/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system")


class Settings:
    """The changes this host needs, made as they are found unless only asked for."""

    def __init__(self, check_mode: bool) -> None:
        self.check_mode = check_mode
        self.changes: list[str] = []
        self.diff: list[dict[str, str]] = []
        self.warnings: list[str] = []

    def _change(self, what: str, make: Callable[[], Any]) -> None:
        self.changes.append(what)
        if not self.check_mode:
            make()

    def file(self, path: str, content: str, mode: int = 0o644) -> bool:
        """Have a file with this content; tell whether it had to be written."""
        file = TextFile(path, content, mode)
        found = look(path)
        if is_as_wanted(file, found):
            return False
        self.diff.append(difference(file, found))
        self._change(f"write {path}", lambda: write(file))
        return True

    def link(self, path: str, target: str) -> None:
        """Have a symbolic link."""

        def make() -> None:
            Path(path).parent.mkdir(mode=0o755, exist_ok=True)
            atomic.link(Path(path), target)

        if not os.path.islink(path) or os.readlink(path) != target:
            self._change(f"link {path}", make)

    def apply(self, params: Mapping[str, Any]) -> None:
        """Have the kernel modules, kernel parameters, swap and network settings of the module's parameters."""
        self.modules(params["kernel_modules"])
        given = {key: str(value) for key, value in params["sysctls"].items()}
        self.sysctls(pure.keeping_advertisements(given, look(SYSCTL_FILE).content or "", Path("/")))
        self.at_boot(params["kernel_modules"], given)
        self.minimums({key: int(value) for key, value in params["minimum_sysctls"].items()}, params["sysctls"])
        if params["swap"] == "off":
            self.swap_off()
        if params["unmanaged_interfaces"]:
            self.unmanaged(params["unmanaged_interfaces"])

    def hosts(self, entries: list[Entry]) -> list[str]:
        """Have these names in /etc/hosts; return the files that had to be written."""
        change = set_entries("nodes", entries, (), HOSTS_FILE, "/", self.check_mode)
        self.changes.extend(f"write {edit.path}" for edit in change.edits)
        self.diff.extend(edit.diff for edit in change.edits)
        self.changes.extend(f"renew the copy of {HOSTS_FILE} of pod {pod}" for pod in change.pods)
        return [edit.path for edit in change.edits]

    def modules(self, names: list[str]) -> None:
        """Have these modules, now and at boot; what the kernel refuses is not written down."""
        for name in pure.unloaded_modules(names, look(f"/lib/modules/{os.uname().release}/modules.builtin").content or "", os.path.exists):
            self._change(f"load {name}", partial(load, name))
        self.file(MODULES_FILE, pure.modules_file(names))

    def sysctls(self, settings: dict[str, str]) -> None:
        """Have these parameters, now and at boot; what the kernel refuses is not written down."""
        for key, value in settings.items():
            path = pure.sysctl_path(key)
            now = look(path).content
            if now is None and not self.check_mode:
                raise Refused(
                    f"The kernel has no parameter {key} ({path}). Name the module that brings it among the kernel modules, or leave the parameter out."
                )
            if now is None or not pure.same_value(now, value):
                was = " ".join((now or "absent").split())
                self._change(f"set {key} = {value} (was {was})", lambda path=path, value=value: assign(path, value))  # type: ignore[misc]
        self.file(SYSCTL_FILE, pure.sysctl_file(settings))

    def at_boot(self, modules: list[str], settings: dict[str, str]) -> None:
        """Have these modules and parameters after a boot, whatever the owner's files say now or later. Call after `sysctls`."""
        self.link(LAST_SYSCTL_FILE, os.path.basename(SYSCTL_FILE))
        unit = f"{UNIT_DIRECTORIES[0]}/{BOOT_UNIT}"
        self.file(unit, pure.boot_unit(modules, SYSCTL_FILE))
        self.link(f"{UNIT_DIRECTORIES[0]}/multi-user.target.wants/{BOOT_UNIT}", unit)
        # Files with a lower number are defaults, which are meant to be overridden.
        later = sorted(str(file) for file in Path(SYSCTL_DIRECTORIES[0]).glob("*.conf") if file.name > os.path.basename(SYSCTL_FILE))
        for path in (*later, SYSCTL_CONF):
            for key, value in pure.contradictions(settings, text_if_readable(Path(path))).items():
                self.warnings.append(
                    f"{path} sets {key} to {value}, and the node needs another value. {SYSCTL_FILE} overrides it at boot, "
                    "but not when you load that file with sysctl: delete the line."
                )

    def minimums(self, limits: dict[str, int], exact: Iterable[str]) -> None:
        """Have at least these values, now and at boot, except for the parameters that get an exact one."""
        if not limits or os.path.exists(CONTAINER):
            return
        configured = pure.configured_sysctls(SYSCTL_DIRECTORIES, (MINIMUMS_FILE, SYSCTL_FILE, LAST_SYSCTL_FILE))
        taken, at_boot = {pure.sysctl_path(key) for key in exact}, {}
        for key, minimum in limits.items():
            path = pure.sysctl_path(key)
            now = look(path).content
            if now is None or path in taken:
                continue
            value, file = configured.get(path, ("", ""))
            if value.isdigit() and int(value) < minimum:
                self.warnings.append(f"{file} sets {key} to {value}, and a node that is full of pods may need {minimum}. Raise it there, or delete the line.")
                continue
            if int(now) < minimum:
                self._change(f"set {key} = {minimum} (was {int(now)})", partial(assign, path, str(minimum)))
            if not value.isdigit():
                # The kernel's own default grows with the memory, and may be above the minimum.
                at_boot[key] = str(max(int(now), minimum))
        self.file(MINIMUMS_FILE, pure.sysctl_file(at_boot))

    def swap_off(self) -> None:
        """Have no swap, now and at boot; what comes back at boot goes first, so that an interrupted run leaves nothing behind."""
        fstab = look("/etc/fstab")
        if fstab.content is not None:
            self.file("/etc/fstab", pure.fstab_without_swap(fstab.content), fstab.mode)
        units = [unit for unit in SWAP_UNITS if any(os.path.exists(f"{directory}/{unit}") for directory in UNIT_DIRECTORIES)]
        unmasked = [unit for unit in units if os.path.realpath(f"{UNIT_DIRECTORIES[0]}/{unit}") != "/dev/null"]
        if unmasked:
            self._change(f"mask {', '.join(unmasked)}", lambda: must("systemctl", "mask", *unmasked))
        enabled = pure.enabled_swap_units(UNIT_DIRECTORIES[0])
        if enabled:
            self._change(f"disable {', '.join(enabled)}", lambda: must("systemctl", "disable", "--", *enabled))
        swaps = pure.active_swaps(look("/proc/swaps").content or "")
        if swaps:
            self._change(f"turn off swap on {', '.join(swaps)}", lambda: must("swapoff", "-a"))

    def unmanaged(self, interfaces: list[str]) -> None:
        """Have NetworkManager and systemd-networkd, where there is one, leave these interfaces and the routes of pods alone."""
        if os.path.isdir(NETWORK_MANAGER) and self.file(UNMANAGED_FILE, pure.unmanaged_file(interfaces)):
            self._change("reload NetworkManager", lambda: must("systemctl", "try-reload-or-restart", "NetworkManager.service"))
        if os.path.exists(NETWORKD_STATE):
            # Counts when systemd-networkd starts, as after an update, which is when it would remove them.
            self.file(NETWORKD_SETTINGS, pure.networkd_settings())
            if self.file(NETWORKD_FILE, pure.networkd_file(interfaces)):
                self._change("reload systemd-networkd", lambda: must("networkctl", "reload"))


def must(*argv: str) -> None:
    """Run a command that has to succeed."""
    checked(run, *argv)


def load(name: str) -> None:
    """Load a kernel module, also one that a line such as `install overlay /bin/true` in modprobe.d disables."""
    result = run(["modprobe", name, "--ignore-install"])
    if result.rc:
        raise Refused(
            f"Kernel module {name} cannot be loaded: {result.stderr.strip()}. Install the modules of kernel {os.uname().release}, "
            "or leave it out of the kernel modules where the host has its features already, as in a container."
        )


def assign(path: str, value: str) -> None:
    """Set a kernel parameter."""
    try:
        with open(path, "w", encoding="ascii") as file:
            file.write(value)
    except OSError as error:
        raise Refused(f"{path} does not accept {value!r}: {error.strerror}.") from error
