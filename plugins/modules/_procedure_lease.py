#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let one procedure at a time work on a cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _procedure_lease
short_description: Internal. Hold the Lease that allows one procedure at a time on a cluster
author: Quorum contributors (@quorum)
description:
  - Holds the Lease C(quorum.kubeadm) in the namespace kube-system, which records the procedure, its run, and the steps that it has started.
  - The Lease does not expire. C(_plan:make) determines whether the run that holds it is still active. This module replaces only the holder
    that O(takes_over) names.
  - Runs on a working control plane.
options:
  state:
    description:
      - V(held) takes the Lease, or records another O(step) of a run that has it. V(free) deletes it. V(marked) releases it and records why the procedure
        is not done (O(failed)); the next run of the same procedure takes it.
      - V(borrowed) takes it for a playbook that records no progress, and V(returned) gives it back. Both keep the record of an unfinished procedure, report
        no change, and only warn if the API server does not let them write.
      - V(kept) deletes the record of a finished procedure, and borrows the Lease for the rest of the run.
      - V(watched) is how O(until_exit) runs on the host. It waits until its connection is closed, and then acts like V(returned).
    type: str
    choices: [held, free, kept, marked, borrowed, returned, watched]
    default: held
  until_exit:
    description:
      - With V(borrowed) and V(kept), whether the Lease is also returned when C(ansible-playbook) fails or is killed. A process on the controller keeps a
        connection to the host open until then.
    type: bool
    default: false
  run:
    description: The name of the run.
    type: str
    required: true
  procedure:
    description: The procedure.
    type: str
    required: true
  takes_over:
    description: The name of the run that held the Lease and is dead.
    type: str
    default: ""
  step:
    description: What the run begins now.
    type: str
    default: ""
  failed:
    description: Why the procedure is not done, with O(state=marked).
    type: str
    default: ""
  options:
    description: The options of the command that started the run, without secrets, so that the command that continues it can be named.
    type: str
  pending:
    description:
      - The Nodes that the run will drain, with O(state=held). They get the taint C(quorum.kubeadm/drain-pending:PreferNoSchedule), and others lose it.
      - The other states remove it from all Nodes. If the API server rejects the change of a Node, the module warns.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
# See playbooks/begin.yml.
"""

import select
import shutil
import signal
import sys
from contextlib import suppress
from datetime import datetime, timezone

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.pending_drains import taint_only
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.procedure_lease import RUNNING, is_borrowed_by, read, work

# A run that has failed does not wait for a restart of the API server to say so.
SECONDS = 60
# A borrower may be what repairs the API server, and so does not wait long for it.
BRIEFLY = 20
LONGEST_RUN = 24 * 3600


def _taint(module: AnsibleModule, kubectl: Kubectl, names: list[str]) -> None:
    if not module.check_mode:
        for warning in taint_only(local_transport(), kubectl.pages("/api/v1/nodes"), set(names)):
            module.warn(warning)


def _wait_for_hangup(module: AnsibleModule) -> None:
    """Wait until nobody reads this module's output any more. Some connections never show that, so the end of the loan ends the wait too."""
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    # The controller will not be there to delete it.
    shutil.rmtree(module.tmpdir, ignore_errors=True)
    output, deadline = select.poll(), Deadline(LONGEST_RUN)
    output.register(sys.stdout.fileno(), select.POLLERR | select.POLLHUP)
    while deadline.left and not output.poll(SECONDS * 1000):
        with suppress(KubectlError):
            if not is_borrowed_by(read(local_kubectl(Deadline(BRIEFLY))), module.params["run"]):
                return


def _loan(module: AnsibleModule) -> bool:
    """Borrow or return the Lease, and return whether this run holds it. Only another run is an error."""
    state = module.params["state"]
    try:
        if state == "watched":
            _wait_for_hangup(module)
        kubectl = local_kubectl(Deadline(BRIEFLY if state == "borrowed" else SECONDS))
        work(kubectl, {**module.params, "state": "borrowed" if state == "borrowed" else "returned"}, module.check_mode, datetime.now(timezone.utc))
    except (Refused, KubectlError, NoControlPlane, OSError) as error:
        if RUNNING in str(error):
            module.fail_json(msg=str(error))
        effect = "taken, so other playbooks can start during this run" if state == "borrowed" else "released; the next run of quorum.kubeadm.site releases it"
        module.warn(f"The Lease was not {effect}: {error}")
        return False
    return bool(state == "borrowed")


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["held", "free", "kept", "marked", "borrowed", "returned", "watched"], "default": "held"},
            "until_exit": {"type": "bool", "default": False},
            "run": {"type": "str", "required": True},
            "procedure": {"type": "str", "required": True},
            "takes_over": {"type": "str", "default": ""},
            "step": {"type": "str", "default": ""},
            "failed": {"type": "str", "default": ""},
            "options": {"type": "str"},
            "pending": {"type": "list", "elements": "str", "default": []},
        },
        required_if=[("state", "marked", ["failed"])],
        supports_check_mode=True,
    )
    if module.params["state"] in ("borrowed", "returned", "watched"):
        module.exit_json(changed=False, held=_loan(module))
    deadline = Deadline(SECONDS if module.params["state"] == "marked" else RESTART)
    with failing(module):
        kubectl, state = local_kubectl(deadline), module.params["state"]
        # There are taints only while there is a Lease, by which the next run knows to clean up.
        if state in ("free", "kept"):
            _taint(module, kubectl, [])
        changed = work(kubectl.within(), module.params, module.check_mode, datetime.now(timezone.utc))
        if state == "marked":
            _taint(module, kubectl, [])
        elif state == "held" and module.params["pending"]:
            _taint(module, kubectl, module.params["pending"])
    module.exit_json(changed=changed, held=module.params["state"] == "held")


if __name__ == "__main__":
    main()
