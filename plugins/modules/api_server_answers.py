#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record what an API server answers its clients, or compare that."""

from __future__ import annotations

DOCUMENTATION = r"""
module: api_server_answers
short_description: Record or compare the answers of an API server to its clients
version_added: 0.20.0
author: Quorum contributors (@quorum)
description:
  - Runs on a control plane, and asks its API server directly with C(admin.conf), with the kubelet's certificate, and with service account tokens. Each client
    verifies the server, asks who it is, reads an object, and writes one in a dry run.
  - The record has those credentials. Only root can read it, and a comparison that passes deletes it. M(quorum.kubeadm.node_serving) compares it too.
  - Does nothing in check mode. Requires C(become).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  state:
    description:
      - V(recorded) comes before a change. If the record of an earlier change is still there, another control plane is asked.
      - V(compared) comes after it, and fails if an answer differs, even if the other control planes give the same. They may have changed at the same time.
      - V(absent) deletes the record.
    type: str
    choices: [recorded, compared, absent]
    default: recorded
"""

EXAMPLES = r"""
- name: Record the answers before the change
  quorum.kubeadm.api_server_answers:

- name: Compare them after it
  quorum.kubeadm.api_server_answers:
    state: compared
"""

RETURN = r"""
recorded:
  description: Whether there is a record. There is none of an API server that did not answer.
  returned: success
  type: bool
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison

ROOT = Path("/")


def main() -> None:
    """Entry point."""
    state = {"type": "str", "choices": ["recorded", "compared", "absent"], "default": "recorded"}
    module = AnsibleModule(argument_spec={"state": state}, supports_check_mode=True)
    if module.check_mode:
        module.exit_json(changed=False, recorded=False)
    with failing(module):
        if module.params["state"] == "compared" and (baseline := comparison.recorded(ROOT)):
            comparison.check(ROOT, {**baseline, "peers": []})
        if module.params["state"] != "recorded":
            comparison.forget(ROOT)
        elif not comparison.record(ROOT):
            module.warn("This API server does not answer admin.conf, so its answers after the change cannot be compared.")
    module.exit_json(changed=False, recorded=(ROOT / comparison.RECORD).exists())


if __name__ == "__main__":
    main()
