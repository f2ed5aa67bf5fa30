# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Secrets are planted in flags, variables, files and logs. The support archive has what surrounds them, and none of them."""

from __future__ import annotations

import base64
import contextlib
import fnmatch
import json
import secrets
import tarfile
from urllib.parse import quote

import pytest
from harness import client, repair
from harness.commands import command, report
from harness.machines import CONTROL_PLANES, CP1, CP2, W1
from harness.runs import changed_tasks
from harness.waiting import wait_for

IMAGE = "registry.k8s.io/e2e-test-images/agnhost:2.66.1"
SYSTEM = "--namespace=kube-system"
# Their form does not give them away: each is removed only if its source was read.
PLACES = "pod_flag pod_variable referenced mounted static_flag static_variable unit_flag unit_variable registry token_file input vault_file vault_text become"
KNOWN = {place: f"{secrets.token_hex(6)}+{secrets.token_hex(6)}" for place in PLACES.split()}
# These are nowhere but in a log.
FORMS = {
    "password={}": secrets.token_hex(6),
    "Authorization: Basic {}": secrets.token_hex(8),
    "https://user:{}@example.test/": secrets.token_hex(6),
    "abcdef.{}": secrets.token_hex(8),
    "certificate key {}": secrets.token_hex(32),
}


def b64(text):
    return base64.b64encode(text.encode()).decode()


def spellings(secret):
    return [secret, b64(secret), b64(f"user:{secret}"), quote(secret), secret[:20]]


def pod(name, container, **spec):
    spec = {"nodeName": W1.name, "hostNetwork": True, "terminationGracePeriodSeconds": 0, "containers": [{"name": "main", "image": IMAGE, **container}], **spec}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "namespace": "kube-system"}, "spec": spec}


def objects():
    variables = [{"name": "ONE", "value": KNOWN["pod_variable"]}, {"name": "TWO", "valueFrom": {"secretKeyRef": {"name": "planted", "key": "referenced"}}}]
    # It prints its arguments, and exits.
    printing = {"args": ["entrypoint-tester", "--", "before", "$(ONE)", "$(TWO)", f"--planted={KNOWN['pod_flag']}", "after"], "env": variables}
    volume = {"name": "planted", "secret": {"secretName": "planted", "items": [{"key": "mounted", "path": "mounted"}]}}
    metadata, involved = {"name": "planted", "namespace": "kube-system"}, {"kind": "Pod", "name": "planted-exited", "namespace": "kube-system"}
    return [
        {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": {key: KNOWN[key] for key in ("referenced", "mounted")}},
        {"apiVersion": "v1", "kind": "Event", "metadata": metadata, "involvedObject": involved, "message": f"before {KNOWN['unit_variable']} after"},
        pod("planted-exited", printing, restartPolicy="Never"),
        pod("planted-running", {"args": ["pause"], "volumeMounts": [{"name": "planted", "mountPath": "/planted"}]}, volumes=[volume]),
    ]


def files():
    flags = ["pause", "--", f"--planted={KNOWN['static_flag']}", "--token-auth-file=/root/planted.csv"]
    # The kubelet ignores a name that begins with a dot.
    manifest = pod("planted", {"args": flags, "env": [{"name": "THREE", "value": KNOWN["static_variable"]}]})
    return {
        "/etc/kubernetes/manifests/.planted.yaml": json.dumps(manifest),
        "/root/planted.csv": f"{KNOWN['token_file']},planted,1\n",
        "/etc/systemd/system/quorum-planted.service": f"[Service]\nEnvironment=FOUR={KNOWN['unit_variable']}\nExecStart=/bin/true -p {KNOWN['unit_flag']}\n",
        "/etc/containerd/conf.d/planted.toml": f'[planted.auth]\nusername = "puller"\npassword = "{KNOWN["registry"]}"\n',
    }


def phases():
    return [item["status"]["phase"] for item in client.get("pods", "planted-exited", "planted-running", SYSTEM)["items"]]


@pytest.fixture(name="planted")
def planted_secrets(cluster):
    """Yields a mark of this run's log lines, and all texts that must not be in the archive."""
    mark, listed = secrets.token_hex(3), json.dumps({"apiVersion": "v1", "kind": "List", "items": objects()})
    key, token = command("openssl", "genrsa", "2048"), client.kubectl("create", "token", "default", "--duration=10m").strip()
    lines = [*(f"{place} {' '.join(spellings(secret))} end" for place, secret in KNOWN.items()), *(form.format(secret) for form, secret in FORMS.items())]
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(client.kubectl, "delete", "--filename=-", "--ignore-not-found", stdin=listed)
        client.kubectl("apply", "--filename=-", stdin=listed)
        if not W1.exists("/etc/containerd/conf.d"):
            cleanup.callback(W1.run, "rmdir", "/etc/containerd/conf.d")
        cleanup.callback(W1.run, "rm", "-f", *files())
        for path, content in files().items():
            W1.write(path, content)
        # On another host than their sources.
        cleanup.callback(CP2.run, "rm", "-f", "/root/planted.log")
        CP2.write("/root/planted.log", "".join(f"{mark} {line}\n" for line in (*lines, token, *key.splitlines(), "last")))
        CP2.run("systemd-run", "--unit=quorum-planted", "--wait", "--collect", "sh", "-c", "cat /root/planted.log; sleep 1")
        wait_for("the planted pods", lambda: phases() == ["Succeeded", "Running"], seconds=60)
        assert KNOWN["referenced"] in client.kubectl("logs", "planted-exited", SYSTEM)
        assert KNOWN["input"] in CP2.run("journalctl", "--unit=quorum-planted")
        real = CP1.shell("cat /etc/kubernetes/pki/*.key; sed -n 's/.*client-key-data: //p' /etc/kubernetes/admin.conf")
        of_keys = [line for line in (key + real).splitlines() if len(line) > 20 and "-----" not in line]
        yield mark, [*(one for secret in KNOWN.values() for one in (*spellings(secret), *secret.split("+"))), *FORMS.values(), *token.split("."), *of_keys]


@repair.NEEDS
def test_planted_secrets_are_not_in_the_archive(cluster, planted, vault, tmp_path):
    mark, hidden = planted
    (tmp_path / "file.yml").write_text(f"one_of_mine: {KNOWN['vault_file']}\n")
    command("ansible-vault", "encrypt", vault, tmp_path / "file.yml")
    inline = command("ansible-vault", "encrypt_string", vault, "--name=another_of_mine", KNOWN["vault_text"])
    (tmp_path / "text.yml").write_text(f"cluster_statistics_password: {KNOWN['input']}\nansible_become_password: {KNOWN['become']}\n{inline}\n")
    path = cluster.logs / f"support-{mark}.tar.gz"
    run = cluster.run("support_archive", "-v", vault, f"-e@{tmp_path / 'file.yml'}", f"-e@{tmp_path / 'text.yml'}", support_archive_output=path)
    report(*run.says("^Wrote the support archive .* 4 of 4 hosts").lines("^Wrote"))
    assert list(changed_tasks(run.output)) == ["Write the archive on the controller"]
    assert path.stat().st_mode & 0o777 == 0o600
    with tarfile.open(path) as archive:
        texts = {member.name.partition("/")[2]: archive.extractfile(member).read().decode() for member in archive}

    # lab-only is the password in HAProxy's configuration.
    assert [(name, secret) for name, text in {**texts, "output": run.output}.items() for secret in (*hidden, "lab-only") if secret in text] == []
    logged = [*(f"{place} <redacted> <redacted> " for place in KNOWN), "password=<redacted>", "Authorization: <redacted>", "abcdef.<redacted>", "last"]
    expected = {
        "hosts/cp2/logs/quorum.log": [f"{mark} {line}" for line in logged],
        "hosts/w1/logs/pods/*_planted-exited_*": ["before <redacted> <redacted> --planted=<redacted> after"],
        "hosts/w1/files/*/.planted.yaml": ["--planted=<redacted>", "--token-auth-file=/root/planted.csv", "name: THREE"],
        "hosts/w1/files/*/quorum-planted.service": ["FOUR=<redacted>", "ExecStart=/bin/true -p <redacted>"],
        "hosts/w1/files/*/planted.toml.json": ['"username": "puller"', '"password": "<redacted>"'],
        "hosts/*/api/pods.json": ['"--planted=<redacted>"', '"name": "ONE"', '"name": "kube-apiserver-cp3"'],
        "hosts/*/api/events.json": ["before <redacted> after"],
        "hosts/*/api/nodes.json": ["KubeletReady"],
        "hosts/cp1/files/*/kube-apiserver.yaml": [f"--advertise-address={CP1.address}", "--tls-private-key-file=/etc/kubernetes/pki/apiserver.key"],
        "hosts/cp1/files/*/haproxy.cfg": ["insecure-password <redacted>", CP2.address],
        "hosts/cp1/haproxy.csv": ["cp3"],
        "hosts/cp1/etcd/members.json": [f"https://{node.address}:2380" for node in CONTROL_PLANES],
        "hosts/cp1/logs/pods/*_etcd-cp1_*": ['"level":"info"'],
        "hosts/w1/containers.txt": ["kube-proxy"],
        "hosts/w1/units.txt": ["Id=kubelet.service"],
        "hosts/w1/logs/containerd.log": ["planted-running"],
        "hosts/w1/node.json": ['"state": "worker"'],
        "versions.json": ["registry.k8s.io/etcd:"],
        "plan.json": ["api.lab.test"],
        "index.txt": ["causes.txt", *(f"hosts/{node}/logs/kubelet.log" for node in repair.NODES)],
    }
    collected = {pattern: "".join(map(texts.get, fnmatch.filter(texts, pattern))) for pattern in expected}
    assert [(pattern, text) for pattern, wanted in expected.items() for text in wanted if text not in collected[pattern]] == []
