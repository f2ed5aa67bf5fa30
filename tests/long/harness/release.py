# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The release suite, and the state of the code that its results are about."""

from __future__ import annotations

import hashlib

from .commands import CommandFailed, command

# What the tarball has apart from documentation, as git's pathspecs.
SHIPPED = ("meta", "playbooks", "plugins", "roles", "inventories/aws", "inventories/cloud", "inventories/onprem", ":!*.md")

# Each test with what it is here for: a playbook with the default inputs, a killed procedure, an endpoint type, an etcd topology, or a stored format and the
# commit that has written it. They run in this order, in which as many as possible share a cluster.
SUITE = {
    "test_lifecycle.py::test_site_builds_a_cluster": "playbook:site endpoint:vip etcd:stacked",
    "test_lifecycle.py::test_snapshot_writes_an_encrypted_archive": "playbook:snapshot",
    "test_lifecycle.py::test_undelete_brings_back_a_secret": "playbook:undelete",
    "test_lifecycle.py::test_restore_replaces_the_running_cluster": "playbook:restore",
    "test_lifecycle.py::test_upgrade_keeps_an_edit": "playbook:upgrade",
    "test_lifecycle.py::test_site_joins_two_control_planes": "playbook:site",
    "test_lifecycle.py::test_verify_passes": "playbook:verify",
    "test_lifecycle.py::test_status_finds_it_fine": "playbook:status",
    "test_lifecycle.py::test_apply_finds_nothing_to_do": "playbook:apply",
    "test_lifecycle.py::test_reset_removes_the_cluster": "playbook:reset",
    # Three control planes and a worker.
    "test_change_endpoint.py::test_from_vip_to_node_local_and_back": "playbook:change_endpoint endpoint:node_local",
    "test_defaults.py::test_the_drill_keeps_its_bounds": "playbook:drill",
    "test_defaults.py::test_the_playbooks_that_write_on_the_controller": "playbook:adopt playbook:bundle playbook:support_archive playbook:user_kubeconfig",
    "test_defaults.py::test_monitoring_needs_one_input": "playbook:monitoring",
    "test_repair.py::test_a_killed_procedure_is_continued_by_the_command_that_repair_names": "playbook:reboot kill:reboot",
    "test_repair_etcd.py::test_a_survivor_continues_after_its_own_consent": "playbook:repair kill:repair",
    "test_kills.py::test_etcd_defragment": "playbook:etcd_defragment kill:etcd_defragment",
    "test_kills.py::test_renew_certificates": "playbook:renew_certificates kill:renew_certificates",
    "test_kills.py::test_suspend_node_and_resume_node": "playbook:suspend_node kill:suspend_node playbook:resume_node kill:resume_node",
    "test_kills.py::test_rotate_ca": "playbook:rotate_ca kill:rotate_ca",
    "test_kills.py::test_drill": "kill:drill",
    "test_kills.py::test_remove_node": "playbook:remove_node kill:remove_node",
    "test_kills.py::test_reset": "kill:reset",
    # A trial.
    "test_trial.py::test_a1_a_trial_is_killed_twice": "kill:upgrade",
    "test_trial.py::test_a2_the_trial_is_completed": "",
    "test_trial.py::test_c1_a_rollback_is_killed_twice": "kill:rollback",
    "test_trial.py::test_c2_the_rollback_is_completed_with_the_old_version_in_the_inventory": "playbook:rollback",
    # From here on, each has a cluster of its own.
    "test_defaults.py::test_one_file_builds_a_cluster_that_survives_the_loss_of_one_control_plane_and_of_all": "playbook:apply",
    "test_apply.py::test_it_ends_well_after_three_kills": "kill:apply kill:upgrade kill:reconfigure kill:rotate_encryption_key",
    "test_in_use_recovery.py::test_a_killed_restore_completes_and_puts_everything_back": "kill:restore",
    "test_change_endpoint.py::test_a_single_control_plane_becomes_highly_available": "kill:change_endpoint endpoint:none",
    "test_interrupt_joins.py::test_etcd_ends_with_its_voters_and_no_learner[etcd_has_a_learner]": "kill:site endpoint:load_balancer",
    "test_combinations.py::test_built[external-ipv4-dedicated-own_ca-hardened-budget]": "endpoint:external etcd:dedicated",
    "test_external_etcd.py::test_someone_elses_etcd_is_used_and_left_alone": "etcd:external",
    # The lab's own bundles have the format of a5c21b7.
    "test_interrupted_upgrade.py::test_a_cluster_of_release_0_1_0_is_taken_over_without_a_restart": "cluster:a5c21b7 bundle:a5c21b7",
    "test_old_archive.py::test_it_brings_the_cluster_back[7c39070]": "cluster:7c39070 archive:7c39070",
    "test_old_release.py::test_a_dedicated_etcd_is_taken_over": "cluster:eac1e401",
    "test_old_release.py::test_a_trial_is_rolled_back_and_the_renewal_timer_taken_over": "cluster:fd86cc63",
    "test_old_release.py::test_a_rotation_is_finished_and_own_cas_are_kept": "cluster:fd86cc63",
    "test_old_release.py::test_an_uploaded_archive_is_restored_from_an_earlier_bundle": "upload:cb6a5ee7 bundle:9e237d35",
    "test_defaults.py::test_a_cluster_of_the_earlier_example_gets_them_and_its_archive_restores": (
        "cluster:81131ce6 playbook:reconfigure playbook:rotate_encryption_key"
    ),
    "test_calico.py::test_it_is_verified_and_unchanged_and_enforces_a_network_policy": "network:calico",
    "test_virtual_machines.py::test_plain_is_built_from_a_bundle": "machine:guests",
}


def shipped_code():
    """A checksum of the shipped files. It is empty if they have uncommitted changes, or if this is no clone."""
    try:
        if command("git", "--no-optional-locks", "status", "--porcelain", "--", *SHIPPED):
            return ""
        return hashlib.sha256(command("git", "ls-files", "--stage", "-z", "--", *SHIPPED).encode()).hexdigest()[:12]
    except CommandFailed:
        return ""
