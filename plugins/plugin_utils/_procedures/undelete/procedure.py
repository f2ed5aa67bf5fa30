# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `undelete`: bring a namespace or single objects back from a backup into the running cluster."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import DIRECTORY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeconfig
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_checks import check_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import YES, ControllerFiles, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.download import IDENTITY, Unavailable, local_archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import place

OBJECTS, NAMESPACE, FROM, REPLACE, TO = "undelete", "undelete_namespace", "undelete_from", "undelete_replace", "undelete_to"
LABEL = r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?"
# RBAC allows nearly any name.
OBJECT = re.compile(r"[\w.-]+/[^/%\t\n]{1,253}")


def _objects(words: Mapping[str, Any]) -> list[str]:
    given = words.get(OBJECTS) or ""
    parts = map(str, given) if isinstance(given, list) else str(given).split(",")
    return list(dict.fromkeys(word for part in parts for word in ([part.strip()] if part.count("/") == 1 else part.split())))


def _directory(words: Mapping[str, Any]) -> str:
    return os.path.abspath(os.path.expanduser(str(words[TO]))) if words.get(TO) else ""


def check_objects(situation: Situation) -> Iterator[Problem]:
    words, write = (
        situation.request.words,
        f"name a namespace, as in -e {OBJECTS}=shop, or objects, as in -e {OBJECTS}=secret/db,deploy/web -e {NAMESPACE}=shop",
    )
    objects, namespace = _objects(words), str(words.get(NAMESPACE) or "")
    if not objects:
        yield Problem(f"-e {OBJECTS}", "is not set", write)
    for word in objects:
        if not (OBJECT.fullmatch(word) or re.fullmatch(LABEL, word)):
            yield Problem(f"-e {OBJECTS}", f"{word!r} is neither the name of a namespace, which is in lower case, nor KIND/NAME", write)
    if namespace and not re.fullmatch(LABEL, namespace):
        yield Problem(f"-e {NAMESPACE}", f"{namespace!r} is not the name of a namespace", write)
    elif namespace and (bare := [word for word in objects if "/" not in word]):
        yield Problem(f"-e {OBJECTS}", f"{bare[0]} has no kind, although {NAMESPACE} is set", write)
    # Where Ansible puts the words of any -e that have no `=`.
    if "_raw_params" in situation.request.said:
        yield Problem(
            "-e",
            "has lost a word, since Ansible has cut a value at a space",
            "separate objects by commas alone, and put inner quotes around a value with a space",
        )


def _holders(situation: Situation) -> list[str]:
    return list(situation.request.etcd_hosts or situation.request.groups.control_planes)


def check_places(situation: Situation) -> Iterator[Problem]:
    request = situation.request
    host, path = place(str(request.words.get(FROM) or ""))
    if host and not (host in (*request.groups.control_planes, *request.etcd_hosts) and host in request.found):
        yield Problem(f"-e {FROM}", f"{host} is not a control plane or etcd host that answers", f"name one of {', '.join(_holders(situation))}, or an archive")
    elif not host and path.endswith(".db"):
        write = f"write its host and whole path, as in {_holders(situation)[0]}:/{DIRECTORY}/{Path(path).name}"
        yield Problem(f"-e {FROM}", "is a snapshot, and the controller reads only archives", write)
    if directory := _directory(request.words):
        if wrong := f"{directory} is not a directory" if os.path.isfile(directory) else kubeconfig.unwritable(Path(directory, "file")):
            yield Problem(f"-e {TO}", wrong, "write another directory on the controller")
        if request.words.get(REPLACE) in YES:
            yield Problem(f"-e {REPLACE}", f"has no effect with {TO}, which changes nothing in the cluster", "leave one of them out")
    if isinstance(request.archive, Problem):
        yield request.archive


def prepare(request: Request, controller: ControllerFiles) -> Request:
    """An uploaded archive is downloaded."""
    host, path = place(str(request.words.get(FROM) or ""))
    if host or not path:
        return request
    try:
        return replace(request, archive=local_archive(path, request, controller).path)
    except Unavailable as error:
        return replace(
            request, archive=error.problem._replace(subject=error.problem.subject.replace("-e restore", f"-e {FROM}").replace(f"{FROM}_", "restore_"))
        )


def planned(situation: Situation) -> dict[str, Any]:
    request, words = situation.request, situation.request.words
    host, path = place(str(words.get(FROM) or ""))
    return {
        "undelete": {
            "objects": _objects(words),
            "namespace": str(words.get(NAMESPACE) or "default"),
            "named": str(words.get(FROM) or ""),
            "snapshot": {"host": host, "path": path} if host else {},
            "archive": request.archive,
            "searched": [] if path else _holders(situation),
            "replace": words.get(REPLACE) in YES,
            "directory": _directory(words),
        }
    }


UNDELETE = Procedure(
    name="undelete",
    playbook="quorum.kubeadm.undelete",
    aspects=frozenset({"one cluster", "serving", "existing"}),
    needs_hosts=False,
    words=(OBJECTS, NAMESPACE, FROM, REPLACE, TO, IDENTITY),
    switches=(REPLACE,),
    checks=(check_words, check_objects, check_places),
    prepare=prepare,
    planned=planned,
)
