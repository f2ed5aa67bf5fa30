"""A guest: its disk, QEMU's command line, and SSH to it."""

from __future__ import annotations

import json
import os
import re
from dataclasses import dataclass
from pathlib import Path

from . import network, seed
from .places import GATEWAY, KEYS, PREFIX_LENGTH, STATE
from .processes import Daemon, LabError, run, succeeds, wait_for

SSH_OPTIONS = ("-F", "none", "-i", str(KEYS / "id_ed25519"), "-o", f"UserKnownHostsFile={KEYS / 'known_hosts'}", "-o", "BatchMode=yes")
BOOT_SECONDS = 900
DISK_BYTES = 20 << 30
# QEMU translates code once for each address at which it runs, so with random addresses every start of Python is a first one. Every other clock
# than the TSC is an emulated device, which Go programs would read all the time. On a busy host, the kernel's test of its timer fails.
# With QEMU 7.2, cmpxchg16b can leave invalid flags, at which the kernel panics.
EMULATED_KERNEL = "norandmaps tsc=reliable no_timer_check clearcpuid=cx16 mitigations=off init_on_alloc=0 nowatchdog cryptomgr.notests"
# The image has its caches already, and a guest has no vsock.
SYSTEMD = "systemd.condition_needs_update=0 systemd.ssh_auto=no"
# Guests' clocks run this many times slower than the host's, so that an emulated processor meets Kubernetes' timeouts and has time beside periodic work.
SLOWDOWN = 3
# Not the command faketime, which would stay as QEMU's parent. The dynamic linker expands $LIB.
SLOW_CLOCK = ("env", "LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1", f"FAKETIME=+0 x{1 / SLOWDOWN:.4f}")


def has_kvm() -> bool:
    return os.access("/dev/kvm", os.R_OK | os.W_OK) and bool(re.search(r"\b(vmx|svm)\b", Path("/proc/cpuinfo").read_text()))


@dataclass(frozen=True)
class Image:
    """A cloud image, or with `boot` a disk of lab/vm/image, which has no boot loader."""

    disk: Path
    boot: Path | None = None
    """The directory of the kernel, its initrd and its command line."""


@dataclass(frozen=True)
class Guest:
    name: str
    group: str
    number: int
    emulated_processors: int
    """kubeadm wants two for a control plane. One alone is emulated faster, because it needs no atomic instructions."""

    @property
    def address(self) -> str:
        return f"{GATEWAY.rpartition('.')[0]}.{self.number}"

    @property
    def mac(self) -> str:
        return f"52:54:00:12:41:{self.number:02x}"

    @property
    def directory(self) -> Path:
        return STATE / self.name

    @property
    def qemu(self) -> Daemon:
        return Daemon(self.directory / "qemu.pid")

    def ssh(self, *words: str) -> list[str]:
        return ["ssh", *SSH_OPTIONS, "-o", "ConnectTimeout=20", f"deploy@{self.address}", *words]

    def command_line(self, image: Image, tap: str, kvm: bool) -> list[str]:
        # Nehalem is the least that EL 9 runs on; the vector instructions of later models are emulated slowly.
        processor = "-accel kvm -cpu host -smp 2" if kvm else f"-accel tcg,thread=multi,tb-size=1024 -cpu Nehalem -smp {self.emulated_processors}"
        words = ["qemu-system-x86_64", "-name", self.name, *processor.split(), "-m", "4096", "-nodefaults", "-display", "none"]
        # The kubelet requires a product UUID that differs between nodes; the serial number keeps cloud-init from looking for a metadata service.
        words += ["-uuid", f"00000000-0000-4000-8000-{self.mac.replace(':', '')}", "-smbios", "type=1,serial=ds=nocloud"]
        words += ["-serial", f"file:{self.directory / 'console.log'}", "-device", "virtio-rng-pci"]
        words += ["-drive", f"file={self.directory / 'disk.qcow2'},format=qcow2,if=virtio,cache=unsafe"]
        words += ["-drive", f"file={self.directory / 'seed.iso'},format=raw,if=virtio,readonly=on"]
        words += ["-netdev", f"tap,id=lab,ifname={tap},script=no,downscript=no", "-device", f"virtio-net-pci,netdev=lab,mac={self.mac},romfile="]
        if not image.boot:
            # Some boot loaders do not start without a display adapter.
            return [*words, "-device", "VGA"]
        identity = f"lab.name={self.name} lab.address={self.address}/{PREFIX_LENGTH} lab.gateway={GATEWAY}"
        parameters = [(image.boot / "cmdline").read_text().strip(), identity, SYSTEMD, *([] if kvm else [EMULATED_KERNEL])]
        return [*words, "-kernel", str(image.boot / "kernel"), "-initrd", str(image.boot / "initrd"), "-append", " ".join(parameters)]

    def start(self, image: Image) -> None:
        """On a new disk, of which the image is the unchanged base."""
        self.directory.mkdir()
        base = json.loads(run("qemu-img", "info", "--output=json", image.disk))
        size = str(max(DISK_BYTES, base["virtual-size"]))
        run("qemu-img", "create", "-f", "qcow2", "-b", image.disk, "-F", base["format"], self.directory / "disk.qcow2", size)
        seed.write(self.directory / "seed.iso", self.name, self.address, self.mac, proxied=not image.boot)
        kvm = has_kvm()
        self.qemu.start(*(() if kvm else SLOW_CLOCK), *self.command_line(image, network.add_tap(self.name), kvm))

    def wait_until_booted(self) -> None:
        def answers() -> bool:
            self.qemu.require_running()
            return succeeds(*self.ssh("sudo", "true"), seconds=120)

        wait_for(f"SSH on {self.name}; its console is in {self.directory / 'console.log'}", answers, BOOT_SECONDS, pause=3)
        # Includes cloud-init. A unit that has failed is the image's own affair.
        state = run(*self.ssh("sudo systemctl is-system-running --wait || true"), seconds=BOOT_SECONDS).strip()
        if state not in ("running", "degraded"):
            raise LabError(f"{self.name} is {state or 'in no known state'}; its console is in {self.directory / 'console.log'}")

    def system(self) -> list[str]:
        """ID, VERSION_ID and, on Debian and Ubuntu, VERSION_CODENAME."""
        return run(*self.ssh(". /etc/os-release; echo $ID $VERSION_ID $VERSION_CODENAME")).split()


GUESTS = {guest.name: guest for guest in (Guest("cp1", "control_planes", 11, emulated_processors=2), Guest("w1", "workers", 21, emulated_processors=1))}
