# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the failure detection timings of HAProxy, keepalived and etcd.

Reads the timings from which an outage is computed from the configuration files on the host, whoever wrote them.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_timings import of_etcd, of_haproxy, of_keepalived, systemd_milliseconds


def main(module: AnsibleModule) -> None:
    """Read and tell."""
    haproxy, keepalived, etcd = (Path(module.params[name]) for name in ("haproxy", "keepalived", "etcd"))
    timings: dict[str, Any] = {}
    try:
        if etcd.exists():
            timings.update(of_etcd(etcd.read_text(encoding="utf-8")))
        if not timings or haproxy.exists() or keepalived.exists():
            timings.update(of_haproxy(haproxy.read_text(encoding="utf-8")))
            timings.update(of_keepalived(keepalived.read_text(encoding="utf-8")))
    except (OSError, ValueError) as error:
        module.fail_json(msg=f"the timings cannot be read: {error}")
    shown = run(["systemctl", "show", "--property=Restart,RestartUSec", "keepalived.service"]).stdout
    properties = dict(line.partition("=")[::2] for line in shown.splitlines())
    if properties.get("Restart", "no") != "no":
        timings["keepalived_restart"] = systemd_milliseconds(properties.get("RestartUSec", ""))
    module.exit_json(changed=False, timings=timings)


STEP = ModuleStep(
    main,
    argument_spec={
        "haproxy": {"type": "path", "default": "/etc/haproxy/haproxy.cfg"},
        "keepalived": {"type": "path", "default": "/etc/keepalived/keepalived.conf"},
        "etcd": {"type": "path", "default": "/etc/kubernetes/manifests/etcd.yaml"},
    },
    supports_check_mode=True,
)
