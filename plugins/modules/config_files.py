#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the configuration files of a daemon together."""

from __future__ import annotations

DOCUMENTATION = r"""
module: config_files
short_description: Write the configuration files of a service, and reload it
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Writes a set of files in the given order. Each is validated, installed atomically and owned by root.
  - Compares all files in one call, so a service with a main file, a unit drop-in and a certificate needs one task.
  - Creates missing parent directories, so it works before the service is installed, also in check mode.
  - Reloads or restarts the units that read the files if one was written. It also does so if a running unit has not loaded its files since they were written,
    or failed to, so that the next run completes an interrupted one.
  - If a unit that ran does not stay up with the new files, it gets the old ones back, and the module fails.
extends_documentation_fragment: [quorum.kubeadm.units, quorum.kubeadm.attributes.changes]
attributes: {diff_mode: {support: full}}
options:
  files:
    description: The files, in the order in which they are written.
    type: list
    elements: dict
    required: true
    suboptions:
      path:
        description: Absolute path of the file.
        type: path
        required: true
      content:
        description: What the file contains, for instance rendered by the lookup P(ansible.builtin.template#lookup).
        type: str
      secret_content:
        description: The same for a file with a secret in it. Shown nowhere, but in a diff without what O(files[].hidden) matches.
        type: str
      mode:
        description: Permissions, as an octal string or number.
        type: raw
        default: "0644"
      validate:
        description:
          - A command, word by word, that must succeed before the file is put in place; C(%s) stands for its temporary name.
          - Not run where there is no such command. Files can be written before the daemon is installed, so that it never runs without them.
        type: list
        elements: str
        default: []
      hidden:
        description: A regular expression for the secrets of O(files[].secret_content), those of now and those that the file had before.
        type: str
  directories:
    description: Directories that must exist besides those the files are in, for instance one below C(/run) that a daemon expects.
    type: list
    elements: path
    default: []
  reload_units:
    description: The systemd units that read these files and are reloaded when something changed and they run.
    type: list
    elements: str
    default: []
  restart_units:
    description: Those that have to be restarted for it.
    type: list
    elements: str
    default: []
  run_units:
    description: Like O(restart_units), and also started and enabled. For units that need nothing besides these files.
    type: list
    elements: str
    default: []
    version_added: 0.25.0
"""

EXAMPLES = r"""
- name: Configure HAProxy
  quorum.kubeadm.config_files:
    files:
      - path: /etc/systemd/system/haproxy.service.d/restart.conf
        content: |
          [Service]
          Restart=always
      - path: /etc/haproxy/haproxy.cfg
        secret_content: "{{ lookup('ansible.builtin.template', 'haproxy.cfg.j2') }}"
        mode: "0600"
        hidden: (?<=insecure-password ).*
        validate: [haproxy, -c, -f, "%s"]
    reload_units: [haproxy.service]
  register: configured

- name: Install HAProxy
  ansible.builtin.apt:
    name: haproxy
  when: configured.missing_units | length > 0
"""

RETURN = r"""
backups:
  description: Where files were copied to before they were replaced, or would be, by path. Files with content that this collection wrote are not copied.
  returned: success
  type: dict
  sample: {/etc/containerd/config.toml: /var/lib/quorum.kubeadm/backups/etc/containerd/config.toml.5d41402a}
files:
  description: The paths that were written or removed, or would be.
  returned: success
  type: list
  elements: str
  sample: [/etc/haproxy/haproxy.cfg]
stale_units:
  description: The running units that had not taken in what an earlier run wrote.
  returned: success
  type: list
  elements: str
  sample: [haproxy.service]
missing_units:
  description: The units of which there is no unit file yet, so what brings them has to be installed.
  returned: success
  type: list
  elements: str
  sample: []
idle_units:
  description: The other units that do not run, or are not enabled.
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
"""

import os  # noqa: E402
import shutil  # noqa: E402
import tempfile  # noqa: E402
from pathlib import Path  # noqa: E402
from typing import Any, Callable  # noqa: E402

from ansible.module_utils.basic import AnsibleModule  # noqa: E402

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import environment, run  # noqa: E402
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, difference, unwritten, without_hidden, write  # noqa: E402
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import enable, look_at_units, start, take_in_or_back  # noqa: E402
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import back_up, in_memory  # noqa: E402
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.config_files import OPTIONS, RULES, SilentModule, content_of, mode_of  # noqa: E402


def validate(module: AnsibleModule, text: TextFile, words: list[str], hidden: str | None) -> None:
    """Fail, with the daemon's own words, when the daemon refuses the content."""
    directory = os.path.dirname(text.path)
    os.makedirs(directory, mode=0o755, exist_ok=True)
    # Beside the file and not in /tmp: where SELinux is on, daemons may read their own directory alone.
    descriptor, trial = tempfile.mkstemp(prefix=".trial-", dir=directory)
    try:
        with open(descriptor, "w", encoding="utf-8", newline="") as file:
            file.write(text.content)
        answer = run([trial if word == "%s" else word for word in words])
    finally:
        os.unlink(trial)
    if answer.rc != 0:
        said = without_hidden((answer.stderr or answer.stdout).replace(trial, text.path).strip(), hidden)
        module.fail_json(msg=f"{text.path} was not written, `{' '.join(words)}` refuses it: {said}", rc=answer.rc)


def way_back(paths: list[Path]) -> Callable[[], None]:
    """Return a function that makes these files what they are now."""
    restore, absent = in_memory(paths), [path for path in paths if not path.exists()]

    def put_back() -> None:
        restore()
        for path in absent:
            path.unlink(missing_ok=True)

    return put_back


def main() -> None:
    """Write the files that differ."""
    module = SilentModule(
        argument_spec={
            "files": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": {**OPTIONS, "validate": {"type": "list", "elements": "str", "default": []}},
                **RULES,
                "mutually_exclusive": [("content", "secret_content")],
            },
            "directories": {"type": "list", "elements": "path", "default": []},
            "reload_units": {"type": "list", "elements": "str", "default": []},
            "restart_units": {"type": "list", "elements": "str", "default": []},
            "run_units": {"type": "list", "elements": "str", "default": []},
            "units": {"type": "list", "elements": "str", "default": []},
            "boot_units": {"type": "list", "elements": "str", "default": []},
        },
        supports_check_mode=True,
    )
    files: dict[str, Any] = {file["path"]: file for file in module.params["files"]}
    reload, restart = module.params["reload_units"], [*module.params["restart_units"], *module.params["run_units"]]
    try:
        units = look_at_units(run, [*reload, *restart], list(files))
        inspected = look_at_units(run, module.params["units"], list(files))
        disabled = look_at_units(run, module.params["boot_units"], []).disabled
        to_run = look_at_units(run, module.params["run_units"], [])
        stopped = to_run.missing + to_run.idle
        directories = [path for path in module.params["directories"] if not os.path.isdir(path)]
        pending = unwritten(TextFile(path, content_of(file), mode_of(file)) for path, file in files.items())
        backups = back_up(module, (text for text, _found in pending))
        if not module.check_mode:
            put_back = way_back([Path(text.path) for text, _found in pending])
            for path in directories:
                os.makedirs(path, mode=0o755)
            for text, _found in pending:
                file = files[text.path]
                if file["validate"] and shutil.which(file["validate"][0], path=environment()["PATH"]):
                    validate(module, text, file["validate"], file["hidden"])
                write(text)
                module.set_default_selinux_context(text.path, False)
            if pending or directories or units.stale:
                take_in_or_back(run, units, reload, restart, put_back)
            enable(run, module.params["boot_units"], disabled, bool(pending))
            start(run, stopped)
    except ValueError as error:
        module.fail_json(msg=str(error))
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}")
    module.exit_json(
        changed=bool(pending or directories or units.stale or inspected.stale or disabled or stopped),
        files=[text.path for text, _found in pending],
        backups=backups,
        stale_units=units.stale + inspected.stale,
        missing_units=units.missing + inspected.missing,
        idle_units=units.idle + inspected.idle,
        enabled_units=disabled,
        diff=[difference(text, found, files[text.path]["hidden"]) for text, found in pending],
    )


if __name__ == "__main__":
    main()
