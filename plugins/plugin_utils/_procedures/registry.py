# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All procedures, and the words that belong to each.

A procedure is a package beside this file, whose row is listed here, and a playbook that names that row when it imports `look.yml`.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterable, Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.other_variables import GIVEN_TO_ROLES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import CHOSEN_BY, REMOVE, STOP_AFTER, STOP_BEFORE, STOP_WORDS, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply.procedure import APPLY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.procedure import BUNDLE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.procedure import CHANGE_ENDPOINT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.drill.procedure import DRILL
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.etcd_defragment.procedure import ETCD_DEFRAGMENT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.guide.procedure import GUIDE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.monitoring.procedure import MONITORING
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reboot.procedure import REBOOT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.procedure import RECONFIGURE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.remove_node.procedure import REMOVE_NODE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.renew_certificates.procedure import RENEW_CERTIFICATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair.procedure import REPAIR
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reset.procedure import RESET
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.procedure import RESTORE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.resume_node.procedure import RESUME_NODE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rollback.procedure import ROLLBACK
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_ca.procedure import ROTATE_CA
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_encryption_key.procedure import ROTATE_ENCRYPTION_KEY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.procedure import SITE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.snapshot.procedure import SNAPSHOT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.status.procedure import STATUS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.procedure import SUPPORT_ARCHIVE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.suspend_node.procedure import SUSPEND_NODE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.undelete.procedure import UNDELETE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.procedure import UPGRADE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.user_kubeconfig.procedure import USER_KUBECONFIG
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.procedure import VERIFY

PROCEDURES = {
    row.name: row
    for row in (
        SITE,
        VERIFY,
        DRILL,
        REBOOT,
        ETCD_DEFRAGMENT,
        UPGRADE,
        RECONFIGURE,
        CHANGE_ENDPOINT,
        ROTATE_ENCRYPTION_KEY,
        RENEW_CERTIFICATES,
        REMOVE_NODE,
        RESET,
        SNAPSHOT,
        RESTORE,
        REPAIR,
        GUIDE,
        MONITORING,
        SUPPORT_ARCHIVE,
        BUNDLE,
        ROLLBACK,
        ROTATE_CA,
        STATUS,
        SUSPEND_NODE,
        RESUME_NODE,
        UNDELETE,
        USER_KUBECONFIG,
        APPLY,
    )
}


def _owners(word: str) -> list[Procedure]:
    """The procedures that a word is meant for, also one that they do not know: `drill_rates` is meant for `drill`, `renew_al` for `renew_certificates`."""
    known = [row for row in PROCEDURES.values() if word in row.words or (row.owns_prefix and row.words and word.startswith(f"{row.name}_"))]
    return known or [row for row in PROCEDURES.values() if difflib.get_close_matches(word, row.words, n=1, cutoff=0.9)]


# What people write for the two words that stop a run. Others that begin with stop, such as stop_services, may be for a hook.
_STOPS = re.compile(r"stop(|by|in|time|until|when|at|after|before)")


def _parts(word: str) -> list[str]:
    return re.findall("[a-z0-9]+", re.sub("(?<=[a-z])(?=[A-Z])", "_", word).lower())


def _misspelt(procedure: Procedure, word: str) -> str:
    """The variable of this procedure that a word is a slip for, if any. The run would otherwise do what that variable was to prevent."""
    parts = _parts(word)
    if STOP_BEFORE in procedure.words and parts[:1] == ["stop"] and _STOPS.fullmatch("".join(parts[:2])):
        return f"{STOP_BEFORE}=TIME or {STOP_AFTER}=N"
    reordered = [own for own in procedure.words if sorted(_parts(own)) == sorted(parts)]
    # One letter more or less makes another word of a short one: reset and preset.
    similar = difflib.get_close_matches("_".join(parts), [own for own in procedure.words if "_" in own], n=1, cutoff=0.85)
    return next(iter(reordered or similar), "")


def refused_words(procedure: Procedure, said: Iterable[str]) -> Iterator[Problem]:
    """What is wrong with the names of variables that were said with `-e`; names that are no procedure's are the user's own."""
    for word in sorted(said):
        owners = _owners(word)
        if word in GIVEN_TO_ROLES:
            # -e goes before what a playbook gives its roles, so the plan would say one thing and a role do another.
            yield Problem(f"-e {word}", "is a variable of a role, which gets it from the plan", f"write -e {GIVEN_TO_ROLES[word]}")
        elif word == CHOSEN_BY:
            yield Problem(f"-e {word}", "is set by each playbook", "start the playbook of the one that you want")
        elif word in ("node", "nodes", "host", "hosts", "limit") and (procedure.walks or procedure.gives_steps) and REMOVE not in procedure.words:
            # Kubespray's users write node=w1, and would get all of them.
            yield Problem(f"-e {word}", "does not select hosts", "write --limit in its place, such as --limit w1")
        elif not owners and (meant := _misspelt(procedure, word)):
            yield Problem(f"-e {word}", f"{procedure.name} has no such variable", f"did you mean {meant}? If it is a variable of your own, rename it")
        elif word in procedure.words or not owners:
            continue
        elif word in STOP_WORDS:
            yield Problem(f"-e {word}", f"{procedure.name} cannot stop halfway", "leave it out")
        elif procedure.playbook in [owner.playbook for owner in owners]:
            nearest = difflib.get_close_matches(word, procedure.words, n=1, cutoff=0.75)
            yield Problem(
                f"-e {word}",
                f"{procedure.name} has no such variable",
                f"did you mean {nearest[0]}?" if nearest else f"write one of {', '.join(procedure.words)}",
            )
        else:
            yield Problem(
                f"-e {word}",
                f"is a variable of {owners[0].name}, not of {procedure.name}",
                f"leave it out, or run `ansible-playbook {owners[0].playbook}` instead with the same options",
            )
