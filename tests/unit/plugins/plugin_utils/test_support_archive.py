# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The support archive: what is removed, what stays, and its limits."""

from __future__ import annotations

import base64
import json
import random
import tarfile
from pathlib import Path
from urllib.parse import quote, quote_plus

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._support import parts, secret_sources
from ansible_collections.quorum.kubeadm.plugins.module_utils._support.parts import Part
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive import archive
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.configuration import Cleaner
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.redaction import Redactor
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive.words import HOURS, LOG_MB, OUTPUT

FIXTURES = Path(__file__).parents[2] / "fixtures"
SECRET = "hunter2hunter3x"
ODD = 'Tr0ub"4dor/&3 ü+horse'
KEY = [base64.b64encode(random.Random(line).randbytes(size)).decode() for line, size in enumerate((48, 48, 48, 9))]
LOG = "var/log/pods/kube-system_etcd-cp1_12-ab/etcd/0.log"


def b64(text):
    return base64.b64encode(text.encode()).decode()


def archived(*given, sources=()):
    cleaner = Cleaner()
    for part in (*given, *sources):
        cleaner.part(part)
    return [part.content or part.note for part in archive.cleaned(given, Redactor(cleaner.secrets))]


def put(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


@pytest.mark.parametrize(
    ("kind", "text", "kept"),
    [
        ("yaml", "env: [{name: ANY, value: §}]", "name: ANY"),
        ("yaml", "env: [{name: DSN, value: 'postgres://me:§@db/x'}]", "name: DSN"),
        ("yaml", "env: [{name: OPTIONS, value: '--v 2 --mine §'}]", "name: OPTIONS"),
        ("yaml", "env:\n- name: ANY\nvalue: §", "name: ANY"),
        ("yaml", "env:\n- name: ANY\n  value: §\n x: [", "not valid YAML at line 4"),
        ("yaml", "command: [etcd, --initial-cluster-token=§, --name=cp1]", "--name=cp1"),
        ("yaml", "args: [--mine, §, --v, '2']", "- '2'"),
        ("yaml", "args: [-p§]", "args"),
        ("yaml", "command: [sh, -c, 'login § now']", "- sh"),
        ("yaml", "args: ['--etcd-servers=https://me:§@db:2379']", "@db:2379"),
        ("yaml", "extraArgs: [{name: mine, value: §}, {name: event-ttl, value: 2h}]", "2h"),
        ("yaml", "extraArgs: {mine: §, event-ttl: 2h}", "2h"),
        ("yaml", """content: '[{"op": "add", "path": "/spec/containers/0/command/-", "value": "--mine=§"}]'""", "--mine="),
        ("yaml", "- {op: add, path: /spec/containers/0/env/0/value, value: §}", "env/0/value"),
        ("yaml", "staticPodURLHeader: {X-Mine: [§]}", "X-Mine"),
        ("yaml", "cluster_files: [{path: /etc/mine, secret: true, content: '§,me,1'}]", "/etc/mine"),
        ("yaml", "cluster_charts: [{name: db, secret_values: {a: {b: §}}}]", "name: db"),
        ("yaml", "cluster_measure_urls: ['https://shop.test/?t=§']", "shop.test"),
        ("yaml", "cluster_gates: [{name: ceph, command: check §}]", "check"),
        ("yaml", "keys: [{name: first, secret: §}]", "first"),
        ("yaml", "{data: {a: §}, etcd: {data: /mnt/etcd}}", "data: /mnt/etcd"),
        ("yaml", "credentials: {admin: §}", "admin"),
        ("yaml", "passwords: [{bob: {old: §}}]", "bob"),
        ("yaml", "{secrets: [§], secret: {secretName: mine}}", "secretName: mine"),
        ("yaml", "httpGet: {path: '/h?exclude=etcd&k=§'}", "/h?exclude=etcd&k="),
        ("settings", "  http-check send uri /h?k=§ ver HTTP/1.1", "ver HTTP/1.1"),
        ("settings", r"  option httpchk GET /h HTTP/1.1\r\nX-Key:\ §\r\nA:\ b", "GET /h"),
        ("settings", "  http-request deny unless { req.hdr(x-key) -m str § }", "req.hdr(x-key)"),
        ("settings", "  acl known urlp(k) §", "acl known"),
        ("toml", f'[host.a.header]\nAuthorization = "Basic {b64("me:" + SECRET)}"', "Authorization"),
        ("toml", '[a]\nenv = ["ANY=§"]', "ANY="),
        ("variables", 'KUBELET_EXTRA_ARGS="--node-ip=192.0.2.1 \\\n --mine §"', "--node-ip=192.0.2.1"),
        ("variables", "KUBELET_EXTRA_ARGS=--v=2 --manifest-url-header=X:§\n", "--v=2"),
        ("variables", "A=\nexport ANY='one\n§'\n", "ANY="),
        ("unit", '[Service]\nEnvironment="A=b c" ANY=§\nRestart=always', "Restart=always"),
        ("unit", "ExecStart=/usr/bin/kubelet $KUBELET_ARGS \\\n --mine=§", "/usr/bin/kubelet $KUBELET_ARGS"),
        ("settings", "  user admin insecure-password '§'", "user admin"),
        ("settings", "  stats auth admin:§", "stats auth"),
        ("settings", "  auth_pass §", "auth_pass"),
        ("settings", '  script "/usr/bin/check §"', "/usr/bin/check"),
        ("settings", '  http-check send hdr X-Mine "Key §"', "X-Mine"),
    ],
)
def test_a_value_leaves_its_file_and_the_logs(kind, text, kept):
    file, log = archived(Part("file", kind, text.replace("§", SECRET)), Part("log", "log", f"before {SECRET} after\n"))
    assert kept in file and SECRET not in file
    assert log == "before <redacted> after\n"


@pytest.mark.parametrize(
    ("kind", "text"),
    [
        ("yaml", "a: b # §"),
        ("yaml", "annotations: {mine: §}"),
        ("yaml", "§"),
        ("unit", "# §"),
        ("settings", "daemon # §"),
        ("toml", "a = §"),
        ("variables", "§"),
    ],
)
def test_comments_annotations_and_unparsed_text_are_dropped(kind, text):
    assert SECRET not in archived(Part("file", kind, text.replace("§", SECRET)))[0]


@pytest.mark.parametrize("form", [ODD, b64(ODD), quote(ODD), quote_plus(ODD), json.dumps(ODD)[1:-1], json.dumps(json.dumps(ODD))[3:-3], ODD[:9], ODD[5:]])
def test_a_known_secret_is_found_encoded_and_cut(form):
    assert Redactor([ODD]).text(f"a {form}... b") == "a <redacted>... b"


@pytest.mark.parametrize("user", ["a", "ab", "abc"])
def test_base64_is_found_at_each_offset(user):
    assert len(Redactor([SECRET]).text(b64(f"{user}:{SECRET}")).replace("<redacted>", "").rstrip("=")) <= 7


@pytest.mark.parametrize(
    "line",
    [
        "DB_PASSWORD=§",
        'msg="{\\"password\\":\\"two §\\"}"',
        '{"apiKey": "two §"}',
        "token: §",
        "sent Bearer §",
        "Authorization: Basic §",
        '"Authorization":["Bearer §"]',
        "https://§@git.test/",
        "https://me:a/b§@git.test/",
        "https://s3.test/a?X-Amz-Signature=§",
        'FLAG: --mine="two §"',
        "login --password §",
        "eyJhbGciOiJSUzI1NiJ9.§",
        "abcdef.§0",
    ],
)
def test_an_unknown_secret_is_found_by_its_form(line):
    text = Redactor([]).text(f"first\n{line.replace('§', SECRET)}\nlast\n")
    assert SECRET not in text and text.startswith("first\n") and text.endswith("\nlast\n")


@pytest.mark.parametrize("cut", [slice(None), slice(3), slice(2, None), slice(1, 3)])
def test_a_key_is_found_without_its_beginning_or_end(cut):
    lines = ["first", *["-----BEGIN EC PRIVATE KEY-----", *KEY, "-----END EC PRIVATE KEY-----"][cut], "last"]
    text = Redactor([]).text("".join(f"12:00 unit[1]: {line}\n" for line in lines))
    assert not any(line in text for line in KEY) and "first" in text and "last" in text


@pytest.mark.parametrize(
    "line",
    [
        "failed to fetch token: connection refused by kubernetes at 192.0.2.1:6443",
        "open /var/lib/kubelet/pods/12/volumes/projected/namespace: no such file on worker-17",
        'FLAG: --client-cert-auth="true" --feature-gates=ServiceAccountTokenNodeBindingValidation=true',
        f"pulling docker://registry.test:5000/etcd@sha256:{'ab' * 32}",
        "8e9e05c52164694d",
    ],
)
def test_what_a_diagnosis_needs_stays(line):
    variables = Part(
        "", "data", {"env": ["NODE_NAME=worker-17", "A=kubernetes", "B=/var/lib/kubelet", "C=https://192.0.2.1:6443", "D=true", "E=connection-Z9"]}
    )
    assert archived(Part("log", "log", line), sources=[variables]) == [line]


def test_the_password_is_the_only_secret_of_the_proxies():
    cleaner = Cleaner()
    for name in ("haproxy.cfg", "keepalived.conf"):
        cleaner.part(Part(name, "settings", (FIXTURES / "drill" / name).read_text()))
    (password,) = cleaner.secrets
    assert f"insecure-password {password}" in (FIXTURES / "drill/haproxy.cfg").read_text()


@pytest.mark.parametrize(
    ("known", "line"),
    [("password", "password=§"), ("eyJhbGciOiJSUzI1NiJ9.one.two", "eyJhbGciOiJSUzI1NiJ9.a.§"), ("-----END PRIVATE KEY-----", "§\n-----END PRIVATE KEY-----")],
)
def test_a_known_secret_does_not_hide_the_form_of_another(known, line):
    assert SECRET not in Redactor([known]).text(line.replace("§", SECRET))


def test_a_container_keeps_its_short_id_and_a_certificate_key_nothing():
    assert Redactor([]).text(f"connecting to shim {'ab' * 32}") == "connecting to shim ababababababa"
    assert Redactor([]).text(f'containerID="{"ab" * 32}" key {"cd" * 32}') == 'containerID="ababababababa" key <redacted>'


@pytest.mark.parametrize("name", ["etcd.yaml", "kube-apiserver.yaml"])
def test_kubeadms_manifests_stay_whole(name):
    text = (FIXTURES / "node" / name).read_text()
    assert yaml.safe_load(archived(Part(name, "yaml", text))[0]) == yaml.safe_load(text)


@pytest.mark.parametrize(
    "files",
    [
        {"proc/7/cgroup": "0::/system.slice/kubelet.service\n", "proc/7/environ": f"ANY={SECRET}\0"},
        {"proc/7/cgroup": "0::/kubepods.slice/kubepods-pod12_ab.slice/a\n", "proc/7/cmdline": f"etcd\0--mine={SECRET}\0"},
        {"var/lib/kubelet/pods/12-ab/volumes/kubernetes.io~secret/a/b": SECRET},
        {"etc/kubernetes/manifests/a.yaml": "args: [--token-auth-file=/srv/a]", "srv/a": f"{SECRET},administrator,1"},
        {"etc/kubernetes/manifests/a.yaml": "args: [--cloud-config=/srv/a]", "srv/a": f"[Global]\npassword = {SECRET}\n"},
    ],
)
def test_secrets_are_learnt_from_a_host_and_keys_stay_there(tmp_path, files):
    key = b64(f"-----BEGIN PRIVATE KEY-----\n{KEY[0]}")
    put(tmp_path, {LOG: "", "etc/kubernetes/admin.conf": f"client-key-data: {key}", **files})
    sources = secret_sources.collect(tmp_path, objects=False)
    assert archived(Part("log", "log", f"administrator {SECRET}"), sources=sources) == ["administrator <redacted>"]
    assert key not in str(sources)


def test_no_limit_leaves_half_a_line(tmp_path):
    records = ["2001 stdout F old", "2999 stdout P one ", "2999 stdout P long ", "2999 stdout F line", "2999 stderr F last", "2999 stdout P unfin"]
    put(tmp_path, {LOG: "".join(f"{record}\n" for record in records), "var/log/pods/shop_a_1/a/0.log": "2999 stdout F theirs\n"})
    whole = {"", "2999 last\n", "2999 one long line\n2999 last\n"}
    assert {part.content for size in range(1, 130) for part in parts.container_logs(tmp_path, size, 24)} == whole
    assert {part.content for size in range(40) for part in parts.within([Part("a", "log", max(whole))], size)} == whole


@pytest.mark.needs("linux")
def test_a_command_is_bounded(monkeypatch):
    assert list(parts.output("a", ["yes", "line"], 12)) == [Part("a", "text", "line\nline\n", "cut at the size limit")]
    monkeypatch.setattr(parts, "SECONDS", 0.01)
    assert "timeout" in next(parts.output("a", ["tail", "-f", "/dev/null"])).note


def test_a_broken_source_costs_only_itself(tmp_path):
    put(tmp_path, {"etc/hosts": "::1 localhost\n"})
    *objects, hosts = parts.gather({**parts.api_jobs(tmp_path), "files": lambda: parts.files(tmp_path, parts.FILES)})
    assert ["not a control plane" in part.note for part in objects] == [True] * 3 and hosts.content == "::1 localhost\n"


def test_hosts_and_logs_share_the_limit():
    sizes = archive.log_sizes(["cp1", *map(str, range(500))], ["cp1"], 64)
    assert sum(sizes.values()) <= 64 << 20 and sizes["cp1"] // sizes["0"] == 10
    assert [len(part.content) for part in parts.within([Part("a", "log", "a\n" * 500), Part("b", "log", "b\n")], 101)] == [2, 98]


def test_the_archive_is_private_and_replaces_nothing(tmp_path):
    words = {OUTPUT: str(tmp_path / "new/case.tar.gz"), HOURS: "48"}
    assert not list(archive.problems(words))
    archive.write(archive.destination(words), "Title", [Part("hosts/../a", "text", "b\n"), Part("c", "text", "", "why")])
    (path,) = (tmp_path / "new").iterdir()
    with tarfile.open(path) as file:
        assert file.getnames() == ["case/hosts/a", "case/index.txt"] and b"-  c  (why)" in file.extractfile("case/index.txt").read()
    assert path.stat().st_mode & 0o777 == 0o600
    assert [one.wrong for one in archive.problems({**words, HOURS: "0", LOG_MB: "1G"})] == [f"{path} exists", "is '0'", "is '1G'"]
