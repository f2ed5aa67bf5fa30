# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedures, their playbooks, and the words that belong to each."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.drill.procedure import DRILL
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.guide.procedure import GUIDE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reboot.procedure import REBOOT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES, refused_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.renew_certificates.procedure import RENEW_CERTIFICATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reset.procedure import RESET
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.procedure import SITE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.procedure import VERIFY

from builders.task_files import plays_of

ROOT = Path(__file__).parents[4]
# Those that no user starts are left out: what the others begin and end with, and what they include.
PARTS = ("sudo.yml", "look.yml", "begin.yml", "visits.yml", "kubeconfig.yml", "end.yml", *(path.name for path in ROOT.glob("playbooks/site_*.yml")))
# It writes the inventory that a procedure plans from.
WITHOUT_INVENTORY = "adopt.yml"
PLAYBOOKS = sorted(path for path in (ROOT / "playbooks").glob("*.yml") if path.name not in (*PARTS, WITHOUT_INVENTORY)) + [ROOT / "lab/guide.yml"]


def read(path: Path) -> Any:
    return yaml.safe_load(path.read_text(encoding="utf-8"))


def test_the_playbooks_are_the_procedures() -> None:
    assert {path.stem for path in PLAYBOOKS} == set(PROCEDURES)


def test_no_directory_has_the_name_of_a_playbook() -> None:
    """`ansible-playbook quorum.kubeadm.upgrade` would take playbooks/upgrade/ for the playbook."""
    assert [path.name for path in (ROOT / "playbooks").iterdir() if path.is_dir() and path.with_suffix(".yml").exists()] == []


@pytest.mark.parametrize("name", ["verify", "repair"])
def test_the_plan_of_a_diagnosis_writes_nothing_on_the_hosts(name: str) -> None:
    assert read(ROOT / f"playbooks/{name}.yml")[0]["vars"]["__hosts_read_only"]


def test_the_drills_words_are_its_roles_inputs_but_for_those_of_the_playbook() -> None:
    inputs = set(read(ROOT / "roles/drill/meta/argument_specs.yml")["argument_specs"]["main"]["options"])
    given = {name for play in read(ROOT / "playbooks/drill.yml") for task in play.get("tasks", []) for name in task["block"][-1]["vars"]}
    assert given < inputs and set(DRILL.words) == inputs - given | {"procedure_takeover"}


def test_the_reboots_words_are_its_roles_inputs_and_those_of_the_plan() -> None:
    inputs = set(read(ROOT / "roles/reboot/meta/argument_specs.yml")["argument_specs"]["main"]["options"])
    given = {name for task in read(ROOT / "playbooks/tasks/reboot/work.yml") for name in task.get("vars", {})}
    shared = {TAKEOVER, "evict_unmanaged_pods", "skip_drain", "fail_jobs", "ignore_missing_images", "ignore_admission"}
    assert given < inputs and set(REBOOT.words) == (inputs - given) | shared | {"reboot_all", "reboot_update", "stop_after", "stop_before"}


def test_a_walk_survives_a_node_that_is_lost() -> None:
    visits = read(ROOT / "playbooks/visits.yml")
    assert [play["hosts"].count("visited_") for play in visits] == [1, 1]
    # An unreachable host would end the run before the last play.
    assert all(play["ignore_unreachable"] and play["serial"] for play in visits)
    assert all("failed_visits" in str(play["tasks"][0]) for play in visits)


def test_the_verifications_word_is_one_of_its_playbook() -> None:
    assert all(word in (ROOT / "playbooks/tasks/verify/checks.yml").read_text(encoding="utf-8") for word in VERIFY.words)


@pytest.mark.parametrize("procedure", PROCEDURES.values(), ids=lambda row: row.name)
def test_ones_own_words_and_the_users_are_nobodys_business(procedure: Any) -> None:
    assert list(refused_words(procedure, {*procedure.words, "site_name", "guide_url", "ansible_user", "cluster_name", "target"})) == []


@pytest.mark.parametrize(
    ("procedure", "word", "refusal"),
    [
        (
            SITE,
            "drill_confirm",
            "is a variable of drill, not of site; leave it out, or run `ansible-playbook quorum.kubeadm.drill` instead with the same options",
        ),
        (
            GUIDE,
            "verify_image",
            "is a variable of verify, not of guide; leave it out, or run `ansible-playbook quorum.kubeadm.verify` instead with the same options",
        ),
        (
            VERIFY,
            "drill_repeat",
            "is a variable of drill, not of verify; leave it out, or run `ansible-playbook quorum.kubeadm.drill` instead with the same options",
        ),
        (DRILL, "drill_repeat", "drill has no such variable; did you mean drill_repeats?"),
        (VERIFY, "verify_harder", "verify has no such variable; write one of verify_image"),
        (RESET, "remove_package", "reset has no such variable; did you mean remove_packages?"),
        (RENEW_CERTIFICATES, "renew_al", "renew_certificates has no such variable; did you mean renew_all?"),
        (
            SITE,
            "remov",
            "is a variable of remove_node, not of site; leave it out, or run `ansible-playbook quorum.kubeadm.remove_node` instead with the same options",
        ),
        (SITE, "procedure", "is set by each playbook; start the playbook of the one that you want"),
    ],
)
def test_a_word_that_does_not_belong_is_refused(procedure: Any, word: str, refusal: str) -> None:
    assert [str(problem) for problem in refused_words(procedure, [word])] == [f"-e {word}: {refusal}"]


@pytest.mark.parametrize("name", ["look", "support_archive"])
def test_sudo_is_decided_in_a_play_of_its_own(name):
    """add_host puts the hosts outside --limit among those of its play, where the plan would miss their facts."""
    first, *_unused = plays_of(f"{name}.yml")
    assert ["ansible.builtin.add_host" in task for task in first["tasks"]] == [True]
    assert first["name"] == plays_of("look.yml")[-1]["name"]
