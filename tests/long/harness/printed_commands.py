# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ansible-playbook commands in the output of a run."""

from __future__ import annotations

import re
import shlex

from .commands import ROOT

COMMAND = re.compile(r"(?:ANSIBLE_\w+=\S+ )?ansible-playbook quorum\.kubeadm\.(\w+)[^`\n]*")
# Ansible quotes numbered lines of a task's file with an error.
EXCERPT = re.compile(r" *\d+ ")
# With --diff it shows the source of the programs that it installs.
HUNK = re.compile(r"^@@ .* @@\n(?:[-+ \\].*\n)*", re.MULTILINE)


def commands(output, playbook=None):
    """Without those that cannot be copied, because Ansible's own callback shows them as JSON."""
    found = [one for line in HUNK.sub("", output).splitlines() if not EXCERPT.match(line) for one in COMMAND.finditer(line)]
    return [one[0] for one in found if playbook in (None, one[1]) and "\\" not in one[0] and not one[0].endswith(('"', '",', '"}'))]


def incomplete(output, inventory, directory):
    """The commands that lack the inventory, or name no playbook. `directory` is where they would be typed."""

    def is_complete(command):
        words = shlex.split(command, comments=True)
        inventories = [(directory / path).resolve() for option, path in zip(words, words[1:]) if option == "-i"]
        return inventory.resolve() in inventories and (ROOT / f"playbooks/{COMMAND.match(command)[1]}.yml").exists()

    return [command for command in commands(output) if not is_complete(command)]
