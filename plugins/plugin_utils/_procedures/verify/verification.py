# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge a cluster: what was planned beside what was found, as one line for each thing that has to be true."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import URGENT
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.repository_keys import RENEWAL
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.certificates import _certificates, _kubelets, _rotation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.charts import _charts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.edits import _edits
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.endpoint import (
    _backends,
    _balancer,
    _endpoint,
    _forwarded,
    _name,
    _proxies,
    _vip,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.etcd import NEARLY_FULL, _etcd, _proofs, _room, _snapshots, _zones
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import BELOW, Check, Evidence, _judge
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.extensions import _apis, _exemptions, _webhooks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.monitoring import _metrics, _renewal, _uploads
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.nodes import (
    PROTECTED,
    _cloud_controller,
    _control_planes,
    _drift,
    _encryption,
    _hosts,
    _node_loss,
    _nodes,
    _ports,
    _protections,
    _tokens,
    _workers,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.pods import _dual_stack, _left_behind, _pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.software import _daemons, _repository_keys, _trial, _updates


def _errors(evidence: Evidence) -> Iterator[Check]:
    if evidence.errors:
        yield _judge("Everything could be inspected", [f"{subject}: {error}" for subject, error in evidence.errors.items()], "")


class Line(NamedTuple):
    """A check as docs/reference/verify-checks.md describes it."""

    name: str
    fails: str = ""
    warns: str = ""
    only_if: str = ""


NO_CLUSTER = Line("There is a cluster", fails="no host belongs to one; no other check runs then", only_if="it fails")
# In the order of the output, each with the lines that it can yield.
JUDGES: dict[Callable[[Evidence], Iterator[Check]], list[Line]] = {
    _hosts: [
        Line("Every host is reachable", fails="a host does not answer"),
        Line("The API server answers", fails="no control plane can read the cluster's state"),
    ],
    _nodes: [Line("Every expected node exists and is Ready", fails="a node of the inventory has no Node object, or is not Ready")],
    _cloud_controller: [
        Line("No node waits for the cloud controller manager", fails="one has its taint `uninitialized`", only_if="kubelets have `--cloud-provider=external`"),
    ],
    _workers: [Line("Workers are workers", fails="a worker has a control plane's label, taint, processes or files", only_if="there are workers")],
    _control_planes: [Line("Control planes are control planes", fails="one lacks its label or files, or its API server is not ready")],
    _etcd: [
        Line(
            "etcd has a voter on every control plane",
            fails="etcd does not answer, the number of voters is wrong, or a member is unhealthy or a learner",
            only_if="etcd is stacked",
        ),
        Line("etcd has a voter on every etcd host", fails="the same", only_if="etcd is dedicated"),
        Line("The external etcd is healthy", warns="a member is unhealthy or a learner", only_if="etcd is external"),
    ],
    _zones: [
        Line(
            "etcd keeps its quorum if a zone fails",
            warns="one zone has half of the voters or more",
            only_if="etcd is stacked and has several voters, whose nodes have the label `topology.kubernetes.io/zone`",
        )
    ],
    _room: [
        Line(
            "etcd has room, and has raised no alarm",
            fails="a member has an alarm",
            warns=f"a database has reached {NEARLY_FULL:.0%} of its quota",
            only_if="a member reports its size",
        ),
    ],
    _snapshots: [
        Line(
            "etcd's snapshots are taken on schedule",
            fails="a timer does not run, or a snapshot failed or is overdue",
            warns="a host has none yet",
            only_if="a host has the timer, or `cluster_snapshot_schedule` names a schedule",
        ),
    ],
    _proofs: [
        Line(
            "A backup is proven",
            fails="a control plane could not read every object of the last backup that it opened",
            warns="none was proven for two days, because no control plane could open one",
            only_if="`snapshot` has run, or a timer has taken its second snapshot",
        ),
    ],
    _uploads: [
        Line(
            "Archives are uploaded on schedule",
            fails="a timer does not run, an upload failed or is overdue, or a directory is in memory or not shared",
            warns="none has been uploaded yet",
            only_if="`cluster_snapshot_destination` is set",
        ),
    ],
    _proxies: [
        Line(
            "HAProxy and keepalived run on every proxy",
            fails="one does not run, a proxy does not answer, or keepalived does not read HAProxy's state",
            only_if="the endpoint type is `vip`",
        ),
        Line("HAProxy runs on every proxy", fails="it does not run, or a proxy does not answer", only_if="the endpoint type is `node_local`"),
    ],
    _vip: [
        Line(
            "The virtual IP is on exactly one proxy",
            fails="no proxy or several have it, or the second virtual IP is not on the same one",
            only_if="the endpoint type is `vip`",
        ),
    ],
    _backends: [
        Line(
            "Every HAProxy sees every API server",
            fails="a backend is missing or down, or a proxy does not answer",
            only_if="the endpoint type is `vip` or `node_local`",
        ),
    ],
    _ports: [
        Line("The hosts reach the ports that they need of each other", fails="a TCP port is closed; UDP is not tested", only_if="there are ports to test"),
    ],
    _balancer: [
        Line(
            "The load balancer reaches every API server",
            fails="the test of the load balancer fails",
            only_if="a load balancer is tested: see `cluster_balancer_test`",
        ),
    ],
    _name: [
        Line(
            "The endpoint's name resolves correctly, in pods too",
            fails="a node cannot resolve it, or `/etc/hosts` or a pod's copy of it is wrong",
            only_if="the endpoint has a DNS name",
        ),
    ],
    _endpoint: [Line("The endpoint answers, with a certificate for its name", fails="a node cannot connect, cannot verify the certificate, or gets an error")],
    _forwarded: [
        Line(
            "Forwarded ports reach their nodes",
            fails="a proxy's forwarder does not run, lacks its address or packet rules, has a node out of service, or alone reaches no node",
            warns="no node answers for a port, or `apply` would change the ports",
            only_if="`cluster_forwarded_ports` is set, or a host still forwards ports",
        ),
    ],
    _errors: [
        Line("Everything could be inspected", fails="the pod test, or reading a host, APIs, webhooks or Helm releases ended in an error", only_if="it fails"),
    ],
    _apis: [
        Line(
            "Every API is available",
            fails="an APIService is unavailable, which also blocks the deletion of every namespace",
            only_if="the APIs could be read",
        ),
    ],
    _webhooks: [
        Line(
            "No admission webhook is down",
            fails="its Service is missing or has no ready endpoint, or a call for the test pods failed; a URL or an ExternalName is not tested otherwise",
            warns="all such webhooks have `failurePolicy: Ignore`",
            only_if="the webhooks could be read",
        ),
    ],
    _exemptions: [Line("Admission rules apply to all requests", fails="an unfinished restore or renewal is still exempt from some", only_if="it fails")],
    _pods: [
        Line("A pod runs on every node", fails="a test pod does not start, or `kubectl exec` cannot reach it"),
        Line("Pods reach pods on other nodes", fails="a connection between test pods fails", only_if="there are several nodes"),
        Line("Pod addresses are inside the pod network", fails="a test pod has an address outside the cluster's pod subnets"),
        Line(
            "DNS and Services work in a pod",
            fails="a test pod cannot resolve or reach the API server's Service",
            warns="CoreDNS runs on one node although there are several control planes, or no pod resolves it and `dns.disabled` is set",
        ),
    ],
    _dual_stack: [
        Line(
            "Pods and Services have both IP families",
            fails="a test pod has one address, or a Service of the second family does not answer",
            only_if="the pod test ran in a dual-stack cluster",
        ),
    ],
    _left_behind: [Line("The objects of the pod test are deleted", fails="they could not be deleted", only_if="it fails")],
    _charts: [
        Line(
            "The Helm releases are deployed and ready",
            fails="a release is not deployed, or one of its workloads is not ready",
            warns="`apply` would change a release",
            only_if="the inventory has charts, or the pod network is one",
        ),
    ],
    _metrics: [Line("Metrics are exposed", fails="the exporter does not run on a host", only_if="`cluster_metrics_networks` is set")],
    _tokens: [Line("No bootstrap token of this collection remains", fails="an interrupted run has left one")],
    _encryption: [
        Line(
            "API servers encrypt as it is described",
            fails="an API server has other keys than the others or the inventory, or has not loaded them",
            only_if="the API servers have the collection's encryption configuration",
        ),
    ],
    _node_loss: [Line("What a lost node costs", warns="it is more than `cluster_node_loss_budget`", only_if="a control plane answers")],
    _drift: [Line("The cluster is what the inventory describes", warns="they differ; the line names the playbook that applies the difference")],
    _edits: [
        Line(
            "Edits in the cluster survive an upgrade",
            warns="an edit would be lost, or the pod network could not be compared with its manifest",
            only_if="it warns, or there are edits of add-ons or the pod network",
        ),
    ],
    _daemons: [Line("Daemons run with the installed programs and libraries", warns="a daemon uses files that an update has replaced", only_if="it warns")],
    _updates: [
        Line("Daemons that are exempt from automatic updates are up to date", warns="HAProxy, keepalived or containerd has an update", only_if="it warns"),
    ],
    _trial: [Line("An upgrade is on trial", warns="it is neither finished nor rolled back", only_if="it warns")],
    _repository_keys: [Line(f"No repository key expires within {RENEWAL // 86400} days", warns="one does, or has expired", only_if="it warns")],
    _kubelets: [
        Line(
            "Kubelets serve with certificates of the cluster",
            fails="a kubelet's certificate cannot be verified, or a control plane approves no requests",
            warns="a renewal is late, or API servers still accept any certificate",
            only_if="the cluster has them, or `cluster_kubelet_serving_certificates` is set",
        ),
    ],
    _rotation: [
        Line("No rotation of CAs is unfinished", fails="a worker has missed one", warns="one is in progress", only_if="one of these is the case"),
    ],
    _renewal: [
        Line(
            "Certificates are renewed on schedule",
            fails="a timer does not run, or its last attempt failed",
            warns="a timer has another lifetime or algorithm than the inventory",
            only_if="a host has the timer, or `cluster_renewal_schedule` names a schedule",
        ),
    ],
    _certificates: [
        Line(
            f"No certificate expires within {URGENT.days} days",
            fails="one does, has expired, or cannot be read",
            warns="one is due for renewal",
            only_if="a host has certificates",
        ),
    ],
    _protections: [Line(PROTECTED, warns="one of the [defaults](../design/architecture.md#defaults) is off, or no backup has left the control planes")],
}


def verify(evidence: Evidence) -> list[Check]:
    """All checks that make sense for this cluster, in the order a person would look."""
    if evidence.found and all(found["state"] == "clean" for found in evidence.found.values()) and len(evidence.found) >= len(evidence.plan["nodes"]):
        return [Check(NO_CLUSTER.name, False, "no host belongs to a cluster: run `ansible-playbook quorum.kubeadm.apply`")]
    return [check for judge in JUDGES for check in judge(evidence)]


def lines(checks: Iterable[Check]) -> list[str]:
    """The checks as they are printed."""
    marks = {True: "✓", False: "✗", None: "–"}
    return [
        f"{'!' if check.warning else marks[check.passed]} {check.name}:{'' if check.detail.startswith(BELOW) else ' '}{check.detail}" for check in checks
    ]
