# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command line of this run, as the options that a further command needs. No value that may be a secret is among them."""

from __future__ import annotations

import json
import os
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.files import read_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import INPUT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import TEXT_LOADER, yaml_excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import DEFINITIONS, SECRETS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

COLLECTION = Path(__file__).resolve().parents[3]
NAMESPACE = "quorum.kubeadm."
ASK_VAULT, ASK_LOGIN, ASK_BECOME = "--ask-vault-pass", "--ask-pass", "--ask-become-pass"
# By their names in Ansible's parsed arguments.
FLAGS = {
    "remote_user": "-u",
    "private_key_file": "--private-key",
    "connection": "-c",
    "timeout": "-T",
    "forks": "-f",
    "become": "--become",
    "become_method": "--become-method",
    "become_user": "--become-user",
    "become_ask_pass": ASK_BECOME,
    "become_password_file": "--become-password-file",
    "ask_pass": ASK_LOGIN,
    "connection_password_file": "--connection-password-file",
    "ask_vault_pass": ASK_VAULT,
    "vault_password_files": "--vault-password-file",
    "vault_ids": "--vault-id",
    **{f"{name}_args": f"--{name.replace('_', '-')}-args" for name in ("ssh_common", "ssh_extra", "scp_extra", "sftp_extra")},
}
# Of this run alone, and so only in the command that repeats it.
OWN_FLAGS = {"subset": "--limit", "check": "--check", "diff": "--diff"}
# What asks for a password that cannot be shown, or that was read from a pipe.
PROMPTS = {
    **dict.fromkeys(("--vault-password-file", "--vault-id"), ASK_VAULT),
    **dict.fromkeys(("--connection-password-file", "ansible_password", "ansible_ssh_pass", "ansible_ssh_password"), ASK_LOGIN),
    **dict.fromkeys(("--become-password-file", "ansible_become_password", "ansible_become_pass", "ansible_sudo_pass"), ASK_BECOME),
}
CONNECTION = re.compile(
    r"ansible_((ssh_)?(host|port|user|timeout|pipelining|private_key_file|host_key_checking|executable)|ssh_(common_|extra_)?args"
    r"|connection|python_interpreter|remote_tmp|become(_user|_method|_exe)?)"
)
WORDS = frozenset({"adopt_to", *(word for row in PROCEDURES.values() for word in row.words)})
# A URL with a login or a query, a command that may have a password, or a key in the place of its file.
CREDENTIALS = re.compile(r"://\S*[@?]|sshpass|AGE-SECRET-KEY|(?i:ProxyCommand|password|token|secret)[= ]")
PIPE = re.compile(r"(^|@)(-$|/dev/(fd/|stdin)|/proc/)")


class Option(NamedTuple):
    """An option of ansible-playbook."""

    name: str
    """As a person would name it: `--limit`, `-e reboot_all`."""
    words: tuple[str, ...]
    """Empty if it cannot be shown."""
    procedure_words: frozenset[str] = frozenset()
    """The playbook variables that it sets."""
    value: str = ""


class Invocation(NamedTuple):
    """How this run was started."""

    playbook: str
    """The name of a playbook of the collection; empty for the user's own."""
    options: Sequence[Option]
    environment: str = ""
    """What has to precede a command, so that it finds the collection."""


def playbook_name(typed: str) -> str:
    """The name of one of the collection's playbooks, by its full name or its path. Empty for others, which are the user's own even in a clone."""
    if typed.startswith(NAMESPACE):
        return typed.removeprefix(NAMESPACE).removesuffix(".yml")
    path = Path(typed).resolve()
    return path.stem if path == COLLECTION / "site.yml" or path.parent == COLLECTION / "playbooks" else ""


def playbook_of(arguments: Mapping[str, Any]) -> str:
    """That name, if a run has only one playbook."""
    playbooks = list(arguments.get("args") or ())
    return playbook_name(str(playbooks[0])) if len(playbooks) == 1 else ""


def _near(path: str) -> str:
    """Ansible has made paths absolute."""
    near = path.removeprefix(os.path.join(os.getcwd(), ""))
    return path if near.startswith(("-", "~")) else near


def _prompt(name: str) -> Option:
    return Option(PROMPTS[name], (PROMPTS[name],))


def _flag(flag: str, value: Any) -> Option:
    if value is True:
        return Option(flag, (flag,))
    if flag in PROMPTS and PIPE.search(value):
        return _prompt(flag)
    if flag.endswith("-args"):
        # Its value begins with a dash.
        return Option(flag, () if CREDENTIALS.search(value) else (f"{flag}={value}",))
    return Option(flag, (flag, _near(str(value))))


def _is_public(name: str, value: Any) -> bool:
    """Only what is known to be no secret. A mapping may have environment variables, a command its password, and a URL a token."""
    is_input = name in DEFINITIONS and name.removeprefix(PREFIX) not in SECRETS and not name.endswith("_url")
    is_known = is_input or CONNECTION.fullmatch(name) or (name in WORDS and not name.endswith("_command"))
    items = value if isinstance(value, list) else [value]
    return bool(is_known) and all(isinstance(item, (str, int, float)) and not CREDENTIALS.search(str(item)) for item in items)


def _variable(name: str, value: Any) -> Option:
    if name in PROMPTS:
        return _prompt(name)
    words: tuple[str, ...] = ()
    if _is_public(name, value):
        # Ansible splits name=value at spaces, and takes every value for a string.
        words = ("-e", f"{name}={value}" if isinstance(value, str) and not re.search(r"""[\s'"\\]""", value) else json.dumps({name: value}))
    return Option(f"-e {name}", words, WORDS & {name}, str(value) if words else "")


def _file(path: str) -> Option:
    if PIPE.search(path) or not os.path.isfile(path):
        return Option("-e @FILE", ())
    try:
        # This loader takes any tag, such as !vault. A file that is encrypted as a whole is one string.
        data = read_file(path)
        content = None if yaml_excess(data) else yaml.load(data, TEXT_LOADER)
    except (OSError, yaml.YAMLError):
        content = None
    return Option(f"-e @{_near(path)}", ("-e", f"@{_near(path)}"), WORDS & set(content if isinstance(content, dict) else ()))


def _extra(text: str) -> list[Option]:
    """What one -e has set, each variable by itself."""
    if text.startswith("@"):
        return [_file(text[1:])]
    try:
        if text.startswith(("{", "[")):
            if not yaml_excess(text, INPUT):
                return [_variable(str(name), value) for name, value in yaml.safe_load(text).items()]
        elif "\\" not in text and "{{" not in text:
            return [_variable(name, value) for name, value in (word.split("=", 1) for word in shlex.split(text))]
    except (AttributeError, ValueError, yaml.YAMLError):
        pass
    # Ansible may read it in another way.
    return [Option("other -e options", ())]


def _options(arguments: Mapping[str, Any], configured: Mapping[str, Any]) -> Iterator[Option]:
    for key, flag in {"inventory": "-i", **FLAGS, **OWN_FLAGS}.items():
        given, usual = (list(value) if isinstance(value, (list, tuple)) else [value] for value in (arguments.get(key), configured.get(key)))
        if given != usual:
            yield from (_flag(flag, value) for value in given if value)
    for text in arguments.get("extra_vars") or ():
        yield from _extra(str(text))


def _environment(found_in: Path, searched: Sequence[str]) -> str:
    """Ansible also finds a collection beside the playbook that is named by its path, which a command with a full name does not have."""
    places = {os.path.realpath(Path(path, below, "quorum/kubeadm")) for path in searched for below in ("ansible_collections", "")}
    is_found = os.path.realpath(found_in / "ansible_collections/quorum/kubeadm") in places
    return "" if is_found else f"ANSIBLE_COLLECTIONS_PATH={shlex.quote(_near(str(found_in)))} "


def invocation(arguments: Mapping[str, Any], configured: Mapping[str, Any], found_in: Path, searched: Sequence[str]) -> Invocation:
    """`arguments`: as Ansible has parsed them. `configured`: those of them that it would have without any option.

    `found_in`: the directory of collections that this one was loaded from. `searched`: those that every run has.
    """
    playbook, options = playbook_of(arguments), list(_options(arguments, configured))
    if playbook == "adopt":
        # Other playbooks take the inventory that it writes.
        written = [_flag("-i", one.value) for one in options if one.name == "-e adopt_to" and one.value]
        options = [*(written[-1:] or [Option("-i", ())]), *(one for one in options if one.name != "-i")]
    # Ansible takes either a prompt or a file.
    prompts = {PROMPTS[one.name] for one in options if one.name.endswith("-password-file")}
    kept = [one for place, one in enumerate(options) if one not in options[place + 1 :] and one.name not in prompts]
    return Invocation(playbook, kept, _environment(found_in, searched))
