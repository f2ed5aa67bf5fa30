# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `user_kubeconfig`: write a kubeconfig for a colleague on the controller, and bind a role to that user."""

from __future__ import annotations

import os
import re
import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import organizations, validity
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import CLIENT
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.issuing import credentials_in
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.verification import rejection
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_origin import origin_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps.user_access import binding_name
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import duration, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import lineage, pins
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.outside_clients import outside_server
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeconfig
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

WORDS = NAME, GROUPS, ROLE, DAYS, FILE = tuple(f"user_kubeconfig_{word}" for word in ("name", "groups", "role", "days", "file"))
DEFAULTS: dict[str, Any] = {NAME: "", GROUPS: "", ROLE: "view", DAYS: 7, FILE: ""}
LONGEST, NAME_MAX = 365, 255
# Safe in a file's name, an object's name and a command. X.509 allows 64 characters.
PLAIN = re.compile(r"\w[\w.@+:-]{0,63}")
# Kubernetes and kubeadm have given these rights already.
RESERVED = re.compile(r"(system|kubeadm):.*|kubernetes-(super-)?admin|kube-apiserver-kubelet-client", re.IGNORECASE)


def _word(situation: Situation, word: str) -> Any:
    return situation.request.words.get(word, DEFAULTS[word])


def _groups(situation: Situation) -> list[Any]:
    given = _word(situation, GROUPS)
    if isinstance(given, str):
        return [group.strip() for group in given.split(",") if group.strip()]
    return given if isinstance(given, list) else [given]


def _path(situation: Situation) -> Path:
    return Path(os.path.realpath(os.path.expanduser(_word(situation, FILE) or f"{_word(situation, NAME)}.kubeconfig")))


def _server(situation: Situation) -> str:
    return outside_server(situation) or situation.endpoint_host_port


def _authorities(situation: Situation) -> str:
    found = situation.hosts[situation.course.primary].found
    return (found["ca_certificate"] if found else "") or ""


def check_words(situation: Situation) -> Iterator[Problem]:
    for word, names in ((NAME, [_word(situation, NAME)]), (GROUPS, _groups(situation)), (ROLE, [_word(situation, ROLE)])):
        for name in names:
            if word == NAME and name in ("", None):
                yield Problem(f"-e {NAME}", "is not set", f"name the user, such as -e {NAME}=alice")
            elif not isinstance(name, str) or not PLAIN.fullmatch(name):
                yield Problem(
                    f"-e {word}", f"{name!r} is not a name", "write a text of up to 64 letters, digits and . _ @ + : - that begins with a letter or digit"
                )
            elif RESERVED.fullmatch(name):
                yield Problem(f"-e {word}", f"{name} is reserved for the cluster itself", f"write another name; -e {ROLE}=cluster-admin allows everything")
    days, file = _word(situation, DAYS), _word(situation, FILE)
    if isinstance(days, bool) or not isinstance(days, int) or not 1 <= days <= LONGEST:
        yield Problem(f"-e {DAYS}", f"is {days!r}", f"write a number of days from 1 to {LONGEST}")
    # Ansible's modules would replace a variable of the environment, and so write another file than the one that was checked.
    if not isinstance(file, str) or "$" in file or not file.isprintable():
        yield Problem(f"-e {FILE}", f"is {file!r}", "write a path without $")
    # Where Ansible puts the words of any -e that have no `=`.
    if "_raw_params" in situation.request.said:
        yield Problem("-e", "has lost a word, since Ansible has cut a value at a space", "separate groups by commas alone, and put inner quotes around a path")


def check_file(situation: Situation) -> Iterator[Problem]:
    path, name = _path(situation), _word(situation, NAME)
    try:
        wrong = f"{path} is a directory" if path.is_dir() else kubeconfig.unwritable(path)
        text = "" if wrong else kubeconfig.read(path)
    except OSError as error:
        wrong, text = f"{path} cannot be read: {error.strerror}", ""
    if any(len(os.fsencode(part)) > NAME_MAX for part in path.parts):
        wrong = f"has a name of more than {NAME_MAX} bytes"
    there, ours = origin_of(text), lineage(situation.course.ca_hash, situation.request.found.values()) | pins(_authorities(situation))
    if text and not (there.is_plain and there.names == [name] and there.authorities & ours):
        wrong = f"{path} is not a kubeconfig of {name} for this cluster, and would be replaced"
    if wrong:
        yield Problem(f"-e {FILE}", wrong, "write another path")


def _kept_until(situation: Situation) -> str:
    """When the file expires, if it is still valid for this user, these groups and this cluster; otherwise empty."""
    text, trusted = kubeconfig.read(_path(situation)), _authorities(situation)
    there = origin_of(text)
    if there.servers != [f"https://{_server(situation)}"] or there.authorities != pins(trusted):
        return ""
    certificate, key = credentials_in(text)
    if not key or organizations(certificate) != set(_groups(situation)) or rejection(certificate, key, trusted, [CLIENT]):
        return ""
    return f"{validity(certificate).not_after:%Y-%m-%d %H:%M} UTC"


def planned(situation: Situation) -> dict[str, Any]:
    primary, inputs = situation.hosts[situation.course.primary], situation.inputs
    algorithm = {field: value for field, value in inputs.kubeadm_config.items() if field == "encryptionAlgorithm"}
    access = {
        "name": _word(situation, NAME),
        "groups": sorted(set(_groups(situation))),
        "role": _word(situation, ROLE),
        "days": _word(situation, DAYS),
        "issue": not _kept_until(situation),
        "cluster_configuration": {"clusterName": inputs.name, "controlPlaneEndpoint": _server(situation), **algorithm},
        # Otherwise kubeadm looks for a default route.
        "init_configuration": {"localAPIEndpoint": {"advertiseAddress": str(primary.address)}},
    }
    return {"user_kubeconfig": {"access": access, "file": str(_path(situation))}}


def summary(situation: Situation) -> list[str]:
    until, path = _kept_until(situation), _path(situation)
    file = f"{path} is valid until {until}, and stays" if until else f"{path} gets a certificate for {duration(_word(situation, DAYS) * 86400)}"
    return [f"Plan: {_word(situation, NAME)} has the ClusterRole {_word(situation, ROLE)} in all namespaces. {file}."]


def closing(situation: Situation) -> list[str]:
    name, groups = _word(situation, NAME), _groups(situation)
    kept = f", and keeps the rights of {listed(groups)}" if groups else ""
    return [
        f"Done: {_path(situation)} is the kubeconfig of {name}. Send it over a secure channel.",
        f"The certificate cannot be revoked: it stays valid until it expires{kept}. To take the role away, run:",
        f"  kubectl delete clusterrolebinding {shlex.quote(binding_name(name))}",
    ]


USER_KUBECONFIG = Procedure(
    name="user_kubeconfig",
    playbook="quorum.kubeadm.user_kubeconfig",
    # `unchanged`, since the server is the inventory's endpoint.
    aspects=frozenset({"description", "one cluster", "serving", "existing", "unchanged"}),
    needs_hosts=False,
    words=WORDS,
    numbers=(DAYS,),
    checks=(check_words,),
    obstacles=(check_file,),
    planned=planned,
    summary=summary,
    closing=closing,
)
