# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out whether this ansible-core hides what secret_modules.py asks it to hide.

Ansible would ignore those requests without an error, and a task cannot see the output of its own run. So a second Ansible runs one task with a made-up secret.
"""

from __future__ import annotations

import fcntl
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from ansible import constants
from ansible.release import __version__
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem

TESTED = "2.22"
ADVICE = f"update quorum.kubeadm, or install the version that it is tested with: pip install 'ansible-core~={TESTED}.0'"
TIMEOUT = 300
_SECRETS = {"secret-of-a-command": "the output of commands", "secret-of-a-result": "the results of tasks"}
_ACTION = """
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        self._connection._play_context.no_log = True
        printed = self._low_level_execute_command("true", sudoable=False, in_data=b"secret-of-a-command")["stdout"]
        return {"failed": "secret-of-a-command" not in printed, "value": "secret-of-a-result", "_ansible_no_log": True}
"""


def _trial(directory: Path) -> str:
    """Return what is wrong, or nothing. The user's settings are left out: they would reach the real inventory, log and callbacks."""
    (directory / "secrecy_trial.py").write_text(_ACTION, encoding="utf-8")
    (directory / "ansible.cfg").touch()
    # sh takes the place of ssh, so nothing is connected to. It fails, because only then does Ansible show any output.
    echo = "-c 'read line; echo $line; echo $line >&2; exit 1'"
    settings = {"CONFIG": "ansible.cfg", "HOME": directory, "ACTION_PLUGINS": ".", "SSH_EXECUTABLE": "/bin/sh", "SSH_ARGS": echo}
    environment = {name: value for name, value in os.environ.items() if not name.lstrip("_").startswith("ANSIBLE_")}
    environment |= {f"ANSIBLE_{name}": str(value) for name, value in settings.items()}
    environment["PYTHONPATH"] = os.pathsep.join(map(os.path.abspath, sys.path))
    command = [sys.executable, "-m", "ansible.cli.adhoc", "all", "-i", "trial.invalid,", "-m", "secrecy_trial", "-vvvvvv"]
    try:
        done = subprocess.run(command, cwd=directory, env=environment, stdin=subprocess.DEVNULL, capture_output=True, timeout=TIMEOUT, check=False)
    except (OSError, subprocess.TimeoutExpired) as error:
        return f"could not be tested for whether it hides secrets ({error})"
    output = (done.stdout + done.stderr).decode(errors="replace")
    if done.returncode:
        cause = next((line.removeprefix("[ERROR]: ") for line in output.splitlines() if line.startswith("[ERROR]: ")), f"exit status {done.returncode}")
        return f"fails the test of whether it hides secrets ({cause})"
    shown = [place for secret, place in _SECRETS.items() if secret in output]
    return f"would print secrets in {' and '.join(shown)}" if shown else ""


def _minor(version: str) -> list[int]:
    return [int(number) for number in version.split(".")[:2]]


def problems() -> list[Problem]:
    """The trial takes a second, once in a run. A run without -v on a tested version does without it."""
    if not (Display().verbosity or constants.LOG_VERBOSITY or _minor(__version__) > _minor(TESTED)):
        return []
    # All processes of a run share this directory, and Ansible deletes it at the end.
    with open(Path(constants.DEFAULT_LOCAL_TMP, "quorum-secrecy"), "a+", encoding="utf-8") as verdict:
        fcntl.flock(verdict, fcntl.LOCK_EX)
        verdict.seek(0)
        if not (line := verdict.read()):
            with tempfile.TemporaryDirectory() as directory:
                verdict.write(line := _trial(Path(directory)) + "\n")
    return [Problem(f"ansible-core {__version__}", line.strip(), ADVICE)] if line.strip() else []
