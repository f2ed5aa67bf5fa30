"""Run commands on the lab, and measure them."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parent.parent
DEFAULTS = "--extra-vars=@bench/defaults.yml"
PLAYBOOK = ["ansible-playbook", "site.yml", "-i", "inventories/lab", DEFAULTS]
# What the inventory says before and after an upgrade; the same life as in molecule/life.
BEFORE, AFTER = ((f"--extra-vars=@molecule/life/inputs/{age}.yml",) for age in ("built", "upgraded"))
PATH = f"{ROOT / '.venv' / 'bin'}:{os.environ['PATH']}"


class Cost(NamedTuple):
    """Of one run."""

    failed: bool
    seconds: float
    cpu: float
    mebibytes: float
    remote_mebibytes: float
    lines: int


def command(*words: str, log: Path, **environment: str) -> None:
    """Run a command from the root of the checkout, its output into the log; a failure ends the benchmark."""
    with log.open("wb") as output:
        done = subprocess.run(
            words, cwd=ROOT, stdout=output, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL, env={**os.environ, "PATH": PATH, **environment}, check=False
        )
    if done.returncode:
        sys.exit(f"bench: {' '.join(words)} failed; its output is in {log}\n{log.read_text(errors='replace')[-3000:]}")


def fresh_machines(logs: Path, *options: str) -> None:
    command("lab/as_root", ".venv/bin/ansible-playbook", "lab/destroy.yml", log=logs / "destroy.log")
    command("lab/as_root", ".venv/bin/ansible-playbook", "lab/create.yml", *options, log=logs / "create.log")


def memory(pid: int) -> float:
    """MiB of a process and its children; pages that they share count once."""
    try:
        own = next(int(line.split()[1]) for line in Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines() if line.startswith("Pss:"))
        children = [child for task in Path(f"/proc/{pid}/task").iterdir() for child in (task / "children").read_text().split()]
    except (OSError, StopIteration):
        return 0
    return own / 1024 + sum(memory(int(child)) for child in children)


def sampled(words: Sequence[str], log: Path, environment: Mapping[str, str], sshd: int = 0) -> Cost:
    """Run a command, and sample its memory twice a second; also that of a node's sshd, under which the modules run."""
    began, peak, remote = time.monotonic(), 0.0, 0.0
    with log.open("w") as output:
        variables = {**os.environ, "PATH": PATH, **environment}
        process = subprocess.Popen(words, cwd=ROOT, env=variables, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT)
    while not (ended := os.wait4(process.pid, os.WNOHANG))[0]:
        peak, remote = max(peak, memory(process.pid)), max(remote, memory(sshd))
        time.sleep(0.5)
    _pid, status, usage = ended
    return Cost(bool(status), time.monotonic() - began, usage.ru_utime + usage.ru_stime, peak, remote, len(log.read_text().splitlines()))
