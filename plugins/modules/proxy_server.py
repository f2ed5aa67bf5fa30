#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a server out of the HAProxy on this host for a while, and put it back."""

from __future__ import annotations

DOCUMENTATION = r"""
module: proxy_server
short_description: Drain or enable an API server in the local HAProxy
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Uses HAProxy's runtime socket to stop new connections to an API server in every backend, before maintenance of that server. Existing connections get
    O(patience) seconds to end. The rest are then closed, so that their clients connect to another server.
  - Does not change HAProxy's configuration. A reload or restart of HAProxy discards the state.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
options:
  name:
    description:
      - The server's name in HAProxy's configuration. One that HAProxy does not have has nothing to be taken out of.
      - Or its address and port, such as V(192.0.2.12:6443). That leaves out a server that is disabled, has no weight, or is alone in its backend.
    type: str
    required: true
  state:
    description:
      - V(drained) gets no connections. V(ready) does, and is waited for until HAProxy finds it well.
      - V(draining) gets no new connections, and keeps those that it has. The module does not wait.
    type: str
    choices: [draining, drained, ready]
    required: true
  patience:
    description: Seconds to wait, for connections to end or for the server to be well.
    type: float
    default: 30
  socket:
    description: HAProxy's runtime socket, at the level C(admin).
    type: path
    default: /var/lib/haproxy/stats
"""

EXAMPLES = r"""
- name: Send nothing to an API server that is about to be worked on
  quorum.kubeadm.proxy_server:
    name: cp2
    state: drained
    patience: 3
  become: true

- name: Send connections to it again
  quorum.kubeadm.proxy_server:
    name: cp2
    state: ready
  become: true
"""

RETURN = r"""
closed:
  description: How many connections were shut.
  returned: success
  type: int
  sample: 4
remaining:
  description: How many connections the server still has with O(state=draining); otherwise 0.
  returned: success
  type: int
  sample: 4
  version_added: 0.13.0
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.haproxy_socket import PATH, ask
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.proxied_server import divert, drain, look, patient, put_back


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "state": {"type": "str", "choices": ["draining", "drained", "ready"], "required": True},
            "patience": {"type": "float", "default": 30},
            "socket": {"type": "path", "default": PATH},
        },
        supports_check_mode=True,
    )
    given = module.params
    drains = given["state"] != "ready"

    @patient
    def haproxy(command: str) -> str:
        return ask(command, given["socket"])

    closed = remaining = 0
    with failing(module):
        changed = any(server.drained is not drains for server in look(haproxy, given["name"]))
        if not module.check_mode and given["state"] == "draining":
            remaining = divert(haproxy, given["name"])
        elif not module.check_mode and drains:
            closed = drain(haproxy, given["name"], given["patience"])
        elif not module.check_mode:
            put_back(haproxy, given["name"], given["patience"])
    module.exit_json(changed=changed, closed=closed, remaining=remaining)


if __name__ == "__main__":
    main()
