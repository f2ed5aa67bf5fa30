# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The generator of the tables of a Kubernetes minor, on captured output."""

from __future__ import annotations

import io
import json
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.lab.bundle import oci
from ansible_collections.quorum.kubeadm.lab.bundle.progress import BundleError
from ansible_collections.quorum.kubeadm.lab.schemas import fields, flags, gates, generate, release

FIXTURES = Path(__file__).parents[1] / "fixtures" / "schemas"


def captured(name):
    return (FIXTURES / name).read_text(encoding="utf-8")


def parser(program):
    return json.loads(captured("parser-answers.json"))[program].__getitem__


def test_listed_and_hidden_flags_are_sorted_by_kind():
    assert flags.by_kind(flags.of_help(captured("kube-apiserver-help.txt")), ["kubelet-port"], parser("kube-apiserver")) == {
        "bool": ["profiling"],
        "int": ["kubelet-port", "secure-port"],
        "duration": ["event-ttl"],
        "string": ["enable-admission-plugins", "service-node-port-range", "tls-cipher-suites", "tls-curve-preferences"],
    }


def test_a_type_that_the_help_replaces_comes_from_the_parser_and_an_unknown_candidate_is_left_out():
    found = flags.by_kind(flags.of_help(captured("kubelet-help.txt")), ["containerd"], parser("kubelet"))
    assert found == {"bool": ["seccomp-default"], "int": ["max-pods"], "duration": [], "string": []}


@pytest.mark.parametrize(
    ("program", "name", "kind"),
    [
        ("etcd", "pre-vote", "bool"),
        ("etcd", "max-wals", "int"),
        ("etcd", "raft-read-timeout", "duration"),
        ("etcd", "name", "string"),
        ("etcd", "enable-v2", None),
        # These accept 1 and are no whole numbers.
        ("kube-apiserver", "service-node-port-range", "string"),
        ("kube-apiserver", "tls-curve-preferences", "string"),
        ("kube-apiserver", "goaway-chance", "string"),
    ],
)
def test_the_parser_shows_the_kind(program, name, kind):
    assert flags.probed(name, parser(program)) == kind


def test_flags_of_etcds_help():
    assert flags.of_etcd_help(captured("etcd-help.txt")) == ["name", "data-dir", "wal-dir"]


def test_candidates_in_go_sources():
    code = 'fs.MarkDeprecated("old",\n\t"text")\nfs.MarkHidden("secret")\nfs.IntVar(&c.A, "count", 1, "x")\nfs.Var(\n\tf.New("a", g("b")),\n\t"urls",\n\t"x")'
    assert (flags.HIDING.findall(code), flags.DEFINING.findall(code)) == (["old", "secret"], ["count", "urls"])


def test_names_that_flags_take():
    text = captured("kube-apiserver-help.txt")
    plugins, suites = flags.admission_plugins(text), flags.cipher_suites(text)
    assert (len(plugins), plugins[0], plugins[-1]) == (39, "AlwaysAdmit", "ValidatingAdmissionWebhook")
    assert (len(suites), suites[0], suites[-1]) == (27, "TLS_AES_128_GCM_SHA256", "TLS_RSA_WITH_RC4_128_SHA")


def test_phases():
    found = flags.phases(captured("kubeadm-join-help.txt"))
    assert found[:4] == ["preflight", "control-plane-prepare", "control-plane-prepare/all", "control-plane-prepare/download-certs"]
    assert found[-2:] == ["control-plane-join/mark-control-plane", "wait-control-plane"]


@pytest.mark.parametrize(
    "read",
    [
        flags.admission_plugins,
        flags.cipher_suites,
        flags.phases,
        gates.of_kubeadm,
        lambda text: gates.of_go_file(text, 37),
        lambda text: flags.by_kind(flags.of_help(text), [], str),
        lambda text: flags.probed("name", lambda _argument: text),
    ],
)
def test_text_in_another_form_is_an_error_and_no_empty_table(read):
    with pytest.raises(BundleError):
        read("Segmentation fault\n")


LIFECYCLE = """
- name: Graduating
  versionedSpecs:
  - {default: false, lockToDefault: false, version: "1.9"}
  - {default: true, lockToDefault: true, version: "1.36"}
- name: Retired
  versionedSpecs:
  - {default: false, lockToDefault: true, version: "1.37"}
"""
GO = """
var gates = map[Feature]VersionedSpecs{
\t// Commented: {Default: true},
\tGraduating: {
\t\t{Version: version.MustParse("1.9"), Default: false, PreRelease: Beta},
\t\t{Version: version.MustParse("1.36"), Default: true, PreRelease: GA, LockToDefault: true},
\t},
\tRetired: {
\t\t{Version: version.MustParse("1.37"), Default: false, LockToDefault: true},
\t},
}
"""


@pytest.mark.parametrize(("minor", "expected"), [(35, {"Graduating": None}), (36, {"Graduating": True}), (37, {"Graduating": True, "Retired": False})])
def test_a_gate_is_as_its_last_stage_up_to_the_minor(minor, expected):
    assert gates.of_lifecycle_list(LIFECYCLE, minor) == gates.of_go_file(GO, minor) == expected


def test_gates_without_versions():
    assert gates.of_go_file("A: {Default: true, PreRelease: Beta},\nB: {Default: true, LockToDefault: true},", 35) == {"A": None, "B": True}
    assert gates.of_kubeadm("var InitFeatureGates = FeatureList{\n\tB: {\n\t\tFeatureSpec: x,\n\t},\n\tA: {},\n}\n") == ["A", "B"]
    assert gates.of_kubeadm("var InitFeatureGates = FeatureList{}\n\nvar other = T{\n\tA: 1,\n}\n") == []


@pytest.mark.parametrize("known", [gates.GROUPS, {**gates.GROUPS, "WatchList": True}], ids=["missing", "locked"])
def test_the_sources_must_agree_with_the_help(known):
    text = captured("kube-apiserver-help.txt")
    gates.check_against_help({**known, "WatchList": None}, "kube-apiserver", text)
    with pytest.raises(BundleError, match="kube-apiserver offers the feature gates WatchList: add the file"):
        gates.check_against_help(known, "kube-apiserver", text)


def test_a_type_is_expanded_across_packages():
    declarations = json.loads(captured("gotypes.json"))
    found = fields.expanded(fields.DOCUMENTS["KubeProxyConfiguration"], lambda _package: declarations)
    assert (found["kind"], found["mode"], found["featureGates"]) == ("string", "string", "map[string]bool")
    assert (found["ipvs"]["syncPeriod"], found["ipvs"]["excludeCIDRs"]) == ("Duration", "[]string")
    assert found["logging"]["vmodule"] == [{"filePattern": "string", "verbosity": "uint32"}]
    with pytest.raises(BundleError, match="has no type KubeletConfiguration"):
        fields.expanded(fields.DOCUMENTS["KubeletConfiguration"], lambda _package: declarations)


def test_a_program_comes_from_the_last_layer_that_has_it(tmp_path):
    (tmp_path / "images").mkdir()
    layers = [io.BytesIO() for _layer in range(3)]
    for layer, (name, content) in zip(layers, (("etcd", b"old"), ("etcd", b"#!/bin/sh\necho $1; echo b >&2; exit 2\n"), ("etcdctl", b"other"))):
        oci.write_layer({f"usr/local/bin/{name}": oci.File(content)}, layer)
    for image in ("etcd", "kube-scheduler"):
        oci.write_archive(tmp_path / f"images/{image}.tar", "example.org/image:1", b"{}", layers)
    assert release.output(release.program(tmp_path, "etcd", tmp_path), "a") == "a\nb\n"
    with pytest.raises(BundleError, match="has no /usr/local/bin/kube-scheduler"):
        release.program(tmp_path, "kube-scheduler", tmp_path)


def test_a_missing_bundle_and_an_unknown_version_get_advice(tmp_path, capsys):
    with pytest.raises(BundleError, match="lab/setup --also 1.37.2"):
        generate.of_programs(tmp_path, "1.37.2", None, {}, tmp_path)
    with pytest.raises(SystemExit):
        generate.main(["1.2.3"])
    assert "lab/bundle/versions.py has no Kubernetes 1.2.3: add it there" in capsys.readouterr().err


def test_a_gate_has_its_own_name_and_not_that_of_its_constant():
    constants = '\tCPUCFSQuotaPeriod featuregate.Feature = "CustomCPUCFSQuotaPeriod"\n'
    assert gates.by_their_names({"CPUCFSQuotaPeriod": None, "KMSv2": True}, constants) == {"CustomCPUCFSQuotaPeriod": None, "KMSv2": True}
