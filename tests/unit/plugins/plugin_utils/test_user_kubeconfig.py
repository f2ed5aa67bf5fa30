# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What user_kubeconfig refuses, when it keeps a file, and what it does on the control plane."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps.user_access import grant
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan
from builders.authority import admin_conf, authority, served
from builders.cluster_plan import living, walked

CA, OTHER = authority("kubernetes"), authority("kubernetes")


@pytest.fixture(autouse=True, name="file")
def in_empty_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return tmp_path / "alice.kubeconfig"


def kubeconfig(subject="CN=alice", ca=CA, days=1):
    return admin_conf(ca.pem, served(subject, ca, [], days)).replace(":6443", ":16443")


def plan(**words):
    found = {host: {**one, "ca_certificate": CA.pem} for host, one in living().items()}
    return walked(procedure="user_kubeconfig", found=found, words={f"user_kubeconfig_{word}": value for word, value in {"name": "alice", **words}.items()})


def test_the_default_is_a_week_of_read_access(file):
    made = plan()
    access = made["user_kubeconfig"]["access"]
    assert (access["role"], access["days"], access["groups"], made["user_kubeconfig"]["file"]) == ("view", 7, [], str(file))
    assert access["cluster_configuration"]["controlPlaneEndpoint"] == "api.lab.test:16443"
    assert made["closing"][-1] == "  kubectl delete clusterrolebinding quorum.kubeadm:user:alice"


@pytest.mark.parametrize(
    ("word", "value"),
    [
        *(("name", name) for name in ("", None, 7, "../alice", "-alice", "alice\n", "{{ 1 }}", "a" * 65, "system:node:w1", "kubernetes-admin")),
        *(("groups", groups) for groups in ("shop, system:masters", ["kubeadm:cluster-admins"], ["a,system:masters"], {"shop": 1})),
        *(("role", role) for role in ("", "system:node", ["view"])),
        *(("days", days) for days in (0, 366, "7d", True)),
        *(("file", file) for file in (".", "/dev/null", "$HOME/alice", 7, "a" * 300)),
    ],
)
def test_wrong_input_is_refused(word, value):
    with pytest.raises(RefusedPlan, match=f"-e user_kubeconfig_{word}: "):
        plan(**{word: value})


@pytest.mark.parametrize("text", ["notes", kubeconfig("CN=bob"), kubeconfig(ca=OTHER), kubeconfig() + "- user:\n    token: a\n"], ids=range(4))
def test_another_file_is_never_replaced(file, text):
    file.write_text(text)
    with pytest.raises(RefusedPlan, match="is not a kubeconfig of alice for this cluster"):
        plan()


@pytest.mark.parametrize(
    ("text", "groups", "issue"),
    [
        (kubeconfig(), "", False),
        (kubeconfig("CN=alice,O=shop"), "shop", False),
        (kubeconfig(), "shop", True),
        (kubeconfig(days=-1), "", True),
        (kubeconfig().replace("api.lab", "old.lab"), "", True),
    ],
    ids=["valid", "same groups", "other groups", "expired", "other server"],
)
def test_a_file_stays_while_it_is_valid(file, text, groups, issue):
    file.write_text(text)
    assert plan(groups=groups)["user_kubeconfig"]["access"]["issue"] is issue


class ControlPlane:
    def __init__(self, root, ca=CA):
        self.root, self.text, self.calls = root, kubeconfig(ca=ca), []
        self.objects = {"view": {"kind": "ClusterRole"}, "edit": {"kind": "ClusterRole"}}
        (root / "etc/kubernetes/pki").mkdir(parents=True)
        (root / "etc/kubernetes/pki/ca.crt").write_text(CA.pem)

    def kubeadm(self, argv, _stdin=None):
        self.calls.append(argv)
        return Result(0, "v1.37.2" if argv[1] == "version" else self.text, "")

    def kubectl(self, argv, stdin, _seconds):
        verb, name = argv[3], argv[5]
        if verb == "delete":
            self.objects.pop(name, None)
        elif verb == "apply":
            made = json.loads(stdin)
            assert self.objects.setdefault(made["metadata"]["name"], made)["roleRef"] == made["roleRef"], "a role cannot be changed"
        return Result(0, json.dumps(self.objects[name]) if name in self.objects else "", "")

    def grant(self, check_mode=False, **words):
        return grant(plan(**words)["user_kubeconfig"]["access"], check_mode, Kubectl("admin.conf", Deadline(5), self.kubectl), self.kubeadm, self.root)


def test_the_binding_follows_the_role(tmp_path):
    host = ControlPlane(tmp_path)
    assert host.grant(check_mode=True) == {"changed": True, "kubeconfig": ""}
    assert host.grant(groups="shop") == {"changed": True, "kubeconfig": host.text}
    assert host.calls[-1][3:6] == ["--client-name=alice", "--org=shop", "--validity-period=168h"]
    assert [host.grant(role=role)["changed"] for role in ("view", "edit")] == [False, True]


@pytest.mark.parametrize(("ca", "role", "why"), [(CA, "veiw", "no ClusterRole veiw"), (OTHER, "view", "clients would reject it")])
def test_nothing_is_bound_after_a_failure(tmp_path, ca, role, why):
    host = ControlPlane(tmp_path, ca)
    with pytest.raises(Refused, match=why):
        host.grant(role=role)
    assert list(host.objects) == ["view", "edit"]
