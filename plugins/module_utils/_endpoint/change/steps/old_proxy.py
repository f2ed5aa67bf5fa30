# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stop a HAProxy or keepalived that serves the old control plane endpoint.

The files that the collection wrote for a service are moved there too. Other files and the packages stay.
"""

from __future__ import annotations

import contextlib
import ipaddress
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, checked, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change import proxy_daemons
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.proxy_daemons import HAPROXY, OWN_FILES, Daemon, placed
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import machine
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import keep_copy
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods

# Seconds. The kubelet reads its manifests every 20 at the latest, and gives a pod 30 to stop.
PATIENCE = 90


@contextlib.contextmanager
def keeping(addresses: Iterable[str], runner: Runner) -> Iterator[None]:
    """Put addresses back that keepalived removes meanwhile. In between, the loopback interface has them, so that open connections go on."""
    held = {address: places[0] for address in addresses if (places := [place for place in placed(address, runner) if place[0] != "lo"])}
    for address in held:
        checked(runner, "ip", "address", "replace", str(ipaddress.ip_network(address)), "dev", "lo", "scope", "host")
    try:
        yield
    finally:
        for address, (interface, with_prefix) in held.items():
            checked(runner, "ip", "address", "replace", with_prefix, "dev", interface, *(["nodad"] if ":" in address else []))
            checked(runner, "ip", "address", "del", str(ipaddress.ip_network(address)), "dev", "lo")


def _has_stopped(name: str, daemon: Daemon, root: Path) -> bool:
    """Other pods may run a HAProxy too, so its ports tell."""
    if name != HAPROXY:
        return not static_pods.processes(name, root)
    return not machine.listening_on(daemon["ports"], root)


def _move_away(path: Path) -> str:
    backup = keep_copy(path)
    path.unlink()
    return backup


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = Path("/")) -> dict[str, Any]:
    """Stop the daemon, if it is still there."""
    name, manifest = params["name"], params["manifest"]
    daemon = next((one for one in proxy_daemons.read_daemons(name, runner, root) if one["manifest"] == manifest), None)
    if daemon is None or check_mode:
        return {"changed": daemon is not None, "backups": []}
    with keeping(params["keep_addresses"], runner):
        if manifest:
            backups = [_move_away(root / manifest.lstrip("/"))]
            if not wait_until(lambda: _has_stopped(name, daemon, root), Deadline(PATIENCE), 0.1):
                raise Refused(f"{name} still runs {PATIENCE} seconds after {manifest} was moved to {backups[0]}: see `journalctl -u kubelet`")
        else:
            proxy_daemons.stop_service(name, runner, root)
            backups = [_move_away(path) for path in proxy_daemons.own_files(name, root)]
            checked(runner, "systemctl", "daemon-reload")
    # A keepalived that was killed leaves its addresses.
    for address in set(daemon["addresses"]) - set(params["keep_addresses"]):
        proxy_daemons.release(address, runner)
    return {"changed": True, "backups": backups}


def main(module: AnsibleModule) -> None:
    with failing(module):
        module.exit_json(**work(module.params, module.check_mode, run))


STEP = ModuleStep(
    main,
    argument_spec={
        "name": {"type": "str", "choices": list(OWN_FILES), "required": True},
        "manifest": {"type": "str", "default": ""},
        "keep_addresses": {"type": "list", "elements": "str", "default": []},
    },
    supports_check_mode=True,
)
