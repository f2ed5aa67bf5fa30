# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Configuration files that modules are given."""

from __future__ import annotations

from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import without_secrets

OPTIONS: dict[str, Any] = {
    "path": {"type": "path", "required": True},
    "content": {"type": "str"},
    "secret_content": {"type": "str", "no_log": True},
    "mode": {"type": "raw", "default": "0644"},
    "hidden": {"type": "str"},
}
# What else a module's specification says of a list of such files.
RULES: dict[str, Any] = {"required_one_of": [("content", "secret_content")], "required_by": {"secret_content": "hidden"}}


def content_of(file: Mapping[str, Any]) -> str:
    """Return what a file is to contain."""
    content: str = file["content"] if file["secret_content"] is None else file["secret_content"]
    return content


def mode_of(file: Mapping[str, Any]) -> int:
    """Return the permissions of a file; YAML makes a number of them where they are written without quotes."""
    mode: str | int = file["mode"]
    return mode if isinstance(mode, int) else int(mode, 8)


class SilentModule(AnsibleModule):  # type: ignore[misc]  # the base class is untyped
    """A module that gets secrets inside of a list, or kubeadm's documents, in which values can be secrets.

    AnsibleModule writes both into the system's log in Python's notation, and takes a secret out of it only where an option is known to be one, and where that
    leaves the text as it is: none with several lines.
    """

    def _log_invocation(self) -> None:
        self.log("Invoked; what it was given is not logged")

    def _return_formatted(self, kwargs: dict[str, Any]) -> None:
        """Leave the secrets of kubeadm's documents out of what Ansible shows with -vvv and --diff."""
        shown = {"invocation": {"module_args": self.params}, **{name: kwargs[name] for name in ("invocation", "diff") if name in kwargs}}
        super()._return_formatted({**kwargs, **without_secrets(shown)})


class HiddenArgumentsModule(SilentModule):
    """Keeps all arguments out of the result as well, for an option that cannot have no_log.

    ansible-core 2.22 sends such a value back, keeps it in the controller's memory, and masks it in all later output.
    """

    def exit_json(self, **result: Any) -> None:
        super().exit_json(invocation={}, **result)

    def fail_json(self, msg: str, **result: Any) -> None:
        super().fail_json(msg=msg, invocation={}, **result)
