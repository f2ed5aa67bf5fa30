#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Listen for a moment where an API server will."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _balancer_listener
short_description: Internal. Run a temporary listener on the API server's port
author: Quorum contributors (@quorum)
description:
  - Starts or stops a TLS listener in the background, so that a load balancer can be tested before an API server is behind it.
  - Answers C(/readyz), C(/healthz) and C(/livez) with status 200 and a random identifier, by which C(balancer_probe) recognises it.
    Connections without data and handshakes without a request count as health checks. A plain HTTP request gets status 400, as from an API server.
  - The listener stops by itself after O(lifetime), even if the run is interrupted. A listener from an earlier run is replaced.
  - Its certificate is generated on the controller and discarded afterwards.
options:
  state:
    description:
      - V(present) starts the listener. V(absent) stops it and returns the clients that connected.
      - V(unhealthy) lets it fail health checks from now on, and goes on answering.
    type: str
    choices: [present, absent, unhealthy]
    default: present
  port:
    description: The port to listen at, on all addresses of the host.
    type: int
    default: 6443
  health_port:
    description: A port at which it also answers plain HTTP, as the health reporter does. V(0) for none.
    type: int
    default: 0
  wait:
    description: With O(state=unhealthy), the longest wait in seconds for three health checks that it passes first.
    type: float
    default: 0
  name:
    description: The name with which it answers. Needed to listen.
    type: str
  lifetime:
    description: Seconds after which it ends by itself.
    type: int
    default: 600
  _certificate:
    description: The certificate and key it answers with, PEM. The action plugin of this name sets it; a task does not.
    type: str
"""

EXAMPLES = r"""
# See roles/balancer_test/tasks/main.yml.
"""

import contextlib  # noqa: E402
import errno  # noqa: E402
import secrets  # noqa: E402
import ssl  # noqa: E402
import time  # noqa: E402
from typing import Any  # noqa: E402

from ansible.module_utils.basic import AnsibleModule  # noqa: E402

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import server_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.balancer import greeting  # noqa: E402
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.balancer_listener import (  # noqa: E402
    bind,
    fail_checks,
    launch,
    listening_process,
    running,
    stop,
)


def taken(port: int) -> str:
    """Why the port cannot be had."""
    return (
        f"port {port} is taken by {listening_process(port) or 'another process'}: the temporary listener needs it. "
        f"Stop what listens there, or test the running cluster without listeners"
    )


def present(module: AnsibleModule, parameters: dict[str, Any]) -> dict[str, Any]:
    """Listen, in the place of one that was left."""
    left, ports = running() is not None, [parameters["port"], *filter(None, [parameters["health_port"]])]
    if module.check_mode:
        for port in (port for port in ports if not left and listening_process(port)):
            module.fail_json(msg=taken(port))
        return {"changed": True, "mark": "", "pid": 0, "replaced": left, "msg": f"would listen at port {parameters['port']}"}
    try:
        context = server_context(parameters["_certificate"])
    except ssl.SSLError as error:
        module.fail_json(msg=f"the certificate that the controller made cannot be used here: {error}")
    stop()
    mark = secrets.token_hex(8)
    try:
        with contextlib.ExitStack() as opened:
            bound = []
            for port in ports:
                bound.append(opened.enter_context(bind(port)))
            pid = launch(bound[0], context, greeting(parameters["name"], mark), parameters["lifetime"], health=next(iter(bound[1:]), None))
    except OSError as error:
        module.fail_json(msg=taken(port) if error.errno == errno.EADDRINUSE else f"cannot listen at port {port}: {error}")
    return {"changed": True, "mark": mark, "pid": pid, "replaced": left}


def absent(module: AnsibleModule) -> dict[str, Any]:
    """End what listens, and tell what it saw."""
    changed = running() is not None
    return {"changed": changed, "traffic": None if module.check_mode else stop()}


def main() -> None:
    """Listen or stop."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["present", "absent", "unhealthy"], "default": "present"},
            "port": {"type": "int", "default": 6443},
            "health_port": {"type": "int", "default": 0},
            "wait": {"type": "float", "default": 0},
            "name": {"type": "str"},
            "lifetime": {"type": "int", "default": 600},
            # From the action plugin: a key and its certificate, PEM.
            "_certificate": {"type": "str", "no_log": True},
        },
        required_if=[("state", "present", ["name", "_certificate"])],
        supports_check_mode=True,
    )
    if module.params["state"] == "unhealthy":
        module.exit_json(changed=running() is not None, checked=not module.check_mode and fail_checks(module.params["wait"]), since=time.time())
    module.exit_json(**(present(module, module.params) if module.params["state"] == "present" else absent(module)))


if __name__ == "__main__":
    main()
