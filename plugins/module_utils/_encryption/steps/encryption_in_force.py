# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until the local API server has loaded its encryption configuration.

With `--encryption-provider-config-automatic-reload`, an API server reads the file of `--encryption-provider-config` again every minute. This module compares
the hash in the API server's metrics with the file on the host.
Connects to the API server at its own address, never through the endpoint.
"""

from __future__ import annotations

import time
from pathlib import Path
from typing import Callable, Optional

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, last_problem
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, Layout, read, with_marks
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import has_read
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import read_api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import KUBE_APISERVER, last_words

ROOT = Path("/")
# Metrics may be large, and the file is read once a minute.
PAUSE = 2.0


def why_not(root: Path, layout: Optional[Layout]) -> Optional[str]:
    """Return None where the API server uses the file as it has to be, or else why it does not."""
    found, server = read(root), read_api_server(root)
    file = found["flag"]
    if file is None or server is None:
        return "the API server has no flag --encryption-provider-config"
    if layout is not None and (file != FILE or found["layout"] != with_marks(layout, found["layout"])):
        return f"{file} has other keys, or the same ones in another order"
    try:
        if has_read(root, server, [root / file.lstrip("/")]):
            return None
    except OSError as error:
        return str(error)
    return f"the API server does not use {file} as it is now"


def wait(
    timeout: float,
    layout: Optional[Layout] = None,
    root: Path = ROOT,
    sleep: Callable[[float], None] = time.sleep,
    clock: Callable[[], float] = time.monotonic,
) -> Optional[str]:
    """Wait until the API server uses the file, at most so many seconds; return why it does not, or None."""
    return last_problem(lambda: why_not(root, layout), Deadline(timeout, clock), PAUSE, sleep)


def main(module: AnsibleModule) -> None:
    timeout = 0 if module.check_mode else module.params["timeout"]
    problem = wait(timeout, module.params["layout"])
    if problem and module.params["required"] and not module.check_mode:
        module.fail_json(msg=f"{problem}, {timeout} seconds after it was asked. Last log lines: {last_words(KUBE_APISERVER, ROOT)}")
    module.exit_json(changed=False, in_force=problem is None, problem=problem)


STEP = ModuleStep(
    main,
    argument_spec={"layout": {"type": "dict"}, "timeout": {"type": "int", "default": 180}, "required": {"type": "bool", "default": True}},
    supports_check_mode=True,
)
