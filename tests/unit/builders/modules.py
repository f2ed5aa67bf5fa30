# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of modules."""

from __future__ import annotations

import importlib
import json
from collections.abc import Callable
from typing import Any
from unittest import mock

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.testing import patch_module_args

# Otherwise a module's result does not have what it was called with.
SHOWS_ARGUMENTS = {"_ansible_inject_invocation": True}

RunModule = Callable[..., dict[str, Any]]


def masked(printed: str, secrets: set[str]) -> dict[str, Any]:
    """A result as it is shown: the controller hides the values of arguments with no_log."""
    for secret in sorted(filter(None, (str(one).strip() for one in secrets)), key=len, reverse=True):
        printed = printed.replace(json.dumps(secret)[1:-1], "********")
    return {key: value for key, value in json.loads(printed).items() if key != "_ansible_new_secrets"}


@pytest.fixture(name="run_module")
def module_runner(capsys: pytest.CaptureFixture[str]) -> RunModule:
    """Return what runs a module's main() with arguments and returns what it prints. A step is named as `module.step`."""

    def run(name: str, /, check_mode: bool = False, **arguments: Any) -> dict[str, Any]:
        name, _unused, step = name.partition(".")
        module = importlib.import_module(f"ansible_collections.quorum.kubeadm.plugins.modules.{name}")
        if step:
            own = {key: value for key, value in arguments.items() if not key.startswith("_ansible_")}
            arguments = {step: own, **{key: value for key, value in arguments.items() if key not in own}}
        # Once a test has imported the controller's code, Ansible displays a module's warnings instead of returning them.
        ending = mock.patch.object(AnsibleModule, "do_cleanup_files", autospec=True, side_effect=AnsibleModule.do_cleanup_files)
        with mock.patch.object(AnsibleModule, "warn", autospec=True) as warn, ending as ended:
            with patch_module_args({**arguments, **SHOWS_ARGUMENTS, "_ansible_check_mode": check_mode}), pytest.raises(SystemExit):
                module.main()
        printed = masked(capsys.readouterr().out, {secret for call in ended.call_args_list for secret in call.args[0].no_log_values})
        return {**printed, "warnings": [call.args[1] for call in warn.call_args_list]} if warn.called else printed

    return run
