# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of the supported minors, their generated tables, and what is written by hand agree."""

from __future__ import annotations

import copy
import json
import shutil
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import (
    api_server_fields,
    component_fields,
    component_flags,
    feature_gates,
    go_types,
    kubeadm_fields,
    tables,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import (
    DURATION,
    Elsewhere,
    Flags,
    ListOf,
    Names,
    Number,
    OneOf,
    Pattern,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS, NEWEST

CHECKOUT = Path(__file__).parents[4]
DOCUMENTS = {
    "ClusterConfiguration": kubeadm_fields.CLUSTER_CONFIGURATION,
    "InitConfiguration JoinConfiguration": kubeadm_fields.NODE_CONFIGURATION,
    "KubeletConfiguration": component_fields.KUBELET_CONFIGURATION,
    "KubeProxyConfiguration": component_fields.KUBE_PROXY_CONFIGURATION,
    "AuthenticationConfiguration": api_server_fields.AUTHENTICATION_CONFIGURATION,
    "AuthorizationConfiguration": api_server_fields.AUTHORIZATION_CONFIGURATION,
    "AdmissionConfiguration": api_server_fields.ADMISSION_CONFIGURATION,
    "PodSecurityConfiguration": api_server_fields.POD_SECURITY_CONFIGURATION,
    "Policy": api_server_fields.AUDIT_POLICY,
}
# What may narrow the shape of a Go type.
NARROWER = {"str": (OneOf, Pattern), "int": Number, "list[str]": Names, "dict[str, str]": dict, DURATION: Pattern}


def unpaired(rows, directory):
    files = {int(file.stem.split(".")[1]) for file in directory.glob("*.json")}
    return [f"1.{minor} has a row and no tables: run `make minor VERSION=1.{minor}.PATCH`" for minor in sorted(set(rows) - files)] + [
        f"1.{minor} has tables and no row: add it to MINORS in _inputs/schemas/minors.py, or delete releases/1.{minor}.json"
        for minor in sorted(files - set(rows))
    ]


def test_every_row_has_its_tables_and_the_reverse():
    assert unpaired(MINORS, tables.DIRECTORY) == []


def test_a_row_or_a_file_alone_fails_with_advice():
    assert unpaired([*MINORS, 99], tables.DIRECTORY) == ["1.99 has a row and no tables: run `make minor VERSION=1.99.PATCH`"]
    [advice] = unpaired(set(MINORS) - {NEWEST}, tables.DIRECTORY)
    assert advice.startswith(f"1.{NEWEST} has tables and no row: add it to MINORS")
    with pytest.raises(LookupError, match="make minor VERSION=1.99.PATCH"):
        tables.of(99)


@pytest.mark.parametrize("minor", MINORS)
def test_a_row_agrees_with_its_tables(minor):
    release, row = tables.of(minor), MINORS[minor]
    assert release["version"].startswith(f"1.{minor}.") and set(release) == set(tables.Tables.__annotations__)
    assert release["flags"] or minor != NEWEST, "write the newest minor's tables without --sources-only"
    if release["images"]:
        tags = dict(image.rpartition("/")[2].split(":") for image in release["images"])
        assert (row.pause, row.etcd) == (tags["pause"], tags["etcd"]), "write kubeadm's tags into the row"


def disagreements(shape, structs, path=""):
    """Yield the fields that only one side has, or whose shape does not fit the newest struct's type."""
    upstream = {name for struct in structs for name in struct}
    yield from (f"{path}{name} is in no supported minor: delete it" for name in set(shape) - upstream)
    yield from (f"{path}{name} is new: add its shape, or Elsewhere if the collection manages it" for name in upstream - set(shape))
    for name in upstream & set(shape):
        expected, kinds = shape[name], [struct[name] for struct in structs if name in struct]
        if isinstance(expected, (Elsewhere, Flags)):
            continue
        if isinstance(kinds[0], dict) and isinstance(expected, Mapping):
            yield from disagreements(expected, kinds, f"{path}{name}.")
        elif isinstance(kinds[0], list) and isinstance(expected, ListOf):
            yield from disagreements(expected.fields, [kind[0] for kind in kinds], f"{path}{name}[].")
        else:
            plain = go_types.completed({}, {name: kinds[0]})[name]
            if expected != plain and not (isinstance(kinds[0], str) and isinstance(expected, NARROWER.get(plain, ()))):
                yield f"{path}{name} has the type {kinds[0]}: correct its shape"


@pytest.mark.parametrize("kinds", DOCUMENTS)
def test_the_fields_are_upstreams(kinds):
    structs = [release["fields"][kind] for release in tables.newest_first() for kind in kinds.split()]
    assert sorted(disagreements(DOCUMENTS[kinds], structs)) == []


def test_a_disagreement_is_named():
    assert sorted(disagreements({"a": {"gone": "str", "count": Number(0)}}, [{"a": {"new": "bool", "count": "string"}}])) == [
        "a.count has the type string: correct its shape",
        "a.gone is in no supported minor: delete it",
        "a.new is new: add its shape, or Elsewhere if the collection manages it",
    ]
    with pytest.raises(LookupError, match="Go type complex64: add its shape to SHAPES"):
        go_types.completed({}, {"a": "complex64"})


@pytest.mark.parametrize(
    ("minor", "name", "value", "wrong"),
    [
        (35, "SidecarContainers", True, None),
        (35, "SidecarContainers", False, "is always on in Kubernetes 1.35"),
        (35, "TopologyManagerPolicyOptions", False, None),
        (36, "TopologyManagerPolicyOptions", False, "is always on in Kubernetes 1.36"),
        (35, "KubeProxyIPVS", True, "Kubernetes has since 1.37, and 1.35 is wanted"),
        (36, "TopologyAwareHints", True, "Kubernetes 1.36 does not have"),
        (36, "OfAnotherPatchRelease", True, None),
        (37, "OfAnotherPatchRelease", True, "Kubernetes 1.37 does not have"),
        (34, "NodeSwap", False, "is always on in Kubernetes 1.34"),
        (31, "NodeSwap", False, None),
        (30, "SidecarContainers", False, None),
    ],
)
def test_gates_are_those_of_the_minor(minor, name, value, wrong):
    assert list(feature_gates.faults({name: value}, minor)) == ([(f"has the feature gate {name}, which {wrong}", "leave it out")] if wrong else [])


@pytest.mark.parametrize(
    ("program", "flag", "wrong"),
    [
        ("kubelet", {"name": "containerd", "value": "/a"}, "has the flag containerd, which kubelet 1.37 no longer has"),
        (
            "kube-apiserver",
            {"name": "enable-admission-plugins", "value": "NodeRestriction,JobValidation"},
            "has the admission plugin JobValidation, which Kubernetes 1.37 no longer has",
        ),
    ],
)
def test_what_a_minor_removes_is_refused_from_that_minor_on(program, flag, wrong):
    found = {minor: [fault for fault, _advice in component_flags.removed(program, [flag, {"name": "v", "value": "2"}], minor)] for minor in (34, 35, 36, 37)}
    assert found == {34: [], 35: [], 36: [], 37: [wrong]}


def test_lazy_tables_work_as_lists_and_dictionaries():
    def names():
        return tables.LazyList(lambda: "ab")

    def fields():
        return tables.LazyDict(lambda: {"a": 1})

    assert (names() + ["c"], names()[1:], names().copy(), copy.copy(names())) == (["a", "b", "c"], ["b"], ["a", "b"], ["a", "b"])
    assert (fields() | {"b": 2}, fields().copy(), copy.copy(fields())) == ({"a": 1, "b": 2}, {"a": 1}, {"a": 1})


def in_new_interpreter(code):
    prelude = f"import sys; sys.path.insert(0, {str(CHECKOUT / 'collections')!r})\nfrom {tables.__package__} import minors, tables\n"
    return subprocess.run([sys.executable, "-B", "-c", prelude + code], stdout=subprocess.PIPE, text=True, check=True).stdout


def test_importing_reads_no_table():
    modules = ", ".join(file.stem for file in tables.DIRECTORY.parent.glob("*.py"))
    assert in_new_interpreter(f"from {tables.__package__} import {modules}\nprint(tables.of.cache_info().currsize)") == "0\n"


def test_a_row_and_a_file_are_all_that_a_new_minor_needs(tmp_path):
    shutil.copytree(tables.DIRECTORY, tmp_path, dirs_exist_ok=True)
    release = copy.deepcopy(tables.of(NEWEST))
    release["gates"]["Teleport"] = None
    release["flags"]["kubelet"]["duration"].append("teleport-period")
    release["fields"]["KubeletConfiguration"]["teleport"] = {"targets": [{"period": "Duration"}]}
    (tmp_path / "1.99.json").write_text(json.dumps(release), encoding="utf-8")
    printed = in_new_interpreter(f"""
import pathlib
tables.DIRECTORY, minors.MINORS[99], minors.NEWEST = pathlib.Path({str(tmp_path)!r}), minors.MINORS[minors.NEWEST], 99
from {tables.__package__} import component_fields, feature_gates, kubeadm_fields
for period in ("1s", "soon"):
    node = dict(nodeRegistration=dict(kubeletExtraArgs=[dict(name="teleport-period", value=period)]))
    kubelet = dict(teleport=dict(targets=[dict(period=period)]))
    print(len([*kubeadm_fields.faults(node, kubeadm_fields.NODE_CONFIGURATION)]), len([*component_fields.kubelet_faults(kubelet)]))
print(component_fields.SINCE["teleport"], *(len([*feature_gates.faults(dict(Teleport=True), minor)]) for minor in (99, {NEWEST})))
""")
    assert printed.splitlines() == ["0 0", "1 1", "99 0 1"]


def test_what_only_a_later_minor_has_is_refused():
    flags = [{"name": "watch-cache-max-events", "value": "9"}, {"name": "enable-admission-plugins", "value": "NodeRestriction,AuthorizationConditionsEnforcer"}]
    assert [wrong.partition(", which")[0] for wrong, _write in component_flags.too_new("kube-apiserver", flags, 37)] == [
        "has the flag watch-cache-max-events",
        "has the admission plugin AuthorizationConditionsEnforcer",
    ]
    assert list(component_flags.too_new("kube-apiserver", flags, 38)) == []


def test_gates_are_read_as_the_components_read_them():
    assert feature_gates.of_flags({"feature-gates": "NodeSwap=True, MemoryQoS = 0"}) == {"NodeSwap": True, "MemoryQoS": False}
