# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last task of undelete.yml: chooses the backup, has a control plane decode it, prints the plan, and has the objects written."""

from __future__ import annotations

import shlex
from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from ansible import constants

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Name
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.selection import described, pack, unpack
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.steps.decode import Decoded
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import print_lines, refuse, registered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import Archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import duration, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import counted
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.download import IDENTITY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.undelete import backups, files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.undelete.backups import Backup
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.undelete.plan import Plan


class UndeleteAction(SecretAction):
    """It reads what the earlier tasks of undelete.yml have registered."""

    def undelete(self, variables: dict[str, Any]) -> dict[str, Any]:
        plan, target = plain(variables["planned"]["plan"]), plain(variables["__undelete_target"])
        asked, wanted = plan["undelete"], [Name(*one) for one in target["wanted"]]
        try:
            backup = self._named(plan, wanted, variables) if asked["named"] else self._newest(plan, wanted, target["cluster"], variables)
            if backup.selection["cluster"] not in ("", target["cluster"]) and not asked["directory"]:
                raise Refused(f"{backup.where} is a backup of another cluster, which may still use its volumes. `-e undelete_to=DIRECTORY` writes its objects")
            answer = self.secretly("_undelete", {"decode": {"values": backup.selection["values"], "key_files": list(backup.key_files)}}, variables)
            if "problem" in answer:
                raise Refused(f"{backup.where} cannot be opened on {self._task.delegate_to}: {answer['problem']}")
            decoded: Decoded = unpack(answer["decoded"])
            age = duration((datetime.now(UTC) - datetime.fromisoformat(backup.taken)).total_seconds())
            heading = f"{listed(map(described, wanted))} from {backup.where}, taken {backup.taken}, {age} ago"
            if asked["directory"]:
                return self._export(decoded, wanted, Path(asked["directory"]), heading)
            changes = Plan(decoded, wanted, asked["replace"])
        except (Refused, OSError) as error:
            return refuse(f"quorum.kubeadm.undelete has changed nothing: {str(error).rstrip('.')}.", "nothing was undeleted")
        print_lines([f"Plan: undelete {heading}.", *changes.lines(in_full=self._task.diff)])
        if changes.could_replace:
            print_lines(["Objects that differ stay as they are. `-e undelete_replace=yes` replaces them."])
        if not changes.writes:
            print_lines(
                [f"Nothing that can be undeleted is missing.{'' if asked['named'] else ' To go further back, name an older backup with `-e undelete_from=`.'}"]
            )
        if self._task.check_mode or not changes.writes:
            return {"changed": bool(changes.writes)}
        return self._write(changes, backup, variables)

    def _archive(self, path: Path | str, plan: Mapping[str, Any]) -> Archive:
        return vault.opened_archive(self._loader, str(path), plan["words"].get(IDENTITY))

    def _named(self, plan: Mapping[str, Any], wanted: Sequence[Name], variables: Mapping[str, Any]) -> Backup:
        asked = plan["undelete"]
        if not asked["archive"]:
            return self._on_host(asked["snapshot"], variables)
        try:
            return backups.in_archive(self._archive(asked["archive"], plan), wanted, constants.DEFAULT_LOCAL_TMP)._replace(where=asked["named"])
        except RefusedValue:
            raise
        except Refused as error:
            raise Refused(f"{asked['named']} {error}") from None

    @staticmethod
    def _on_host(snapshot: Mapping[str, str], variables: Mapping[str, Any]) -> Backup:
        where, found = f"{snapshot['host']}:{snapshot['path']}", plain(variables["__undelete_selected"])
        if "selection" not in found:
            raise Refused(f"{where} {found.get('problem') or 'cannot be read: ' + found['msg']}")
        return Backup(where, found["taken"], found["selection"])

    def _newest(self, plan: Mapping[str, Any], wanted: Sequence[Name], cluster: str, variables: Mapping[str, Any]) -> Backup:
        searches = plain(registered(variables, plan["undelete"]["searched"], "__undelete_search", "searched"))
        snapshot = plain(variables["__undelete_snapshot"])
        archives = backups.Archives(Path(plan["inputs"]["snapshot_directory"]), lambda path: self._archive(path, plan), constants.DEFAULT_LOCAL_TMP)
        backup = archives.newest(wanted, cluster, after=snapshot.get("taken", ""))
        skipped = [*(f"{host}:{text}" for host, one in searches.items() for text in one["problems"]), *archives.problems]
        skipped += [f"the snapshots on {host}" for host in plan["undelete"]["searched"] if host not in searches]
        print_lines([f"Not searched: {text}." for text in skipped], constants.COLOR_WARN)
        if not (backup or snapshot):
            raise Refused(backups.none_has(wanted, searches, archives.times.values()))
        return backup or self._on_host(snapshot, variables)

    def _export(self, decoded: Decoded, wanted: Sequence[Name], directory: Path, heading: str) -> dict[str, Any]:
        manifests = files.manifests(decoded, wanted)
        new = files.write(directory, manifests, self._task.check_mode)
        unread = [f"Left out: all {resource}: that kind {why}." for resource, why in decoded["unread"].items()]
        verb = "would have" if self._task.check_mode else "has"
        print_lines([f"{directory} {verb} {counted(len(manifests), 'file')} with {heading}. Secrets in them are not encrypted.", *unread])
        return {"changed": bool(new)}

    def _write(self, changes: Plan, backup: Backup, variables: dict[str, Any]) -> dict[str, Any]:
        done = self.secretly("_undelete", {"create": {"writes": pack(changes.writes)}}, variables)
        print_lines([f"  {'note':<10} {text}" for text in done["notes"]], constants.COLOR_WARN)
        if done["failures"]:
            advice = f"Correct this, and repeat the run with `-e {shlex.quote(f'undelete_from={backup.where}')}`, so that it takes the same backup."
            text = "\n".join([f"{done['written']} of {len(changes.writes)} objects were written.", *(f"- {one}" for one in done["failures"]), advice])
            return refuse(text, len(done["failures"])) | {"changed": done["changed"]}
        lost = [f"The data of {counted(len(changes.row('DATA LOST')), 'volume')} did NOT come back; see the plan above."] if changes.row("DATA LOST") else []
        print_lines([f"Done: {counted(done['written'], 'object')} written.", *lost], constants.COLOR_WARN if lost else constants.COLOR_OK)
        return {"changed": done["changed"]}
