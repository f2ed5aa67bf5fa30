"""Create and remove the lab's virtual machines. Needs root, and `lab/setup --vm`."""

from __future__ import annotations

import argparse
import json
import os
import platform
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from . import inventory, network, sources
from .guests import GUESTS, Guest, Image, has_kvm
from .places import BUNDLE, CACHE, INVENTORY, STATE
from .processes import Daemon, LabError, run

HERE = Path(__file__).parent
FLAVOURS = sorted(file.name for file in (HERE / "flavours").iterdir())
RECORD = STATE / "guests.json"


def say(text: str) -> None:
    print(f"vm: {text}", flush=True)


def build(flavour: str) -> Image:
    directory = CACHE / "vm"
    directory.mkdir(exist_ok=True)
    say(f"preparing the image {flavour}, which takes minutes the first time; the log is {directory / 'image.log'}")
    with (directory / "image.log").open("w") as log:
        if subprocess.run([HERE / "image", CACHE, flavour], stdin=subprocess.DEVNULL, stdout=log, stderr=log, check=False).returncode:
            raise LabError("\n".join(["the image was not made:", *Path(log.name).read_text(errors="replace").splitlines()[-20:]]))
    return Image(directory / flavour / "disk", boot=directory / flavour)


def down() -> None:
    for pid_file in [*STATE.glob("*.pid"), *STATE.glob("*/*.pid")]:
        Daemon(pid_file).stop()
    network.destroy()
    if STATE.exists():
        shutil.rmtree(STATE)


def up(name: str, source: str, guests: Sequence[Guest]) -> None:
    if platform.machine() != "x86_64":
        raise LabError(f"the lab's virtual machines need an x86_64 host, and this one is {platform.machine()}")
    if name not in FLAVOURS and not Path(name).is_file():
        raise LabError(f"{name} is neither a flavour ({', '.join(FLAVOURS)}) nor the path of a cloud image")
    if name in FLAVOURS and source == "upstream":
        raise LabError(f"{name} takes its packages from the lab, so it cannot test upstream's: name the path of a cloud image")
    wanted = {"image": name if name in FLAVOURS else str(Path(name).resolve()), "source": source, "guests": [guest.name for guest in guests]}
    if RECORD.exists() and json.loads(RECORD.read_text()) == wanted and sources.SERVER.pid and all(guest.qemu.pid for guest in guests):
        say("the guests are running already")
        return
    down()
    image = build(name) if name in FLAVOURS else Image(Path(name).resolve())
    STATE.mkdir()
    network.create()
    sources.start_server()
    if not image.boot:
        sources.start_proxy()
    say(f"booting {' and '.join(guest.name for guest in guests)}, {'with KVM' if has_kvm() else 'emulated: this machine has no KVM'}")
    for guest in guests:
        guest.start(image)
    inventory.write(INVENTORY, guests, source, BUNDLE.resolve())
    run("chown", "--recursive", f"--reference={STATE.parent.resolve()}", INVENTORY)
    for guest in guests:
        guest.wait_until_booted()
    if source == "packages":
        sources.make_repositories(guests[0].system())
        sources.make_registry()
    RECORD.write_text(json.dumps(wanted))
    say(f"the inventory is {INVENTORY}")


def parser() -> argparse.ArgumentParser:
    found = argparse.ArgumentParser(prog="lab/vm/machines", description=__doc__)
    commands = found.add_subparsers(dest="command", required=True)
    start = commands.add_parser("up", help="boot guests, unless these are running; others are removed")
    start.add_argument("--image", default="plain", help=f"{', '.join(FLAVOURS)}, or the path of a cloud image")
    start.add_argument("--source", choices=["packages", "bundle", "upstream"], default="packages", help="what the inventory installs from")
    start.add_argument("--guests", nargs="+", choices=list(GUESTS), default=list(GUESTS))
    commands.add_parser("down", help="remove the guests, their disks, their servers and their network")
    key = commands.add_parser("key", help="publish the key of the repositories with another expiry")
    key.add_argument("--days", type=int, required=True, help="from now; negative for a key that has expired")
    ssh = commands.add_parser("ssh", help="log in to a guest, or run a command there")
    ssh.add_argument("guest", choices=list(GUESTS))
    ssh.add_argument("words", nargs=argparse.REMAINDER)
    return found


def main() -> None:
    options = parser().parse_args()
    os.umask(0o022)
    try:
        if options.command == "up":
            up(options.image, options.source, [GUESTS[name] for name in options.guests])
        elif options.command == "down":
            down()
        elif options.command == "key":
            sources.publish_key(options.days)
        else:
            os.execvp("ssh", GUESTS[options.guest].ssh(*options.words))
    except LabError as error:
        sys.exit(f"vm: {error}")


if __name__ == "__main__":
    main()
