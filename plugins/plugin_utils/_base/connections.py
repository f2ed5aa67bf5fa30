# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a host could not be reached or read, in the words of OpenSSH, sudo and Ansible, and what to do about it."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple


class Reason(NamedTuple):
    """Why a host did not answer, in one line, and what to write or do."""

    wrong: str
    write: str


UNREACHED = "could not be reached or read"
UNKNOWN = "repair the connection, or exclude the host with --limit"
BECOME_TIMEOUT = "waiting for privilege escalation prompt|Timed out waiting for become"
# As sudo says it, if it gets that far.
UNRESOLVED = "sudo: unable to resolve host"
# Resolves the host's own name as sudo does; timeout(1) ends with 124 where that is slow.
RESOLVE_OWN_NAME, TIMED_OUT = 'timeout 3 getent ahosts "$(uname -n)"', 124
# OpenSSH's name for a host behind ProxyJump or ProxyCommand. With ControlPersist, it discards what the bastion's ssh says about the cause.
BEHIND_BASTION = "UNKNOWN port 65535"
THROUGH_BASTION = Reason(
    "no connection through the bastion",
    "connect with `ssh` and the options in ansible_ssh_common_args, which prints the cause. "
    "If hosts fail at random, raise MaxStartups in the bastion's sshd_config, or run with --forks 10",
)
DISK_ERRORS = {"full": "No space left on device", "read-only": "Read-only file system"}
# These errors do not say why a file could not be written.
UNWRITTEN = "Failed to create temporary directory|No usable temporary directory|(?i:failed to transfer file)"
# Each writes nothing, and succeeds if that holds for a directory of Ansible's. Some file systems do not count inodes.
DISK_TESTS = {
    "full": "stat -f -c '%a %d %c' ~ /tmp | grep -Eq '^[0-9]{1,2} | [0-9] [1-9][0-9]*$'",
    "read-only": "{ findmnt -n -o OPTIONS -T ~; findmnt -n -o OPTIONS -T /tmp; } | grep -Eq '^ro(,|$)'",
}
# What is looked for, in this order, and what helps. Of a longer text, the line that has it is shown.
ADVICE = (
    ("REMOTE HOST IDENTIFICATION HAS CHANGED", "if the machine was reinstalled, remove its old key with `ssh-keygen -R` and connect once with `ssh`"),
    ("Host key verification failed|authenticity of host", "connect once with `ssh`, which asks whether to trust the host's key"),
    ("System is booting up", "wait until the machine has booted, and run again"),
    # Of these keys OpenSSH says afterwards that permission was denied.
    ("UNPROTECTED PRIVATE KEY FILE|bad permissions", "run `chmod 600` on that file"),
    ("incorrect passphrase", "add the key to ssh-agent with `ssh-add`"),
    ("o such identity|Load key .*: (No such|invalid format|error in libcrypto)", "write the path of the private key into ansible_ssh_private_key_file"),
    ("Permission denied|Too many authentication failures", "set ansible_user and ansible_ssh_private_key_file to a user and key that work with `ssh`"),
    ("Could not resolve hostname", "write the host's address into ansible_host"),
    ("connection plugin .* was not found", "write ssh into ansible_connection, or leave it out"),
    ("Invalid become method", "write sudo into ansible_become_method, or leave it out"),
    ("Error processing keyword 'port'", "write a whole number into ansible_port"),
    ("sshpass", "install sshpass on the controller, or log in with a key"),
    ("Please login as the user", "write that user into ansible_user, and ansible_become: true"),
    ("account is currently not available", "write a user with a shell into ansible_user"),
    ("assword (change required|has expired)", "log in once with `ssh`, and change the password"),
    ("No space left on device", "free some disk space on the host"),
    ("Read-only file system", "see `dmesg` and `findmnt` on the host, or set ansible_remote_tmp to a directory that the user can write to"),
    ("Failed to create temporary directory", "set ansible_remote_tmp to a directory that the user can write to"),
    ("must have a tty", "remove requiretty from the host's sudoers, or write ansible_pipelining: false"),
    ("not in the sudoers file|not allowed to execute|may not run sudo", "allow the user to run everything with sudo, or write another ansible_user"),
    ("Missing \\w+ password|a password is required", "run with --ask-become-pass, or write ansible_become_password into a vault"),
    # Ansible may not know the prompt of sudo-rs (ansible/ansible#85837); Ubuntu has the classic sudo beside it.
    (
        "privilege escalation prompt|Timed out .* password prompt",
        "allow the user to use sudo without a password (NOPASSWD), or write ansible_become_exe: sudo.ws where Ubuntu has sudo-rs",
    ),
    ("Incorrect \\w+ password|become password prompt", "write the password of the user who logs in: --ask-become-pass, or ansible_become_password"),
    ("(sudo|doas): (command )?not found", "install it on the host, or log in as root and write ansible_become: false"),
    ("become success", "allow the user to use sudo without a password (NOPASSWD)"),
    ("are root's", "write ansible_become: true into the inventory"),
    ("interpreter .* was not found|python\\S*: (command )?not found", "install python3 on the host, or write its path into ansible_python_interpreter"),
    ("requires a minimum of Python|SyntaxError", "install Python 3.9 or later on the host, and write its path into ansible_python_interpreter"),
    ("refused|timed out|No route to host|unreachable", "start the host and its SSH server, correct ansible_host and ansible_port, or exclude it with --limit"),
    ("Connection (closed|reset) by", "see `journalctl --unit ssh --unit sshd` on the host, which says why its SSH server ended the connection"),
)
# What Ansible puts before the words of OpenSSH, and OpenSSH before its own: without the host's address, the same reason is the same text for all hosts.
_PREFIXES = re.compile(
    r"^(Task failed: |Failed to connect to the host via \w+:\s*|Data could not be sent to remote host .*? over ssh: |ssh: |\S+@\S+: |connect to host \S+ )+"
    r"|(?<=Could not resolve hostname) \S+(?=:)"
    # What a login says in the place of a shell; without it, only the directory is known to be missing.
    r"|^Failed to create temporary directory.*exited with result \d+, stdout output: |(?<=^Failed to create temporary directory).*exited with result \d+$"
)


def explain(text: str) -> Reason:
    """The reason out of everything that was said."""
    if UNRESOLVED in text and re.search(BECOME_TIMEOUT, text):
        return Reason("sudo is slow, because the host's own name does not resolve", "add the name that `hostname` prints to /etc/hosts there, or repair DNS")
    lines = [line for line in (_PREFIXES.sub("", line.strip(" @\r")) for line in text.splitlines()) if line]
    for expression, write in ADVICE:
        line = next((line for line in lines if re.search(expression, line)), None)
        if line and BEHIND_BASTION in text and re.search(r"UNKNOWN port|banner exchange|kex_exchange_identification", line):
            return THROUGH_BASTION
        if line:
            # What a module advises for a play is written into an inventory here.
            return Reason(line.partition(": write ")[0].rstrip(".!"), write)
    return Reason(lines[-1].rstrip(".") if lines else "no reason given", UNKNOWN)


def diagnosed(problem: str, exit_status: Callable[[str], int]) -> str:
    """Add the cause where sudo timed out because it waits for DNS, or a disk takes no file. `exit_status` runs a command on the host, without sudo."""
    for state, command in DISK_TESTS.items() if re.search(UNWRITTEN, problem) else ():
        if exit_status(command) == 0:
            return f"{problem}\n/tmp or the user's home directory: {DISK_ERRORS[state]}"
    slow = re.search(BECOME_TIMEOUT, problem) and exit_status(RESOLVE_OWN_NAME) == TIMED_OUT
    return f"{problem}\n{UNRESOLVED}" if slow else problem


def said(result: Mapping[str, Any]) -> str:
    """Everything that the result of a module that failed tells of it."""
    return "\n".join(str(result[name]) for name in ("module_stderr", "msg") if result.get(name))
