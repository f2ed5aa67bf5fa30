# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the API, DNS and Services from a pod in the background.

Sends five requests a second to each from the network namespace of a pod on this node, and watches the writes of `_drill_probe`.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import Process
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable, text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_background import Background
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_controls import API_SERVER_NAME
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.pods import client
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_processes import SANDBOX, running

END = 30.0


def inside(uid: str) -> dict[str, str]:
    """A pod's network namespace and resolver."""
    for process in map(Process, running({uid: uid}, Path("/"), without=[SANDBOX])):
        server, name = client.resolver(text_if_readable(process.directory / "root/etc/resolv.conf"))
        if server and name and not process.is_on_host_network():
            return {"network": str(process.directory / "ns/net"), "name_server": server, "dns_name": name}
    raise Refused("this node has no process of the drill's client pod that uses the cluster's DNS. Choose another node with drill_probes")


def start(probe: Background, options: dict[str, Any]) -> None:
    """Return when everything answers."""
    pod = options["client"]
    job = {**options, **pod, **inside(pod["uid"]), "address": pod["api"], "port": 443, "server_name": API_SERVER_NAME, "timeout": 2, "after": 0}
    probe.start(client, job, options["seconds"])
    records = probe.wait_started(client.STARTING + END, bool)
    if not any(one[0] == "b" for one in records):
        reason = next((f"{one[2]}. A NetworkPolicy may forbid it" for one in records if one[0] == "x"), probe.words())
        raise Refused(f"the drill's client pod is not served even without a fault: {reason}")


def main(module: AnsibleModule) -> None:
    probe = Background("pod", Path("/run/quorum-drill"))
    with failing(module):
        if module.params["state"] == "settled":
            # Background.wait would parse all records twenty times a second.
            wait_until(lambda: '["settled",' in text_of(probe.path), Deadline(module.params["seconds"]), 0.5)
            module.exit_json(changed=False)
        probe.end(END)
        if module.params["state"] == "present":
            start(probe, module.params)
            module.exit_json(changed=True)
        records = text_of(probe.path)
        probe.forget()
        module.exit_json(changed=bool(records), records=records)


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["present", "settled", "absent"], "default": "present"},
        "client": {"type": "dict"},
        "ca_certificate": {"type": "str"},
        "token": {"type": "str", "no_log": True},
        "namespace": {"type": "str", "default": "quorum-drill"},
        "object": {"type": "str", "default": "probe"},
        "seconds": {"type": "float", "default": 600},
    },
    required_if=[("state", "present", ("client", "ca_certificate", "token"))],
    supports_check_mode=False,
)
