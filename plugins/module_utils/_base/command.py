# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run commands in a way that pure code can be tested without them."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
from typing import IO, Callable, Iterator, Mapping, NamedTuple, Optional, Protocol, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused


# The exit status of a command that was ended because it took too long, as timeout(1) has it.
TOO_SLOW = 124
# Seconds for a command without a bound of its own: ctr and crictl wait for ever for a runtime that hangs during an import or a pull.
LONGEST = 3600.0


class Result(NamedTuple):
    """What a command left behind."""

    rc: int
    stdout: str
    stderr: str


class Runner(Protocol):
    """Anything that runs a command: the real one below, or a test's table of answers."""

    def __call__(self, argv: Sequence[str], stdin: Optional[str] = None) -> Result:
        """Run ``argv`` with ``stdin`` on its standard input."""


# sudo's secure_path and an EL login shell differ in these.
SEARCH_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def environment() -> dict[str, str]:
    """Return the environment for commands: English words, every directory where the binaries can be, and no proxy.

    What is asked here is on the host or in its cluster. kubectl and kubeadm would ask a proxy of /etc/environment for it, and kubeadm writes every variable
    of such a name into the static pods as well (GetProxyEnvVars in cmd/kubeadm/app/util/env.go).
    """
    own = os.environ.get("PATH", "")
    direct = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    return {**direct, "LC_ALL": "C", "PATH": f"{own}:{SEARCH_PATH}" if own else SEARCH_PATH}


def run(
    argv: Sequence[str],
    stdin: str | None = None,
    *,
    pass_fds: Sequence[int] = (),
    extra_environment: Mapping[str, str] | None = None,
    timeout: float | None = LONGEST,
) -> Result:
    """Run a command to its end; a command that is missing or too slow is a result too."""
    try:
        # pylint: disable-next=ansible-bad-function  # run_command needs an AnsibleModule
        done = subprocess.run(
            list(argv),
            input=stdin,
            stdin=subprocess.DEVNULL if stdin is None else None,
            capture_output=True,
            check=False,
            encoding="utf-8",
            errors="replace",
            env={**environment(), **(extra_environment or {})},
            pass_fds=tuple(pass_fds),
            timeout=timeout,
        )
    except FileNotFoundError:
        return Result(127, "", f"{argv[0]}: command not found")
    except subprocess.TimeoutExpired:
        return Result(TOO_SLOW, "", f"{argv[0]} did not end within {timeout:g} seconds")
    return Result(done.returncode, done.stdout, done.stderr)


@contextlib.contextmanager
def running(argv: Sequence[str], extra_environment: Mapping[str, str], seconds: float, log: IO[bytes] | None = None) -> Iterator[Callable[[], bool]]:
    """Run a command meanwhile, with its errors in `log`, and yield whether it still runs.

    It ends after so many seconds, or when this process is killed. It is the first that the kernel kills for lack of memory.
    """
    tied = ("setpriv", "--pdeathsig=KILL")
    bounded = [*tied, "timeout", "--signal=KILL", f"{seconds:g}", *tied, "choom", "-n", "1000", "--", *argv]
    nowhere, variables = subprocess.DEVNULL, {**environment(), **extra_environment}
    # pylint: disable-next=ansible-bad-function  # run_command needs an AnsibleModule
    with subprocess.Popen(bounded, stdin=nowhere, stdout=nowhere, stderr=log or nowhere, env=variables, cwd="/", start_new_session=True) as process:
        try:
            yield lambda: process.poll() is None
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)


def checked(runner: Runner, *argv: str) -> str:
    """Return the output of a command that must succeed; raise Refused with its words."""
    done = runner(list(argv))
    if done.rc:
        raise Refused(f"`{' '.join(argv)}` failed: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout
