# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Taking Kubernetes off a host."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups, settings_change
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_run
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import KubeadmError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import node_cleaning, node_remains
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import classify, read_traces
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.dnf_automatic import AUTOMATIC, with_excluded
from ansible_collections.quorum.kubeadm.plugins.modules import node_reset

from builders.authority import admin_conf, authority, served
from builders.company import OWN
from builders.machines import lay_out

Node = Callable[[str], Path]
ROLES = Path(__file__).parents[4] / "roles"
PARAMS: dict[str, Any] = {
    "state": "clean",
    "pod_subnets": ["10.244.0.0/16"],
    "files": ["/etc/audit/policy.yaml"],
    "timeout": 1,
}
HOSTS = "127.0.0.1 localhost\n198.18.64.11 cp1 # quorum.kubeadm nodes\n198.18.64.10 api.lab.test # quorum.kubeadm endpoint\n"
PODNET = {"name": "podnet", "plugins": [{"type": "ptp", "ipam": {"type": "host-local", "dataDir": "/run/cni-podnet"}}, {"type": "portmap"}]}
LEFT = {
    "etc/hosts": HOSTS,
    "etc/cni/net.d/10-podnet.conflist": json.dumps(PODNET),
    "run/cni-podnet/podnet/10.244.1.2": "a container",
    "var/lib/kubelet/config.yaml": "",
    "var/lib/etcd/member/wal": "",
    "etc/audit/policy.yaml": "",
    "etc/systemd/system/quorum-proxy-state.service": "",
    "etc/systemd/system/haproxy.service.d/quorum-kubeadm.conf": "",
    "etc/haproxy/haproxy.cfg": "stats auth admin:secret",
    # What stays.
    "etc/containerd/config.toml": "",
    "etc/keepalived/keepalived.conf": "somebody else's",
    "var/lib/quorum.kubeadm/snapshots/before-1.37.2.db": "",
}


class Host:
    """A host that forgets what commands take away."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.units = {"kubelet.service", "haproxy.service", "keepalived.service", "quorum-proxy-state.service"}
        self.links = ["lo", "eth0", "cni0", "vxlan.calico", "cali0123456789a", "docker0", "veth1", "tunl0"]
        self.routes = ["default", "10.244.2.0/24", "10.0.0.0/8"]
        self.changed: list[str] = []
        self.dies_at = ""
        self.filter: dict[str, str] = {}
        """What each program of the packet filter says; none of the others is there."""

    def addresses(self, link: str) -> dict[str, Any]:
        has = {"eth0": "198.18.64.23", "cni0": "10.244.1.1", "veth1": "10.244.1.1", "tunl0": "10.244.1.0", "docker0": "172.17.0.1"}
        hardware = {} if link in ("lo", "eth0") else {"linkinfo": {"info_kind": "veth"}}
        return {"ifname": link, "addr_info": [{"local": has[link], "prefixlen": 24}] if link in has else [], **hardware}

    def __call__(self, argv: Sequence[str], stdin: str | None = None) -> Result:
        said = " ".join(argv)
        if self.dies_at and said.startswith(self.dies_at):
            raise KeyboardInterrupt
        if said.startswith("systemctl show"):
            states = [(unit, "active" if unit in self.units else "inactive") for unit in argv[3:]]
            return Result(0, "\n\n".join(f"Id={unit}\nLoadState=loaded\nActiveState={state}\nUnitFileState=static" for unit, state in states), "")
        if said == "ip -json -details address":
            return Result(0, json.dumps([self.addresses(link) for link in self.links]), "")
        if said in ("ip -json -4 route", "ip -json -6 route"):
            return Result(0, json.dumps([{"dst": one} for one in self.routes]) if "-4" in said else "[]", "")
        if argv[0].startswith(("ip6tables", "iptables", "nft", "ctr")):
            return self.packet_filter(list(argv))
        self.changed.append(said)
        if said.startswith("systemctl disable"):
            self.units.remove(argv[-1])
        elif said.startswith("ip link delete"):
            if argv[-1] == "tunl0":
                return Result(2, "", "RTNETLINK answers: Operation not supported")
            self.links.remove(argv[-1])
        elif said == "ip address flush dev tunl0":
            self.links.remove("tunl0")
        elif said.startswith("ip -4 route delete"):
            self.routes.remove(argv[-1])
        elif said.startswith("kubeadm reset"):
            return self.reset(stdin or "")
        elif argv[0] == "umount":
            assert Path(argv[-1]).exists()
        else:
            assert said == "systemctl daemon-reload"
        return Result(0, "", "")

    def packet_filter(self, argv: list[str]) -> Result:
        if argv[0] == "ctr" and argv[3] == "images":
            return Result(0, "registry.k8s.io/pause:3.10.2\nregistry.k8s.io/kube-proxy:v1.37.2\n", "") if "ctr" in self.filter else Result(127, "", "")
        program = [word for word in argv if word.startswith(("ip6tables", "iptables", "nft"))][0]
        if argv[0] == "ctr":
            assert argv[argv.index(program) - 2] == "registry.k8s.io/kube-proxy:v1.37.2"
        name = program.removesuffix("-save").removesuffix("-restore")
        if name not in self.filter:
            return Result(127, "", "command not found")
        if program.endswith("-restore"):
            assert "-X KUBE-SERVICES" in Path(argv[-1]).read_text()
            self.filter[name] = ""
        elif "delete" in argv:
            self.filter[name] = ""
        return Result(0, self.filter[name], "")

    def reset(self, document: str) -> Result:
        assert json.loads(document.replace("---\n", ""))["skipPhases"] == ["remove-etcd-member"]
        for path in ("etc/kubernetes/manifests", "var/lib/kubelet"):
            shutil.rmtree(self.root / path, ignore_errors=True)
        for path in ("kubelet.conf", "admin.conf"):
            (self.root / "etc/kubernetes" / path).unlink(missing_ok=True)
        return Result(0, "", "")

    def clean(self, check_mode: bool = False, **params: Any) -> dict[str, Any]:
        return node_reset.clean({**PARAMS, **params}, check_mode, self, self.root)

    @property
    def files(self) -> set[str]:
        return {str(path.relative_to(self.root)) for path in self.root.rglob("*") if not path.is_dir()}


@pytest.fixture(name="host")
def fixture_host(node: Node) -> Host:
    root = node("control_plane")
    (root / "proc").mkdir()
    return Host(lay_out(root, {**LEFT, "root/.kube/config": "admin.conf"}))


def test_everything_goes_but_programs_and_what_is_somebody_elses(host: Host) -> None:
    done = host.clean()
    assert host.files == {"etc/hosts", "etc/containerd/config.toml", "etc/keepalived/keepalived.conf", "var/lib/quorum.kubeadm/snapshots/before-1.37.2.db"}
    assert (host.root / "etc/hosts").read_text() == "127.0.0.1 localhost\n"
    assert (host.links, host.routes) == (["lo", "eth0", "docker0"], ["default", "10.0.0.0/8"])
    # keepalived has not got our drop-in here.
    assert (host.units, done["proxies"]) == ({"keepalived.service"}, ["haproxy"])
    # HAProxy hands the address over, which needs keepalived and a network.
    assert host.changed[0] == "systemctl disable --now haproxy.service"
    assert {"run kubeadm reset", "remove interface vxlan.calico", "remove the route to 10.244.2.0/24"} < set(done["changes"])


def test_what_calico_has_mounted_is_unmounted_before_its_directory_goes(host: Host) -> None:
    mounts = "tmpfs /run tmpfs rw 0 0\nnone /run/calico/cgroup cgroup2 rw,relatime 0 0\ntmpfs /run/calico-other tmpfs rw 0 0\n"
    (host.root / "run/calico/cgroup").mkdir(parents=True)
    (host.root / "proc/self").mkdir(parents=True)
    (host.root / "proc/self/mounts").write_text(mounts)
    node_cleaning.Cleaning(False, host, host.root).pod_network(PARAMS["pod_subnets"])
    assert [said for said in host.changed if said.startswith("umount")] == [f"umount --lazy {host.root}/run/calico/cgroup"]
    assert not (host.root / "run/calico").exists()


def test_only_the_clusters_credentials_go_and_other_secrets_are_named(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(backups, "DIRECTORY", Path("/var/lib/quorum.kubeadm"))
    signer, other = authority("kubernetes"), authority("kubernetes")
    key, ca, kubeconfig = OWN.key, signer.pem, admin_conf(signer.pem, served("kubernetes-admin", signer, []))
    lay_out(host.root, {"etc/kubernetes/pki/ca.crt": ca})
    go = {
        "backups/etc/kubernetes/super-admin.conf.5d41402a": kubeconfig,
        "backups/etc/kubernetes/pki/etcd/ca.key.5d41402a": key,
        "backups/home/ann/.kube/config.5d41402a": kubeconfig,
        "backups/var/lib/kubelet/pki/kubelet-client-current.pem.5d41402a": key[:100],
        "backups/etc/haproxy/kubernetes-check.pem.5d41402a": key,
        "backups/var/lib/quorum-kubeadm/snapshot-uploads/settings.json.5d41402a": "the bucket's login",
        "backups/etc/kubernetes/pki/sa.key.5d41402a.new": key,
        "replaced/1/kubernetes/pki/ca.key": key,
        "replaced/1/kubernetes/pki/apiserver-kubelet-client.key": key,
        "replaced/1/kubernetes/super-admin.conf": kubeconfig,
    }
    secrets = {
        "backups/etc/audit/policy.yaml.5d41402a": "of cluster_files",
        "backups/etc/containerd/certs.d/registry/client.key.5d41402a": key,
        "backups/etc/kubernetes/enc.yaml.5d41402a": "kind: EncryptionConfiguration",
        "backups/etc/kubernetes/pki/oidc/tls.key.5d41402a": key,
        "backups/home/bob/.kube/config.5d41402a": admin_conf(other.pem, served("kubernetes-admin", other, [])),
        "backups/root/.kube/config.5d41402a": f"{kubeconfig}\n- name: elsewhere\n  user:\n    token: abc\n",
    }
    stay = {
        **secrets,
        "backups/etc/kubernetes/manifests/keepalived.yaml.5d41402a": "the owner's",
        "replaced/1/kubernetes/pki/ca.crt": ca,
        "replaced/1/kubernetes/api-server/encryption.json": "EncryptionConfiguration",
        "replaced/1/etcd/member/snap/db": "",
        "replaced/2/kubernetes/pki/ca.crt": OWN.certificate,
        "replaced/2/kubernetes/pki/ca.key": key,
    }
    directory = lay_out(host.root / "var/lib/quorum.kubeadm", go | stay)
    (directory / "backups/etc/audit/policy.yaml.5d41402a").chmod(0o600)
    warnings: list[str] = []
    assert {f"remove {directory / path}" for path in go} < set(node_reset.clean(PARAMS, False, host, host.root, warn=warnings.append)["changes"])
    assert {path for path in go | stay if path.removeprefix("backups/") in warnings[-1]} == set(secrets)
    assert {path for path in go | stay if (directory / path).exists()} == set(stay)


def test_no_record_stays_that_the_next_cluster_would_read(host: Host) -> None:
    records = {
        "run/quorum-renewal/out-of-service",
        "run/quorum.kubeadm.repair",
        "run/quorum.kubeadm.repaired",
        "var/lib/quorum.kubeadm/metrics/etcd_snapshots.prom",
        "var/lib/systemd/timers/stamp-quorum-renewal.timer",
        "etc/systemd/network/05-quorum-kubeadm.network",
        "etc/systemd/networkd.conf.d/90-quorum-kubeadm.conf",
    }
    others = {"var/lib/quorum.kubeadm/metrics/raid.prom", "var/lib/systemd/timers/stamp-fstrim.timer", "etc/systemd/network/10-eth0.network"}
    lay_out(host.root, dict.fromkeys(records | others, ""))
    host.clean()
    assert host.files & (records | others) == others


def test_the_secrets_of_a_killed_write_go(host: Host) -> None:
    left = {"root/.kube/.config.quorum", "etc/haproxy/.trial-a1b2c3d4", "etc/haproxy/.kubernetes-check.pem.quorum", "etc/audit/.policy.yaml.quorum"}
    lay_out(host.root, dict.fromkeys([*left, "etc/haproxy/haproxy.cfg.new"], ""))
    host.clean()
    assert host.files & left == set() and "etc/haproxy/haproxy.cfg.new" in host.files


def test_what_the_table_leaves_to_others_stays(host: Host) -> None:
    patterns = [pattern for remover in ("lines", "software", "boot", "owner") for pattern in node_remains.removed_by(remover)]
    paths = {pattern.replace("*", "x") for pattern in patterns if not (host.root / pattern).exists()}
    lay_out(host.root, dict.fromkeys(paths, ""))
    host.clean()
    assert paths - host.files == set()


@pytest.mark.parametrize("added", ["", " nginx"])
def test_dnf_automatic_loses_only_what_is_not_the_owners(host: Host, added: str) -> None:
    lay_out(host.root, {AUTOMATIC: with_excluded("[base]\nexclude=kernel\n", ["haproxy"]).replace("haproxy", f"haproxy{added}")})
    host.clean()
    assert (host.root / AUTOMATIC).read_text() == "[base]\n" + (added and "excludepkgs=haproxy nginx\n") + "exclude=kernel\n"


def test_a_second_run_finds_nothing(host: Host) -> None:
    host.clean()
    host.changed.clear()
    assert host.clean() == {"changed": False, "changes": [], "proxies": []} and host.changed == []


def test_check_mode_names_what_would_go(host: Host) -> None:
    before = host.files
    named = host.clean(check_mode=True)
    assert (host.files, host.changed) == (before, [])
    assert set(host.clean()["changes"]) == set(named["changes"])


@pytest.mark.parametrize("moment", ["systemctl disable", "kubeadm", "ip link delete", "ip -4 route delete", "systemctl daemon-reload"])
def test_until_all_is_gone_the_host_is_not_clean_and_the_next_run_ends_it(host: Host, moment: str) -> None:
    host.dies_at = moment
    with pytest.raises(KeyboardInterrupt):
        host.clean()
    assert classify(read_traces(host.root)) == "half_joined"
    host.dies_at = ""
    host.clean()
    assert classify(read_traces(host.root)) == "clean" and host.links == ["lo", "eth0", "docker0"] and len(host.files) == 4


RULES = "*nat\n:KUBE-SERVICES - [0:0]\n-A PREROUTING -j KUBE-SERVICES\nCOMMIT\n"


@pytest.mark.parametrize(
    ("programs", "changes"),
    [
        ({"iptables-nft": "", "iptables-legacy": RULES, "ip6tables-nft": RULES, "ip6tables": RULES}, {"iptables", "ip6tables"}),
        # Most machines without Docker have none; the image that made the rules has.
        ({"ctr": "", "iptables": RULES, "ip6tables": "", "nft": "table ip kube-proxy\n"}, {"iptables"}),
        ({}, set()),
    ],
    ids=["the host's own", "those of kube-proxy's image", "none"],
)
def test_rules_go_by_whatever_program_there_is(host: Host, programs: dict[str, str], changes: set[str]) -> None:
    if "ctr" in programs:
        original = host.packet_filter
        host.packet_filter = lambda argv: original(argv) if argv[0] == "ctr" else Result(127, "", "")  # type: ignore[method-assign]
    host.filter = dict(programs)
    named = host.clean(check_mode=True)["changes"]
    assert host.filter == programs
    done = host.clean()["changes"]
    assert {change for change in named if "rules of" in change} == {change for change in done if "rules of" in change}
    assert {change for change in done if "rules of" in change} == {f"remove rules of Kubernetes from {family}" for family in changes}
    assert ("remove table ip kube-proxy" in done) is ("nft" in programs)
    assert not (host.root / "run/quorum.kubeadm.rules").exists()


def test_kubeadm_is_asked_of_a_node_alone(host: Host) -> None:
    for path in ("etc/kubernetes", "var/lib/kubelet", "var/lib/etcd"):
        shutil.rmtree(host.root / path)
        # As packages leave them.
        (host.root / path / "manifests").mkdir(parents=True)
    host.clean()
    assert not any(said.startswith("kubeadm") for said in host.changed) and "vxlan.calico" not in host.links


def test_kubeadms_own_words_are_shown(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(host, "reset", lambda _document: Result(1, "", "error: the container runtime does not stop"))
    with pytest.raises(KubeadmError, match="the container runtime does not stop"):
        host.clean()


def test_an_api_server_leaves_before_its_etcd_does(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    told: list[Any] = []
    monkeypatch.setattr(node_cleaning, "processes", lambda component, _root: [component])
    monkeypatch.setattr(node_cleaning, "end", lambda *arguments: told.append((arguments, set(host.units))))
    done = host.clean(state="stopped")
    assert done["changes"] == ["stop kubelet.service", "let the API server leave"]
    # Else the kubelet would start it anew.
    assert told == [(("kube-apiserver", 1, host.root), {"haproxy.service", "keepalived.service", "quorum-proxy-state.service"})]
    assert classify(read_traces(host.root)) == "control_plane"


def test_main(run_module: Callable[..., dict[str, Any]], host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node_reset.clean, "__defaults__", (host.root,))
    monkeypatch.setattr(f"{kubeadm_run.__name__}.exclusively.__wrapped__.__defaults__", (host.root, 1.0, kubeadm_run.LOCK))
    monkeypatch.setattr(kubeadm_run, "run", lambda argv, stdin=None, pass_fds=(): host(argv, stdin))
    assert run_module("node_reset", pod_subnets=["10.244.0.0/16"], check_mode=True)["changed"]
    assert {"/usr/bin/kubelet", "/var/lib/containerd"} < set(run_module("node_reset", check_mode=True)["software_files"])
    assert "pod network" in run_module("node_reset", pod_subnets=["pod network"], check_mode=True)["msg"]


# The table of files, and what the roles write.


def written() -> set[str]:
    """The files that roles write, by the lists in their variables and by the constants of the module of role node."""
    paths = {settings_change.MODULES_FILE, settings_change.SYSCTL_FILE, settings_change.UNMANAGED_FILE}
    variables = {}
    for role in ("haproxy", "health_reporter", "port_forwarder", "keepalived", "kubernetes", "containerd"):
        variables.update(yaml.safe_load((ROLES / role / "vars/main.yml").read_text(encoding="utf-8")))
    for name, value in variables.items():
        for file in value if isinstance(value, list) and re.search(r"_(files|leaves|configuration|unit)$", name) else ():
            path = file["path"]
            while "{{" in path:
                path = re.sub(r"\{\{ (\w+) \}\}", lambda found: str(variables[found[1]]), path)
            paths.add(path)
    return paths


def test_every_file_that_a_role_writes_goes_with_the_node_or_with_the_programs(tmp_path: Path) -> None:
    with_programs = [f"/{path}" for path in node_remains.removed_by("software")]
    paths = {path for path in written() if not any(path == one or path.startswith(f"{one}/") for one in with_programs)}
    assert {"/etc/haproxy/haproxy.cfg", "/etc/keepalived/keepalived.conf", "/usr/local/libexec/quorum-kubeadm/proxy-state"} < paths
    for path in paths | {"/etc/systemd/system/kubelet.service.d/20-quorum-kubeadm.conf"}:
        (tmp_path / path.lstrip("/")).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path.lstrip("/")).touch()
    for found in node_remains.files(tmp_path):
        shutil.rmtree(found) if found.is_dir() else found.unlink()
    assert [str(path) for path in tmp_path.rglob("*") if path.is_file()] == []
