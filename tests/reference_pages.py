# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the manual's lists of `-e` variables, of the checks of `verify`, of states and of files on hosts; `make tables` runs it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import STORED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.states.table import READING, STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.etcd_defragment.plan import DEFAULT_ABOVE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.verification import JUDGES, NO_CLUSTER
from ansible_collections.quorum.kubeadm.tests import role_tables

ROOT = Path(__file__).parents[1]
(VERIFY_IMAGE,) = re.findall(r"verify_image \| default\('(.+?)'\)", (ROOT / "playbooks/tasks/verify/checks.yml").read_text(encoding="utf-8"))
NO = "`false`"
# The default and the meaning of each variable, unless the role with the playbook's name describes it. Links are relative to docs/.
MEANINGS = {
    "abandon_local_volumes": (NO, "Whether to remove or replace a node although [local volumes](operations/nodes.md) are bound to it."),
    "adopt_to": ("required", "A new directory on the controller for [the inventory](operations/adopt.md)."),
    "bundle_overwrite": (NO, "Whether a push replaces tags that have other content."),
    "bundle_push": ("none", "A registry, as `HOST[:PORT][/PATH]`, to [push the bundle's images](install/offline.md#push-the-images) to."),
    "bundle_refresh": (NO, "Whether to ask again for what can change under its name: tags, charts, manifests and packages."),
    "discard_settings": (NO, "Whether to continue although [settings made by hand](configuration/manual-changes.md) are lost."),
    "encryption_rewrite": (NO, "Whether to rewrite the encrypted objects although the inventory's keys are unchanged, as after a KMS has changed its key."),
    "etcd_defragment_above": (f"`{DEFAULT_ABOVE}`", "MiB of unused space above which a member is defragmented."),
    "evict_unmanaged_pods": (NO, "Whether to evict pods without a controller. Nothing recreates them."),
    "fail_jobs": (NO, "Whether to stop a pod although its Job then fails for good."),
    "ignore_admission": (
        NO,
        "Whether failed [dry runs](operations/applications.md#admission-webhooks-and-policies) are only warnings. "
        "Evicted pods that cannot be replaced then stay down.",
    ),
    "keep_old_endpoint": (NO, "Whether to keep [the old endpoint](operations/change-endpoint.md) until a run without this variable."),
    "monitoring_output": ("`monitoring`", "A directory on the controller. The files go into a subdirectory with the cluster's name."),
    "support_archive_output": ("`.`", "A directory on the controller, or a new file that ends in `.tar.gz`."),
    "support_archive_hours": ("`24`", "The age of the oldest log line."),
    "support_archive_log_mb": ("`64`", "MiB of logs from all hosts together, before compression."),
    "monitoring_release": ("", "The name of the Helm release of kube-prometheus-stack. If it is set, the playbook writes manifests for that release."),
    "procedure_takeover": (NO, "Whether to take [the Lease](reference/states.md) from an earlier run. Set it only if that run has ended."),
    "reboot_all": (NO, "Whether to reboot every node of the run, also those that do not require it."),
    "reboot_update": (NO, "Whether to install the system's updates first. Kubernetes and containerd keep their versions."),
    "remove": ("required", "The nodes to remove: a list, or names separated by commas."),
    "remove_packages": (NO, "Whether to uninstall Kubernetes and containerd too, with containerd's images."),
    "renew_all": (NO, "Whether to renew also the certificates that are not due."),
    "rotate": ("none", "What [a new rotation](operations/rotate-ca.md) replaces: `all`, or some of `cluster`, `etcd`, `front_proxy` and `service_account`."),
    "rotate_finish": (NO, "Whether to make the last stage, which distrusts the old authorities and cannot be taken back."),
    "rotate_revert": (NO, "Whether to take the rotation back."),
    "restart_pods": (NO, "Whether to restart the pods that may [depend on an old authority](operations/rotate-ca.md#what-depends-on-an-old-ca)."),
    "ignore_changed_answers": (NO, "Whether to go on although clients get other answers with the new settings."),
    "ignore_dependents": (NO, "Whether to distrust the old authorities although something is seen to depend on them."),
    "repair": ("none", "The name of the cluster, to confirm that [the remedies](operations/repair.md) are applied."),
    "repair_archive": ("the newest", "The archive on the controller that has [a lost key](operations/repair.md#if-no-peer-has-a-shared-key)."),
    "repair_delete_encrypted_with": ("none", "The lost encryption keys whose objects are deleted, separated by commas. Only with `-e`."),
    "repair_identity": ("none", "The file with the secret key of an uploaded `repair_archive`."),
    "repair_discard_newer": ("`false`", "Whether etcd may continue from `repair_survivor` although a snapshot, an archive or another member has newer data."),
    "repair_gone": ("none", "The hosts with etcd members that will never start again, separated by commas."),
    "repair_is_off": ("none", "The [dead workers](operations/repair.md) that you know to be off, separated by commas. Only with `-e`."),
    "repair_power_off": ("none", "The dead workers to power off with `repair_power_off_command`, separated by commas. Only with `-e`."),
    "repair_power_off_command": ("none", "A command on the controller, as a list of arguments, that returns once the machine `{host}` is off."),
    "repair_survivor": ("none", "The host from whose data etcd continues after its quorum is lost for good."),
    "repair_wait": ("`180`", "Seconds that a confirmed repair waits for a cluster that may be starting."),
    "reset": ("required", "The cluster's name, as confirmation."),
    "restore": (
        "required",
        "An [archive](operations/backup.md) on the controller, or `HOST:/path` of a snapshot. "
        "For [uploaded archives](operations/restore.md), a URL, a directory or `newest`.",
    ),
    "restore_again": (NO, "Whether to begin with the snapshot although an earlier restore has not ended. What was written since is lost."),
    "restore_identity": ("", "The file on the controller with the secret age key. Required for an uploaded archive."),
    "restore_over": ("", "The cluster's name, as confirmation. Required if the cluster still runs."),
    "undelete": ("required", "What [comes back](operations/undelete.md): namespaces, or objects as `KIND/NAME`, separated by commas."),
    "undelete_from": ("the newest backup that has them", "The backup, in any form that `restore` takes."),
    "undelete_namespace": ("`default`", "The namespace of the objects."),
    "undelete_replace": ("`false`", "Whether objects that differ from the backup are replaced."),
    "undelete_to": ("none", "A directory on the controller that gets the objects as files. The cluster is not changed."),
    "skip_rehearsal": ("`false`", "Whether to upgrade without [a rehearsal](operations/upgrade.md#the-rehearsal)."),
    "ignore_missing_images": ("`false`", "Whether to evict pods without first [pulling their images](operations/applications.md#images) on other nodes."),
    "user_kubeconfig_days": ("`7`", "Days for which a new certificate is valid, at most 365. It cannot be revoked."),
    "user_kubeconfig_file": ("`NAME.kubeconfig`", "The file on the controller. Only this user's kubeconfig for this cluster is replaced."),
    "user_kubeconfig_groups": ("none", "The groups in the certificate: a list, or names separated by commas."),
    "user_kubeconfig_name": ("required", "The name of [the user](operations/kubeconfig.md)."),
    "user_kubeconfig_role": ("`view`", "The ClusterRole that the user gets in all namespaces."),
    "skip_drain": (NO, "Whether to drain no node. Pods are then interrupted where they are, whatever their budgets say."),
    "snapshot_encrypt": (
        "`true`; without a vault password, `false` in a default directory that has no encrypted archive",
        "Whether to encrypt the archive with the vault password. An unencrypted one gives its reader full control of the cluster.",
    ),
    "stop_after": ("", "The number of nodes after which the run [stops cleanly](operations/gates.md#stop-early)."),
    "stop_before": ("", "The time before which the run [stops cleanly](operations/gates.md#stop-early): `05:30`, or an ISO date and time."),
    "upgrade_trial": (NO, "Whether to run only the control plane of the next minor version, in emulation of the present one, so that it can be rolled back."),
    "upgrade_despite_budgets": (NO, "Whether to begin although a PodDisruptionBudget allows no eviction. No pod is evicted against its budget."),
    "verify_image": (f"`{VERIFY_IMAGE}`", "The image of the test pods, such as a copy in your own registry."),
}
# The sections of the page of files: the keys of STORED that each lists, and its text.
REMOVERS = {
    "Removed by a reset": (
        ("kubeadm", "pod network", "node", "haproxy", "keepalived", "own step"),
        "`reset` and `remove_node` remove these, your `cluster_files` on control planes, and the `dataDir` of the CNI plugin `host-local`. Empty directories\n"
        "may stay. The files of HAProxy and keepalived go only if the collection has configured that daemon. In `/etc/kubernetes/pki`, `rotation/` holds the\n"
        "progress and the keys of a CA rotation, and `retired-cas.crt` serves only to recognise old backups and workers.",
    ),
    "Edited by a reset": (("lines",), "`reset` and `remove_node` remove only the collection's lines."),
    "Removed with the software": (
        ("software",),
        "With `-e remove_packages=yes`, they also remove these, and the packages of Kubernetes, containerd and the endpoint's proxies.",
    ),
    "Removed by a reboot": (("boot",), "These are in memory."),
    "Removed by you": (
        ("owner",),
        "`reset` keeps these, without [the cluster's credentials](secrets.md). `remove_node` moves or deletes the secret ones. Packages that the collection\n"
        "has installed stay too, such as nftables, age and rclone, and so does the SELinux boolean `haproxy_connect_any`.",
    ),
}
FILES_INTRODUCTION = """\
# Files that are kept on hosts

These tables list what the collection leaves on a host, and what kubeadm and the daemons write on its behalf, at the default paths. A directory includes what is
below it, unless another row names that. The package manager lists the files of packages. A killed run can leave a temporary file beside the one that it wrote.

*Secret* means that a path can contain [secrets](secrets.md). What **grows** may be the only copy of your data or settings, and is never deleted for its age.
Delete it when the cluster works and you have a new [archive](../operations/backup.md).
"""
SNAPSHOTS_OF_UPGRADES = """
## Snapshots of upgrades

Upgrades, trials and rollbacks name their snapshots `before-*` and `during-*`.
When a host takes the snapshot that begins an upgrade or a trial, it deletes those of earlier upgrades, except:

- those of the new version and of the last one before it, at most two of each name;
- the `before-` snapshots of the first release of their minor versions, which [lead back](../operations/upgrade.md#after-a-finished-upgrade) to the minor
  version before;
- that of an open trial.

A run that continues an upgrade or rolls back deletes none of another name. Only names of the form `before-1.37.2-20261128T170000Z.db` count, so rename a
snapshot to keep it.
"""


def playbooks() -> dict[str, Sequence[str]]:
    """The variables of each playbook. `adopt` is not a procedure, because it runs before there is an inventory."""
    adopt = sorted(set(re.findall(r"\badopt_\w+", (ROOT / "playbooks/adopt.yml").read_text(encoding="utf-8"))))
    return {"adopt": adopt, **{name: row.words for name, row in PROCEDURES.items() if row.playbook.startswith("quorum.kubeadm.")}}


def described(variable: str, role: str) -> tuple[str, str]:
    """The default and the meaning."""
    if variable in MEANINGS:
        default, meaning = MEANINGS[variable]
        return default, meaning.replace("](", "](../")
    option = role_tables.variables(role_tables.ROLES / role).get(variable) if (role_tables.ROLES / role).is_dir() else None
    if option is None:
        raise SystemExit(f"{variable} has no description: add it to MEANINGS in tests/reference_pages.py")
    return role_tables.default(option), role_tables.meaning(option)


def table(headings: Sequence[str], rows: Iterable[Sequence[str]]) -> list[str]:
    """The lines of a table, after an empty one."""
    return ["", f"| {' | '.join(headings)} |", "|---" * len(headings) + "|", *(f"| {' | '.join(row)} |" for row in rows)]


def variables_page() -> list[str]:
    """The lines of the page of variables."""
    owners: dict[str, list[str]] = {}
    for playbook, variables in sorted(playbooks().items()):
        for variable in variables:
            owners.setdefault(variable, []).append(playbook)
    rows = {name: (f"`{name}`", ", ".join(f"`{one}`" for one in having), *described(name, having[0])) for name, having in owners.items()}
    headings = ("Variable", "Playbooks", "Default", "Meaning")
    return [
        "# Playbook variables",
        "",
        "These variables choose what one run does. Pass them with `-e`, and a list or a mapping as JSON:",
        "",
        "    ansible-playbook quorum.kubeadm.reboot -i inventories/mine -e reboot_all=yes",
        "",
        "A switch takes `yes` or `no`. The plan refuses misspellings and variables of other procedures.",
        "Every [input](inputs.md) can be passed with `-e` too.",
        "The measuring clients of rolling procedures have [variables of their own](../../roles/measured/README.md), such as `measured_service_port`.",
        "",
        "## Of several playbooks",
        *table(headings, sorted(row for name, row in rows.items() if len(owners[name]) > 1)),
        "",
        "## Of one playbook",
        *table(headings, (row for name, row in rows.items() if len(owners[name]) == 1)),
    ]


def checks_page() -> list[str]:
    """The lines of the page of checks."""
    return [
        "# The checks of `verify`",
        "",
        "[`verify`](../operations/playbooks.md#verify-the-cluster) prints these checks in this order. The first column is also the `name` in",
        "[the JSON result](../operations/playbooks.md#the-result-as-json). Only a failed check fails the run.",
        "A check that cannot run is marked –, like the tests",
        "with pods under `--check`.",
        *table(("Check", "Fails (✗) if", "Warns (!) if", "Applies only if"), [NO_CLUSTER, *(line for lines in JUDGES.values() for line in lines)]),
    ]


def states_page() -> list[str]:
    """The lines of the page of states."""

    def names(group: str) -> str:
        return ", ".join(f"`{name}`" for name in group.split() if name in playbooks())

    ((reading, cell),) = READING.items()
    lines = [
        "# States of a cluster",
        "",
        "These tables decide whether a playbook may start. A refused playbook changes nothing, and prints the state and the way out. To look beforehand, run",
        "[`verify`](../operations/playbooks.md#verify-the-cluster): it reports a trial, an open rotation of CAs, and a run that is alive or was",
        "interrupted, with the command that continues it.",
        "",
        "*The Lease* is the object `quorum.kubeadm` in `kube-system`. A playbook that changes the cluster holds it to lock out other runs, and an",
        "[interrupted run](../operations/playbooks.md#an-interrupted-run) leaves its record there: `kubectl -n kube-system describe lease quorum.kubeadm`.",
        "",
        "If a cluster is in several states, each must admit the playbook. Where a reason begins with *if*, the playbook is refused otherwise. Its own",
        "checks apply in any case.",
        "",
        f"{names(reading)} are allowed in every state: each {cell.reason}.",
    ]
    for state in STATES:
        rows = [(names(group), one.verdict, one.reason) for group, one in state.groups.items() if group != reading]
        lines += ["", f"## {state.title}", "", state.meaning, "", f"**Way out:** {state.way_out}", *table(("Playbook", "Decision", "Reason"), rows)]
    return lines


def files_page() -> list[str]:
    """The lines of the page of files on hosts."""
    lines = FILES_INTRODUCTION.splitlines()
    for title, (removers, text) in REMOVERS.items():
        rows = [
            (", ".join(f"`/{path.lstrip('/')}`" for path in row.paths.split()), row.purpose, "yes" if row.secret else "no", row.bound)
            for remover in removers
            for row in STORED[remover]
        ]
        lines += ["", f"## {title}", "", text, *table(("Path", "Purpose", "Secret", "Bound"), rows)]
    return [*lines, *SNAPSHOTS_OF_UPGRADES.splitlines()]


def pages() -> dict[str, str]:
    """The text of each page, by its path."""
    made = {"playbook-variables": variables_page(), "verify-checks": checks_page(), "states": states_page(), "stored-files": files_page()}
    return {f"docs/reference/{name}.md": "\n".join([*lines, "", "<!-- Generated by `make tables`. -->", ""]) for name, lines in made.items()}


def main() -> None:
    """Write the pages."""
    for path, text in pages().items():
        (ROOT / path).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
