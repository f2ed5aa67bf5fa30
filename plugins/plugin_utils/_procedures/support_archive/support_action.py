# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `support_archive` of _export: combines the secrets of all hosts, and later packs what was collected."""

from __future__ import annotations

import platform
import shutil
import tempfile
import time
from collections.abc import Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

import yaml
from ansible import constants, context
from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.release import __version__
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars

from ansible_collections.quorum.kubeadm.plugins.module_utils._support.parts import Part
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import bounded, plain, resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, refuse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import always_hidden
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import stored
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import scalars
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.invocation import COLLECTION
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import CHOSEN_BY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES, refused_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive import archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.configuration import Cleaner
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.redaction import Redactor
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.words import HOURS, LOG_MB, OUTPUT


def _own_version() -> str:
    """An installed collection has the first file, and a clone the second."""
    described: Any = next((yaml.safe_load(path.read_bytes()) for path in (COLLECTION / "MANIFEST.json", COLLECTION / "galaxy.yml") if path.exists()), {})
    return str(described.get("collection_info", described).get("version"))


def _result(task_vars: Mapping[str, Any], host: str, name: str) -> Mapping[str, Any]:
    return stored(task_vars["hostvars"], host, name) or {}


def _problem(result: Mapping[str, Any]) -> str:
    return str(result.get("problem") or result.get("msg") or "")


def _of_cluster(task_vars: Mapping[str, Any]) -> Iterator[Part]:
    planned, living = (plain(task_vars.get(name, {})) for name in ("planned", "living"))
    if "plan" in planned:
        yield Part("causes.txt", "text", "".join(f"{line}\n" for line in planned["plan"].pop("support_archive")["causes"] or ["No cause was found."]))
        yield Part("plan.json", "data", planned["plan"])
    else:
        yield Part("plan-refused.txt", "text", "".join(f"{line}\n" for line in planned.get("refusal") or [_problem(planned)]))
    yield Part("cluster.json", "data", living.get("cluster", ""), "" if "cluster" in living else _problem(living) or "no API server is ready")


class ActionModule(ControllerAction):
    """Check mode writes no archive."""

    OPTIONS = {"stage": {"type": "str", "choices": ["prepare", "write"], "required": True}}

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        looked = {str(host): _result(task_vars, host, "found") for host in task_vars["ansible_play_hosts_all"]}
        found = {host: result for host, result in looked.items() if not result.get("skipped")}
        return self._prepare(found, task_vars) if arguments["stage"] == "prepare" else self._write(found, task_vars)

    def _vault_files(self, task_vars: Mapping[str, Any]) -> Iterator[Any]:
        """The content of encrypted files of variables. Ansible does not tell from which file a variable is."""
        sources = [Path(source) for source in task_vars.get("ansible_inventory_sources", ()) if "," not in source]
        places = {path if path.is_dir() else path.parent for path in (*sources, *map(Path, context.CLIARGS.get("args") or ()))}
        extra = [Path(word[1:]).expanduser() for word in context.CLIARGS.get("extra_vars") or () if word.startswith("@")]
        beside = (path for place in places for pattern in ("*", "*_vars/*", "*_vars/*/**/*") for path in place.glob(pattern))
        for path in filter(Path.is_file, {*sources, *extra, *(path for path in beside if path.suffix in ("", ".yml", ".yaml", ".json"))}):
            # That of another cluster may have another password.
            with suppress(AnsibleError, OSError), path.open("rb") as file:
                if file.read(14) == b"$ANSIBLE_VAULT":
                    yield [{key: plain(item)} for key, item in scalars(self._loader.load_from_file(str(path.absolute())))]

    def _prepare(self, found: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        procedure = PROCEDURES[task_vars[CHOSEN_BY]]
        words = resolved(task_vars, (word for word in procedure.words if word in task_vars), bounded(self._templar))
        if problems := [*refused_words(procedure, load_extra_vars(self._loader)), *archive.problems(words)]:
            return refuse(str(RefusedPlan(problems, procedure)), len(problems))
        cleaner = Cleaner()
        cleaner.drop(list(self._vault_files(task_vars)))
        for part in _of_cluster(task_vars):
            cleaner.part(part)
        secrets = cleaner.secrets.union(*(_result(task_vars, host, "__support_secrets").get("secrets", ()) for host in found))
        names = {name for host, result in found.items() for name in (host, *map(result.get("node", {}).get, ("hostname", "node_name")))}
        servers = [host for group in ("control_planes", "etcd") for host in task_vars["groups"].get(group, ())]
        return always_hidden(
            {
                "changed": False,
                "path": str(archive.destination(words)),
                "scratch": tempfile.mkdtemp(dir=constants.DEFAULT_LOCAL_TMP),
                "secrets": sorted(secrets - names),
                "hours": archive.number(words, HOURS),
                "log_sizes": archive.log_sizes(list(found), servers, archive.number(words, LOG_MB)),
            }
        )

    def _write(self, found: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        prepared = plain(task_vars["__support"])
        path, redactor = Path(prepared["path"]), Redactor(prepared["secrets"])
        if self._task.check_mode:
            Display().display(f"Would write the support archive {path}.")
            return {"changed": True, "path": str(path)}
        unread = {host: why for host in found for name in ("__support_collected", "__support_secrets") if (why := _problem(_result(task_vars, host, name)))}

        def parts() -> Iterator[Part]:
            versions = {"quorum.kubeadm": _own_version(), "ansible-core": __version__, "python": platform.python_version()}
            of_hosts = {host: archive.versions(result["node"]) for host, result in found.items() if result.get("node")}
            yield from archive.cleaned([Part("versions.json", "data", {"controller": versions, "hosts": of_hosts}), *_of_cluster(task_vars)], redactor)
            for host, result in found.items():
                node = plain(result.get("node", ""))
                if node:
                    # It is among the files, where it is cleaned as TOML.
                    node["containerd"]["configuration"] |= {"text": None, "defaults": ""}
                own = [Part("node.json", "data", node, _problem(result)), *([Part("logs", "text", "", unread[host])] if host in unread else [])]
                for part in (*archive.cleaned(own, redactor), *([] if host in unread else archive.load(prepared["scratch"], host))):
                    yield part._replace(name=f"hosts/{host}/{part.name}")

        gaps = [f"No logs from {abridged(list(unread), 10)}; index.txt says why."] if unread else []
        gaps += [] if "plan" in task_vars["planned"] else ["The plan was refused; plan-refused.txt says why."]
        title = f"Support archive of {time.strftime('%Y-%m-%d %H:%M:%S', time.gmtime())} UTC, with logs of at most {prepared['hours']} h."
        try:
            archive.write(path, "\n".join([title, *gaps]), parts())
        except OSError as error:
            raise AnsibleActionFail(f"{path} cannot be written: {error.strerror}; name another directory with -e {OUTPUT}") from None
        finally:
            shutil.rmtree(prepared["scratch"])
        done = f"Wrote the support archive {path} ({path.stat().st_size / 1024:,.0f} KiB, {len(found) - len(unread)} of {len(found)} hosts)."
        advice = "Read it before you share it: it has names and addresses, and a secret of unknown form in a log cannot be recognised."
        Display().display("\n".join([done, *gaps, advice]))
        return {"changed": True, "path": str(path)}
