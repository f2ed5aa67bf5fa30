# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Input beyond the limits is refused with its name, under a cap on memory and CPU time. Below them, the work grows in proportion."""

from __future__ import annotations

import base64
import gzip
import os
import subprocess
import sys
import tarfile
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from types import FrameType
from typing import Any

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import DIGITS, FILE, INPUT, LINE, MESSAGE, Limits, clipped, excess
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_files import BundleError, read_sums
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output import KubeadmOutputError, join_facts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import chart_source, manifest_source
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import bounded, resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.lists import repeated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.yaml_limits import yaml_excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import own_authorities
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.hooks import hook_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import package_repository

from builders.ansible_programs import COLLECTIONS
from builders.broken_downloads import serving
from builders.cluster_plan import CONTROL_PLANES, at, plan, request as asking

MANY, DEEP = "exceeds the limit of 100,000 values", "exceeds the limit of 50 levels of nesting"


def aliases(levels: int = 9) -> str:
    """A list of 10 ** levels values."""
    text = "&a0 [x, x, x, x, x, x, x, x, x, x]"
    for level in range(1, levels):
        text = f"&a{level} [{text}{f', *a{level - 1}' * 9}]"
    return text


def nested(levels: int) -> str:
    return "{a: " * levels + "1" + "}" * levels


def sparse(path: Path, size: int) -> str:
    path.touch()
    os.truncate(path, size)
    return str(path)


def refusal(**inputs: Any) -> str:
    with pytest.raises(RefusedPlan) as refused:
        plan(inputs=inputs)
    return "\n".join(map(str, refused.value.problems))


# The files, further arguments, and the lines of the refusal.
RUNS: dict[str, tuple[dict[str, str], list[str], list[str]]] = {
    "inputs": (
        {
            "group_vars/all.yml": f"""
mine: {aliases()}
kube_version: 1.37.2
cluster_pod_network_values: {{a: *a8}}
cluster_etcd_topology: *a8
cluster_charts: "{{{{ mine | reverse }}}}"
cluster_audit_policy: "{{{{ lookup('ansible.builtin.file', inventory_dir ~ '/values') | from_yaml }}}}"
cluster_registry_mirrors: &itself [*itself]
cluster_admission_config: {nested(200)}
cluster_kube_proxy_config: "{{a: {aliases()}}}"
""",
            "values": f"a: {aliases()}",
            "host_vars/cp2.yml": f"cluster_kubelet_config: {{a: {aliases()}}}",
        },
        ["quorum.kubeadm.site", "-e", f"{{cluster_files: {aliases()}}}"],
        [
            *(f"cluster_{name}: {MANY}" for name in "pod_network_values etcd_topology charts audit_policy kube_proxy_config files".split()),
            *(f"cluster_{name}: {DEEP}" for name in ("registry_mirrors", "admission_config")),
            f"cluster_kubelet_config of cp2: {MANY}",
        ],
    ),
    "an option": ({"extra": f"drill_faults: {aliases()}"}, ["quorum.kubeadm.drill", "-e", "@extra"], [f"drill_faults: {MANY}"]),
    "what Ansible cannot load": (
        {"group_vars/all.yml": f"cluster_name: lab\ncluster_sysctls: {nested(2000)}", "host_vars/cp1.yml": "cluster_name: lab\ncluster_files: "},
        ["quorum.kubeadm.site"],
        [f"cluster_sysctls in ./group_vars/all.yml: {DEEP}", "cluster_files in ./host_vars/cp1.yml: exceeds the limit of 128 MiB"],
    ),
}
CAPPED = """
import os, resource, sys
resource.setrlimit(resource.RLIMIT_AS, (1 << 30, 1 << 30))
resource.setrlimit(resource.RLIMIT_CPU, (60, 60))
os.execv(sys.executable, [sys.executable, *sys.argv[1:]])
"""


@pytest.mark.slow
@pytest.mark.parametrize("name", RUNS)
def test_ansible_playbook_refuses_before_it_expands(name: str, tmp_path: Path) -> None:
    files, arguments, lines = RUNS[name]
    # Nothing is sent to these hosts.
    hosts = "control_planes: {hosts: {cp1: , cp2: }, vars: {ansible_ssh_executable: 'false'}}"
    for path, text in {"hosts.yml": hosts, **files}.items():
        (tmp_path / path).parent.mkdir(exist_ok=True)
        (tmp_path / path).write_text(text, encoding="utf-8")
    if "host_vars/cp1.yml" in files:
        os.truncate(tmp_path / "host_vars/cp1.yml", 200_000_000)
    environment = {"ANSIBLE_CONFIG": str(COLLECTIONS.parent / "ansible.cfg"), "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS), "HOME": str(tmp_path)}
    command = [sys.executable, "-c", CAPPED, str(Path(sys.executable).with_name("ansible-playbook")), "-i", "hosts.yml", *arguments]
    # Each thread's arena would count as 64 MiB.
    environment = {**os.environ, **environment, "MALLOC_ARENA_MAX": "1"}
    ended = subprocess.run(command, input="", capture_output=True, text=True, env=environment, cwd=tmp_path, timeout=900, check=False)
    output = (ended.stdout + ended.stderr).replace(str(tmp_path), ".")
    assert ended.returncode and [line for line in lines if f"- {line}" not in output] == [], output


@pytest.mark.parametrize(
    ("text", "exact"),
    [("[a, bc]", Limits(3, 3, 1)), ("{a: {b: [c]}, d: e}", Limits(5, 5, 3)), ("[&a {b: [cd]}, [*a], &e fg, *e]", Limits(10, 10, 4))],
)
def test_a_text_and_its_value_count_alike(text: str, exact: Limits) -> None:
    value = yaml.safe_load(text)
    assert excess(value, exact) == "" and yaml_excess(text, exact) is None
    for field, limit in exact._asdict().items():
        lower = exact._replace(**{field: limit - 1})
        found = yaml_excess(text, lower)
        assert found and found.wrong == excess(value, lower)


@pytest.mark.parametrize(
    ("name", "value", "wrong"),
    [
        ("files", lambda: [{"path": "/etc/kubernetes/a", "content": "x" * (INPUT.size + 1)}], "16 MiB"),
        ("pod_network_values", lambda: {"a": ["x" * 2**20] * 17}, "16 MiB"),
        ("pod_network_values", lambda: nested(2000), "50 levels"),
        ("kubelet_config", lambda: f"{{maxPods: 0x{'f' * 5000}}}", "100 digits"),
        ("extra_sans", lambda: "a," * INPUT.values, "100,000 values"),
        ("failover_budget", lambda: 10**400, "100 digits"),
        ("name", lambda: "a" * (LINE + 1), "8,192 characters"),
        ("sysctls", lambda: {"a" * (LINE + 1): 1}, "8,192 characters"),
    ],
)
def test_an_input_beyond_a_limit(name: str, value: Callable[[], Any], wrong: str) -> None:
    (problem,) = read_inputs({"cp1": {f"cluster_{name}": value()}}).problems
    assert str(problem).startswith(f"cluster_{name}: exceeds the limit of {wrong}")


def test_an_input_at_the_limits_is_planned() -> None:
    deepest = yaml.safe_load(nested(INPUT.depth))
    assert not read_inputs({"cp1": {"cluster_pod_network_values": deepest, "cluster_name": "a" * LINE}}).problems
    assert plan(inputs={"cluster_files": [{"path": "/etc/kubernetes/a", "content": "x" * (INPUT.size - 100)}]})["nodes"]


def test_a_template_may_take_a_part_of_a_large_variable_and_is_evaluated_once() -> None:
    calls = iter("bc")
    part = [trust_as_template("{{ [large.mine, effect()] }}")]
    variables = {"large": {"mine": "a", "others": yaml.safe_load(aliases())}, "effect": lambda: next(calls), "part": part}
    assert resolved(variables, ["part"], bounded(Templar(loader=DataLoader(), variables=variables))) == {"part": [["a", "b"]]}
    assert list(calls) == ["c"]


@pytest.fixture(name="endless", params=["pipe", "device", "large"])
def endless_file(request: pytest.FixtureRequest, tmp_path: Path) -> tuple[Callable[[str], str], str]:
    """What makes such a file with a name, and what is said of it."""

    def make(name: str) -> str:
        path = tmp_path / name
        {"pipe": os.mkfifo, "device": lambda link: link.symlink_to("/dev/zero"), "large": lambda file: sparse(file, FILE.size + 1)}[request.param](path)
        return str(path)

    return make, "it exceeds the limit of" if request.param == "large" else "it is not a regular file"


def test_a_file_that_an_input_names(endless: tuple[Callable[[str], str], str]) -> None:
    make, wrong = endless
    path = make("file")
    unreadable = f"{path} cannot be read on the controller: {wrong}"
    assert f"cluster_files: {unreadable}" in refusal(cluster_files=[{"path": "/etc/kubernetes/a", "source": path}])
    assert f"cluster_pod_network_manifests: {unreadable}" in refusal(cluster_pod_network="manifests", cluster_pod_network_manifests=[path])
    assert f"a in cluster_charts: {unreadable}" in refusal(cluster_charts=[{"name": "a", "namespace": "a", "chart": path}])
    read = own_authorities.with_files({"": {own_authorities.INPUT: {"key": path}}}, bytes)[""][own_authorities.INPUT]
    assert read["key"].fault[0].startswith(unreadable)
    for name, reader in (("SHA256SUMS", read_sums), ("contents.json", bundle_layout.read)):
        with pytest.raises(BundleError, match=f"{name}.*{wrong}"):
            reader(os.path.dirname(make(name)))


def test_files_count_together(tmp_path: Path) -> None:
    sources = [sparse(tmp_path / f"etcd{number}.yaml", INPUT.size // 2 + 1) for number in range(2)]
    files = [{"path": f"/etc/kubernetes/{number}", "source": source} for number, source in enumerate(sources)]
    assert "cluster_files: with its sources, exceeds the limit of 16 MiB" in refusal(cluster_files=files)
    assert f"cluster_kubeadm_patches: {tmp_path} exceeds the limit of 16 MiB" in refusal(cluster_kubeadm_patches=str(tmp_path))


@pytest.mark.parametrize("value", [aliases(), nested(2000), "&a [*a]"], ids=["aliases", "nested", "itself"])
def test_yaml_in_a_file_that_an_input_names(value: str, tmp_path: Path) -> None:
    text = f"apiVersion: v1\nkind: EncryptionConfiguration\nmetadata: {{name: a}}\nname: a\nversion: {value}\n"
    for path in (tmp_path / "patches/etcd.yaml", tmp_path / "chart/Chart.yaml"):
        path.parent.mkdir()
        path.write_text(text, encoding="utf-8")
    said = refusal(
        cluster_kubeadm_patches=str(tmp_path / "patches"),
        cluster_charts=[{"name": "a", "namespace": "a", "chart": str(tmp_path / "chart")}],
        cluster_pod_network="manifests",
        cluster_pod_network_manifests=[str(tmp_path / "patches")],
        cluster_files=[{"path": "/etc/kubernetes/a", "content": text}],
    )
    named = {line.partition(":")[0] for line in said.splitlines() if "exceeds the limit of" in line}
    assert named == {"cluster_kubeadm_patches", "a in cluster_charts", "cluster_pod_network_manifests", "cluster_files"}
    assert "exceeds the limit of" in next(hook_faults("hook.yml", lambda _path: f"- block: {value}"))[0]


def test_a_chart_is_not_unpacked_beyond_the_limit(tmp_path: Path) -> None:
    header = tarfile.TarInfo("chart/large")
    header.size = 4 << 30
    (tmp_path / "chart.tgz").write_bytes(gzip.compress(header.tobuf()))
    with pytest.raises(RefusedValue, match="exceeds the limit of 128 MiB when it is unpacked"):
        chart_source.files_of(tmp_path / "chart.tgz")


def test_a_download_ends_at_the_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    packed = gzip.compress(bytes(1 << 20)) * 129

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            head = b"404 Not Found" if self.path == "/Packages" else b"200 OK" + b"\r\nContent-Encoding: gzip" * (self.path == "/manifest")
            self.wfile.write(b"HTTP/1.0 " + head + b"\r\n\r\n" + packed * (self.path != "/Packages"))

    with serving(Handler, monkeypatch) as url:
        with pytest.raises(manifest_source.Unreadable, match="it exceeds the limit of 128 MiB"):
            manifest_source.download(f"{url}/manifest", 60)
        assert package_repository.versions(url, "deb", "kubeadm") is None


def test_messages_stay_short() -> None:
    with pytest.raises(KubeadmOutputError) as refused:
        join_facts("eyJ" * 700_000)
    assert len(str(refused.value)) < MESSAGE
    assert len(refusal(cluster_audit_policy="word " * 400_000)) < 3 * MESSAGE
    assert len(refusal(cluster_extra_sans=[f"N_{number}" for number in range(1000)]).splitlines()) == 51
    assert clipped(f"has https://user:{'secret' * 1000}@host, which is wrong") == "has … which is wrong"


def test_a_wrong_name_with_many_dots_is_refused() -> None:
    """A pattern that backtracks would need years."""
    assert "not the name of a kernel parameter" in refusal(cluster_sysctls={"a." * 100 + "!": 1})


def test_repeated_items_may_be_collections() -> None:
    assert repeated(["a", ["a"], "['a']", "b", ["a"], "a", "a"]) == ["a", ["a"]]


class Counted(str):
    """Makes each comparison a line of Python, so that a search in a list counts as work."""

    __hash__ = str.__hash__

    def __eq__(self, other: object) -> bool:
        return str.__eq__(self, other)


def work(asked: Any) -> int:
    """The lines of Python that a plan runs."""
    lines = 0

    def trace(_frame: FrameType, _event: str, _argument: Any) -> Any:
        nonlocal lines
        lines += 1
        return trace

    earlier = sys.gettrace()
    sys.settrace(trace)
    try:
        make_plan(asked)
    finally:
        sys.settrace(earlier)
    return lines


def with_ports(count: int, procedure: str) -> Any:
    """A cluster whose proxies forward that many ports already."""
    there, inputs = at("1.37.2"), {"cluster_forwarded_ports": [{"port": 20000 + number, "target_port": 30000 + number} for number in range(count)]}
    wanted = make_plan(asking(inputs=inputs, found=there["found"], cluster=there["cluster"]))["forwarding"]
    ports = [{**port, "backends": {one["name"]: one["address"] for one in port["backends"]}} for port in wanted["ports"]]
    for found in (there["found"][host] for host in CONTROL_PLANES):
        found["forwarder"] = {**wanted, "ports": ports, "own_addresses": [], "running": None}
        found["listening"] += [{"port": port["port"], "address": wanted["addresses"][0], "process": "haproxy"} for port in ports]
    return asking(inputs=inputs, found=there["found"], cluster=there["cluster"], procedure=procedure)


LISTS: dict[str, Callable[[int], Any]] = {
    "forwarded_ports": lambda number: {"port": 20000 + number, "target_port": 30000 + number},
    "files": lambda number: {"path": Counted(f"/etc/kubernetes/own/{number:03}"), "content": "a"},
    "registry_mirrors": lambda number: {"registry": Counted(f"r{number:03}.example.org"), "endpoints": [{"url": "https://mirror.example.org"}]},
    "encryption_keys": lambda number: {"name": Counted(f"k{number:03}"), "secret": Counted(base64.b64encode(b"%032d" % number).decode())},
}
GROWING: dict[str, Callable[[int], Any]] = {
    **{name: lambda count, name=name: asking(inputs={f"cluster_{name}": list(map(LISTS[name], range(count)))}) for name in LISTS},
    **{f"{procedure} with ports": lambda count, procedure=procedure: with_ports(count, procedure) for procedure in ("site", "reboot")},
}


@pytest.mark.parametrize("name", GROWING)
def test_further_items_cost_the_same(name: str) -> None:
    # The first plan also fills caches.
    _first, few, more, many = (work(GROWING[name](count)) for count in (2, 10, 60, 110))
    assert many - more < 1.02 * (more - few)


def test_the_manual_states_the_limits() -> None:
    page = (COLLECTIONS.parent / "docs/install/requirements.md").read_text(encoding="utf-8")
    stated = [f"| {limits.size >> 20} MiB | {limits.values:,} | {limits.depth} |" for limits in (INPUT, FILE)]
    assert [text for text in (*stated, f"{LINE:,} characters", f"{DIGITS} digits") if text not in page] == []
