# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record or compare the answers of an API server to its clients.

Runs on a control plane, and asks its API server directly with `admin.conf`, with the kubelet's certificate, and with service account tokens. Each client
verifies the server, asks who it is, reads an object, and writes one in a dry run.
The record has those credentials. Only root can read it, and a comparison that passes deletes it. `node_serving` compares it too.
"""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison

ROOT = Path("/")


def main(module: AnsibleModule) -> None:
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


STEP = ModuleStep(
    main,
    argument_spec={"state": {"type": "str", "choices": ["recorded", "compared", "absent"], "default": "recorded"}},
    supports_check_mode=True,
)
