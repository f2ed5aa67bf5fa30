# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The probes find a namespace that admits them, keep their results, and delete their own objects and no others."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import TOO_SLOW, Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhook_states import read_states
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_access import grant, grant_slices, revoke, revoke_slices
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, as_list
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import pod_probe
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import NotAdmitted, places, rejection

CAPTURED = json.loads((Path(__file__).parents[2] / "fixtures/probe_namespace.json").read_text())
POLICY, DEAD_WEBHOOK, TERMINATING = (Result(1, "", CAPTURED[name]) for name in ("policy", "dead_webhook", "terminating"))
NOTHING, HANGS = Result(0, "", ""), Result(TOO_SLOW, "", "")
OWNER = "quorum-verify-1"
NAMESPACE = '"kind": "Namespace"'


def listed(*objects):
    return Result(0, as_list(objects), "")


RUNNING = {"phase": "Running", "podIPs": [{"ip": "10.244.1.2"}], "containerStatuses": [{"name": "probe", "ready": True, "state": {"running": {}}}]}
POD = {"metadata": {"name": "probe-0"}, "spec": {"nodeName": "w1"}, "status": RUNNING}
EXISTS = listed({"kind": "Namespace"})


class Script:
    """Answers by words of the command or its input. Of a list of answers, the last one is repeated."""

    def __init__(self):
        self.answers, self.calls, self.applied, self.slept = {"apiservices": listed(), "get pods": listed(POD)}, [], [], []
        self.kubectl = Kubectl("admin.conf", Deadline(60, lambda: sum(self.slept)), self.run, self.slept.append)

    def run(self, argv, stdin, _seconds):
        self.calls.append(" ".join(argv[3:]))
        answer = next((answer for words, answer in self.answers.items() if words in f"{self.calls[-1]} {stdin}"), NOTHING)
        if isinstance(answer, list):
            answer = answer.pop(0) if len(answer) > 1 else answer[0]
        if argv[3] == "apply" and answer.rc == 0:
            self.applied += json.loads(stdin)["items"]
        return answer

    @property
    def deleted(self):
        return [call for call in self.calls if call.startswith("delete")]

    def probe(self, existing="", **labels):
        settings = pod_probe.Settings(["w1"], "agnhost", "cluster.local", 5, 0, ["IPv6"])
        return pod_probe.run(self.kubectl, places(self.kubectl, OWNER, existing, "default", labels), settings)


@pytest.fixture(name="script")
def script_without_pauses(monkeypatch):
    made = Script()
    monkeypatch.setattr("time.sleep", made.slept.append)
    return made


OBSTACLES = pytest.mark.parametrize("obstacle", [{NAMESPACE: POLICY}, {"apiservices": listed(CAPTURED["api_service"])}])


@OBSTACLES
def test_pods_fall_back_to_the_default_namespace(script, obstacle):
    script.answers.update(obstacle)
    found = script.probe()
    assert (found["namespace"], found["error"], found["dns"]) == ("default", "", [{"node": "w1", "ok": True, "error": ""}])
    assert [one["metadata"]["name"] for one in script.applied] == [OWNER, f"{OWNER}-0", f"{OWNER}-ipv6"]
    assert script.deleted == [f"delete {kinds} --namespace=default --selector=quorum.kubeadm/owner={OWNER}" for kinds in ("pods,services", "serviceaccounts")]


def test_every_object_has_the_labels(script):
    script.probe(team="a")
    grant(script.kubectl, "probes", labels={"team": "a"})
    assert [one["metadata"]["labels"]["team"] for one in script.applied] == ["a"] * 8


def test_the_account_may_only_list_and_watch_slices(script):
    assert grant_slices(script.kubectl, grant(script.kubectl, "probes", "mine")) == ""
    role, binding = script.applied[-2:]
    assert role["rules"] == [{"apiGroups": ["discovery.k8s.io"], "resources": ["endpointslices"], "verbs": ["list", "watch"]}]
    assert binding["subjects"] == [{"kind": "ServiceAccount", "name": "probes", "namespace": "mine"}]
    script.answers["delete"] = [Result(0, "clusterrole.rbac.authorization.k8s.io/quorum.kubeadm:probes\n", ""), Result(0, "No resources found\n", "")]
    assert [revoke_slices(script.kubectl, "probes") for _run in range(2)] == [(True, ""), (False, "")]


def test_a_policy_against_cluster_roles_is_no_failure(script):
    script.answers.update({"ClusterRole": POLICY, "delete cluster": POLICY})
    assert grant_slices(script.kubectl, grant(script.kubectl, "probes")) == rejection(POLICY.stderr)
    assert rejection(POLICY.stderr) in revoke_slices(script.kubectl, "probes")[1]


def test_a_dead_webhook_is_quoted_at_once_and_a_named_namespace_is_the_only_one(script):
    script.answers['"kind": "Pod"'] = DEAD_WEBHOOK
    found = script.probe("mine")
    (words,) = found["rejections"]
    assert found["not_admitted"] and not script.slept
    assert words.startswith('in the namespace mine: Internal error occurred: failed calling webhook "pods.policy.example.org"')


@pytest.mark.parametrize("words", ["dial tcp: connection refused", 'Error from server (Forbidden): pods is forbidden: User "a" cannot create resource'])
def test_a_restarting_api_server_has_rejected_nothing(words):
    assert rejection(words) == ""


@pytest.mark.parametrize(("kind", "selector"), [("Service", {"team": "a"}), ("ReplicaSet", {"matchLabels": {"team": "a"}})])
def test_the_pods_join_no_application(script, kind, selector):
    script.answers["get services"] = listed({"kind": kind, "metadata": {"name": "shop"}, "spec": {"selector": selector}})
    assert f"the {kind} shop would take the pods" in script.probe("mine", team="a")["error"]
    assert not script.applied
    assert script.probe("mine", team="b")["error"] == ""


def test_a_stuck_namespace_costs_neither_the_results_nor_minutes(script):
    script.answers["get namespace "] = [EXISTS, listed(CAPTURED["stuck_namespace"])]
    found = script.probe()
    assert found["dns"][0]["ok"] and "metrics.k8s.io/v1beta1" in found["left_behind"]
    assert sum(script.slept) < 5


def test_results_outlast_the_api_server(script):
    script.answers.update(dict.fromkeys(("3s ipv6.", "get namespace "), Result(1, "", "connection refused")))
    found = script.probe()
    assert found["pods"][0]["address"] == "10.244.1.2" and "connection refused" in found["error"]


def test_only_network_policies_that_select_the_pods_are_named(script):
    selectors = {"all": {}, "shop": {"matchLabels": {"app": "shop"}}}
    policies = [{"metadata": {"name": name}, "spec": {"podSelector": selector, "policyTypes": ["Egress"]}} for name, selector in selectors.items()]
    script.answers.update({"get networkpolicies": listed(*policies), "exec ": Result(1, "", f"TIMEOUT\n{pod_probe.RAN} 1")})
    assert script.probe()["network_policies"] == [{"name": "all", "types": ["Egress"]}]


@pytest.mark.parametrize(
    ("ingress", "types"),
    [([{}], ["Egress"]), ([{"from": [{"podSelector": {}}]}], ["Egress"]), ([{"ports": [{"port": 80}]}], ["Ingress", "Egress"])],
)
def test_a_direction_that_any_policy_opens_is_not_restricted(ingress, types):
    specs = {"closed": {"policyTypes": ["Ingress", "Egress"]}, "open": {"policyTypes": ["Ingress"], "ingress": ingress}}
    found = pod_probe.restrictions([{"metadata": {"name": name}, "spec": spec} for name, spec in specs.items()], {})
    assert found[0] == {"name": "closed", "types": types} and len(found) == len(types)


def test_pods_of_a_killed_probe_are_deleted_but_not_their_namespace(script):
    old = {"name": "quorum-verify-old", "namespace": "mine", "creationTimestamp": "2020-01-01T00:00:00Z"}
    script.answers["get namespaces,"] = listed({"metadata": old})
    script.probe()
    assert [call.split(" ", 2)[2] for call in script.deleted] == ["--namespace=mine --selector=quorum.kubeadm/owner=quorum-verify-old"] * 2


@OBSTACLES
@pytest.mark.parametrize("existing", ["", "kube-system"])
def test_clients_fall_back_to_a_namespace_without_configuration(script, obstacle, existing):
    script.answers.update(obstacle)
    assert grant(script.kubectl, "probes", existing, fallback=True).namespace == "kube-node-lease"


def test_clients_whose_writes_are_not_admitted_get_no_account(script):
    script.answers["--dry-run=server"] = DEAD_WEBHOOK
    with pytest.raises(NotAdmitted, match="in the namespace mine: .*failed calling webhook"):
        grant(script.kubectl, "probes", "mine", fallback=True)
    assert "serviceaccounts --namespace=mine" in script.deleted[0]


def test_a_client_resumes_where_it_began_and_is_revoked_there(script):
    script.answers["get roles"] = listed(*[{"metadata": {"name": "probes", "namespace": "kube-node-lease"}}] * 3)
    assert grant(script.kubectl, "probes", fallback=True).namespace == "kube-node-lease"
    assert revoke(script.kubectl, "probes") == (True, "")
    assert ["kube-node-lease" in call and "elector=quorum.kubeadm/" in call for call in script.deleted] == [True] * 4


def test_a_named_namespace_is_never_deleted(script):
    script.answers["get namespace "] = EXISTS
    assert (revoke(script.kubectl, "probes", "probes"), script.deleted) == ((False, ""), [])


@pytest.mark.parametrize(("answers", "existed"), [([EXISTS, EXISTS, NOTHING], True), (NOTHING, False)])
def test_revoke_reports_whether_the_namespace_existed(script, answers, existed):
    script.answers["get namespace "] = answers
    assert revoke(script.kubectl, "probes") == (existed, "")


def test_a_namespace_that_stays_is_a_warning_and_an_account_an_error(script):
    script.answers["get namespace "] = EXISTS
    assert revoke(script.kubectl, "probes")[1].endswith("See `kubectl describe namespace probes`")
    script.answers["delete serviceaccount"] = HANGS
    with pytest.raises(KubectlError, match="delete serviceaccount probe"):
        revoke(script.kubectl, "probes")


def test_a_terminating_namespace_is_waited_for_unless_there_is_another(script):
    script.answers['"namespace": "probes"'] = [TERMINATING] * 3 + [NOTHING, TERMINATING]
    assert grant(script.kubectl, "probes").namespace == "probes"
    assert grant(script.kubectl, "probes", fallback=True).namespace == "kube-node-lease"
    with pytest.raises(KubectlError, match=r"still terminating\. `kubectl describe namespace probes`"):
        grant(script.kubectl, "probes")


@pytest.mark.parametrize(("types", "state"), [([], "no_service"), (["ClusterIP"], "no_endpoint"), (["ExternalName"], "external")])
def test_a_webhook_without_endpoints(script, types, state):
    script.answers.update({"webhookconfigurations": listed(CAPTURED["webhook"]), "get services": listed(*({"spec": {"type": one}} for one in types))})
    assert [one["state"] for one in read_states(script.kubectl)] == [state]
