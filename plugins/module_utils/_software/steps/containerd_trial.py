# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep containerd's configuration during a change, and restore it.

Copies that an interrupted run has left are kept, since they are known to have worked.
"""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import check_steady, run_anew
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kept_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.kept_files import CONTAINERD

UNIT = "containerd.service"
FILES = ("etc/containerd/config.toml", "etc/containerd/proxy.env", f"etc/systemd/system/{UNIT}.d/quorum-kubeadm.conf")


def bring_to(state: str, runner: Runner, root: Path) -> list[str]:
    """Return the restored files. Raises ValueError if containerd does not stay up; the copies then stay."""
    if state == "kept":
        kept_files.keep(FILES, root, CONTAINERD)
        return []
    back = []
    if state == "restored":
        back = kept_files.put_back(root, CONTAINERD)
        runner(["systemctl", "reset-failed", UNIT])
        run_anew(runner, [UNIT])
    check_steady(runner, [UNIT])
    kept_files.forget(root, CONTAINERD)
    return [f"/{path}" for path in back]


def main(module: AnsibleModule) -> None:
    try:
        files = [] if module.check_mode else bring_to(module.params["state"], run, Path("/"))
    except (OSError, ValueError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=bool(files), files=files)


STEP = ModuleStep(main, argument_spec={"state": {"type": "str", "choices": ["kept", "passed", "restored"], "required": True}}, supports_check_mode=True)
