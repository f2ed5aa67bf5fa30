# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster as its owner handles it: an inventory, and playbooks that are run with it."""

from __future__ import annotations

import json
import shlex
from pathlib import Path

from . import printed_commands, wording
from .commands import ROOT, environment, report
from .runs import Run


class Cluster:
    """Keyword arguments of a playbook are its extra variables, further words are those of ansible-playbook."""

    def __init__(self, inventory, logs):
        self.inventory, self.logs = inventory, logs
        self.runs = []
        self.use(ROOT)

    def use(self, tree):
        """Run the playbooks of this checkout from now on."""
        self.directory, self.playbooks = tree, "playbooks/{}.yml"
        self.environment = environment(ANSIBLE_COLLECTIONS_PATH=str(tree / "collections"))

    def build_with(self, release, inputs, nodes):
        """Build a cluster with the checkout of an earlier release and its inventory. Later runs use that checkout too."""
        self.use(release)
        self.inventory.reset(inputs, nodes, source=release / "inventories/lab")
        self.run("site")

    def start_command(self, name, *words, **variables):
        """Keyword arguments are environment variables."""
        run = Run(words, self.logs / f"{len(self.runs) + 1:02}-{name}.log", self.directory, {**self.environment, **variables})
        self.runs.append(run)
        return run

    def start(self, playbook, *words, **variables):
        """`playbook` is the name of one of the collection, or a path."""
        file = playbook if playbook.endswith(".yml") else self.playbooks.format(playbook)
        extra = [f"--extra-vars={json.dumps(variables, default=str)}"] if variables else []
        run = self.start_command(Path(playbook).stem, "ansible-playbook", file, "-i", self.inventory.path, *words, *extra)
        # Earlier releases do not complete their commands, and a test's own playbook may not.
        if self.directory == ROOT and playbook != file and playbook != "adopt":
            run.inventory = self.inventory.path
        return run

    def paste(self, command, *more):
        """Start a command as a run has printed it, in a shell."""
        report(f"as printed: {command}")
        return self.start_command(printed_commands.COMMAND.match(command)[1], "sh", "-c", f"{command} {shlex.join(more)}")

    def follow(self, run, playbook, *more):
        """Start the last command for a playbook that a run has printed."""
        commands = printed_commands.commands(run.output, playbook)
        assert commands, f"{run.log} has no command for {playbook}"
        return self.paste(commands[-1], *more)

    def run(self, playbook, *words, **variables):
        __tracebackhide__ = True
        return self.start(playbook, *words, **variables).succeeds()

    def fails(self, playbook, *words, **variables):
        __tracebackhide__ = True
        return self.start(playbook, *words, **variables).fails()

    def refuses(self, playbook, *words, **variables):
        __tracebackhide__ = True
        return self.fails(playbook, *words, **variables).says(wording.REFUSED)
