# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What targets read from YAML and change in it, as kubeadm writes it and as an owner may have edited it."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import yaml
from hypothesis import given, settings
from hypothesis import strategies as st

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_timings import of_etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import scalar
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_config import HIDDEN, difference, without_etcd_tag, without_secrets
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import keeping_birth
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_server import pointed
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import flag, image, kubeconfig_server

FIXTURES = Path(__file__).parents[2] / "fixtures"
API_SERVER, ETCD, KUBELET_CONF = ((FIXTURES / name).read_text() for name in ("node/kube-apiserver.yaml", "drill/etcd.yaml", "node/kubelet.conf"))
CLUSTER = "etcd:\n  local:\n    dataDir: /d\n    imageTag: 3.6.5-0\n    peerCertSANs:\n    - a\ndns:\n  imageTag: v1\nnetworking:\n  podSubnet: 10.0.0.0/8\n"


def dumped(**style):
    return lambda text: yaml.safe_dump(yaml.safe_load(text), sort_keys=False, **style)


STYLES = {
    "as it is": lambda text: text,
    "comments": lambda text: "# mine\n---\n" + text.replace("\n", "  # why\n"),
    "CRLF": lambda text: text.replace("\n", "\r\n"),
    "indented": dumped(indent=4),
    "quoted": dumped(default_style='"', width=30),
    "block scalars": dumped(default_style="|"),
    "flow": dumped(default_flow_style=True),
    "JSON": lambda text: json.dumps(yaml.safe_load(text), indent=2),
    "JSON on one line": lambda text: json.dumps(yaml.safe_load(text)),
}
ERRORS = {"open bracket": lambda text: "a: [\n" + text, "tab": lambda text: text + "\tb: c\n", "open quote": lambda text: text + "b: 'c"}
valid = pytest.mark.parametrize("edit", STYLES.values(), ids=STYLES)
valid_or_not = pytest.mark.parametrize("edit", [*STYLES.values(), *ERRORS.values()], ids=[*STYLES, *ERRORS])


@valid_or_not
def test_manifests(edit):
    container = yaml.safe_load(API_SERVER)["spec"]["containers"][0]
    flags = dict(argument[2:].split("=", 1) for argument in container["command"][1:])
    edited = edit(API_SERVER)
    assert {name: flag(edited, name) for name in flags} == flags != {}
    assert flag(edited, "advertise") is None
    assert image(edited) == container["image"]
    assert of_etcd(edit(ETCD)) == {"etcd_heartbeat": 100, "etcd_election": 500}


@valid_or_not
def test_kubeconfigs_and_configurations(edit):
    assert kubeconfig_server(edit(KUBELET_CONF)) == yaml.safe_load(KUBELET_CONF)["clusters"][0]["cluster"]["server"]
    assert (scalar(edit(CLUSTER), "podSubnet"), scalar(edit(CLUSTER), "imageTag")) == ("10.0.0.0/8", "v1")
    kubelet = edit("other:\n  healthzPort: 1\nhealthzPort: 2\nserverTLSBootstrap: true\n")
    assert yaml_reader.setting(kubelet, "healthzPort") == "2"
    assert yaml_reader.is_true(yaml_reader.setting(kubelet, "serverTLSBootstrap"))


@pytest.mark.parametrize(
    ("manifest", "value"),
    [
        ("command:\n# - --a=1\n- --a=2\n", "2"),
        ("command:\n\t# - --a=1\n\t- '--a=2' # why\n", "2"),
        ("command:\n- --a=1\n  - --b=2\n", "1"),
        ('command:\n- "--a=1\n', "1"),
        ("command:\n- --a=\n", ""),
        ("command:\n- --b=2\n  - --a=1\n", "1"),
        ("note: |\n  - --a=1\ncommand: [--a=2]\n", "2"),
    ],
)
def test_flags_that_are_commented_out_or_mistyped(manifest, value):
    assert flag(manifest, "a") == value


def test_own_keys_count_before_merged_ones():
    text = "a: &a {x: 1, y: 2}\n<<: [*a]\nx: 3\n"
    assert {name: int(yaml_reader.setting(text, name)) for name in "xy"} == {name: yaml.safe_load(text)[name] for name in "xy"} == {"x": 3, "y": 2}


@valid
@pytest.mark.parametrize("document", [CLUSTER, CLUSTER.replace("    peerCertSANs:\n    - a\n", "")], ids=["in the middle", "last"])
def test_only_the_tag_of_etcd_is_removed(edit, document):
    wanted = yaml.safe_load(document)
    del wanted["etcd"]["local"]["imageTag"]
    changed = without_etcd_tag(edit(document))
    assert (json.loads if changed.startswith(('{"', "{\n")) else yaml.safe_load)(changed) == wanted
    assert without_etcd_tag(changed) == changed


def test_no_other_byte_changes_with_the_tag():
    assert without_etcd_tag(CLUSTER) == CLUSTER.replace("    imageTag: 3.6.5-0\n", "")


@valid_or_not
def test_the_initial_cluster_is_kept_in_kubeadms_indentation(edit):
    wanted = "spec:\n  command:\n  - etcd\n  - --initial-cluster=a\n  - --name=b\n"
    there = wanted.replace("=a\n", "=a,b\n  - --initial-cluster-state=existing\n")
    assert yaml.safe_load(keeping_birth(wanted, edit(there))) == yaml.safe_load(there)


@valid_or_not
def test_a_kubelets_server_is_restored_byte_for_byte(edit):
    text, own = edit(KUBELET_CONF), kubeconfig_server(KUBELET_CONF)
    away = pointed(text, own, "https://[2001:db8::2]:6443")
    assert kubeconfig_server(away) == ("https://[2001:db8::2]:6443" if f" server: {own}\n" in text else own)
    assert pointed(away, own, None) == text


@settings(derandomize=True, max_examples=200)
@given(
    st.text(st.sampled_from("a \n#:'\"-{}"), max_size=8).map(lambda noise: f"hunter2{noise}hunter2"),
    st.sampled_from(["env", "extraEnvs"]),
    st.sampled_from([name for name in STYLES if name != "comments"]),
    st.booleans(),
)
def test_no_style_shows_a_variables_value(secret, key, style, nested):
    def document(value):
        return {"etcd": {key: [{"value": value, "name": "A"}, {"name": "B"}], "extraArgs": [{"name": "v", "value": "2"}]}}

    text = STYLES[style](yaml.safe_dump(document(secret)))
    shown = without_secrets(yaml.safe_dump({"data": text}) if nested else text)
    assert "hunter2" not in shown
    assert yaml.safe_load(shown) == ({"data": HIDDEN} if nested else document(HIDDEN))
    assert without_secrets(shown) == shown


@pytest.mark.parametrize(
    "text",
    [
        "env: # mine\n- name: A\n  value:\n    hunter2\n",
        "env:\n- name: A\n  value: x # was hunter2\n  # value: hunter2\n",
        "env:\n- name: A\n  value: {hunter2}\n",
        "a: &a hunter2\nenv:\n- name: A\n  value: *a\n",
        "a: &a {value: hunter2}\nenv:\n- <<: *a\n",
    ],
)
def test_secrets_in_unusual_places(text):
    assert "hunter2" not in without_secrets(text) and "env:" in without_secrets(text)


@pytest.mark.parametrize("edit", ERRORS.values(), ids=ERRORS)
def test_variables_in_text_that_cannot_be_parsed_hide_all_of_it(edit):
    assert without_secrets(edit("env:\n- name: A\n  value: hunter2\n")) == HIDDEN


def test_text_without_secrets_stays():
    """The controller hides a whole result if this changes any of it."""
    prepared = difference("kubeadm init --config /dev/stdin", [{"apiVersion": "v", "kind": "k", "etcd": {"extraEnvs": [{"name": "A", "value": "hunter2"}]}}])
    captured = json.loads((FIXTURES / "drift/living.json").read_text())
    others = [(FIXTURES / "drill/haproxy.cfg").read_text(), "/usr/bin/env: 'python3': No such file", "env:\n- valueFrom: {}\nargs:\n- value: 1\n"]
    for value in (prepared, captured, others):
        assert without_secrets(value) == value
