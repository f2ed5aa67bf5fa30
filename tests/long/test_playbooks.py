# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make test-playbooks`: the playbooks that test_lifecycle.py leaves out, each in its shortest real form, on one dual-stack cluster in use.

The cluster has one control plane for as long as that will do. No assertion limits a duration.
"""

from __future__ import annotations

import base64
import ssl
import tarfile
import urllib.request

import pytest
from harness import bundles, by_hand, checks, client, forwarded, harmful, in_use, machines, repair, steps, trial, wording
from harness.inventory import PREVIOUS, PREVIOUS_VERSION, VERSION, load
from harness.machines import NETWORK, Machine
from harness.steps import assert_works, etcd_voters, in_terminal, needs, no_bytecode_written

CP1, CP2, CP3, W1 = ALL = machines.with_families("dual", *machines.CONTROL_PLANES, machines.W1)
SMALL, SHRUNK = (CP1, W1), (CP1, CP2, W1)
VIP = Machine("vip", f"{NETWORK.addresses}10")
NEW_KEY = {"name": "second", "secret": base64.b64encode(b"not a secret either: a lab's key").decode()}

# The inputs at each stage.
MOVED = {
    **steps.INPUTS,
    "cluster_endpoint_second_address": VIP.ipv6,
    "cluster_pod_subnets": ["10.244.0.0/16", "fd00:10:244::/56"],
    "cluster_service_subnets": ["10.96.0.0/12", "fd00:10:96::/112"],
    # By default containerd reads the statistics of every container each second.
    "cluster_containerd_config": {"plugins": {"io.containerd.cri.v1.runtime": {"stats_collect_period": "30s"}}},
    "cluster_encryption_keys": [in_use.KEY],
    "cluster_metrics_networks": [f"{NETWORK.addresses}1"],
}
BUILT = {**MOVED, "cluster_endpoint_name": "old.lab.test", "cluster_endpoint_port": 17443}
ROTATED = {**MOVED, "cluster_encryption_keys": [NEW_KEY]}
FLAG = {"apiServer": {"extraArgs": [{"name": "event-ttl", "value": "2h"}]}}
RECONFIGURED = {**ROTATED, "cluster_extra_sans": ["k8s.lab.test"], "cluster_kubeadm_config": {**PREVIOUS["cluster_kubeadm_config"], **FLAG}}
# With the control planes among the backends, their join and removal change those.
PORT = {"port": 80, "target_port": client.SERVED_PORT, "nodes": ["workers", "control_planes"], "health_check": {"path": "/hostname"}}
FORWARDING = {**RECONFIGURED, "cluster_forwarded_ports": [PORT]}
UPGRADED = {**FORWARDING, "cluster_kubernetes_version": VERSION, "cluster_kubeadm_config": FLAG}


@pytest.fixture(autouse=True)
def applications(cluster):
    steps.run_applications()


def assert_forwards(nodes):
    forwarded.wait_for_backends(nodes, proxies=[node for node in nodes if node != W1])
    assert forwarded.get().startswith("served-")
    # This machine has no IPv6 address in the lab's network.
    assert W1.python(f"import urllib.request as r; print(r.urlopen('http://[{VIP.ipv6}]/hostname', timeout=60).read().decode())").startswith("served-")


def run_measured(cluster, playbook, *words, drained=False, **variables):
    """While clients use the API and a Service. `drained` is for a run that stops an API server."""
    run = checks.assert_no_request_lost(cluster.run(playbook, *words, measured_service_port=client.SERVED_PORT, **variables), drained=drained)
    # Requests in flight are reset when the VIP moves.
    assert all(one.reads.failed <= 8 and one.writes.failed <= 8 for one in checks.totals(run)), run.lines(wording.TOTALS)
    return checks.assert_service_answered(run)


def keys_in_use():
    return {value.split(b":")[4].decode() for value in client.stored_secrets().values()}


def served_certificate(node):
    return ssl.get_server_certificate((node.address, 6443), timeout=60)


def has_flag(node):
    return "--event-ttl=2h" in "".join(node.running("kube-apiserver"))


@needs(BUILT, SMALL)
def test_adopt_describes_it(cluster, vault, tmp_path):
    with no_bytecode_written():
        by_hand.start_adopt(cluster, tmp_path / "adopted", vault).succeeds()
    groups, inputs = load(tmp_path / "adopted/hosts.yml"), load(tmp_path / "adopted/group_vars/all/cluster.yml")
    assert [list(groups[group]["hosts"]) for group in ("control_planes", "workers")] == [["cp1"], ["w1", "cp1"]]
    for name in ("kubernetes_version", "endpoint_name", "endpoint_port", "endpoint_second_address", "pod_subnets", "service_subnets"):
        assert inputs[f"cluster_{name}"] == BUILT[f"cluster_{name}"]


@needs(BUILT, SMALL)
def test_bundle_has_the_images_that_it_runs(cluster, tmp_path):
    with bundles.quick_mirror(tmp_path / "mirror") as inputs:
        cluster.run("bundle", **inputs, cluster_bundle_path=tmp_path / "bundle")
    (directory,) = tmp_path.glob(f"bundle/{PREVIOUS_VERSION}/*")
    bundles.assert_whole(directory)
    running = client.kubectl("get", "pods", "--namespace=kube-system", "--output=jsonpath={.items[*].spec.containers[*].image}").split()
    assert running
    assert set(running) - {item["name"] for item in bundles.items(directory)} == set()


@needs(BUILT, SMALL)
def test_monitoring_writes_targets_that_answer(cluster, tmp_path):
    cluster.run("monitoring", monitoring_output=tmp_path)
    # The scheduler's and the controller manager's certificates are self-signed.
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    prometheus = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
    prometheus.addheaders = [("Authorization", f"Bearer {(tmp_path / 'kubernetes/token').read_text().strip()}")]
    jobs = load(tmp_path / "kubernetes/prometheus.yml")["scrape_configs"]
    urls = [f"{job.get('scheme', 'http')}://{target}/metrics" for job in jobs for group in job["static_configs"] for target in group["targets"]]
    assert len(urls) == 7
    for url in urls:
        assert b"# TYPE " in prometheus.open(url, timeout=60).read(), url


@needs(BUILT, SMALL)
def test_support_archive_has_logs_and_no_key(cluster, tmp_path):
    with no_bytecode_written():
        cluster.run("support_archive", support_archive_output=tmp_path / "case.tar.gz", support_archive_log_mb=4)
    with tarfile.open(tmp_path / "case.tar.gz") as archive:
        files = {member.name.removeprefix("case/"): archive.extractfile(member).read().decode() for member in archive}
    assert {"plan.json", "hosts/cp1/api/pods.json", "hosts/cp1/etcd/members.json", "hosts/w1/logs/kubelet.log"} <= set(files)
    assert [name for name, text in files.items() if in_use.KEY["secret"] in text or "lab-only" in text] == []


@needs(BUILT, SMALL)
def test_user_kubeconfig_gives_read_access_until_it_is_taken_away(cluster, tmp_path):
    file = tmp_path / "alice.kubeconfig"
    words = {"user_kubeconfig_name": "alice", "user_kubeconfig_groups": "shop", "user_kubeconfig_file": file}
    run = cluster.run("user_kubeconfig", "--diff", **words).says("kubectl delete clusterrolebinding quorum.kubeadm:user:alice")
    assert file.stat().st_mode & 0o777 == 0o600
    assert load(file)["users"][0]["user"]["client-key-data"] not in run.output
    checks.assert_changed_nothing(cluster.run("user_kubeconfig", **words))

    def may(*request):
        return CP1.shell('kubectl --kubeconfig=/run/alice auth can-i "$@" || true', *request).strip()

    CP1.write("/run/alice", file.read_text())
    assert (may("list", "pods"), may("list", "secrets")) == ("yes", "no")
    client.kubectl("delete", "clusterrolebinding", "quorum.kubeadm:user:alice")
    assert may("list", "pods") == "no"
    CP1.run("rm", "/run/alice")


@needs(BUILT, SMALL)
def test_change_endpoint_moves_its_name_and_port(cluster):
    cluster.inventory.describe(MOVED)
    cluster.run("change_endpoint")
    assert "server: https://api.lab.test:16443\n" in W1.read("/etc/kubernetes/kubelet.conf")
    assert "https://api.lab.test:16443" in client.get("configmap/kube-proxy", "--namespace=kube-system")["data"]["kubeconfig.conf"]
    assert ":17443 " not in CP1.run("ss", "-Hltn")
    assert_works(SMALL)


@needs(MOVED, SMALL)
def test_rotate_encryption_key_rewrites_the_secrets(cluster):
    assert keys_in_use() == {"first"}
    before = client.get("secret/guard", "--namespace=guard")["data"]
    cluster.run("rotate_encryption_key", cluster_encryption_keys=[NEW_KEY, in_use.KEY])
    cluster.inventory.describe(ROTATED)
    assert keys_in_use() == {"second"}
    assert client.get("secret/guard", "--namespace=guard")["data"] == before
    assert_works(SMALL)


@needs(ROTATED, SMALL)
def test_rotate_ca_replaces_the_front_proxys(cluster):
    def published():
        return client.get("configmap/extension-apiserver-authentication", "--namespace=kube-system")["data"]["requestheader-client-ca-file"]

    old = published()
    cluster.run("rotate_ca", rotate="front_proxy", cluster_measure=False)
    both = published()
    cluster.run("rotate_ca", rotate_finish="yes", cluster_measure=False)
    new = CP1.read("/etc/kubernetes/pki/front-proxy-ca.crt").strip()
    assert (both.strip(), published().strip()) == (old + new, new)
    assert_works(SMALL)


@needs(ROTATED, SMALL)
def test_etcd_defragment_frees_space(cluster):
    client.waste_space(CP1)
    before = client.database_size(CP1)
    cluster.run("etcd_defragment", etcd_defragment_above=2)
    assert client.database_size(CP1) < before - (2 << 20)
    assert_works(SMALL)


@needs(ROTATED, SMALL)
def test_reconfigure_applies_a_flag_and_a_name(cluster):
    cluster.inventory.describe(RECONFIGURED)
    with no_bytecode_written():
        cluster.run("reconfigure", "--check", "--diff").says(r"^\+ *- --event-ttl=2h")
    assert "event-ttl" not in CP1.read("/etc/kubernetes/manifests/kube-apiserver.yaml")
    cluster.run("reconfigure")
    assert has_flag(CP1)
    assert "DNS:k8s.lab.test" in CP1.run("openssl", "x509", "-noout", "-text", stdin=served_certificate(CP1))
    assert_works(SMALL)


@needs(RECONFIGURED, SMALL)
def test_apply_changes_a_label_and_then_nothing(cluster):
    cluster.inventory.update(cluster_node_labels={"example.org/rack": "a"})
    cluster.run("apply", "--check").says("^ +cluster_node_labels ", r"^w1 +: ok=\d+ +changed=1 ")
    assert "example.org/rack" not in client.nodes()["w1"]["metadata"]["labels"]
    cluster.run("apply")
    assert client.nodes()["w1"]["metadata"]["labels"]["example.org/rack"] == "a"
    checks.assert_changed_nothing(cluster.run("apply"))
    cluster.inventory.describe(RECONFIGURED)
    cluster.run("apply")
    assert_works(SMALL)


@needs(RECONFIGURED, SMALL)
def test_reconfigure_takes_a_harmful_setting_back(cluster):
    before = CP1.checksum("/etc/kubernetes/manifests/kube-apiserver.yaml")
    cluster.fails("reconfigure", cluster_kubeadm_config={**RECONFIGURED["cluster_kubeadm_config"], **harmful.IN_PLACE}).says(*harmful.TAKEN_BACK)
    assert CP1.checksum("/etc/kubernetes/manifests/kube-apiserver.yaml") == before
    cluster.run("reconfigure")
    assert_works(SMALL)


@needs(RECONFIGURED, SMALL)
def test_rollback_takes_a_trial_back(cluster):
    with trial.no_container_restarted(SMALL):
        trial.provide(cluster, SMALL)
        trial.assert_on_trial(SMALL)
        client.kubectl("create", "configmap", "on-trial")
        cluster.inventory.describe(RECONFIGURED)
        cluster.run("rollback")
        trial.assert_rolled_back(SMALL)
    assert "on-trial" in client.names("configmaps")
    assert_works(SMALL)


@needs(RECONFIGURED, SMALL)
def test_reboot_restarts_one_node(cluster, tmp_path):
    hook = tmp_path / "hook.yml"
    hook.write_text("- {ansible.builtin.shell: 'echo {{ hook_name }} {{ hook_node }} >> /run/calls', delegate_to: '{{ hook_control_plane }}'}")
    gates = [{"name": "nodes", "wait": "nodes --all --for=condition=Ready"}, {"name": "log", "command": "echo gate >> /run/calls"}]
    CP1.write("/run/calls", "")
    before = {node: node.booted_at() for node in SMALL}
    run = run_measured(cluster, "reboot", "--limit=w1", reboot_all="yes", cluster_gates=gates, cluster_hook_before_drain=hook, cluster_hook_after_return=hook)
    run.says("^  Bound to their node", "^No Service was without|^Service |^In the time that was observed")
    assert CP1.read("/run/calls").splitlines()[-4:] == ["gate", "before_drain w1", "after_return w1", "gate"]
    assert [node for node in SMALL if node.booted_at() != before[node]] == [W1]
    assert_works(SMALL)


@needs(RECONFIGURED, SMALL)
def test_site_joins_two_control_planes_and_forwards_a_port(cluster):
    machines.create(CP2, CP3)
    cluster.inventory.reset(FORWARDING, ALL)
    cluster.run("site")
    assert etcd_voters() == ["cp1", "cp2", "cp3"]
    assert has_flag(CP3)
    assert_works(ALL)
    assert_forwards(ALL)


@needs(FORWARDING, ALL)
def test_upgrade_loses_no_request_and_no_edit(cluster):
    with steps.edited_and_upgraded(cluster, UPGRADED, ALL):
        run_measured(cluster, "upgrade", drained=True)
    assert_forwards(ALL)


def serving_units(node):
    return node.run("systemctl", "show", "--value", "--property=ActiveState,UnitFileState", "keepalived", "quorum-api-health").split()


@needs(UPGRADED, ALL)
def test_suspend_node_keeps_a_control_plane_out(cluster):
    run_measured(cluster, "suspend_node", "--limit=cp2", drained=True).says("cp2 is suspended, and may be powered off")
    assert (client.cordoned(), client.lease_holder()) == (["cp2"], "")
    assert set(serving_units(CP2)) == {"inactive", "disabled"}
    checks.assert_changed_nothing(cluster.run("suspend_node", "--limit=cp2"))
    cluster.refuses("suspend_node", "--limit=cp3").says("cp2: is suspended")
    cluster.refuses("etcd_defragment").says("resume_node")


@needs(UPGRADED, ALL)
def test_resume_node_returns_it(cluster):
    run_measured(cluster, "resume_node", "--limit=cp2", drained=True).says("cp2 is in service")
    assert set(serving_units(CP2)) == {"active", "enabled"}
    checks.assert_idle(ALL)
    assert_forwards(ALL)
    assert_works(ALL)


@needs(UPGRADED, ALL)
def test_renew_certificates_renews_those_of_one_node(cluster):
    before = {node: served_certificate(node) for node in (CP1, CP2, CP3)}
    checks.assert_changed_nothing(cluster.run("renew_certificates"))
    run_measured(cluster, "renew_certificates", "--limit=cp2", drained=True, renew_all="yes")
    assert [node for node in before if served_certificate(node) != before[node]] == [CP2]
    assert_works(ALL)


@needs(UPGRADED, ALL)
def test_drill_moves_the_virtual_ip(cluster):
    # `make drill` has the real limits, and the rate that they need. That many TLS handshakes saturate a slow machine.
    budgets = {"cluster_failover_budget": 60, "drill_write_budget": 60}
    (fault,) = checks.assert_drill_holds(cluster, drill_faults=["haproxy_killed"], drill_repeats=1, drill_rate=5, **budgets)
    assert (fault["rounds"], fault["lost_writes"]) == (1, 0)
    assert fault["moves"] >= 1
    assert_works(ALL)
    assert_forwards(ALL)


@needs(UPGRADED, ALL)
def test_repair_rebuilds_a_torn_member(cluster):
    members, containers = repair.member_ids(), repair.application_containers(ALL)
    repair.tear_database(CP3)
    refused = cluster.refuses("site").says("^- cp3: the etcd member's data is damaged.*quorum.kubeadm.repair")
    run = cluster.follow(refused, "repair", "-e", f"repair={repair.name(cluster)}").succeeds().says("^✓ A pod runs on every node")
    run.says("^Repaired .*cp3: the etcd member's data is damaged", f"^✓ {wording.NO_DRIFT}", "^[✓!] DNS and Services work in a pod")
    run.says("✓ Pods reach pods on other nodes", "✓ Pods and Services have both IP families", "✓ No admission webhook is down")
    repair.assert_rebuilt(members, CP3)
    assert containers <= repair.application_containers(ALL)
    assert_works(ALL)


@needs(UPGRADED, ALL)
def test_remove_node_removes_a_control_plane(cluster):
    run_measured(cluster, "remove_node", remove="cp3")
    cluster.inventory.reset(UPGRADED, SHRUNK)
    assert etcd_voters() == ["cp1", "cp2"]
    assert not CP3.exists("/etc/kubernetes/pki/ca.key")
    assert CP3.address not in CP1.read("/etc/haproxy/haproxy.cfg")
    assert forwarded.remains(CP3) == []
    assert_works(SHRUNK)
    assert_forwards(SHRUNK)


@needs(UPGRADED, SHRUNK)
def test_site_changes_only_what_differs(cluster):
    unchanged = in_terminal(cluster, "site").says("3 hosts, none changed")
    assert unchanged.lines("  ✓ |^Corrected") == []
    CP2.run("systemctl", "disable", "keepalived.service")
    in_terminal(cluster, "site").says("^Corrected:$", "^  cp2 .*enable keepalived.service$")
    assert CP2.status("systemctl", "is-enabled", "keepalived.service") == 0


@pytest.mark.needs(UPGRADED, SHRUNK)
def test_reset_removes_the_forwarded_port_too(cluster):
    cluster.run("reset", reset="kubernetes")
    steps.assert_reset(SHRUNK)
    assert forwarded.remains(CP1) == []
