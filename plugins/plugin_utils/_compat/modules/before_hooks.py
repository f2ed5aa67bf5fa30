# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tables and functions of earlier releases that named procedures, made of the rows that have replaced them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, TypeVar

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model import request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan import cluster_questions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reboot import plan as reboot
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reboot.procedure import REBOOT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure import checks as reconfigure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.procedure import RECONFIGURE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.remove_node.procedure import REMOVE_NODE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.renew_certificates.procedure import RENEW_CERTIFICATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reset.procedure import RESET
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.rotate_encryption_key.procedure import ROTATE_ENCRYPTION_KEY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.procedure import SITE

Result = TypeVar("Result")

SWITCHED_WORDS = tuple(dict.fromkeys(word for row in PROCEDURES.values() for word in row.words if row.is_switch(word)))
NUMBER_WORDS = tuple(sorted(word for row in PROCEDURES.values() for word in row.numbers))
REPEATED_WORDS = (*RENEW_CERTIFICATES.repeated_words, *REBOOT.repeated_words)
INDEPENDENT = tuple(row for row in PROCEDURES.values() if row.independent)
WRITES = {name: row.writes for name, row in PROCEDURES.items() if row.writes}
HOSTS_WITH_WORK = {name: row.todo for name, row in PROCEDURES.items() if row.todo is not Procedure.todo}
BY_HAND = {
    "site": "join the node with `kubeadm join`",
    "upgrade": "upgrade with `kubeadm upgrade`",
    "reconfigure": "change the settings with kubeadm",
    "change_endpoint": "write cluster_endpoint_type: load_balancer or external",
    "remove_node": "run `kubectl drain`, `kubeadm reset` on the node, and `kubectl delete node`",
    "etcd_defragment": "run `etcdctl defrag` on its members",
    "snapshot": "run `etcdctl snapshot save` on one of its members",
    "reset": "migrate to containerd first, or exclude such nodes with --limit and maintain them with kubeadm",
}


@dataclass(frozen=True)
class Request(request.Request):
    """A request is for `site` unless it names a procedure."""

    procedure: Procedure = SITE


def _only_for(row: Procedure, hook: Callable[[Situation], Iterable[Result]]) -> Callable[[Situation], list[Result]]:
    return lambda situation: list(hook(situation)) if situation.request.procedure is row else []


encryption_summary = _only_for(ROTATE_ENCRYPTION_KEY, ROTATE_ENCRYPTION_KEY.summary)
encryption_closing = _only_for(ROTATE_ENCRYPTION_KEY, ROTATE_ENCRYPTION_KEY.closing)


def check_controller(situation: Situation) -> Iterator[Problem]:
    yield from _only_for(REBOOT, reboot.check_controller)(situation)


def check_etcd_tag(situation: Situation) -> Iterator[Problem]:
    yield from _only_for(RECONFIGURE, reconfigure.check_etcd_tag)(situation)


def removal_closing(situation: Situation) -> list[str]:
    procedure = situation.request.procedure
    return list(procedure.closing(situation)) if procedure in (REMOVE_NODE, RESET) else []


def questions(variables: Mapping[str, Any], procedure: str, host: str = "", restore: str = "") -> dict[str, Any]:
    return cluster_questions.questions(variables, procedure, host, {"restore": restore})
