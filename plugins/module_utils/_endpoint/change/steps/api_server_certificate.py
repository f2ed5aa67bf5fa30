# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change the names in an API server's certificate without a restart.

Lets kubeadm make a new key and serving certificate, with all names of the present one except for `absent`, and waits until the API server has loaded them.
The old pair is copied to `/var/lib/quorum.kubeadm/backups`. It is put back if clients are not answered as before.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import serving_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, alternative_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change import api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import keep_copy
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.comparison import Harmful


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = Path("/")) -> dict[str, Any]:
    """Replace the certificate if its names differ."""
    key, certificate = api_server.certificate_files(root)
    there = [name.lower() for name in alternative_names(certificate.read_text(encoding="utf-8"))]
    wanted = [name for name in dict.fromkeys([*there, *params["present"]]) if name not in params["absent"]]
    changed, backups = wanted != there, []
    if changed and not check_mode:
        backups = [keep_copy(key), keep_copy(certificate)]
        with serving_certificate.replacing(root):
            api_server.sign(wanted, params["cluster_configuration"], params["init_configuration"], runner, root)
            api_server.wait_served(root)
    elif not check_mode:
        api_server.wait_served(root)
    return {"changed": changed, "backups": backups}


def main(module: AnsibleModule) -> None:
    answer(module, work, Refused, CertificateError, Harmful)


STEP = ModuleStep(
    main,
    argument_spec={
        "cluster_configuration": {"type": "dict", "required": True},
        "init_configuration": {"type": "dict", "required": True},
        "present": {"type": "list", "elements": "str", "default": []},
        "absent": {"type": "list", "elements": "str", "default": []},
    },
    supports_check_mode=True,
)
