# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Internal modules that consist of several steps.

Each step is one option of the module, and its own options are the suboptions. So Ansible validates each step by itself.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible.module_utils.basic import AnsibleModule


class ModuleStep:
    """A step's function, and the arguments that it would give to AnsibleModule."""

    def __init__(self, main: Callable[[AnsibleModule], None], argument_spec: Mapping[str, Any], supports_check_mode: bool, **rules: Any) -> None:
        self.main = main
        self.option = {"type": "dict", "options": argument_spec, **rules}
        self.supports_check_mode = supports_check_mode


def run_step(module_class: type[AnsibleModule], **steps: ModuleStep) -> None:
    """Run the step that the task names, with that step's options as `module.params`.

    The class must be SilentModule if any step gets a secret, because Ansible logs suboptions as one text.
    """
    module = module_class(
        argument_spec={name: step.option for name, step in steps.items()},
        supports_check_mode=all(step.supports_check_mode for step in steps.values()),
    )
    given = [name for name in steps if module.params[name] is not None]
    if len(given) != 1:
        module.fail_json(msg=f"give exactly one of {', '.join(steps)}; a step without options takes {{}}")
    (name,) = given
    module.params = module.params[name]
    steps[name].main(module)
