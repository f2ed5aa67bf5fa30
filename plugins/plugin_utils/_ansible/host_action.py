# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base of all actions that run modules on a host."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import bytecode_cache

# Where the script that Ansible sends calls its main function. The module's arguments follow as one line, so they cannot contain this.
_MAIN = b'\nif __name__ == "__main__":\n    _ansiballz_main(\n'
_CACHE = Path(bytecode_cache.__file__).read_text(encoding="utf-8") + "\nenable()"
# As in Ansible's main function, nothing is imported from the working directory. A Python that is too old has to get as far as Ansible's message about it.
_PRELUDE = f"""
import sys
sys.path = [entry for entry in sys.path if entry not in ("", ".")]
if sys.version_info >= (3, 9):
    exec({_CACHE!r}, {{}})
""".encode()


def with_bytecode_cache(script: bytes) -> bytes:
    """Return a module's script so that it uses the cache; any other input is returned unchanged."""
    return script.replace(_MAIN, _PRELUDE + _MAIN, 1)


class HostAction(ActionBase):  # type: ignore[misc]  # the base class is untyped
    """Modules that are sent with pipelining use the host's bytecode cache."""

    def _low_level_execute_command(self, cmd: str, sudoable: bool = True, in_data: Any = None, **named: Any) -> Any:
        script = with_bytecode_cache(in_data) if isinstance(in_data, bytes) else in_data
        return super()._low_level_execute_command(cmd, sudoable, script, **named)
