# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each thing that can be wrong with a cluster turns one line, and that line says what and where to look."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Difference, Drift
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import NOT_CHECKED, Check, Evidence
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.verification import lines, verify
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.certificates import _time_left

from builders.cluster_plan import LEASE
from builders.verification import CONTROL_PLANES, HOSTS, NOW, TAINT, World, certificate, healthy, marked

ABOVE = "could not run, for the reason above"


NAMES = [
    "Every host is reachable",
    "The API server answers",
    "Every expected node exists and is Ready",
    "Workers are workers",
    "Control planes are control planes",
    "etcd has a voter on every control plane",
    "etcd has room, and has raised no alarm",
    "HAProxy and keepalived run on every proxy",
    "The virtual IP is on exactly one proxy",
    "Every HAProxy sees every API server",
    "The endpoint's name resolves correctly, in pods too",
    "The endpoint answers, with a certificate for its name",
    "A pod runs on every node",
    "Pods reach pods on other nodes",
    "Pod addresses are inside the pod network",
    "DNS and Services work in a pod",
    "No bootstrap token of this collection remains",
    "The cluster is what the inventory describes",
    "No certificate expires within 7 days",
    "Every protection is on",
]


def test_a_protection_that_is_off_is_a_warning() -> None:
    world = healthy()
    world.plan["protections"].append({"name": "verified kubelets", "is_on": False, "text": "run reconfigure"})
    assert lines(world.verdict())[-1] == "! Every protection is on: no, 1 of 2 is off\n    verified kubelets: run reconfigure"


def test_ports_that_are_closed() -> None:
    closed = {"closed": ["cp2 port 6443 (the API server): no answer"], "tried": 7}
    checks = healthy()._replace(ports={"w1": closed, "w2": closed, "cp1": {"closed": [], "tried": 5}}).verdict()
    check = next(check for check in checks if check.name == "The hosts reach the ports that they need of each other")
    assert check.passed is False and "from w1, from w2: cp2 port 6443 (the API server): no answer" in check.detail and "cluster_firewall" in check.detail


def test_a_healthy_cluster() -> None:
    assert lines(healthy().verdict()) == [
        "✓ Every host is reachable: 6 hosts",
        "✓ The API server answers: Kubernetes 1.37.2, asked on cp1",
        "✓ Every expected node exists and is Ready: 6 of 6",
        "✓ Workers are workers: w1, w2, w3, without label, taint or static pods",
        "✓ Control planes are control planes: cp1, cp2, cp3, each API server is ready",
        "✓ etcd has a voter on every control plane: 3 voters, no learner, all healthy",
        "✓ etcd has room, and has raised no alarm: the largest database has 3 MiB of 2048 MiB, 2 MiB in use",
        "✓ HAProxy and keepalived run on every proxy: cp1, cp2, cp3",
        "✓ The virtual IP is on exactly one proxy: 198.18.64.10 is on cp1",
        "✓ Every HAProxy sees every API server: 3 backends up on each of cp1, cp2, cp3",
        "✓ The endpoint's name resolves correctly, in pods too: 198.18.64.10 on cp1, cp2, cp3, w1, w2, w3",
        "✓ The endpoint answers, with a certificate for its name: api.lab.test:16443 from cp1, cp2, cp3, w1, w2, w3, the slowest in 0.02 s",
        "✓ A pod runs on every node: 6 pods",
        "✓ Pods reach pods on other nodes: 30 connections",
        "✓ Pod addresses are inside the pod network: 6 in 10.244.0.0/16",
        "✓ DNS and Services work in a pod: the API server's Service is found by name and answers in 6 pods",
        "✓ No bootstrap token of this collection remains: 1 created by others",
        "✓ The cluster is what the inventory describes: no drift",
        (
            "✓ No certificate expires within 7 days:"
            "\n    300 days left: kubelet-client on cp1, cp2, cp3, w1, w2, w3"
            "\n    364 days left: apiserver, etcd-server on cp1, cp2, cp3"
            "\n    3649 days left: ca on cp1, cp2, cp3, w1, w2, w3"
        ),
        "✓ Every protection is on: backups",
    ]


Break = Callable[[World], object]


def connection(world: World, one: str, other: str) -> dict[str, Any]:
    found: dict[str, Any] = next(entry for entry in world.pods["connections"] if (entry["from_node"], entry["to_node"]) == (one, other))
    return found


def no_connection_to_w3(world: World) -> None:
    for entry in world.pods["connections"]:
        if entry["to_node"] == "w3":
            entry.update(ok=False, error="TIMEOUT")


@pytest.mark.parametrize(
    ("broken", "name", "detail"),
    [
        (lambda w: w.found.pop("w2"), NAMES[0], "w2 did not answer over SSH: is the machine running?"),
        (
            lambda w: w.cluster["nodes"].remove(w.node("w2")),
            NAMES[2],
            "no Node exists for w2 any more: run `ansible-playbook quorum.kubeadm.apply`, which registers it again",
        ),
        (lambda w: w.node("w2").update(ready=False), NAMES[2], "w2 is not Ready: see `kubectl describe node w2`, and `journalctl -u kubelet` there"),
        (lambda w: w.node("w1").update(control_plane=True), NAMES[3], "w1 has the label node-role.kubernetes.io/control-plane"),
        (lambda w: w.node("w1")["taints"].append(TAINT), NAMES[3], "w1 has the taint node-role.kubernetes.io/control-plane"),
        (
            lambda w: w.found["w3"]["listening"].append({"port": 2379, "address": "198.18.64.23", "process": "etcd"}),
            NAMES[3],
            "etcd runs on w3: see /etc/kubernetes/manifests there",
        ),
        (lambda w: w.found["w3"].update(state="half_joined"), NAMES[3], "w3 is an unfinished join according to its files"),
        (
            lambda w: w.node("cp2").update(control_plane=False),
            NAMES[4],
            "cp2 lacks the label node-role.kubernetes.io/control-plane: run `ansible-playbook quorum.kubeadm.apply`, which adds it",
        ),
        (lambda w: w.found["cp2"].update(state="worker"), NAMES[4], "cp2 is a worker according to its files"),
        (
            lambda w: w.found["cp2"].update(api_ready=False, api_problem="https://198.18.64.12:6443/readyz answers 500: etcd"),
            NAMES[4],
            "the API server on cp2 is not ready (https://198.18.64.12:6443/readyz answers 500: etcd): see `crictl ps` or /var/log/pods there",
        ),
        (lambda w: w.cluster["etcd_members"].pop(), NAMES[5], "2 voters instead of 3 (cp1, cp2)"),
        (
            lambda w: w.cluster["etcd_members"][2].update(learner=True),
            NAMES[5],
            "\n    2 voters instead of 3 (cp1, cp2)\n    cp3 is still a learner: see /var/log/pods/kube-system_etcd-* there",
        ),
        (lambda w: w.cluster["etcd_members"][0].update(healthy=False), NAMES[5], "cp1 is not healthy: see /var/log/pods/kube-system_etcd-* there"),
        (
            lambda w: w.cluster["etcd_members"].append({
                **{"name": "", "id": "9c", "peer_urls": ["https://198.18.64.14:2380"], "learner": False, "healthy": True, "alarms": [], "leader": False},
                **{"version": None, "db_size": None, "db_in_use": None, "quota": None},
            }),
            NAMES[5],
            "4 voters instead of 3 (cp1, cp2, cp3, 9c (https://198.18.64.14:2380, never started))",
        ),
        (lambda w: w.cluster.update(etcd_members=[], etcd_problem="connection refused"), NAMES[5], "etcd was not queried: connection refused"),
        (
            lambda w: w.cluster["etcd_members"][1].update(alarms=["NOSPACE"]),
            NAMES[6],
            "cp2: NOSPACE, its database has reached its quota, and etcd refuses writes: run `ansible-playbook quorum.kubeadm.repair`",
        ),
        (lambda w: w.proxies["cp3"]["haproxy"].update(active=False), NAMES[7], "haproxy does not run on cp3: see `journalctl -u haproxy` there"),
        (lambda w: w.proxies["cp3"]["keepalived"].update(active=False), NAMES[7], "keepalived does not run on cp3: see `journalctl -u keepalived` there"),
        (
            lambda w: [w.proxies[host]["heard"].update(priority=200) for host in ("cp2", "cp3")],
            NAMES[7],
            (
                "keepalived on cp1 does not track HAProxy's state (its priority is 200 instead of 254): see `journalctl -u keepalived`, and with SELinux "
                "`ausearch -m avc -c keepalived`"
            ),
        ),
        (lambda w: w.proxies["cp1"].update(holds_vip=False), NAMES[8], "none of cp1, cp2, cp3 has 198.18.64.10: see `journalctl -u keepalived` there"),
        (
            lambda w: w.proxies["cp2"].update(holds_vip=True),
            NAMES[8],
            "cp1, cp2 all have 198.18.64.10: VRRP (IP protocol 112) is blocked between them",
        ),
        (lambda w: w.proxies["cp2"]["haproxy"]["backends"][2].update(up=False, check_status="L4CON"), NAMES[9], "HAProxy on cp2 reports cp3 down (L4CON)"),
        (
            lambda w: w.found["w2"]["resolved"].update(hosts_file=[]),
            NAMES[10],
            "api.lab.test: /etc/hosts on w2 has no address for it and not 198.18.64.10: run `ansible-playbook quorum.kubeadm.apply`",
        ),
        (lambda w: w.found["w2"]["resolved"].update(addresses=[]), NAMES[10], "api.lab.test: w2 cannot resolve it: see /etc/resolv.conf there"),
        (
            lambda w: w.found["cp2"]["resolved"].update(stale_copies=["kube-system/kube-proxy-x7k2p"]),
            NAMES[10],
            "api.lab.test: cp2 has outdated copies of /etc/hosts (kube-system/kube-proxy-x7k2p): run `ansible-playbook quorum.kubeadm.apply`",
        ),
        (lambda w: w.proxies["cp2"]["haproxy"]["backends"].pop(), NAMES[9], "HAProxy on cp2 does not have cp3"),
        (
            lambda w: w.proxies["cp2"]["haproxy"]["backends"].clear(),
            NAMES[9],
            "HAProxy on cp2 reports no backend: see `systemctl status haproxy` and /etc/haproxy/haproxy.cfg there",
        ),
        (
            lambda w: w.endpoint["w1"].update(verified=False, error="the certificate is not for api.lab.test but for kubernetes"),
            NAMES[11],
            "from w1: the certificate is not for api.lab.test but for kubernetes",
        ),
        (lambda w: w.endpoint["w1"].update(status=500, body="[-]etcd failed\n"), NAMES[11], "from w1: it answers 500, [-]etcd failed"),
        (lambda w: [w.endpoint[host].update(verified=False, error="timed out") for host in ("w1", "w2")], NAMES[11], "from w1, from w2: timed out"),
        (lambda w: w.endpoint.clear(), NAMES[11], "no host could connect to it"),
        (
            lambda w: w.pods["pods"][4].update(address="", addresses=[], error="container probe waits: ErrImagePull"),
            NAMES[12],
            "\n    not on w2: container probe waits: ErrImagePull\n    To use a copy of the image in another registry, set verify_image",
        ),
        (
            lambda w: connection(w, "w1", "w2").update(ok=False, error="TIMEOUT"),
            NAMES[13],
            "\n    w1 to w2 (10.244.4.2:8080): TIMEOUT\n    see the pod network's pods on these nodes",
        ),
        (
            lambda w: [connection(w, "w1", "w2").update(ok=False, error="TIMEOUT"), w.found["w2"].update(network_driver="vmxnet3", default_interface="ens192")],
            NAMES[13],
            "\n    w1 to w2 (10.244.4.2:8080): TIMEOUT\n    see the pod network's pods on these nodes\n"
            "    w2: the driver vmxnet3 may corrupt the checksums of VXLAN packets; install ethtool, try `ethtool -K ens192 tx-udp_tnl-segmentation off "
            "tx-udp_tnl-csum-segmentation off` there, and if it helps, let it be run at each boot",
        ),
        (
            no_connection_to_w3,
            NAMES[13],
            f"\n    {', '.join(f'{host} to w3 (10.244.5.2:8080)' for host in HOSTS[:-1])}: TIMEOUT\n    see the pod network's pods on these nodes",
        ),
        (lambda w: w.pods.update(connections=[]), NAMES[13], ABOVE),
        (
            lambda w: w.pods["pods"][3].update(address="192.168.7.9", addresses=["192.168.7.9"]),
            NAMES[14],
            "192.168.7.9 on w1 outside 10.244.0.0/16: see /etc/cni/net.d on these nodes",
        ),
        (
            lambda w: [
                entry.update(ok=False, error="DNS: lookup kubernetes.default.svc.cluster.local. on 10.96.0.10:53: server misbehaving")
                for entry in w.pods["dns"][:2]
            ],
            NAMES[15],
            (
                "\n    on cp1, on cp2: DNS: lookup kubernetes.default.svc.cluster.local. on 10.96.0.10:53: server misbehaving"
                "\n    see `kubectl --namespace kube-system get pods -l k8s-app=kube-dns` and kube-proxy on these nodes"
            ),
        ),
        (lambda w: w.pods.update(dns=[]), NAMES[15], ABOVE),
        (
            lambda w: w.cluster["bootstrap_tokens"].append({"id": "012345", "description": "", "expires": None, "ours": True}),
            NAMES[16],
            "012345: left by an interrupted run; to delete it, run `ansible-playbook quorum.kubeadm.apply`",
        ),
        (
            lambda w: w.found["cp2"].update(certificates=[certificate("etcd-server", 6.9), certificate("apiserver", 12)]),
            NAMES[18],
            (
                "\n    6 days left: etcd-server on cp2 (run `ansible-playbook quorum.kubeadm.renew_certificates`)"
                "\n    12 days left: apiserver on cp2 (run `ansible-playbook quorum.kubeadm.renew_certificates`)"
                "\n    300 days left: kubelet-client on cp1, cp3, w1, w2, w3"
                "\n    364 days left: apiserver, etcd-server on cp1, cp3"
                "\n    3649 days left: ca on cp1, cp3, w1, w2, w3"
            ),
        ),
    ],
)
def test_one_thing_wrong_turns_one_line(broken: Break, name: str, detail: str) -> None:
    world = healthy()
    broken(world)
    assert [(check.name, check.detail) for check in world.verdict() if not check.passed] == [(name, detail)]


def test_the_owner_may_have_the_endpoints_address_on_two_lines():
    world = healthy()
    world.found["w2"]["resolved"].update(hosts_file=["198.18.64.10"] * 2)
    assert lines(world.verdict()) == lines(healthy().verdict())


def test_nothing_is_said_of_proxies_that_were_not_asked() -> None:
    world = healthy()
    world.proxies.clear()
    assert {check.detail for check in world.verdict() if not check.passed} == {"cp1, cp2, cp3 could not be queried"}


def test_a_certificate_that_has_expired_or_cannot_be_read() -> None:
    world = healthy()
    for host in HOSTS:
        world.found[host]["certificates"] = []
    world.found["cp1"]["certificates"] = [certificate("apiserver", -0.5), certificate("etcd-peer", 1), {**certificate("etcd-server", 1), "not_after": None}]
    world.found["w1"]["certificates"] = [certificate("ca", -2, 3650)]
    assert world.verdict()[-2] == Check(
        NAMES[18],
        False,
        "\n    cannot be read: etcd-server on cp1 (run `ansible-playbook quorum.kubeadm.renew_certificates`)"
        "\n    expired: apiserver on cp1; ca on w1 (run `ansible-playbook quorum.kubeadm.renew_certificates`; "
        "run `ansible-playbook quorum.kubeadm.rotate_ca -e rotate=cluster`)"
        "\n    1 day left: etcd-peer on cp1 (run `ansible-playbook quorum.kubeadm.renew_certificates`)",
    )


@pytest.mark.parametrize(
    ("key", "name", "advice"),
    [
        (
            "given_certificates",
            "ca-issuer",
            "(put a new CA with a valid chain into cluster_certificate_authorities; run `ansible-playbook quorum.kubeadm.rotate_ca -e rotate=cluster`)",
        ),
        ("given_certificates", "etcd-certfile", "(replace /srv/client.crt: update cluster_files and run `ansible-playbook quorum.kubeadm.reconfigure`, or"),
        ("certificates", "apiserver-etcd-client", "(replace /srv/client.crt: update cluster_files"),
    ],
)
def test_certificates_that_only_the_owner_can_replace(key: str, name: str, advice: str) -> None:
    world = healthy()
    world.plan["etcd"] = {"stacked": False, "ours": False}
    world.plan["etcd_hosts"] = {}
    world.found["cp1"][key] = [{**certificate(name, 3.5), "path": "/srv/client.crt"}]
    check = world.verdict()[-2]
    assert check.passed is False and check.detail.startswith(f"\n    3 days left: {name} on cp1 {advice}")


def with_kubelets(required: bool = True, missing: tuple[str, ...] = (), days: float = 300.1) -> World:
    """A cluster whose kubelets have certificates of its CA, but for those that miss one."""
    world = healthy()
    world.plan["inputs"]["kubelet_serving_certificates"] = True
    world.plan["kubelet_certificates"] = {"requested": True, "required": required, "missing": list(missing), "further": False, "approver_goes": False}
    for host, found in world.found.items():
        found["certificates"] = [] if host in missing else [certificate("kubelet-server", days)]
        found["kubelet_serving"] = {"requested": host not in missing, "required": required, "approver": "active" if host in CONTROL_PLANES else ""}
        if host not in missing:
            world.kubelets[host] = {"verified": True, "status": 401, "error": ""}
    return world


def kubelets_line(world: World) -> str:
    return next(line for line in lines(world.verdict()) if "Kubelets serve" in line)


def test_kubelets_with_certificates_of_the_cluster() -> None:
    assert not any("Kubelets serve" in line for line in lines(healthy().verdict()))
    title, see = "Kubelets serve with certificates of the cluster:", "see `journalctl -u quorum-kubelet-certificates`"
    assert kubelets_line(with_kubelets()) == f"✓ {title}\n    300 days left: kubelet-server on cp1, cp2, cp3, w1, w2, w3"
    assert kubelets_line(with_kubelets(required=False, missing=("w2", "w3"))) == (
        f"! {title}\n    API servers accept any certificate until w2, w3 have one of the cluster\n    300 days left: kubelet-server on cp1, cp2, cp3, w1"
    )
    late = kubelets_line(with_kubelets(days=20))
    assert late.startswith(f"! {title}\n    cp1, cp2, cp3, w1, w2, w3: its certificate should have been renewed\n    {see}")
    world = with_kubelets()
    world.kubelets["w1"] = {"verified": False, "status": None, "error": "certificate: self-signed certificate"}
    world.found["cp2"]["kubelet_serving"]["approver"] = "failed"
    assert kubelets_line(world).startswith(
        f"✗ {title}\n    w1: certificate: self-signed certificate\n    {see} on control planes, where requests are approved"
        "\n    no request is approved on cp2: run `ansible-playbook quorum.kubeadm.apply`\n"
    )


def test_certificates_of_hosts_that_differ_beyond_the_shown_names_are_listed_apart() -> None:
    many = [f"w{number}" for number in range(30)]
    held = [*((host, certificate("ca", 40)) for host in many[:-1]), *((host, certificate("kubelet-client", 40)) for host in [*many[:-2], many[-1]])]
    (row,) = _time_left(held, NOW)
    assert row.count(" and 9 more") == 2


def test_a_certificate_that_expires_within_a_month_is_a_warning() -> None:
    world = healthy()
    world.found["cp2"]["certificates"] = [certificate("apiserver", 29)]
    verdict = world.verdict()
    assert all(check.passed for check in verdict)
    assert [check.name for check in verdict if check.warning] == [NAMES[18]]
    said = (
        "! No certificate expires within 7 days: but some are due for renewal\n"
        "    29 days left: apiserver on cp2 (run `ansible-playbook quorum.kubeadm.renew_certificates`)\n"
    )
    assert lines(verdict)[-2].startswith(said)


@pytest.mark.parametrize(
    ("differs", "line"),
    [
        (
            {"db_size": 1717986919, "db_in_use": 1048576000},
            "! etcd has room, and has raised no alarm: cp2 has 1638 MiB of 2048 MiB, "
            "of which `ansible-playbook quorum.kubeadm.etcd_defragment` would free 638 MiB",
        ),
        ({"db_size": 1717986918}, "✓ etcd has room, and has raised no alarm: the largest database has 1638 MiB of 2048 MiB, 2 MiB in use"),
        ({"db_size": 1717986919, "quota": None}, "✓ etcd has room, and has raised no alarm: the largest database has 1638 MiB, 2 MiB in use"),
    ],
)
def test_a_database_that_is_nearly_full_is_a_warning(differs: dict[str, Any], line: str) -> None:
    world = healthy()
    world.cluster["etcd_members"][1].update(differs)
    assert line in lines(world.verdict())
    assert all(check.passed for check in world.verdict())
    world.cluster["etcd_members"][2].update(alarms=["CORRUPT"])
    (wrong,) = [check for check in world.verdict() if not check.passed]
    assert wrong.warning is False and "cp3: CORRUPT, its data differ" in wrong.detail


def test_members_that_tell_nothing_have_the_line_of_their_health() -> None:
    world = healthy()
    for member in world.cluster["etcd_members"]:
        member.update(db_size=None, db_in_use=None, quota=None, version=None)
    assert NAMES[6] not in [check.name for check in world.verdict()]


def test_every_check_has_a_case_that_turns_it() -> None:
    cases = next(mark for mark in getattr(test_one_thing_wrong_turns_one_line, "pytestmark") if mark.name == "parametrize").args[1]
    # The API server's own line has the tests below; drift and protections only warn.
    assert {case[1] for case in cases} == set(NAMES) - {NAMES[1], NAMES[17], NAMES[19]}


def test_a_stopped_control_plane_is_named_on_every_line_it_touches() -> None:
    world = healthy()
    for part in (world.found, world.proxies, world.endpoint):
        part.pop("cp3")
    world.node("cp3").update(ready=False)
    world.cluster["etcd_members"][2].update(healthy=False)
    for proxy in world.proxies.values():
        proxy["haproxy"]["backends"][2].update(up=False, check_status="L4TOUT")
    wrong = {check.name: check.detail for check in world.verdict() if not check.passed}
    assert set(wrong) == {NAMES[0], NAMES[2], NAMES[5], NAMES[7], NAMES[9]}
    assert all("cp3" in detail for detail in wrong.values())


@pytest.mark.parametrize("reason", ["the connection to the server was refused", None])
def test_a_cluster_that_does_not_answer(reason: str | None) -> None:
    world = healthy()
    world.cluster.clear()
    world.cluster.update(reachable=False, reason=reason)
    checks = {check.name: check for check in verify(Evidence(**world._asdict())._replace(pods=None))}
    assert checks[NAMES[1]] == Check(NAMES[1], False, f"asked on cp1: {reason or 'there is no cluster yet'}")
    assert {name for name, check in checks.items() if check.passed is None} == {NAMES[position] for position in (2, 3, 4, 5, 6, 12, 13, 14, 15, 16, 17, 19)}
    assert {check.detail for check in checks.values() if check.passed is None} == {NOT_CHECKED}


def test_drift_is_a_warning_that_names_what_to_run() -> None:
    audit = [Difference("kube-apiserver --audit-log-path", host, "", "/var/log/audit.log", "reconfigure") for host in CONTROL_PLANES]
    drift = Drift([Difference("kubelet version", "w1", "1.36.5", "1.37.2", "upgrade"), *audit], {"w2": "kubeadm version failed"})
    (check,) = [check for check in verify(Evidence(**healthy()._asdict(), drift=drift)) if check.name == NAMES[17]]
    assert (check.passed, check.warning) == (True, True)
    assert lines([check]) == [
        "! The cluster is what the inventory describes:"
        "\n    `ansible-playbook quorum.kubeadm.upgrade` applies these changes:"
        "\n      w1  change kubelet version from 1.36.5 to 1.37.2"
        "\n    `ansible-playbook quorum.kubeadm.reconfigure` applies these changes:"
        "\n      cp1, cp2, cp3  set kube-apiserver --audit-log-path to /var/log/audit.log"
        "\n    w2 could not be compared: kubeadm version failed"
    ]


def test_check_mode_makes_no_pods_and_says_so() -> None:
    checks = verify(Evidence(**healthy()._asdict())._replace(pods=None))
    assert lines(checks)[12:16] == [f"– {name}: not checked in check mode" for name in NAMES[12:16]]
    assert all(check.passed is not False for check in checks)


def test_pods_that_could_not_be_made_are_told_once() -> None:
    world = healthy()
    world.pods.update(pods=[], connections=[], dns=[], error="`kubectl create` failed: forbidden")
    wrong = {check.name: check.detail for check in world.verdict() if not check.passed}
    assert wrong == {NAMES[12]: "`kubectl create` failed: forbidden", **dict.fromkeys(NAMES[13:16], ABOVE)}


def test_an_endpoint_of_somebody_else_has_no_proxies_to_judge() -> None:
    world = healthy()
    world.plan.update(proxies={}, endpoint={**world.plan["endpoint"], "floating": False, "mover": ""})
    world.proxies.clear()
    assert [check.name for check in world.verdict()] == NAMES[:7] + NAMES[10:]


def test_a_balancer_has_a_line() -> None:
    backends = [{"name": "cp1", "hairpin": "no"}, {"name": "cp2", "hairpin": "no"}, {"name": "cp3", "hairpin": "yes"}]
    evidence = Evidence(**healthy()._asdict(), balancer={"reached": True, "backends": backends, "msg": ""})
    line = "The load balancer reaches every API server: cp1, cp2 cannot reach themselves through it, and need not; cp3 can reach themselves through it"
    assert f"✓ {line}" in lines(verify(evidence))
    assert "✗ The load balancer reaches every API server: cp1 is not reached" in lines(
        verify(evidence._replace(balancer={"reached": False, "backends": backends, "msg": "cp1 is not reached"}))
    )


def test_api_servers_that_encrypt_have_a_line() -> None:
    key, plain = {"kind": "secretbox", "name": "new", "mark": "7c2e91ab"}, {"kind": "identity", "name": "", "mark": ""}
    world = healthy()
    world.plan["encryption"]["described"] = {"secrets": [key, plain]}
    used: dict[str, Any] = {host: {"in_force": True, "problem": None} for host in CONTROL_PLANES}
    name = "API servers encrypt as it is described"

    def line(encryption: dict[str, Any]) -> str:
        (found,) = (one for one in lines(verify(Evidence(**world._asdict(), encryption=encryption))) if name in one)
        return found

    assert line(used) == f"✓ {name}: secrets by secretbox new"
    assert line({}).startswith(f"– {name}: not checked")
    other = {"in_force": False, "problem": "it has other keys"}
    advice = "run `ansible-playbook quorum.kubeadm.apply`"
    assert line({**used, "cp2": other, "cp3": other}) == f"✗ {name}: cp2, cp3: it has other keys: {advice}"
    world.found["cp2"]["encryption"] = {"flag": "/etc/kubernetes/api-server/encryption.json", "layout": None}
    assert line({**used, "cp2": other}).endswith("quorum.kubeadm.repair`")


def test_proxies_of_a_group_of_their_own() -> None:
    world = healthy()
    world.plan.update(proxies={host: {"priority": 200, "address": f"198.18.64.3{number}"} for number, host in enumerate(("lb1", "lb2"), start=1)})
    proxies = dict(zip(("lb1", "lb2"), world.proxies.values()))
    world.proxies.clear()
    world.proxies.update(proxies)
    assert [check.detail for check in world.verdict() if not check.passed] == ["lb1, lb2 did not answer over SSH: is the machine running?"]
    world.found.update(lb1={}, lb2={})
    assert all(check.passed for check in world.verdict())


def test_a_cluster_of_one_node_needs_no_neighbours() -> None:
    world = healthy()
    for part in (world.plan["nodes"], world.found, world.endpoint, world.plan["proxies"], world.proxies):
        for host in HOSTS[1:]:
            part.pop(host, None)
    world.plan["backends"] = world.plan["backends"][:1]
    world.cluster.update(nodes=[world.node("cp1")], etcd_members=world.cluster["etcd_members"][:1])
    world.pods.update(pods=world.pods["pods"][:1], connections=[], dns=world.pods["dns"][:1])
    assert all(check.passed for check in world.verdict())


def test_a_node_nobody_planned_is_mentioned() -> None:
    world = healthy()
    world.cluster["nodes"].append({**world.node("w3"), "name": "w9"})
    assert next(check for check in world.verdict() if check.name == NAMES[2]) == Check(NAMES[2], True, "6 of 6; not in the inventory: w9")


def test_a_node_that_never_joined_is_told_once() -> None:
    world = healthy()
    for host in ("cp3", "w3"):
        world.cluster["nodes"].remove(world.node(host))
        world.found[host].update(state="clean", api_ready=False)
    assert [check.detail for check in world.verdict() if not check.passed] == ["cp3, w3 did not join: run `ansible-playbook quorum.kubeadm.apply`"]


def test_names_in_the_cluster_may_differ_from_the_inventory() -> None:
    world = healthy()
    world.plan["nodes"]["w3"]["name"] = "worker-3.example.org"
    world.node("w3")["name"] = "worker-3.example.org"
    assert all(check.passed for check in world.verdict())


def test_two_families() -> None:
    world = healthy()
    world.cluster["pod_subnets"] = ["10.244.0.0/16", "fd00:10:244::/56"]
    world.pods["pods"][0]["addresses"] = ["10.244.0.2", "fd00:10:244::2"]
    assert all(check.passed for check in world.verdict())


def test_several_problems_stand_below_their_line() -> None:
    assert lines([Check("etcd", False, "\n    one\n    two"), Check("nodes", False, "one")]) == ["✗ etcd:\n    one\n    two", "✗ nodes: one"]


def test_evidence_is_only_read() -> None:
    world: Mapping[str, Any] = healthy()._asdict()
    verify(Evidence(**world))
    assert world == healthy()._asdict()


def test_a_long_list_of_nodes_is_cut():
    world = healthy()
    world.cluster["nodes"] += [{**world.node("w3"), "name": f"s{number}"} for number in range(1, 101)]
    assert next(check for check in world.verdict() if check.name == NAMES[2]).detail.endswith("s19, s20 and 80 more")


def test_pods_that_are_not_admitted_fail_nothing_and_pass_nothing():
    world = healthy()
    world.pods.update(pods=[], connections=[], dns=[], not_admitted=True, rejections=["in the namespace default: no"], error="no")
    first, *others = marked(world)
    assert first.startswith(f"– {NAMES[12]}: could not run, because the pods are not admitted\n    in the namespace default: no\n")
    assert all(name in first for name in ("cluster_probe_namespace", "cluster_probe_labels", "verify_image"))
    assert others == [f"– {name}: {ABOVE}" for name in NAMES[13:16]]


def test_what_is_left_behind_has_its_own_line():
    world = healthy()
    world.pods.update(left_behind="it stays", error="it stays")
    assert marked(world) == ["✗ The objects of the pod test are deleted: it stays"]


@pytest.mark.parametrize(
    ("error", "types", "marks", "words"),
    [
        ("could not be tried: exec is not admitted: no shells", [], "✓–✓–", "no shells"),
        ("could not be tried: error dialing backend", [], "✗–✓–", "`kubectl exec` fails: error dialing backend"),
        ("TIMEOUT", ["Ingress", "Egress"], "✓–✓–", "the NetworkPolicy closed in the namespace default"),
        ("TIMEOUT", ["Ingress"], "✓–✓✗", "TIMEOUT"),
        ("TIMEOUT", [], "✓✗✓✗", "TIMEOUT"),
    ],
)
def test_the_network_is_blamed_only_for_its_own_faults(error, types, marks, words):
    world = healthy()
    world.pods.update(namespace="default", network_policies=[{"name": "closed", "types": types}] if types else [])
    for one in (*world.pods["connections"], *world.pods["dns"]):
        one.update(ok=False, error=error)
    assert "".join(line[0] for line in lines(world.verdict())[12:16]) == marks
    assert words in marked(world)[0]


LOCAL_API = {"name": "v1.apps", "service": "", "problem": ""}
WEBHOOK = {"kind": "ValidatingWebhookConfiguration", "configuration": "gone", "name": "a.example.org", "fails_closed": True, "service": "policy/policy"}


def test_an_unavailable_api_is_named():
    broken = {"name": "v1beta1.metrics.k8s.io", "service": "kube-system/metrics-server", "problem": "ServiceNotFound"}
    (line,) = marked(healthy(), extensions={"api_services": [LOCAL_API, broken], "webhooks": []})
    assert line.startswith("✗ Every API is available:\n    the APIService v1beta1.metrics.k8s.io is unavailable (ServiceNotFound)")


@pytest.mark.parametrize(
    ("differs", "rejections", "mark", "words"),
    [
        ({"state": "ready"}, [], "✓", "ready endpoints for a.example.org"),
        ({"state": "no_service"}, [], "✗", "`kubectl delete validatingwebhookconfiguration gone`"),
        ({"state": "no_endpoint", "fails_closed": False}, [], "!", "has no ready endpoint, so matching requests pass without it"),
        ({"state": "external"}, [], "–", "not checked: a.example.org outside the cluster"),
        ({"state": "ready"}, ['failed calling webhook "a.example.org": x509: expired'], "✗", "a.example.org: x509: expired"),
    ],
)
def test_the_line_of_webhooks(differs, rejections, mark, words):
    world = healthy()
    world.pods["rejections"] = rejections
    line = lines(verify(Evidence(**world._asdict(), extensions={"api_services": [LOCAL_API], "webhooks": [{**WEBHOOK, **differs}]})))[13]
    assert line.startswith(f"{mark} No admission webhook is down: ") and words in line


def test_no_check_passes_without_evidence():
    world = with_kubelets()._replace(found={}, proxies={}, endpoint={}, kubelets={}, ports={"cp1": {"closed": [], "tried": 0}})
    world.plan["inputs"].update(snapshot_schedule="daily", snapshot_destination="s3://archives", metrics_networks=["192.0.2.0/24"])
    world.plan.update(etcd={"stacked": False, "ours": False}, etcd_hosts={})
    world.cluster["external_etcd"] = {"members": [], "problem": "connection refused"}
    world.pods.update(pods=[], connections=[], dns=[])
    checks = verify(Evidence(**world._asdict(), charts={"releases": [], "problems": []}))
    # The API server alone is the evidence for these.
    assert [check.name for check in checks if check.passed or check.warning] == [NAMES[1], NAMES[2], NAMES[16]]


@pytest.mark.parametrize(
    ("of_cp2", "passed", "warning"), [({}, True, False), ({"problem": "stopped"}, False, False), ({"configuration": {"encryptionAlgorithm": "x"}}, True, True)]
)
def test_the_line_of_renewal_timers(of_cp2, passed, warning):
    world = healthy()
    world.plan["inputs"]["renewal_schedule"] = "daily"
    world.plan.update(etcd_hosts={}, kubeadm={"cluster_configuration": {}})
    for host, found in world.found.items():
        found["renewal"] = {"problem": "", "configuration": {}, **(of_cp2 if host == "cp2" else {})}
    (check,) = (one for one in world.verdict() if one.name == "Certificates are renewed on schedule")
    assert (check.passed, check.warning, "cp2" in check.detail, "cp1" in check.detail) == (passed, warning, True, not of_cp2)


def test_a_line_does_not_vouch_for_a_host_that_was_not_seen():
    world = healthy()
    del world.found["cp3"], world.proxies["cp3"]
    details = {check.name: check.detail for check in world.verdict()}
    assert details[NAMES[4]] == "cp1, cp2, each API server is ready; not checked: cp3"
    assert details[NAMES[8]].endswith("; cp3 could not be queried")
    assert details[NAMES[17]] == "no drift; not checked: cp3"


def test_a_network_policy_does_not_excuse_what_works_on_other_nodes():
    world = healthy()
    world.pods.update(namespace="default", network_policies=[{"name": "closed", "types": ["Ingress", "Egress"]}])
    for part in ("connections", "dns"):
        world.pods[part][0].update(ok=False, error="TIMEOUT")
    assert [check.name for check in world.verdict() if check.passed is False] == [NAMES[13], NAMES[15]]


@pytest.mark.parametrize(("reason", "slow"), [("the API server is late", True), ("etcd is late", True), ("etcd is down", False)])
def test_a_backend_that_is_only_slow_is_a_warning(reason, slow):
    world = healthy()
    world.proxies["cp2"]["haproxy"]["backends"][2].update(up=False, check_status="L7STS", check_result=f"Layer7 wrong status: {reason}", last_change=9)
    (check,) = (one for one in world.verdict() if one.name == NAMES[9])
    assert (check.passed, check.warning) == (slow, slow)


@pytest.mark.parametrize(
    ("zones", "expected"),
    [
        ("", []),
        ("a", []),
        ("abc", [(False, "3 voters in 3 zones")]),
        ("aba", [(True, "zone a has 2 of 3 voters (cp1, cp3): spread the control planes evenly over three zones")]),
    ],
)
def test_a_zone_with_the_majority_of_etcd(zones: str, expected: list[tuple[bool, str]]) -> None:
    world = healthy()
    for name, zone in zip(CONTROL_PLANES, zones):
        world.node(name)["labels"] = {"topology.kubernetes.io/zone": zone}
    assert [(check.warning, check.detail) for check in world.verdict() if check.passed and "zone" in check.name] == expected


def test_site_is_advised_where_apply_would_be_refused() -> None:
    world = healthy()
    world.cluster["lease"] = {**LEASE, "procedure": "reboot"}
    world.cluster["nodes"].remove(world.node("w2"))
    assert any("run `ansible-playbook quorum.kubeadm.site`, which registers it again" in check.detail for check in world.verdict())
