# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base of all actions that run modules on a host."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import bytecode_cache
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import has_login, has_token, masked
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import bounded, resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.guards import secrecy
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import texts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import DEFINITIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read

INPUT = "cluster_bytecode_cache"
# Set by the plays that promise to write nothing on hosts.
READ_ONLY = "__hosts_read_only"

# Where the script that Ansible sends calls its main function. The module's arguments follow as one line, so they cannot contain this.
_MAIN = b'\nif __name__ == "__main__":\n    _ansiballz_main(\n'
_CACHE = Path(bytecode_cache.__file__).read_text(encoding="utf-8")
# As in Ansible's main function, nothing is imported from the working directory. A Python that is too old has to get as far as Ansible's message about it.
_PRELUDE = """
import sys
sys.path = [entry for entry in sys.path if entry not in ("", ".")]
if sys.version_info >= (3, 9):
    exec({code!r}, {{}})
"""


def with_bytecode_cache(script: bytes, writes: bool = True) -> bytes:
    """Return a module's script so that it uses the cache; any other input is returned unchanged."""
    return script.replace(_MAIN, _PRELUDE.format(code=f"{_CACHE}\nenable(writes={writes})").encode() + _MAIN, 1)


def require_secrecy() -> None:
    """Playbooks have refused at their start; this is for roles and modules that are used without them."""
    if problems := secrecy.problems():
        raise AnsibleActionFail(str(problems[0]))


@contextmanager
def unlogged(connection: Any) -> Iterator[None]:
    """Keep a connection from showing the output of commands with -vvv. It has its own copy of the action's play context."""
    require_secrecy()
    context: Any = getattr(connection, "_play_context", None)
    if not hasattr(context, "no_log"):
        raise AnsibleActionFail(f"This ansible-core cannot keep secrets out of the connection's output; {secrecy.ADVICE}")
    shown, context.no_log = context.no_log, True
    try:
        yield
    finally:
        context.no_log = shown


def has_logins(value: Any) -> bool:
    """Whether a URL anywhere in a value has a login or a token."""
    return any(has_login(text) or has_token(text) for text in texts(value))


class HostAction(ActionBase):  # type: ignore[misc]  # the base class is untyped
    """Modules that are sent with pipelining use the host's bytecode cache. No module logs or shows the login of a URL that it is given."""

    def _execute_module(self, *arguments: Any, **named: Any) -> Any:
        given = named.get("module_args")
        if has_logins(self._task.args if given is None else given):
            named["task_vars"] = {**(named.get("task_vars") or {}), "ansible_no_target_syslog": True}
            with unlogged(self._connection):
                result = super()._execute_module(*arguments, **named)
            result |= {"invocation": {}} if "invocation" in result else {}
        else:
            result = super()._execute_module(*arguments, **named)
        # Also of a login that a file had before.
        return result | {"diff": masked(result["diff"])} if has_logins(result.get("diff")) else result

    def _low_level_execute_command(self, cmd: str, sudoable: bool = True, in_data: Any = None, **named: Any) -> Any:
        if isinstance(in_data, bytes) and self._uses_cache():
            variables = self._templar.available_variables
            # Under --check, a task that only reads may have `check_mode: false`.
            in_data = with_bytecode_cache(in_data, writes=not (self._task.check_mode or variables.get("ansible_check_mode") or variables.get(READ_ONLY)))
        return super()._low_level_execute_command(cmd, sudoable, in_data, **named)

    def _uses_cache(self) -> bool:
        """Read here because modules run before there is a plan. A value that the plan will refuse counts as off."""
        variables, delegate = self._templar.available_variables, self._task.delegate_to
        hosts = [variables, variables["hostvars"][delegate]] if delegate and delegate in variables["hostvars"] else [variables]
        readings = (read(DEFINITIONS[INPUT], resolved(host, [INPUT], bounded(self._templar))[INPUT]) for host in hosts if INPUT in host)
        return all(is_on and not faults for is_on, faults in readings)
