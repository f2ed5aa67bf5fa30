#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure a cluster's endpoint from this host, in the background."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _drill_probe
short_description: Internal. Measure the availability of a cluster's endpoint in the background
author: Quorum contributors (@quorum)
description:
  - Continuously opens new TLS connections to the endpoint, verified by the cluster's CA, and reads C(/readyz) and an object over each. Also writes to its own
    ConfigMaps, watches them, and reads them back at the end.
  - O(state=present) starts the probe and returns when all of that works. O(state=absent) stops it, reads the objects back, deletes them, and returns the
    records. It stops by itself after O(seconds).
  - A probe from an interrupted drill is stopped first, unless O(continued) is set.
  - Runs in the systemd scope C(quorum-drill-NAME.scope). The token is passed on standard input and is never written to disk.
options:
  state:
    description: Whether the client runs. V(checked) leaves it as it is, waits up to two minutes for the endpoint to serve again, and returns C(harm).
    type: str
    choices: [present, absent, checked]
    default: present
  address:
    description: The endpoint's address, or a name that resolves to it.
    type: str
  port:
    description: The endpoint's port.
    type: int
  server_name:
    description: The endpoint's name, against which certificates are verified.
    type: str
  ca_certificate:
    description: The cluster's CA certificate, in PEM format.
    type: str
  token:
    description: A token that may manage ConfigMaps in O(namespace), such as the one from C(_drill_access).
    type: str
  namespace:
    description: The namespace for the client's ConfigMaps.
    type: str
    default: quorum-drill
  labels:
    description: Further labels for the client's ConfigMaps.
    type: dict
    default: {}
  name:
    description: Its name on this host.
    type: str
    default: probe
  continued:
    description: Whether one that runs is left alone, and one that was ended, by a reboot for instance, goes on in the records that it has.
    type: bool
    default: false
  restart:
    description: With O(continued), whether one that runs is replaced by one with these options, which goes on in its records.
    type: bool
    default: false
  object:
    description: How the names of its objects begin.
    type: str
    default: probe
  hosts:
    description: >-
      The names of the hosts that can have the endpoint's address, by their own addresses. Without any, it is not recorded which of them has it; O(address)
      is an IP address where there are some.
    type: dict
    default: {}
  api_servers:
    description: >-
      The address of each API server, by its host's name in the inventory. With each read through the endpoint, a control request goes directly to one of
      them, which must have a certificate of the cluster's CA for the name C(kubernetes).
    type: dict
    default: {}
  api_server_port:
    description: The port of O(api_servers).
    type: int
    default: 6443
  keep_connections:
    description: Whether to keep one connection through the endpoint open to each API server, and record whether it is closed before that server stops.
    type: bool
    default: false
  readyz:
    description: What it asks an API server for, beside its object.
    type: str
    default: /readyz
  rate:
    description: New connections a second, at most 200.
    type: int
    default: 20
  write_rate:
    description: Writes a second, at most 20.
    type: float
    default: 2
  service_port:
    description: The port of a Service on this node, asked for C(/) over plain HTTP as often as the endpoint; 0 for none.
    type: int
    default: 0
  services:
    description: Whether to watch all EndpointSlices, and record when a Service has no ready endpoint.
    type: bool
    default: false
  urls:
    description: HTTP and HTTPS URLs that are asked as often as the endpoint; a list, or a text with commas. No login or query is recorded.
    type: raw
  forwarded:
    description: The lists C(addresses) and C(ports). Ports that are also in the list C(http) or C(tls) are asked as often as the endpoint.
    type: dict
  timeout:
    description: Seconds after which an unanswered request has failed.
    type: float
    default: 2
  watch_keepalive:
    description: Seconds of silence after which the watch's connection is probed by TCP keepalive.
    type: int
    default: 1
  seconds:
    description: When it ends by itself, at most 43200.
    type: float
    default: 600
  tail:
    description: With O(state=absent), seconds for which it measures on before it is ended.
    type: float
    default: 0
  directory:
    description: Where its records are kept while it runs. With O(continued), a directory that outlives a reboot.
    type: path
    default: /run/quorum-drill
  redundant:
    description: Whether the endpoint has to serve all the time. Otherwise only a lost write, a bad certificate, and failures that do not end are C(harm).
    type: bool
    default: false
  controller_time:
    description: With O(state=absent), the controller's clock, in seconds since the epoch.
    type: float
"""

EXAMPLES = r"""
# See roles/drill/tasks/round.yml.
"""

import contextlib
import math
import socket
import time
from pathlib import Path
from typing import Any, Iterable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import application_client, drill_client
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_background import CLIENT_ARGUMENTS, CLIENT_REQUIRED_IF, Background
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.measured_urls import url_list
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import HiddenArgumentsModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import harm
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.credentials import claims

JOB = (
    *("address", "port", "server_name", "ca_certificate", "token", "namespace", "labels", "object", "hosts", "readyz", "forwarded"),
    *("rate", "write_rate", "service_port", "timeout", "watch_keepalive", "seconds", "api_servers", "api_server_port", "keep_connections", "services"),
)
# Old objects listed and deleted, its own made, the endpoint calm, and what may be in flight.
START = 3 * drill_client.PATIENCE + drill_client.CALM_WITHIN + 5.0
# Requests in flight, then the object read back and deleted.
END = 90.0
LONGEST = 43200
# A load balancer may take that long to use the only API server again.
RECOVERY = 120.0


def last_write(records: Iterable[Sequence[Any]]) -> int:
    """The number of the last write; 0: there was none."""
    return max((int(one[4]) for one in records if one[0] == "w"), default=0)


def new_harm(probe: Background, redundant: bool) -> list[str]:
    """Judge what has been recorded since the last time."""
    records = probe.records() if probe.ids() else probe.whole_records()
    found = harm.found(records, int(text_of(probe.checked) or 0), redundant)
    if records:
        # A full disk must not hide the harm.
        with contextlib.suppress(OSError):
            probe.checked.write_text(str(len(records)), encoding="utf-8")
    return found


def checked(probe: Background, redundant: bool) -> list[str]:
    """Return the harm of a visit that has just ended."""
    found = new_harm(probe, redundant)
    if found or not probe.ids() or wait_until(lambda: not harm.ongoing(probe.records()), Deadline(RECOVERY), 0.5):
        return found
    return harm.ongoing(probe.records())


def main() -> None:
    """Start it, or end it."""
    module = HiddenArgumentsModule(
        argument_spec={
            **CLIENT_ARGUMENTS,
            "state": {"type": "str", "choices": ["present", "absent", "checked"], "default": "present"},
            "name": {"type": "str", "default": "probe"},
            "continued": {"type": "bool", "default": False},
            "restart": {"type": "bool", "default": False},
            "object": {"type": "str", "default": "probe"},
            "hosts": {"type": "dict", "default": {}},
            "api_servers": {"type": "dict", "default": {}},
            "api_server_port": {"type": "int", "default": 6443},
            "keep_connections": {"type": "bool", "default": False},
            "readyz": {"type": "str", "default": "/readyz"},
            "rate": {"type": "int", "default": 20},
            "write_rate": {"type": "float", "default": 2},
            "service_port": {"type": "int", "default": 0},
            "services": {"type": "bool", "default": False},
            # no_log would also mask a URL without a secret in the report.
            "urls": {"type": "raw"},
            "forwarded": {"type": "dict"},
            "timeout": {"type": "float", "default": 2},
            "watch_keepalive": {"type": "int", "default": 1},
            "seconds": {"type": "float", "default": 600},
            "tail": {"type": "float", "default": 0},
            "directory": {"type": "path", "default": "/run/quorum-drill"},
            "redundant": {"type": "bool", "default": False},
            "controller_time": {"type": "float"},
        },
        required_if=CLIENT_REQUIRED_IF,
        supports_check_mode=False,
    )
    began, options = time.time(), module.params
    if not (0 < options["rate"] <= 200 and 0 < options["write_rate"] <= 20 and 0 < options["seconds"] <= LONGEST and 0 < options["watch_keepalive"]):
        module.fail_json(msg="rate must be 1 to 200, write_rate above 0 and at most 20, seconds at most 43200, watch_keepalive at least 1")
    probe = Background(options["name"], Path(options["directory"]))
    with failing(module):
        if options["state"] == "checked":
            found = checked(probe, options["redundant"])
            module.exit_json(changed=False, harm=found, msg="; ".join(f"the client on {socket.gethostname()} saw harm: {one}" for one in found))
        if options["state"] == "present":
            if options["continued"] and not options["restart"] and probe.ids():
                module.exit_json(changed=False)
            # An interrupted drill left it.
            probe.end(END)
            after = last_write(probe.whole_records()) if options["continued"] else 0
            job = {**{name: options[name] for name in JOB}, "after": after, "urls": url_list(options["urls"] or [])}
            # The API server may have shortened the token's life, and its 401 would look like harm.
            job["seconds"] = min(options["seconds"], claims(options["token"]).get("exp", math.inf) - began - END)
            program = application_client if job["services"] or job["urls"] or job["forwarded"] else drill_client
            probe.start(program, job, options["seconds"], keep=options["continued"])
            records = probe.wait_started(START, lambda found: any(one[0] in "bx" for one in found))
            if not any(one[0] == "b" for one in records):
                reason = next((one[2] for one in records if one[0] == "x"), probe.words() or "it ended at once")
                module.fail_json(msg=f"the endpoint {options['address']}:{options['port']} cannot be measured from here: {reason}")
            module.exit_json(changed=True)
        running = bool(probe.ids())
        if running:
            time.sleep(options["tail"])
            probe.end(END)
        records_text = probe.path.read_text(encoding="utf-8") if probe.path.exists() else ""
        found = new_harm(probe, options["redundant"])
        probe.forget()
    given = options["controller_time"]
    module.exit_json(changed=running or bool(records_text), records=records_text, harm=found, ahead=None if given is None else round(began - given, 3))


if __name__ == "__main__":
    main()
