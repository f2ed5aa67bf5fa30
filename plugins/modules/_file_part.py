#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read or write a part of a large file."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _file_part
short_description: Internal. Read or write a part of a large file
author: Quorum contributors (@quorum)
description: >-
  M(ansible.builtin.slurp) and M(ansible.builtin.fetch) hold a whole file in memory when they run as another user, and store it unencrypted on the controller.
  C(_export:snapshot) and C(_kubeadm_restore) therefore use this module to transfer an etcd snapshot in parts.
options:
  path:
    description: The file. One that is written has mode 0600, in a directory that root alone reads.
    type: path
    required: true
  number:
    description: Which part, counted from 0. Writing the first one truncates the file.
    type: int
    required: true
  size:
    description: How many bytes of the file each part has, but for the last one.
    type: int
    default: 16777216
  content:
    description: The part that is written, compressed by gzip, in Base64. Without it the part is read.
    type: str
"""

EXAMPLES = r"""
# See playbooks/tasks/remove_node/transfer.yml.
"""

import base64
import zlib
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.file_parts import PART, read_part, write_part
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import HiddenArgumentsModule


def main() -> None:
    """Entry point."""
    module = HiddenArgumentsModule(
        argument_spec={
            "path": {"type": "path", "required": True},
            "number": {"type": "int", "required": True},
            "size": {"type": "int", "default": PART},
            "content": {"type": "str"},
        }
    )
    path, number, size, content = Path(module.params["path"]), module.params["number"], module.params["size"], module.params["content"]
    try:
        if content is None:
            module.exit_json(changed=False, content=base64.b64encode(read_part(path, number, size)).decode())
        write_part(path, number, base64.b64decode(content), size)
    except (OSError, EOFError, zlib.error) as error:
        module.fail_json(msg=f"part {number} of {path}: {error}")
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()
