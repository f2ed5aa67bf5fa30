# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is changed on a host, in which order, and what is only said in check mode."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import node_settings as pure
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import text_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file import Entry
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import settings_change as node_settings
from ansible_collections.quorum.kubeadm.plugins.modules.node_settings import Settings

FSTAB = "UUID=0d1e / ext4 defaults 0 1\n/swap.img none swap sw 0 0\n"
SWAPS = "Filename Type Size Used Priority\n/swap.img file 2097148 0 -2\n"


class Host:
    """A host below a directory: its files, and the commands that were run on it."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.commands: list[str] = []
        self.failing: dict[str, str] = {}

    def path(self, path: str) -> Path:
        return self.root / path.lstrip("/")

    def have(self, path: str, text: str = "") -> None:
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.path(path).write_text(text)

    def read(self, path: str) -> str:
        return self.path(path).read_text()

    def run(self, argv: Sequence[str]) -> Result:
        self.commands.append(" ".join(argv))
        if argv[0] == "modprobe" and argv[0] not in self.failing:
            self.have(f"/sys/module/{pure.module_key(argv[1])}/refcnt")
            if argv[1] == "br_netfilter":
                self.have("/proc/sys/net/bridge/bridge-nf-call-iptables", "0\n")
        if argv[:2] == ["systemctl", "mask"] or argv[:2] == ("systemctl", "mask"):
            for unit in argv[2:]:
                self.path(f"/etc/systemd/system/{unit}").symlink_to("/dev/null")
        if argv[0] == "swapoff":
            self.have("/proc/swaps", SWAPS.splitlines(keepends=True)[0])
        return Result(1, "", self.failing[argv[0]]) if argv[0] in self.failing else Result(0, "", "")


@pytest.fixture(name="host")
def make_host(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Host:
    """Return a host with swap on, forwarding off, and no kernel module loaded."""
    host = Host(tmp_path)
    for directory in ("/etc/modules-load.d", "/etc/sysctl.d", "/etc/systemd/system"):
        host.path(directory).mkdir(parents=True)
    host.have("/etc/fstab", FSTAB)
    host.have("/etc/hosts", "127.0.0.1 localhost\n")
    host.have("/proc/swaps", SWAPS)
    host.have("/proc/sys/net/ipv4/ip_forward", "0\n")
    host.have("/usr/lib/systemd/system/swap.target")
    host.have(f"/lib/modules/{os.uname().release}/modules.builtin", "kernel/fs/overlayfs/overlay.ko\n")
    exists = os.path.exists
    monkeypatch.setattr(os, "fchown", lambda *_: None)
    monkeypatch.setattr(os.path, "exists", lambda path: exists(str(path) if str(path).startswith(str(tmp_path)) else host.path(str(path))))
    for name in ("HOSTS_FILE", "MODULES_FILE", "SYSCTL_FILE", "NETWORK_MANAGER", "UNMANAGED_FILE", "NETWORKD_STATE", "NETWORKD_FILE", "NETWORKD_SETTINGS"):
        monkeypatch.setattr(node_settings, name, str(host.path(getattr(node_settings, name))))
    for name in ("LAST_SYSCTL_FILE", "SYSCTL_CONF"):
        monkeypatch.setattr(node_settings, name, str(host.path(getattr(node_settings, name))))
    monkeypatch.setattr(node_settings, "UNIT_DIRECTORIES", tuple(str(host.path(directory)) for directory in node_settings.UNIT_DIRECTORIES))
    monkeypatch.setattr(node_settings, "SYSCTL_DIRECTORIES", tuple(str(host.path(directory)) for directory in node_settings.SYSCTL_DIRECTORIES))
    monkeypatch.setattr(pure, "sysctl_path", lambda key: str(host.path("/proc/sys/" + key.replace(".", "/"))))
    monkeypatch.setattr(node_settings, "run", host.run)

    def look(path: str) -> text_files.FileState:
        found = text_files.look(path if path.startswith(str(tmp_path)) else str(host.path(path)))
        return found._replace(owned_by_root=found.content is not None)

    def write(file: text_files.TextFile) -> None:
        text_files.write(file if file.path.startswith(str(tmp_path)) else file._replace(path=str(host.path(file.path))))

    monkeypatch.setattr(node_settings, "look", look)
    monkeypatch.setattr(node_settings, "write", write)
    return host


def settle(check_mode: bool = False, modules: Sequence[str] = ("overlay", "br_netfilter")) -> Settings:
    settings = Settings(check_mode)
    settings.hosts([Entry("cp1", "192.0.2.11")])
    settings.modules(list(modules))
    settings.sysctls({"net.ipv4.ip_forward": "1", "net.bridge.bridge-nf-call-iptables": "1"})
    settings.swap_off()
    settings.unmanaged(["cali*"])
    return settings


def test_first_and_second_run(host: Host) -> None:
    host.path("/etc/NetworkManager/conf.d").mkdir(parents=True)
    first = settle()
    assert host.commands == [
        "modprobe br_netfilter --ignore-install",
        "systemctl mask swap.target",
        "swapoff -a",
        "systemctl try-reload-or-restart NetworkManager.service",
    ]
    assert "set net.ipv4.ip_forward = 1 (was 0)" in first.changes
    assert host.read("/proc/sys/net/ipv4/ip_forward") == "1"
    assert host.read("/proc/sys/net/bridge/bridge-nf-call-iptables") == "1"
    assert host.read("/etc/fstab") == FSTAB.replace("/swap.img", "#/swap.img")
    assert "net.ipv4.ip_forward = 1\n" in host.read(node_settings.SYSCTL_FILE.removeprefix(str(host.root)))
    assert host.read("/etc/hosts") == "127.0.0.1 localhost\n192.0.2.11 cp1 # quorum.kubeadm nodes\n"
    assert len(first.diff) == 5

    host.commands.clear()
    assert (settle().changes, host.commands) == ([], [])


def test_check_mode_says_the_same_and_changes_nothing(host: Host) -> None:
    said = settle(check_mode=True).changes
    assert not host.commands
    assert host.read("/etc/fstab") == FSTAB
    assert host.read("/etc/hosts") == "127.0.0.1 localhost\n"
    assert host.read("/proc/sys/net/ipv4/ip_forward") == "0\n"
    assert [change.replace("was absent", "was 0") for change in said] == settle().changes


def test_drift_of_the_running_kernel(host: Host) -> None:
    settle()
    host.have("/proc/sys/net/ipv4/ip_forward", "0\n")
    assert settle().changes == ["set net.ipv4.ip_forward = 1 (was 0)"]


def test_a_name_that_another_line_has(host: Host) -> None:
    host.have("/etc/hosts", "127.0.1.1 cp1 mine\n")
    assert f"write {node_settings.HOSTS_FILE}" in settle().changes
    assert host.read("/etc/hosts") == "127.0.1.1 mine\n192.0.2.11 cp1 # quorum.kubeadm nodes\n"


def test_systemd_networkd(host: Host) -> None:
    host.have("/run/systemd/netif/state", "OPER_STATE=routable\n")
    assert "reload systemd-networkd" in settle().changes and host.commands[-1] == "networkctl reload"
    assert "\n[Match]\nName=cali*\n\n[Link]\nUnmanaged=yes\n" in host.read("/etc/systemd/network/05-quorum-kubeadm.network")
    assert "ManageForeignRoutes=no\n" in host.read("/etc/systemd/networkd.conf.d/90-quorum-kubeadm.conf")
    assert settle().changes == []


def test_no_network_manager(host: Host) -> None:
    settle()
    assert not host.path("/etc/NetworkManager").exists()


def test_refused_module(host: Host) -> None:
    host.failing["modprobe"] = "modprobe: FATAL: Module br_netfilter not found"
    with pytest.raises(Refused, match="Kernel module br_netfilter cannot be loaded: modprobe: FATAL.*leave it out"):
        settle()
    assert not os.listdir(host.path("/etc/modules-load.d"))


@pytest.mark.usefixtures("host")
def test_parameter_that_the_kernel_does_not_have() -> None:
    with pytest.raises(Refused, match="The kernel has no parameter net.bridge.bridge-nf-call-iptables"):
        settle(modules=["overlay"])


def test_swap_that_does_not_go(host: Host) -> None:
    host.failing["swapoff"] = "swapoff: /swap.img: swapoff failed: Cannot allocate memory"
    with pytest.raises(Refused, match="`swapoff -a` failed: swapoff: /swap.img"):
        settle()


def test_a_swap_unit_that_another_target_wants_is_disabled(host: Host) -> None:
    host.have("/etc/systemd/system/multi-user.target.wants/swapfile.swap")
    host.have("/etc/systemd/system/swap.target.wants/dev-sdb.swap")
    settle()
    assert "systemctl disable -- swapfile.swap" in host.commands


LIMIT, LIMIT_PATH = "fs.inotify.max_user_watches", "/proc/sys/fs/inotify/max_user_watches"


def raise_limit(exact: Sequence[str] = (), check_mode: bool = False) -> Settings:
    settings = Settings(check_mode)
    settings.minimums({LIMIT: 500}, exact)
    return settings


def after_boot() -> str:
    return pure.configured_sysctls(node_settings.SYSCTL_DIRECTORIES, ())[pure.sysctl_path(LIMIT)][0]


@pytest.mark.parametrize(
    ("running", "files", "now", "at_boot"),
    [
        (128, {}, "500", "500"),
        (900, {}, "900", "900"),
        (900, {"/etc/sysctl.d/00-a.conf": f"{LIMIT} = 900"}, "900", "900"),
        (128, {"/usr/lib/sysctl.d/50-a.conf": "-fs/inotify/max_user_watches=900"}, "500", "900"),
        (128, {"/etc/sysctl.d/50-a.conf": f"# {LIMIT} = 9", "/usr/lib/sysctl.d/50-a.conf": f"{LIMIT} = 9"}, "500", "500"),
    ],
)
def test_a_limit_is_raised_and_never_lowered(host: Host, running: int, files: dict[str, str], now: str, at_boot: str) -> None:
    for path, text in {LIMIT_PATH: str(running), **files}.items():
        host.have(path, text)
    assert raise_limit(check_mode=True).changes == raise_limit().changes != []
    assert (host.read(LIMIT_PATH), after_boot()) == (now, at_boot)
    host.have(LIMIT_PATH, at_boot)
    assert raise_limit().changes == []


def test_a_file_that_is_added_later_wins_at_boot(host: Host) -> None:
    host.have(LIMIT_PATH, "128")
    raise_limit()
    host.have("/etc/sysctl.d/00-local.conf", f"{LIMIT} = 900")
    assert after_boot() == "900"


def test_a_lower_limit_in_another_file_stays_with_a_warning(host: Host) -> None:
    host.have(LIMIT_PATH, "200")
    host.have("/etc/sysctl.d/50-a.conf", f"{LIMIT} = 200")
    (warning,) = raise_limit().warnings
    assert f"50-a.conf sets {LIMIT} to 200" in warning and host.read(LIMIT_PATH) == after_boot() == "200"


def test_an_exact_value_and_a_container_get_no_minimum(host: Host) -> None:
    host.have(LIMIT_PATH, "128")
    raise_limit(exact=[LIMIT])
    assert LIMIT not in host.read(node_settings.MINIMUMS_FILE)
    host.have("/run/systemd/container", "docker")
    assert raise_limit().changes == [] and host.read(LIMIT_PATH) == "128"


FORWARD = "net.ipv4.ip_forward"


def prepare(check_mode: bool = False) -> Settings:
    settings = Settings(check_mode)
    settings.apply({"kernel_modules": ["br_netfilter"], "sysctls": {FORWARD: 1}, "minimum_sysctls": {}, "swap": "keep", "unmanaged_interfaces": []})
    return settings


@pytest.mark.parametrize("name", ["hardening.conf", "99-zzz.conf", "zz_cis.conf", "99-sysctl.conf"])
def test_the_node_forwards_after_a_boot_whatever_file_is_added(host: Host, name: str) -> None:
    prepare()
    host.have(f"/etc/sysctl.d/{name}", f"{FORWARD} = 0\n")
    assert pure.configured_sysctls(node_settings.SYSCTL_DIRECTORIES, ())[pure.sysctl_path(FORWARD)][0] == "1"
    assert (prepare().changes, host.read(f"/etc/sysctl.d/{name}")) == ([], f"{FORWARD} = 0\n")


@pytest.mark.parametrize(
    ("path", "line", "warns"),
    [
        ("/etc/sysctl.d/hardening.conf", f"{FORWARD}=0", True),
        ("/etc/sysctl.conf", "net/ipv4/conf/all/forwarding = 0", True),
        ("/etc/sysctl.conf", f"{FORWARD} = 1\nvm.swappiness = 0\n#{FORWARD} = 0", False),
        ("/etc/sysctl.d/60-cloud-defaults.conf", f"{FORWARD} = 0", False),
    ],
)
def test_a_file_that_contradicts_is_named(host: Host, path: str, line: str, warns: bool) -> None:
    host.have(path, line)
    assert [path in warning for warning in prepare().warnings] == [True] * warns


def test_a_unit_loads_blacklisted_modules_and_has_the_last_word(host: Host) -> None:
    said = prepare(check_mode=True).changes
    assert not list(host.path("/etc/systemd/system").iterdir()) and said == prepare().changes
    lines = host.read(f"/etc/systemd/system/multi-user.target.wants/{node_settings.BOOT_UNIT}").splitlines()
    assert [line for line in lines if line.startswith(("Exec", "Before"))] == [
        "Before=containerd.service kubelet.service",
        "ExecStart=-/sbin/modprobe --all --ignore-install br_netfilter",
        f"ExecStart=-/lib/systemd/systemd-sysctl {node_settings.SYSCTL_FILE}",
    ]
