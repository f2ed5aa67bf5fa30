#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what all control planes of a cluster share beside etcd's data.

Also returns `ca-chain.crt` and `retired-cas.crt`. During a rotation, each file is reduced to the authority that signs.
The result is secret. `_export:snapshot` runs this module and hides its output.
"""

from __future__ import annotations

DOCUMENTATION = r"""
module: _shared_keys
short_description: Internal. Read the keys that all control planes of a cluster share
author: Quorum contributors (@quorum)
description: >-
  Returns the cluster's CAs with their keys, the service account keys, and the file of the API server's flag C(--encryption-provider-config). An etcd snapshot
  is useless without them.
"""

EXAMPLES = r"""
# Only action plugins run this module.
"""

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys

ROOT = Path("/")


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec={}, supports_check_mode=True)
    try:
        module.exit_json(changed=False, files=shared_keys.read(ROOT))
    except OSError as error:
        module.fail_json(msg=f"the keys of the cluster cannot be read: {error}")


if __name__ == "__main__":
    main()
