# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An object of every kind that the API server stores."""

from __future__ import annotations

import base64
import json

from . import client
from .commands import FILES, report
from .inventory import load
from .machines import CP1, W1
from .waiting import wait_for

NAME = "stored"
RECORD = "/root/stored.json"
CUSTOM = {"apiVersion": "stored.example.org/v1", "kind": "Widget", "spec": {"teeth": 12}}
# A Node without a machine would make the cluster unhealthy, so a real one gets a label.
NODE = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": W1.name}}


def _built_in():
    return load(FILES / "stored.yaml")


def _kubectl(objects, *words):
    listed = {"apiVersion": "v1", "kind": "List", "items": [{"metadata": {"name": NAME}, **one} for one in objects]}
    return client.kubectl(*words, f"--namespace={NAME}", "--filename=-", stdin=json.dumps(listed))


def _read():
    """By version and kind, without the status, annotations and finalizers, which controllers change."""
    found = {}
    for one in json.loads(_kubectl([*_built_in(), CUSTOM, NODE], "get", "--output=json"))["items"]:
        metadata = {key: one["metadata"].get(key) for key in ("name", "uid", "creationTimestamp", "deletionTimestamp", "labels")}
        found[f"{one['apiVersion']} {one['kind']}"] = {**one, "metadata": metadata, "status": None}
    return found


def discovered():
    rows = map(str.split, client.kubectl("api-resources", "--verbs=create,list", "--no-headers").splitlines())
    return {f"{version} {kind}" for *_names, version, _namespaced, kind in rows}


def are_written():
    return W1.exists(RECORD)


def write():
    delete()
    objects = _built_in()
    request = CP1.shell("openssl genpkey -algorithm ed25519 | openssl req -new -key /dev/stdin -subj /CN=stored")
    next(one for one in objects if one["kind"] == "CertificateSigningRequest")["spec"]["request"] = base64.b64encode(request.encode()).decode()
    _kubectl(objects, "create")
    wait_for("the custom resource", lambda: _kubectl([CUSTOM], "create"), seconds=60)
    _kubectl([NODE], "label", f"{NAME}=yes")
    client.wait_for_pods()
    written = _read()
    W1.write(RECORD, json.dumps(written))
    return written


def assert_unchanged():
    written, found = json.loads(W1.read(RECORD)), _read()
    assert set(written) == discovered()
    assert {kind: (one, found[kind]) for kind, one in written.items() if one != found[kind]} == {}
    # A list fails if one object cannot be decoded, whoever has written it.
    resources = client.kubectl("api-resources", "--verbs=list", "--output=name").split()
    listed = client.kubectl("get", ",".join(resources), "--all-namespaces", "--output=name").split()
    report(f"objects of {len(written)} kinds are unchanged; {len(resources)} resources list {len(listed)} objects")


def delete():
    W1.run("rm", "--force", RECORD)
    if NAME in client.names("namespaces"):
        _kubectl([NODE], "label", f"{NAME}-")
        _kubectl(_built_in(), "delete", "--ignore-not-found", "--wait=false")
        wait_for(
            "the end of the objects",
            lambda: _kubectl(_built_in(), "get", "--ignore-not-found", "--output=name"),
            accept=lambda left: not left,
            seconds=180,
            pause=3,
        )
