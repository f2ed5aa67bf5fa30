# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a Kubernetes node wants of its kernel, and how the files that keep it so look."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_interfaces import is_pod_interface

MANAGED = "Managed by quorum.kubeadm: changes are lost at its next run."
HEADER = f"# {MANAGED}\n"
# linux/ipv6_route.h
RTF_ADDRCONF = 0x40000


def module_key(name: str) -> str:
    """Return a kernel module's name as the kernel spells it."""
    return name.replace("-", "_")


def builtin_modules(text: str) -> set[str]:
    """Return the modules that modules.builtin lists, as the kernel spells them."""
    return {module_key(match) for match in re.findall(r"([^/\n]+)\.ko", text)}


def unloaded_modules(names: Iterable[str], builtin: str, exists: Callable[[str], bool]) -> list[str]:
    """Return the modules that are neither loaded nor, according to the text of modules.builtin, a part of the kernel."""
    built_in = builtin_modules(builtin)
    return [name for name in names if module_key(name) not in built_in and not exists(f"/sys/module/{module_key(name)}")]


def boot_unit(modules: Sequence[str], sysctl_file_path: str) -> str:
    """Return the unit that has the last word at boot.

    systemd-modules-load skips a module that modprobe.d blacklists or disables, and ufw and TuneD may apply /etc/sysctl.conf after all of sysctl.d.
    """
    load = f"ExecStart=-/sbin/modprobe --all --ignore-install {' '.join(modules)}\n" if modules else ""
    return (
        f"{HEADER}[Unit]\nDescription=Kernel modules and parameters for Kubernetes\n"
        "After=systemd-modules-load.service systemd-sysctl.service ufw.service tuned.service\nBefore=containerd.service kubelet.service\n\n"
        f"[Service]\nType=oneshot\n{load}ExecStart=-/lib/systemd/systemd-sysctl {sysctl_file_path}\n\n"
        "[Install]\nWantedBy=multi-user.target\n"
    )


def modules_file(modules: Iterable[str]) -> str:
    """Return what systemd-modules-load reads."""
    return HEADER + "".join(f"{module}\n" for module in modules)


def sysctl_path(key: str) -> str:
    """Return the file of a kernel parameter; as in sysctl(8), the first separator decides which of `.` and `/` it is."""
    first = re.search(r"[./]", key)
    if first and first[0] == ".":
        key = key.translate(str.maketrans("./", "/."))
    return f"/proc/sys/{key}"


def absent_sysctls(keys: Iterable[str], root: Path) -> list[str]:
    """Return the kernel parameters that a host cannot have.

    Those of modules that are not loaded yet are none of them: a module brings a directory of its own, but for netfilter's, which share one.
    """
    paths = {key: root / sysctl_path(key).lstrip("/") for key in keys if "*" not in key}
    return [key for key, path in paths.items() if not path.exists() and path.parent.is_dir() and path.parent.name not in ("netfilter", "bridge")]


def same_value(left: str, right: str) -> bool:
    """Compare kernel parameters, which separate several values by any white space."""
    return left.split() == right.split()


def sysctl_file(settings: Mapping[str, str]) -> str:
    """Return what systemd-sysctl reads."""
    return HEADER + "".join(f"{key} = {value}\n" for key, value in settings.items())


def advertised_interfaces(ipv6_routes: str) -> list[str]:
    """Return the interfaces on which the kernel has learned a route from a router advertisement, from /proc/net/ipv6_route."""
    rows = [line.split() for line in ipv6_routes.splitlines()]
    return sorted({row[-1] for row in rows if int(row[-2], 16) & RTF_ADDRCONF})


def keeping_advertisements(settings: Mapping[str, str], written: str, root: Path) -> dict[str, str]:
    """Return the settings, preceded by those without which IPv6 forwarding would delete the default route of a router advertisement.

    `written` is the file of the last run: an interface stays in it while its router is away.
    NetworkManager and systemd-networkd process advertisements themselves, so their routes do not count, and are not at risk.
    """
    wanted = {sysctl_path(key): value for key, value in settings.items()}
    routes = root / "proc/net/ipv6_route"
    if wanted.get(sysctl_path("net.ipv6.conf.all.forwarding")) != "1" or not routes.exists():
        return dict(settings)
    interfaces = {*advertised_interfaces(routes.read_text(encoding="utf-8")), *re.findall(r"^net/ipv6/conf/(.+)/accept_ra = 2$", written, re.MULTILINE)}
    # With slashes, since the name of a VLAN has a dot.
    keys = [f"net/ipv6/conf/{name}/accept_ra" for name in sorted(interfaces) if not is_pod_interface(name)]
    added = {key: "2" for key in keys if sysctl_path(key) not in wanted and (root / "proc/sys" / key).exists()}
    own = {key: value for key, value in settings.items() if key.endswith("accept_ra")}
    return {**added, **own, **settings}


def sysctls_in(text: str) -> dict[str, str]:
    """Return the parameters of a file in the format of sysctl.d(5)."""
    return {key: value.strip() for key, value in re.findall(r"^[ \t]*-?([^#;\s=]+)[ \t]*=(.*)$", text, re.MULTILINE)}


def contradictions(settings: Mapping[str, str], text: str) -> dict[str, str]:
    """Return the parameters of a file that give one of the settings another value."""
    wanted = {sysctl_path(key): value for key, value in settings.items()}
    # Two names of one parameter.
    if forwarding := wanted.get(sysctl_path("net.ipv4.ip_forward")):
        wanted.setdefault(sysctl_path("net.ipv4.conf.all.forwarding"), forwarding)
    return {key: value for key, value in sysctls_in(text).items() if not same_value(value, wanted.get(sysctl_path(key), value))}


def configured_sysctls(directories: Sequence[str], ignored: Iterable[str]) -> dict[str, tuple[str, str]]:
    """Return the value that each parameter gets at boot and the file that sets it, by the parameter's path.

    As in sysctl.d(5), a file hides those of its name in later directories, and the last one by name wins.
    """
    files = {file.name: file for directory in reversed(directories) for file in Path(directory).glob("*.conf")}
    configured = {}
    for name in sorted(set(files) - {Path(path).name for path in ignored}):
        text = files[name].read_text(encoding="utf-8", errors="replace") if files[name].is_file() else ""
        for key, value in sysctls_in(text).items():
            configured[sysctl_path(key)] = (value, str(files[name]))
    return configured


def enabled_swap_units(directory: str) -> list[str]:
    """Return the swap units that start at boot even though swap.target is masked."""
    links = [link for kind in ("wants", "requires") for link in Path(directory).glob(f"*.{kind}/*.swap")]
    return sorted({link.name for link in links if link.parent.stem != "swap.target"})


def unmanaged_file(interfaces: Iterable[str]) -> str:
    """Return the NetworkManager configuration that makes it leave interfaces alone."""
    patterns = ";".join(f"interface-name:{interface}" for interface in interfaces)
    return f"{HEADER}[keyfile]\nunmanaged-devices+={patterns}\n"


def networkd_file(interfaces: Iterable[str]) -> str:
    """Return the systemd.network(5) file that makes systemd-networkd leave interfaces alone; of several files that match one, the first by name counts."""
    return f"{HEADER}[Match]\nName={' '.join(interfaces)}\n\n[Link]\nUnmanaged=yes\n"


def networkd_settings() -> str:
    """Return what has systemd-networkd keep the routes and rules of pod networks on the interfaces that it manages (networkd.conf(5))."""
    return f"{HEADER}[Network]\nManageForeignRoutes=no\nManageForeignRoutingPolicyRules=no\n"


def fstab_without_swap(text: str) -> str:
    """Comment the swap areas out, and nothing else."""

    def without(line: str) -> str:
        fields = line.split()
        return f"#{line}" if len(fields) >= 3 and not fields[0].startswith("#") and fields[2] == "swap" else line

    return "".join(without(line) for line in text.splitlines(keepends=True))


def active_swaps(text: str) -> Sequence[str]:
    """Return the swap areas in use, from /proc/swaps."""
    return [line.split()[0] for line in text.splitlines()[1:] if line.strip()]
