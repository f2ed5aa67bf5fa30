# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What can be done to a cluster: one row for each procedure, and the only place that knows them.

A procedure is a playbook that begins with `playbooks/look.yml` and names its row there.
"""

from __future__ import annotations

import difflib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Literal

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.other_variables import GIVEN_TO_ROLES

Aspect = Literal[
    "description",
    "reached",
    "machines",
    "one cluster",
    "registered",
    "building",
    "serving",
    "existing",
    "unchanged",
    "alone",
    "walking",
    "upgrading",
    "certificates",
    "removing",
    "resetting",
    "archiving",
    "restoring",
    "encrypting",
    "rotating",
]
"""What a check is about: whether the inventory describes a cluster that can be; whether every host of the run answers; whether machines can become nodes;
whether the hosts belong to one cluster; whether that has lost none of them; whether the inventory's cluster can be made of what is there; whether an API
server of a cluster that is there is ready; whether there is one; whether what can never change of it is as it was; whether no other procedure is at work;
whether its nodes can be worked on one after the other; whether nothing stands in the way of its next version; whether its certificates can be renewed;
whether it goes on without the nodes that are to leave it; whether it is the one that is to go altogether; whether the controller can keep a snapshot of it;
whether there is a snapshot that it can be restored from; whether its API servers can go on reading what they have encrypted; and whether all of them can be
given another key."""

# The variable by which a playbook tells look.yml its procedure.
CHOSEN_BY = "procedure"


@dataclass(frozen=True)
class Procedure:
    """What sets one procedure apart from the others."""

    name: str
    playbook: str
    """How the user starts it."""
    aspects: frozenset[Aspect]
    """What is checked, and refused, before it begins."""
    needs_hosts: bool = True
    """Whether it works on the hosts of the run; one that tells of hosts takes those that do not answer for what they are."""
    gives_steps: bool = False
    """Whether hosts initialise or join; then the plan is printed."""
    walks: bool = False
    """Whether it works on one node after the other, each inside the role node_maintenance, and nobody else does meanwhile."""
    drains: bool = False
    """Whether it moves the pods of a node away before it works on it."""
    words: tuple[str, ...] = ()
    """The variables, beside the inputs, that the user can say with `-e` (or in the inventory)."""


DRILL_WORDS = (
    "drill_confirm drill_timings drill_faults drill_repeats drill_write_budget drill_lead drill_hold drill_quiet drill_tail drill_recovery drill_probes "
    "drill_probe_count drill_rate drill_output drill_power_off_command drill_power_on_command drill_freeze_command drill_thaw_command "
    "drill_cut_off_command drill_reconnect_command drill_pull_cable_command drill_plug_cable_command drill_reboot_command drill_boot_command "
    "drill_block_vrrp_command drill_pass_vrrp_command"
)

# What is checked before nodes of a living cluster are worked on, and the word by which the user says that the run that holds the Lease is dead.
WALKS: frozenset[Aspect] = frozenset({"description", "reached", "one cluster", "registered", "serving", "existing", "unchanged", "alone", "walking"})
TAKEOVER = "procedure_takeover"
DESPITE_BUDGETS = "upgrade_despite_budgets"
DRAIN_WORDS = EVICT_UNMANAGED, SKIP_DRAIN = "evict_unmanaged_pods", "skip_drain"
DISCARD_SETTINGS = "discard_settings"
REWRITE = "encryption_rewrite"
# Words that are switched on or off, as Ansible understands them.
SWITCHED_WORDS = (
    *(TAKEOVER, DESPITE_BUDGETS, *DRAIN_WORDS, DISCARD_SETTINGS, REWRITE),
    *("reboot_all", "reboot_update", "renew_all", "remove_packages", "snapshot_encrypt"),
)
# Words that are whole numbers.
NUMBER_WORDS = ("etcd_defragment_above", "reboot_timeout")
YES, NO = (True, "yes", "true"), (False, "no", "false", "")

SITE = Procedure(
    name="site",
    playbook="quorum.kubeadm.site",
    aspects=frozenset({"description", "reached", "machines", "one cluster", "registered", "building", "serving", "unchanged", "alone", "encrypting"}),
    gives_steps=True,
    words=(DISCARD_SETTINGS,),
)
VERIFY = Procedure(
    name="verify",
    playbook="quorum.kubeadm.verify",
    aspects=frozenset({"description", "one cluster", "unchanged"}),
    needs_hosts=False,
    words=("verify_image",),
)
DRILL = Procedure(
    name="drill",
    playbook="quorum.kubeadm.drill",
    aspects=frozenset({"description", "reached", "one cluster", "registered", "serving", "existing", "alone"}),
    # The inputs of the role that the playbook leaves to the user.
    words=tuple(DRILL_WORDS.split()),
)
REBOOT = Procedure(
    name="reboot",
    playbook="quorum.kubeadm.reboot",
    aspects=WALKS,
    walks=True,
    drains=True,
    words=(TAKEOVER, *DRAIN_WORDS, "reboot_all", "reboot_update", "reboot_command", "reboot_boot_id_command", "reboot_timeout"),
)
ETCD_DEFRAGMENT = Procedure(
    name="etcd_defragment",
    playbook="quorum.kubeadm.etcd_defragment",
    aspects=WALKS,
    walks=True,
    words=(TAKEOVER, "etcd_defragment_above"),
)
UPGRADE = Procedure(
    name="upgrade",
    playbook="quorum.kubeadm.upgrade",
    aspects=WALKS | {"machines", "upgrading"},
    walks=True,
    drains=True,
    words=(TAKEOVER, DESPITE_BUDGETS, *DRAIN_WORDS, DISCARD_SETTINGS),
)
RECONFIGURE = Procedure(
    name="reconfigure", playbook="quorum.kubeadm.reconfigure", aspects=WALKS | {"building", "encrypting"}, walks=True, words=(TAKEOVER, DISCARD_SETTINGS)
)
ROTATE_ENCRYPTION_KEY = Procedure(
    name="rotate_encryption_key",
    playbook="quorum.kubeadm.rotate_encryption_key",
    # It takes no node out of service, so others may be.
    aspects=WALKS - {"walking"} | {"encrypting", "rotating"},
    words=(TAKEOVER, REWRITE),
)
RENEW_CERTIFICATES = Procedure(
    name="renew_certificates",
    playbook="quorum.kubeadm.renew_certificates",
    # It helps where no API server serves because of its certificates.
    aspects=WALKS - {"serving"} | {"certificates"},
    walks=True,
    words=(TAKEOVER, "renew_all"),
)
REMOVE_NODE = Procedure(
    name="remove_node",
    playbook="quorum.kubeadm.remove_node",
    aspects=WALKS | {"removing"},
    walks=True,
    drains=True,
    words=(TAKEOVER, *DRAIN_WORDS, "remove", "remove_packages"),
)
RESET = Procedure(
    name="reset",
    playbook="quorum.kubeadm.reset",
    # It helps where a cluster was built by half, and where no API server serves.
    aspects=frozenset({"description", "reached", "alone", "resetting"}),
    words=("reset", "remove_packages"),
)
SNAPSHOT = Procedure(
    name="snapshot",
    playbook="quorum.kubeadm.snapshot",
    # A cluster of which something is broken needs one most.
    aspects=frozenset({"one cluster", "serving", "existing", "archiving"}),
    needs_hosts=False,
    words=("snapshot_encrypt",),
)
RESTORE = Procedure(
    name="restore",
    playbook="quorum.kubeadm.restore",
    aspects=frozenset({"description", "reached", "machines", "one cluster", "building", "unchanged", "alone", "restoring", "encrypting"}),
    gives_steps=True,
    words=("restore", "restore_over", TAKEOVER, DISCARD_SETTINGS),
)
GUIDE = Procedure(name="guide", playbook="lab/guide.yml", aspects=DRILL.aspects)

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
        ROTATE_ENCRYPTION_KEY,
        RENEW_CERTIFICATES,
        REMOVE_NODE,
        RESET,
        SNAPSHOT,
        RESTORE,
        GUIDE,
    )
}


def _owners(word: str) -> list[Procedure]:
    """The procedures that a word is meant for, also one that they do not know: `drill_rates` is meant for `drill`, `renew_al` for `renew_certificates`."""
    known = [row for row in PROCEDURES.values() if word in row.words or (row is not SITE and row.words and word.startswith(f"{row.name}_"))]
    return known or [row for row in PROCEDURES.values() if difflib.get_close_matches(word, row.words, n=1, cutoff=0.9)]


def refused_words(procedure: Procedure, said: Iterable[str]) -> Iterator[Problem]:
    """What is wrong with the names of variables that were said with `-e`; names that are no procedure's are the user's own."""
    for word in sorted(said):
        owners = _owners(word)
        if word in GIVEN_TO_ROLES:
            # -e goes before what a playbook gives its roles, so the plan would say one thing and a role do another.
            yield Problem(f"-e {word}", "is a variable of a role, which gets it from the plan", f"write -e {GIVEN_TO_ROLES[word]}")
        elif word == CHOSEN_BY:
            yield Problem(f"-e {word}", "a playbook says itself which procedure it is", "start the playbook of the one that you want")
        elif word in ("node", "nodes", "host", "hosts", "limit") and (procedure.walks or procedure.gives_steps) and "remove" not in procedure.words:
            # Kubespray's users write node=w1, and would get all of them.
            yield Problem(f"-e {word}", "chooses no hosts", "write --limit in its place, such as --limit w1")
        elif word in procedure.words or not owners:
            continue
        elif procedure in owners:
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
                f"leave it out, or run `ansible-playbook {owners[0].playbook}`",
            )
