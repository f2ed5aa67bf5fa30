# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows about backups, certificates, reboots, and what `apply` would do."""

from __future__ import annotations

import contextlib
import re
from collections.abc import Iterator
from datetime import datetime

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import is_due, is_urgent, time_left
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_APPLY, duration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import PROCEDURES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.upkeep import BACKUPS, OFF_SITE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import counted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.status.row import RUN_VERIFY, Row, named
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.certificates import _certificates
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.etcd import _proofs, _snapshots, last_proven
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Evidence, _is_member
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.monitoring import _renewal, _uploads
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts

# How the text of a protection ends if a run switches it on, without an edit of the inventory.
ONLY_A_RUN = re.compile(r"[;:] run `ansible-playbook quorum\.kubeadm\.(?:apply|site|reconfigure|rotate_encryption_key)`[^;]*$")


def _has_joined(evidence: Evidence, host: str) -> bool:
    found = evidence.found[host]
    return found["etcd"]["address"] is not None if host in evidence.plan["etcd_hosts"] else _is_member(found)


def _of_members(evidence: Evidence) -> Evidence:
    """A machine that has yet to join has no timers, which is no fault."""
    return evidence._replace(found={host: found for host, found in evidence.found.items() if _has_joined(evidence, host)})


def _copies(evidence: Evidence) -> Iterator[tuple[float, str, bool]]:
    """The age of each backup that a host knows of, its place, and whether that is off the hosts."""
    for host, found in evidence.found.items():
        snapshots, uploads = found["snapshots"], found.get("uploads", {})
        for taken, place, is_away in (
            (snapshots["last"], host, False),
            (snapshots.get("archived"), "on the controller that ran `snapshot`", True),
            (uploads.get("last"), f"in {(uploads.get('url') or '').rpartition('/')[0]}", True),
        ):
            # The records are files that anybody may have edited.
            with contextlib.suppress(TypeError, ValueError):
                yield max(0.0, (evidence.now - datetime.fromisoformat(taken)).total_seconds()), place, is_away


def backup(evidence: Evidence, _facts: Facts) -> Row:
    evidence = _of_members(evidence)
    if not any(host in evidence.found for host in (*evidence.planned(control_plane=True), *evidence.plan["etcd_hosts"])):
        return Row("Backup", ["unknown: no control plane can be read"], "unknown")
    copies = sorted(_copies(evidence))
    near, away = (next((copy for copy in copies if copy[2] is wanted), None) for wanted in (False, True))
    row = Row("Backup", [f"snapshot {duration(near[0])} ago on {near[1]}" if near else "no snapshot on the hosts"])
    row.parts.append(f"copy off the control planes: {f'{duration(away[0])} ago, {away[1]}' if away else 'none'}")
    proven = last_proven(evidence)
    row.parts.insert(1, f"last proven: {f'{duration(proven[0])} old' if proven else 'none yet'}")
    ages = {"age_seconds": copies[0] if copies else None, "off_site_age_seconds": away, "proven_age_seconds": proven}
    row.figures = {name: round(one[0]) if one else None for name, one in ages.items()}
    if not copies:
        row.add("warning", risk="if etcd's data is lost, the whole cluster is: no backup is known")
    else:
        everything = f"those of the last {duration(away[0])}" if away else "every object is lost: no backup is kept elsewhere"
        worst = "" if away == copies[0] else f"; if all control planes are lost, {everything}"
        row.risks.append(f"a restore loses the changes of the last {duration(copies[0][0])}{worst}")
    row.add_checks(_snapshots(evidence), "scheduled snapshots have stopped or failed" if near else "")
    row.add_checks(_proofs(evidence), "backups are not proven")
    row.add_checks(_uploads(evidence), "uploads fail or are late" if away else "")
    for one in evidence.plan["protections"]:
        if one["name"] in (BACKUPS, OFF_SITE) and not one["is_on"] and not ONLY_A_RUN.search(one["text"]):
            row.add("warning", step=f"{one['name']}: {one['text']}")
    return row


def certificates(evidence: Evidence, _facts: Facts) -> Row:
    evidence, now = _of_members(evidence), evidence.now
    every = [(host, one) for host, found in evidence.found.items() for one in (*found["certificates"], *found.get("given_certificates", ()))]
    if not every:
        return Row("Certificates", ["unknown: none could be read"], "unknown")
    host, first = min(every, key=lambda pair: time_left(pair[1], now))
    left = time_left(first, now).total_seconds()
    when = f"expires first, in {duration(left, whole=int)}" if left > 0 else f"expired {duration(-left)} ago" if first["not_after"] else "cannot be read"
    row = Row("Certificates", [f"{first['name']} on {host} {when}"], figures={"next_expiry": first["not_after"]})
    if due := [one for _host, one in every if is_due(one, now)]:
        # The playbooks that the check advises, without its list of all certificates.
        advice = dict.fromkeys(text for check in _certificates(evidence) for text in re.findall(r"run `[^`]+`", check.detail))
        risk = f"what uses the certificate {first['name']} on {host} {'stops when that expires' if left > 0 else 'cannot connect'}"
        is_late = any(is_urgent(one, now) for one in due)
        row.add("attention" if is_late else "warning", f"{len(due)} due for renewal", "; ".join(advice) or f"{RUN_VERIFY}, which lists them", risk)
    row.add_checks(_renewal(evidence), "the renewal timer is not in order")
    return row


def reboots(evidence: Evidence, _facts: Facts) -> Row:
    due = [host for host, found in evidence.found.items() if found["reboot_required"]]
    row = Row("Reboots", [], figures={"due": due})
    if not due:
        return Row(row.name, ["none due"], figures=row.figures) if evidence.found else Row(row.name, ["unknown"], "unknown")
    row.add("warning", f"due on {named(due)}")
    if members := [host for host in due if _has_joined(evidence, host)]:
        row.steps.append(f"run `ansible-playbook quorum.kubeadm.reboot`, which reboots {named(members)} in turn")
    if others := [host for host in due if host not in members]:
        row.steps.append(f"reboot {named(others)} yourself, one at a time")
    return row


def _joining(evidence: Evidence) -> list[str]:
    return [host for host in evidence.with_kubelet if host in evidence.found and not _has_joined(evidence, host)]


def _off(evidence: Evidence) -> dict[str, str]:
    """The text of each protection that is off. A host gets its timers when it joins."""
    off = {one["name"]: one["text"] for one in evidence.plan["protections"] if not one["is_on"]}
    return {name: text for name, text in off.items() if not (text.startswith("no timer on") and _joining(evidence))}


def changes(evidence: Evidence) -> list[str]:
    """What `apply` would do, as far as the look and kubeadm's files show it."""
    plan, joining = evidence.plan, _joining(evidence)
    upgraded, changed, encrypted = ([one for one in evidence.drift.differences if one.procedure == name] for name in PROCEDURES)
    hosts = {one.host for one in changed} - {""}
    is_runtime = all(one.subject == "containerd" for one in upgraded)
    off = [name for name, text in _off(evidence).items() if ONLY_A_RUN.search(text)]
    every = {
        f"join {named(joining)}": joining,
        "change the endpoint": plan["status"]["new_endpoint"],
        f"upgrade {'containerd' if is_runtime else 'to ' + plan['inputs']['kubernetes_version']}": upgraded,
        f"change settings {'on ' + counted(len(hosts), 'node') if hosts else 'of the cluster'}": changed,
        "change the encryption": encrypted,
        f"switch on {named(off)}": off,
    }
    return [text for text, applies in every.items() if applies]


def inventory(evidence: Evidence, facts: Facts) -> Row:
    if not facts.cluster:
        return Row("Apply", ["unknown without the API"], "unknown")
    todo, refusals = changes(evidence), evidence.plan["status"]["refusals"]
    row = Row("Apply", [] if todo or refusals else ["no difference in nodes, versions or kubeadm's settings"], figures={"changes": todo})
    if refusals:
        first = refusals[0]
        row.add("warning", f"would refuse {named(one['subject'] for one in refusals)}", f"{first['subject']}: {first['wrong']}; {first['write']}")
    if todo:
        row.add("warning", f"would {'; '.join(todo)}", f"{RUN_APPLY}; with --check it only shows its plan")
    if unread := list(evidence.drift.not_compared):
        row.add("warning", f"not compared: {named(unread)}", f"{RUN_VERIFY}, which says why {named(unread)} could not be compared")
    if off := [name for name in _off(evidence) if name not in (BACKUPS, OFF_SITE)]:
        row.risks.append(f"protections that are off, which `verify` explains: {named(off)}")
    return row
