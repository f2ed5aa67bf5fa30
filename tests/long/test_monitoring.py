"""A Prometheus outside the cluster scrapes it, and its archives go to a bucket. The tests are stages of one cluster's life."""

from __future__ import annotations

import contextlib
import json
import re
import socket
import time
from datetime import datetime

import pytest
from harness import client, machines, services
from harness.checks import assert_changed_nothing, assert_converged, assert_no_request_lost
from harness.commands import STATE, command, report
from harness.inventory import PREVIOUS
from harness.machines import CONTROL_PLANES, CP1, CP2, W1
from harness.services import PROMETHEUS, S3, SERVER
from harness.waiting import in_parallel, wait_for

NODES = (*CONTROL_PLANES, W1)
KEY = STATE / "long/backup.key"
PLAIN = {"cluster_encryption_keys": [{"name": "first", "secret": "bm90IGEgc2VjcmV0OiBvbmx5IGluIHRoZSBsYWIgISE="}]}
# Never while a test runs, unless it says otherwise.
MONITORED = {**PLAIN, "cluster_metrics_networks": [SERVER.address], "cluster_snapshot_schedule": "yearly"}
OLDER = {**MONITORED, **PREVIOUS}
PORTS = (16446, 2381, 10257, 10259, 10249)
PREFIX = f"{services.BUCKET}/lab"
UPLOADS, LOCAL = "quorum-snapshot-uploads.service", "quorum-etcd-snapshots.service"
# In parts, each of which fits the time limit of a run.
FAULTS = {
    "proxies": "haproxy_killed haproxy_hung keepalived_killed vrrp_blocked active_router_drained haproxy_reloaded keepalived_reloaded active_router_busy",
    "components": "api_server_killed api_server_hung etcd_leader_killed etcd_leader_frozen api_server_restarted",
    "majority": "etcd_without_quorum",
    "machines": "active_router_powered_off active_router_frozen active_router_cut_off cable_pulled active_router_rebooted",
    "disk": "etcd_disk_slow",
}


def start_prometheus(cluster):
    cluster.run("monitoring", monitoring_output=cluster.logs)
    services.start_prometheus(cluster.logs / "kubernetes")


@pytest.fixture
def scraped(cluster):
    if not services.has_prometheus():
        start_prometheus(cluster)
    return cluster


def answer(port):
    """What the controller gets, which is outside the named networks. The ports with TLS answer plain HTTP with an error."""
    try:
        with socket.create_connection((CP1.address, port), timeout=2) as connection:
            connection.sendall(b"GET /metrics HTTP/1.0\r\n\r\n")
            return connection.recv(100) or "closed"
    except TimeoutError:
        return "dropped"
    except ConnectionResetError:
        return "closed"


def verdict():
    return services.query("min(cluster:quorum_tolerated_failures)")[0]["value"][1]


@pytest.mark.needs({**PLAIN, **PREVIOUS}, NODES, reusable=True)
def test_an_existing_cluster_is_scraped_without_a_restart(cluster):
    def components():
        return [one.pid for one in CP1.processes() if one.program.startswith(("kube-", "etcd"))]

    before = components()
    assert len(before) == 5
    cluster.inventory.describe(OLDER)
    cluster.run("site", "--check", "--diff")
    cluster.run("site")
    assert components() == before
    CP1.run("systemctl", "start", LOCAL)
    start_prometheus(cluster)
    jobs = {one["metric"]["job"]: int(one["value"][1]) for one in services.query("sum by (job) (up)")}
    assert jobs == {"quorum": 4, "kube-proxy": 4, "kube-etcd": 3, "kube-controller-manager": 3, "kube-scheduler": 3}
    assert {port: answer(port) for port in PORTS} == dict.fromkeys(PORTS, "closed")
    assert services.query("quorum_collector_success == 0") == []
    assert_changed_nothing(cluster.run("monitoring", monitoring_output=cluster.logs))
    for panel in json.loads((cluster.logs / "kubernetes/dashboard.json").read_text())["panels"]:
        expression = panel["targets"][0]["expr"].replace("$cluster", "kubernetes")
        found = wait_for(panel["title"], lambda expression=expression: services.query(expression), seconds=90)
        report(f"{panel['title']}: {[one['value'][1] for one in found]}")
    assert verdict() == "1"
    assert services.firing() == []


@pytest.mark.parametrize("part", FAULTS)
@pytest.mark.needs(OLDER, NODES, reusable=True)
def test_the_drill_raises_its_alerts_and_no_others(scraped, part):
    began = time.time()
    run = scraped.start(
        "drill", drill_confirm="yes", drill_output=scraped.logs, drill_prometheus=PROMETHEUS, drill_faults=FAULTS[part].split(), drill_repeats=1
    )
    status = run.wait()
    report(*run.lines("^ *[✓✗!] "))
    (file,) = scraped.logs.glob("*/drill.json")
    alerts = [alert for fault in json.loads(file.read_text())["faults"] for alert in fault["alerts"]]
    assert alerts
    assert [alert for alert in alerts if not alert["expected"]] == []
    assert {name for name, _severity in services.fired_since(began)} == {alert["alert"] for alert in alerts}
    assert status == 0, [fault["problems"] for fault in json.loads(file.read_text())["faults"]]
    for kept in file.parent.glob("rounds/etcd_disk_slow-*.json"):
        stalls = json.loads(kept.read_text())["stalls"]
        report(f"keepalived on the active router: {stalls}")
        assert {"begun", "ended"} <= {one[0] for one in stalls}


def archives():
    return sorted(services.rclone("lsf", f":s3:{PREFIX}").split())


def uploading(cluster, **inputs):
    services.start_s3()
    if not KEY.exists():
        command("age-keygen", "-o", KEY)
    destination = {"cluster_snapshot_destination": f"s3://{PREFIX}", "cluster_snapshot_destination_keep": 2, "cluster_snapshot_s3": S3}
    cluster.inventory.update(**{**destination, "cluster_snapshot_recipients": command("age-keygen", "-y", KEY).strip(), **inputs})
    return cluster.run("site", "-vvv", "--diff")


def assert_no_credential(*texts):
    """The secret has characters that would be quoted, so its beginning is looked for."""
    assert [secret for secret in (S3["access_key_id"], S3["secret_access_key"][:15], "AGE-SECRET-KEY-1") for text in texts if secret in text] == []


@contextlib.contextmanager
def failing_upload(cluster, node, reason):
    """The block makes the node's upload fail. Each test takes another node, whose alert is not firing yet."""
    before = archives()
    assert len(before) == 2
    assert node.name not in [labels["node"] for labels in services.firing("QuorumSnapshotFailed")]
    node.run("systemctl", "start", LOCAL)
    local = node.shell("sha256sum /var/lib/quorum.kubeadm/snapshots/timer-*")
    yield
    assert node.status("systemctl", "is-failed", UPLOADS) == 0
    assert archives() == before
    assert node.shell("sha256sum /var/lib/quorum.kubeadm/snapshots/timer-*") == local
    assert not node.exists("/var/lib/quorum-kubeadm/snapshot-uploads/staging")
    report(*cluster.fails("verify").says(f"{node.name}: the last upload failed: .*{reason}").lines("^✗|^    .*upload"))
    wait_for("the alert", lambda: node.name in [labels["node"] for labels in services.firing("QuorumSnapshotFailed")], seconds=90)


@pytest.mark.needs(OLDER, NODES, reusable=True)
def test_a_failed_upload_is_reported_and_deletes_nothing(scraped):
    first, second, third = CONTROL_PLANES
    wrong = {**S3, "secret_access_key": S3["secret_access_key"] + "!"}
    uploading(scraped)
    assert archives()
    for _upload in range(3):
        # Within ten seconds, the last archive counts as the new one.
        time.sleep(11)
        before = archives()
        in_parallel(lambda node: node.run("systemctl", "start", UPLOADS), CONTROL_PLANES)
        assert len(set(archives()) - set(before)) == 1
    time.sleep(11)

    with failing_upload(scraped, first, "unreachable|no route"):
        first.run("ip", "route", "add", "unreachable", SERVER.address)
        first.status("systemctl", "start", UPLOADS)
        first.run("ip", "route", "del", "unreachable", SERVER.address)

    with failing_upload(scraped, second, "interrupted"):
        second.install("nftables")
        second.run("nft", "table ip slow { chain out { type filter hook output priority 0; tcp dport 8333 quota over 100 kbytes counter drop; }; }")
        second.run("systemctl", "start", "--no-block", UPLOADS)
        wait_for("a part of the archive is sent", lambda: re.search("counter packets [1-9]", second.run("nft", "list", "table", "ip", "slow")), seconds=120)
        (transfer,) = second.running("rclone")
        assert "copyto" in transfer
        assert_no_credential(*(process.command for process in second.processes()))
        second.run("systemctl", "kill", "--signal=KILL", UPLOADS)
        wait_for("the service has ended", lambda: second.status("systemctl", "is-failed", UPLOADS) == 0, seconds=30)
        second.run("nft", "delete", "table", "ip", "slow")

    with failing_upload(scraped, third, "SignatureDoesNotMatch"):
        uploading(scraped, cluster_snapshot_s3=wrong).says("cannot use the destination of archives.*SignatureDoesNotMatch")
        third.status("systemctl", "start", UPLOADS)

    assert_no_credential(*(run.output for run in scraped.runs), *(node.run("journalctl", "--output=export", "--since=-30min") for node in CONTROL_PLANES))
    scraped.inventory.describe(OLDER)
    scraped.run("site")
    assert not first.exists("/var/lib/quorum-kubeadm/snapshot-uploads")
    assert len(archives()) == 2


@pytest.mark.needs(OLDER, NODES, reusable=True)
def test_nothing_pages_during_an_upgrade(scraped):
    began = time.time()
    scraped.inventory.describe(MONITORED)
    assert_no_request_lost(scraped.run("upgrade"))
    assert_nothing_paged(began)


def assert_nothing_paged(since):
    services.wait_for_targets()
    wait_for("no critical alert is pending", lambda: not services.query('ALERTS{severity="critical"}'), seconds=60)
    fired = services.fired_since(since)
    report(f"fired: {sorted(fired)}")
    assert services.query(f"min_over_time(cluster:quorum_tolerated_failures[{time.time() - since:.0f}s]) == 0")
    assert [name for name, severity in fired if severity != "warning"] == []


@pytest.mark.needs(MONITORED, NODES, reusable=True)
def test_nothing_pages_during_a_reboot(scraped):
    began = time.time()
    assert_no_request_lost(scraped.run("reboot", reboot_all=True))
    assert_nothing_paged(began)


@pytest.mark.needs(MONITORED, NODES)
def test_the_cluster_comes_back_from_the_bucket_behind_a_firewall(scraped, vault, tmp_path):
    name = f"kept-{time.time():.0f}"
    client.kubectl("create", "secret", "generic", name, "--from-literal=word=survives")
    written = time.time()
    uploading(scraped, cluster_snapshot_schedule="minutely", cluster_firewall="nftables", cluster_firewall_default="drop")

    def by_the_timer():
        return [one for one in archives() if datetime.fromisoformat(one.removesuffix(".tar.age").rpartition("-")[2]).timestamp() > written]

    wait_for("an archive", by_the_timer, seconds=180)
    machines.replace(*CONTROL_PLANES)
    newest = archives()[-1]
    scraped.inventory.update(cluster_snapshot_schedule="yearly")
    command("age-keygen", "-o", tmp_path / "other.key")
    scraped.refuses("restore", restore=f"s3://{PREFIX}/{newest}", restore_identity=tmp_path / "other.key").says("encrypted for other keys")
    scraped.start_command("vault", "ansible-vault", "encrypt", vault, f"--output={tmp_path / 'key'}", KEY).succeeds()
    run = scraped.run("restore", vault, "-vvv", restore="newest", restore_identity=tmp_path / "key").says(f"from s3://{PREFIX}/{newest}")
    assert_no_credential(run.output)
    assert client.get("secret", name)["data"] == {"word": "c3Vydml2ZXM="}
    assert client.stored_secrets()[f"default/{name}"].startswith(b"k8s:enc:secretbox:")
    before = set(archives())
    CP2.run("systemctl", "start", UPLOADS)
    # It might be a copy, so it deletes nothing of the cluster that it was restored from.
    assert before < set(archives())
    assert_converged(scraped, NODES)
    services.wait_for_targets()
    assert {port: answer(port) for port in PORTS} == dict.fromkeys(PORTS, "dropped")
