# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `repair`: find the causes of a broken cluster, and apply their remedies."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_checks import check_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.membership_checks import check_there
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair.power_off import check_named, without_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair.rounds import CONFIRM, SURVIVOR, WAIT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.dead_workers import COMMAND, IS_OFF, POWER_OFF
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.quorum import DISCARD
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import of_situation, planned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.files import ARCHIVE, IDENTITY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.lost_keys import DELETE, surveyor


def check_consents(situation: Situation) -> Iterator[Problem]:
    name, words = situation.inputs.name, situation.request.words
    if CONFIRM in words and str(words[CONFIRM]) != name:
        write = f"write -e {CONFIRM}={name} to apply the remedies, or leave it out to see them"
        yield Problem(f"-e {CONFIRM}", f"is {str(words[CONFIRM])!r}, but the cluster's name is {name!r}", write)
    if ARCHIVE in words and not Path(str(words[ARCHIVE])).expanduser().is_file():
        yield Problem(f"-e {ARCHIVE}", "is not a file on the controller", "write the path of an archive; download an uploaded one first")
    if DELETE in words and DELETE not in situation.request.said:
        yield Problem(DELETE, "is set in the inventory, and would delete objects in every later repair", f"remove it there, and add -e {DELETE}=KEY to one run")
    members = [host.host for host in situation.etcd_members]
    if SURVIVOR in words and str(words[SURVIVOR]) not in members:
        write = f"the members are on {listed(members)}; leave the option out to see which has the newest data" if members else "leave it out: etcd is external"
        yield Problem(f"-e {SURVIVOR}", f"is {str(words[SURVIVOR])!r}, which is not a host with an etcd member", write)


def check_name(situation: Situation) -> Iterator[Problem]:
    """Without kubeadm-config, only the control planes' files tell whose inventory this is."""
    facts, name = of_situation(situation), situation.inputs.name
    names = [one for read in facts.damage("activity").values() for one in read.get("cluster_names", ())]
    if names and name not in names and not (facts.cluster and facts.cluster["name"]):
        yield Problem("cluster_name", f"is {name}, but the cluster on these hosts is {listed(names)}", "use that cluster's inventory, or correct cluster_name")


REPAIR = Procedure(
    name="repair",
    playbook="quorum.kubeadm.repair",
    # A host that is silent and a procedure that is running are causes, and so no reasons to refuse the plan.
    aspects=frozenset({"description", "one cluster", "unchanged", "diagnosing"}),
    words=(CONFIRM, SURVIVOR, DISCARD, "repair_gone", ARCHIVE, IDENTITY, DELETE, IS_OFF, POWER_OFF, COMMAND, WAIT, TAKEOVER, "verify_image"),
    switches=(DISCARD,),
    numbers=(WAIT,),
    checks=(check_there, check_words, check_consents, check_name, check_named),
    prepare=lambda request, _files: without_command(request),
    # The shared warnings would repeat symptoms of the causes in every round.
    planned=lambda situation: {"repair": {**planned(situation)["repair"], "surveyor": surveyor(of_situation(situation))}, "warnings": []},
    tests_all_ports=True,
    questions=lambda _host, _words: {"thorough": True},
)
