# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set flags in an API server's manifest, and measure its restart.

Changes only the lines of these flags, so that edits by hand stay. The old manifest is copied to `/var/lib/quorum.kubeadm/backups`.
If the API server does not start, the old manifest is restored.
An API server without `--shutdown-watch-termination-grace-period` is killed three seconds after it has closed its port. It would otherwise wait for its watches
until the kubelet kills it after 30 seconds.
Move traffic away from the node first.
"""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Failed, Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.api_server import restart_with, with_flags
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import keep_copy
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import BusyError, exclusively
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST

ROOT = Path("/")


def main(module: AnsibleModule) -> None:
    path, seconds = ROOT / API_SERVER_MANIFEST, 0.0
    try:
        # The next run waits for this lock, and so does not take a restart for a failure.
        with exclusively(ROOT) as runner:
            there = path.read_text(encoding="utf-8")
            wanted = with_flags(there, {name: str(value or "") for name, value in module.params["flags"].items()})
            if wanted != there and not module.check_mode:
                keep_copy(path)
                with kubelet_server.kept_ready(runner, ROOT):
                    seconds = restart_with(wanted, ROOT)
    except Failed as error:
        module.fail_json(msg=str(error), restored=error.restored)
    except Refused as error:
        module.fail_json(msg=str(error), restored=True)
    except (BusyError, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=wanted != there, seconds=round(seconds, 1))


STEP = ModuleStep(main, argument_spec={"flags": {"type": "dict", "required": True}}, supports_check_mode=True)
