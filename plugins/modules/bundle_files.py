#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Install files of a bundle."""

from __future__ import annotations

DOCUMENTATION = r"""
module: bundle_files
short_description: Install files from a bundle on a node
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Installs files from a bundle, which is a directory on the controller with a C(SHA256SUMS) file.
  - Transfers only the files that are missing on the node or have another checksum. A node that is up to date needs one round trip.
  - Verifies each file against C(SHA256SUMS) on the node, and installs it atomically, owned by root.
  - If an earlier task has installed a file under its destination's name with C(.new) appended, it is verified and renamed without a transfer.
extends_documentation_fragment: [quorum.kubeadm.bundle, quorum.kubeadm.units, quorum.kubeadm.attributes.changes]
attributes:
  diff_mode:
    description: Shows the difference of the text files, and only names those of the bundle.
    support: partial
options:
  files:
    description:
      - What to install.
    type: list
    elements: dict
    required: true
    suboptions:
      src:
        description:
          - A file of the bundle, relative to it, or a directory of it, which stands for all files below.
        type: str
        required: true
      dest:
        description:
          - The path on the node. When O(files[].src) is a directory, or this ends in a slash, it is the directory to install into.
        type: str
        required: true
      optional:
        description:
          - Whether a bundle may lack it.
        type: bool
        default: false
        version_added: 0.3.0
      shared:
        description:
          - Whether other programs put their own builds there, as pod networks do with CNI plugins.
          - Such a file is installed if it is missing. It is replaced only when a file that is not shared is installed, and never makes a unit stale.
        type: bool
        default: false
        version_added: 0.8.0
  texts:
    description:
      - Text files that go with them, such as the units that run them. They are written before the files of the bundle.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Absolute path of the file.
        type: path
        required: true
      content:
        description: What the file contains.
        type: str
      secret_content:
        description: The same for a file with a secret in it. Shown nowhere, but in a diff without what O(texts[].hidden) matches.
        type: str
      mode:
        description: Permissions, as an octal string or number.
        type: raw
        default: "0644"
      hidden:
        description: A regular expression for the secrets of O(texts[].secret_content), those of now and those that the file had before.
        type: str
  mode:
    description:
      - The mode of the installed files.
    type: str
    default: "0755"
  run_units:
    description:
      - The systemd units that run these files, now and at boot. They are started when they do not run, and restarted when something changed or when a
        killed run left them with an older file.
    type: list
    elements: str
    default: []
  _wanted:
    description:
      - Each file's path in the bundle, its path on the node, its checksum from the bundle's list, and whether it is shared.
        The action plugin of this name sets it; a task does not.
    type: list
    elements: list
"""

EXAMPLES = r"""
- name: Install the container runtime
  quorum.kubeadm.bundle_files:
    path: /srv/bundle-1.37
    files:
      - {src: bin/containerd, dest: /usr/local/bin/}
      - {src: bin/cni, dest: /opt/cni/bin, shared: true}
  become: true
"""

RETURN = r"""
backups:
  description: Where files were copied to before they were replaced, or would be, by path. Files with content that this collection wrote are not copied.
  returned: success
  type: dict
  sample: {/etc/containerd/config.toml: /var/lib/quorum.kubeadm/backups/etc/containerd/config.toml.5d41402a}
installed:
  description: The paths on the node that were installed, or would be in check mode.
  returned: success
  type: list
  elements: str
  sample: [/usr/local/bin/containerd]
stale_units:
  description: The running units that an earlier run left with older files.
  returned: success
  type: list
  elements: str
  sample: [containerd.service]
idle_units:
  description: The units of O(run_units) that did not run, or not at boot, those without a unit file among them.
  returned: success
  type: list
  elements: str
  sample: []
enabled_units:
  description: The units of O(boot_units) that were enabled, or would be.
  returned: success
  type: list
  elements: str
  sample: [kubelet.service]
texts:
  description: The text files that were written, or would be in check mode.
  returned: success
  type: list
  elements: str
  sample: [/etc/systemd/system/containerd.service]
"""

import os

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, difference, unwritten, write
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import enable, look_at_units, run_anew
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import OPTIONS, Wanted, beside, has_mode, install, to_install, to_transfer
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import back_up
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import SilentModule, content_of, mode_of


def main() -> None:
    """Answer which files are missing; with a staging directory, put them in place."""
    module = SilentModule(
        argument_spec={**OPTIONS, "_wanted": {"type": "list", "elements": "list"}, "_staging": {"type": "path"}},
        supports_check_mode=True,
    )
    if module.params["_wanted"] is None:
        module.fail_json(msg="bundle_files works through its action plugin, which reads the bundle on the controller; call it by its full name as a task.")
    files = [Wanted(*file) for file in module.params["_wanted"]]
    mode = int(module.params["mode"], 8)
    texts = [TextFile(text["path"], content_of(text), mode_of(text)) for text in module.params["texts"]]
    hidden = {text["path"]: text["hidden"] for text in module.params["texts"]}
    missing, own = to_install(files), [file for file in files if not file.shared]
    installed = [file.dest for file in missing]
    staging, absent = module.params["_staging"], to_transfer(missing, mode)
    try:
        units = look_at_units(run, module.params["run_units"], [*(file.dest for file in own), *(text.path for text in texts)])
        inspected = look_at_units(run, module.params["units"], [file.dest for file in own])
        disabled = look_at_units(run, module.params["boot_units"], []).disabled
        pending = unwritten(texts)
        # Where the action has files to bring, it asks again, and nothing is written before they are there.
        backups = back_up(module, (text for text, _found in pending)) if module.check_mode or staging or not absent else {}
        if not module.check_mode and (staging or not absent):
            for text, _found in pending:
                write(text)
                module.set_default_selinux_context(text.path, False)
            for file in missing:
                if file in absent:
                    install(os.path.join(staging, file.sha256), file, mode)
                else:
                    atomic.replace(beside(file).dest, file.dest)
                module.set_default_selinux_context(file.dest, False)
            missing = []
        for file in own:
            if file not in missing and not has_mode(file.dest, mode):
                if not module.check_mode:
                    os.chown(file.dest, 0, 0)
                    os.chmod(file.dest, mode)
                installed.append(file.dest)
        idle = units.missing + units.idle
        changed = bool(installed or pending or units.stale or idle)
        if not module.check_mode and not missing:
            run_anew(run, module.params["run_units"] if changed else [])
            enable(run, module.params["boot_units"], disabled, bool(pending))
    except (ValueError, OSError) as error:
        module.fail_json(msg=f"Bundle {module.params['path']}: {error}")
    module.exit_json(
        changed=changed or bool(disabled or inspected.stale),
        installed=installed,
        texts=[text.path for text, _found in pending],
        backups=backups,
        stale_units=units.stale + inspected.stale,
        idle_units=idle,
        enabled_units=disabled,
        diff=[
            *([{"prepared": f"files of the bundle: {', '.join(installed)}\n"}] if installed else []),
            *(difference(text, found, hidden[text.path]) for text, found in pending),
        ],
        _missing=[file.sha256 for file in missing if file in absent],
    )


if __name__ == "__main__":
    main()
