# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the endpoint's tasks put on a proxy with and without forwarded ports, and what a reload, a reset and the exporter make of it."""

from __future__ import annotations

import hashlib
import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import haproxy_socket
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change import proxy_daemons
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics import collectors
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import node_remains

from builders.timings import ROLES, program_of

FIXTURES = Path(__file__).parents[1] / "fixtures/proxy"
VIP, OWN = "192.0.2.10", ["192.0.2.80", "fd00::80"]
CONFIGURATION, RULES, KEEPALIVED = "/etc/haproxy/forwarder.cfg", "/etc/haproxy/forwarder.nft", "/etc/keepalived/keepalived.conf"
PORT = {"port": 80, "target_port": 8080, "health_check": None, "proxy_protocol": False, "backends": [{"name": "w1", "address": "192.0.2.21"}]}
# In a process of its own, because lookups need Ansible's loader of collections.
EVALUATE = """
import json, pathlib, sys
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import init_plugin_loader
from ansible.template import Templar
init_plugin_loader()
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.expectations import Evaluation, Unpredictable
loader = DataLoader()
for line in sys.stdin:
    try:
        path, variables = json.loads(line)
        calls = Evaluation(loader, Templar(loader=loader)).of(pathlib.Path(path), variables, {})["calls"]
        result = {file["path"]: file.get("content", file.get("secret_content")) for call in calls for file in call["arguments"]["files"]}
    except Unpredictable as task:
        result = str(task)
    print(json.dumps(result), flush=True)
"""


@pytest.fixture(scope="module")
def files_of():
    """Gives the content of each file that a task file writes, or the task that would do something else."""
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(ROLES.parent / "collections")}
    with subprocess.Popen([sys.executable, "-c", EVALUATE], env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:

        def evaluate(path, given):
            print(json.dumps([str(path), given]), file=process.stdin, flush=True)
            return json.loads(process.stdout.readline())

        yield evaluate


@pytest.fixture
def written(files_of):
    return lambda *ports, **more: files_of(ROLES.parent / "playbooks/tasks/endpoint/vip.yml", variables(*ports, **more))


@pytest.fixture
def written_by_haproxy(files_of, tmp_path):
    """For a user's play with the role haproxy alone."""

    def evaluate(entry_point, **given):
        task = {"name": "Run the role", "ansible.builtin.include_role": {"name": "quorum.kubeadm.haproxy", "tasks_from": entry_point}}
        (tmp_path / f"{entry_point}.yml").write_text(json.dumps([task]))
        common = {"inventory_hostname": "cp1", "haproxy_ca_certificate": "a certificate", "haproxy_node": {"system": {"packages": "deb"}}}
        return files_of(tmp_path / f"{entry_point}.yml", {**common, **given})

    return evaluate


def variables(*ports, own=(), second="", **facts):
    proxy = {"address": "192.0.2.11", "listen_address": "*", "further_binds": [], "interface": "eth0", "peers": ["192.0.2.12"], "priority": 200}
    inputs = {"endpoint_address": VIP, "endpoint_second_address": second, "proxy_maxconn": 20000, "statistics_user": "admin", "vrrp_advert_interval": 100}
    plan = {
        "backends": [{"name": "cp1", "address": "192.0.2.11"}],
        "ca_certificate": "a certificate",
        "endpoint": {"port": 16443, "floating": True, "balanced": False},
        "initialise": False,
        "inputs": {**inputs, "forwarded_addresses": list(own)},
        "nodes": {"cp1": proxy},
        "proxies": {"cp1": {**proxy, "statistics_address": "192.0.2.11", "bundle_path": ""}},
        "proxy_ports": {"statistics": 1080, "monitor": 16444, "etcd": 16445},
        "proxy_timings": {"check_interval": 100, "check_timeout": 120, "dead_interval": 1000, "dead_timeout": 250, "dead_fall": 2, "connect_timeout": 200},
        "reporters": ["cp1"],
        "restore": None,
        "unnamed": [],
        "vrrp": {"state_file": "/run/quorum-kubeadm/proxy", "router_id": 10},
        **({"forwarding": {"addresses": list(own or [VIP]), "max_connections": 100, "ports": list(ports)}} if ports else {}),
    }
    return {"inventory_hostname": "cp1", "plan": plan, "found": {"node": {"system": {"packages": "deb"}, **facts}}, "cluster_statistics_password": "x"}


def lay_out(root, files):
    for path, text in files.items():
        (root / path[1:]).parent.mkdir(parents=True, exist_ok=True)
        (root / path[1:]).write_text(text)


def checksums(written):
    """With one virtual IP and with two. Addresses without ports count for nothing."""
    files = dict.fromkeys([*written().items(), *written(second="fd00::10", own=OWN).items()])
    return [f"{hashlib.sha256(text.encode()).hexdigest()}  {path}" for path, text in files]


def test_without_ports_every_file_is_that_of_0_21_0(written):
    """The checksums are of f9b21fd2, but for the reporter. A changed byte reloads the proxies of every cluster: replace one only if that is meant."""
    assert checksums(written) == (FIXTURES / "files_of_0_21_0.txt").read_text().splitlines()


def test_ports_change_no_file_of_the_api_and_a_removal_and_a_reset_find_all_of_theirs(written, tmp_path):
    before, after = written(), written(PORT)
    assert before.items() < after.items() and "reject" not in after[RULES]
    lay_out(tmp_path, after)
    added = {tmp_path / path[1:] for path in after.keys() - before.keys()}
    assert set(proxy_daemons.own_files(proxy_daemons.FORWARDER, tmp_path)) == added
    assert all(any(map(path.is_relative_to, node_remains.files(tmp_path))) for path in added)


@pytest.mark.parametrize("mebibytes", [90, 9000])
def test_the_hosts_limit_of_tcp_memory_is_above_the_forwarders_and_never_lowered(written, tmp_path, mebibytes):
    files, limits, pages = written(PORT), tmp_path / "tcp_mem", 2**20 // os.sysconf("SC_PAGESIZE")
    limits.write_text(f"{mebibytes * pages}\t{mebibytes * pages * 4 // 3}\t{mebibytes * pages * 2}\n")
    (command,) = re.findall("(?m)^ExecStartPre=-(.*tcp_mem.*)", files["/etc/systemd/system/quorum-forwarder-rules.service"])
    subprocess.run(shlex.split(command.replace("$$", "$").replace("/proc/sys/net/ipv4", str(tmp_path))), check=True)
    low, pressure, high = (int(one) // pages for one in limits.read_text().split())
    assert "MemoryMax=262M" in files["/etc/systemd/system/quorum-forwarder.service"]
    assert max(mebibytes, 262 + 256) == low < pressure < high


def test_the_variables_of_haproxy_reach_the_forwarder(written, written_by_haproxy):
    given = {"ports": [PORT], "addresses": OWN, "exclusive": True, "max_connections": 100}
    files = written_by_haproxy("forwarder", **{f"haproxy_forwarded_{name}": value for name, value in given.items()})
    assert CONFIGURATION in files and files.items() < written(PORT, own=OWN).items()


@pytest.mark.parametrize("entry_point", ["main", "health"])
@pytest.mark.parametrize(("address", "port"), [("haproxy_health_address", "haproxy_health_port"), ("haproxy_etcd_address", "haproxy_etcd_port")])
def test_the_variables_of_haproxy_reach_the_reporter(written_by_haproxy, entry_point, address, port):
    given = {address: "192.0.2.11", port: 7000, "haproxy_check_interval": 50, "haproxy_check_timeout": 80, "haproxy_check_certificate": "a key"}
    files = written_by_haproxy(entry_point, haproxy_backends=[{"name": "cp1", "address": "192.0.2.11", "port": 8443}], **given)
    ca, key = (f"/var/lib/quorum-kubeadm/api-health/{name}" for name in ("ca.crt", "client.pem"))
    assert f"/api-health 192.0.2.11 7000 8443 2381 47 80 {ca} {key}\n" in files["/etc/systemd/system/quorum-api-health.service"]
    assert (files[ca], files[key]) == ("a certificate", "a key")


def test_a_forwarder_without_ports_is_a_difference(written):
    assert written(forwarder={}) == "Remove or restore the forwarded ports"


def test_addresses_of_their_own_are_not_tracked_and_hide_the_api(written):
    files = written(PORT, own=OWN, second="fd00::10")
    # proxy-leaves reads the first line.
    assert "excluded { fd00::10 dev eth0 192.0.2.80 dev eth0 no_track fd00::80 dev eth0 no_track }" in " ".join(files[KEEPALIVED].split())
    assert all(f"{match} tcp dport != {{ 80 }} reject" in files[RULES] for match in ("ip daddr 192.0.2.80", "ip6 daddr fd00::80"))


@pytest.mark.parametrize("own", [[], OWN])
def test_an_old_virtual_ip_keeps_its_ports_and_its_api(written, own):
    files = written(PORT, own=own, old_endpoint={"virtual": ["192.0.2.9"]})
    assert ("bind 192.0.2.9:80 " in files[CONFIGURATION]) == (not own) and "192.0.2.9 tcp dport !=" not in files[RULES]


def test_a_reload_keeps_drained_and_failed_servers_but_not_their_ports(written):
    configuration = written(PORT, {**PORT, "port": 82})[CONFIGURATION]
    version, *lines = program_of("forwarder_state").carried_over((FIXTURES / "forwarder_servers_state.txt").read_text(), configuration).splitlines()
    rows = {f"{row[1]}/{row[3]}": (*row[5:7], *row[18:]) for row in map(str.split, lines) if row[1].startswith("port_")}
    assert (version, rows) == ("1", {"port_80/w1": ("2", "8", "8080", "-"), "port_82/w1": ("0", "0", "8080", "-")})


def test_the_exporter_counts_healthy_nodes_and_none_of_a_silent_forwarder(written, tmp_path, monkeypatch):
    lay_out(tmp_path, written(PORT))
    assert list(collectors.forwarder(tmp_path)) == [("forwarded_servers_up", 0, {"port": "80"})]
    monkeypatch.setattr(haproxy_socket, "ask", lambda *_: (FIXTURES / "forwarder_stat.csv").read_text())
    assert [sample.value for sample in collectors.forwarder(tmp_path)] == [2]
