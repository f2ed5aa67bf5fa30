# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Try a gate until it holds."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import TOO_SLOW
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.gates import Gate
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.window import span

PAUSE = 10
# An attempt near the end of the time still gets to its answer.
SHORTEST_ATTEMPT = 15
# Seconds between two lines about a gate: if its output has changed, and if not.
NEWS, SILENCE = 60, 600
# How kubectl rejects its arguments. A missing object or kind may still appear.
_MISUSE = re.compile(
    r"(?m)^error: (unknown (shorthand )?flag|flag needs an argument|unrecognized condition|jsonpath (wait|expression)|unexpected path string|unterminated "
    r"|resource\(s\) were provided, but no name|You must provide one or more resources|there is no need to specify a resource type|arguments in resource/name)"
)


class Closed(Refused):
    """A gate does not hold, and never will if it `is_wrong`. The message goes into the Lease, so the output is apart from it."""

    def __init__(self, message: str, output: str, is_wrong: bool = False) -> None:
        super().__init__(message)
        self.output, self.is_wrong = textwrap.indent(output, "  "), is_wrong


def wait_for(
    gate: Gate, attempt: Callable[[float], tuple[int, str]], say: Callable[[str], None], deadline: Deadline, sleep: Callable[[float], None] | None = None
) -> None:
    """`attempt` takes its time limit, and returns an exit status and the output. Raises Closed."""
    told, told_at, ending, output = "", 0.0, "", ""
    for _number in attempts(deadline, PAUSE, sleep, eager=True):
        status, printed = attempt(max(deadline.left, min(gate.timeout, SHORTEST_ATTEMPT)))
        waited = deadline.seconds - deadline.left
        if status == 0:
            if told:
                say(f"The gate {gate.name} holds after {span(waited)}.")
            return
        ending = "the command did not end in time" if status == TOO_SLOW else f"exit status {status}"
        output = "(the output is secret)" if gate.secret else printed or (output if status == TOO_SLOW else "")
        # Bash's own words, and not the status of something that it has started in a pod.
        if _MISUSE.search(printed) if gate.is_wait else status in (126, 127) and re.search(r"(?m)^line \d+: ", printed):
            raise Closed(f"the gate {gate.name} cannot run ({ending})", output, is_wrong=True)
        latest = output.rpartition("\n")[2][:200] or ending
        if deadline.left and (not told or waited - told_at >= (SILENCE if latest == told else NEWS)):
            say(f"Waiting for the gate {gate.name}, at most {span(deadline.left)} more: {latest}")
            told, told_at = latest, waited
    raise Closed(f"the gate {gate.name} did not hold within {span(gate.timeout)} ({ending})", output)
