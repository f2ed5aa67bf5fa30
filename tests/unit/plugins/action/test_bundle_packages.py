# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The distribution's packages on their way from a repository, through a bundle, onto a host: with APT and dpkg themselves, in temporary directories."""

import functools
import hashlib
import os
import re
import shutil
import subprocess
import threading
from dataclasses import replace
from email.utils import formatdate
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleActionFail

from ansible_collections.quorum.kubeadm.plugins.action import _host_packages
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.local_repository import LocalDnf, Unresolvable
from ansible_collections.quorum.kubeadm.plugins.modules import _host_packages as module
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_layout
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.packages import fetching, systems
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_needs import all_packages
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import DEFINITIONS, ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read

from builders.actions import run_action
from builders.cluster_plan import node, plan
from builders.needs import need
from builders.samples import condition
from builders.signing_keys import keyring
from builders.task_files import ROOT

DEBIAN = {"id": "debian", "version_id": "12", "packages": "deb"}
DEPENDS = {"haproxy": "library (>= 1:2)", "iptables": "library (= 1:2)", "keepalived": "", "kmod": "", "library": "", "mount": ""}
CONTROL = "Package: {}\nVersion: {}\nArchitecture: all\nMaintainer: nobody\nDescription: nothing\n"


class Proxy(SimpleHTTPRequestHandler):
    def do_GET(self):
        self.path = "/" + self.path.rpartition("/")[2]
        self.server.requests.append((self.path, self.headers["Authorization"]))
        super().do_GET()


@pytest.fixture(name="made", scope="module")
def a_bundle(tmp_path_factory):
    need("apt-get")
    site, cache, bundle, source = (tmp_path_factory.mktemp(name) for name in ("site", "cache", "bundle", "source"))
    (source / "DEBIAN").mkdir(mode=0o755)
    index = ""
    for name, depends in DEPENDS.items():
        control, file = CONTROL.format(name, "1:2") + (depends and f"Depends: {depends}\n"), site / f"{name}.deb"
        (source / "DEBIAN/control").write_text(control)
        subprocess.run(["dpkg-deb", "--nocheck", "-Znone", "--build", source, file], check=True, capture_output=True)
        index += f"{control}Filename: {file.name}\nSize: {file.stat().st_size}\nSHA256: {hashlib.sha256(file.read_bytes()).hexdigest()}\n\n"
    (site / "Packages").write_text(index)
    (site / "Release").write_text(f"Date: {formatdate(usegmt=True)}\nSHA256:\n {hashlib.sha256(index.encode()).hexdigest()} {len(index)} Packages\n")
    with keyring() as gpg:
        (site / "key").write_text(gpg.export(gpg.make("1y", 2)))
        gpg("--clearsign", "--output", str(site / "InRelease"), str(site / "Release"), days_ago=1)
    with ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Proxy, directory=site)) as server:
        server.requests = []
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        system = {"name": "debian-12", "key": str(site / "key"), "repositories": [{"url": "http://u:p%40ss@mirror.test", "suites": "/"}]}
        inputs = ClusterInputs(bundle_systems=[system], http_proxy=f"http://127.0.0.1:{server.server_port}")
        fetched = fetching.fetch(inputs, "debian-12", "arm64", cache)
        server.shutdown()
    (bundle / "packages/debian-12").mkdir(parents=True)
    (bundle / "bin").mkdir()
    for item, path in fetched:
        shutil.copy(path, bundle / item.path)
    bundle_layout.finish(str(bundle), "1.37.2", "arm64", [item for item, _path in fetched])
    return SimpleNamespace(inputs=inputs, cache=cache, bundle=str(bundle), fetched=fetched, requests=server.requests)


@pytest.fixture(name="install")
def a_host(made, tmp_path, monkeypatch):
    for path in ("etc/apt/apt.conf.d", "etc/apt/preferences.d", "var/log/apt", "var/lib/dpkg/updates", "var/lib/apt", "var/cache/apt/archives", "sent"):
        (tmp_path / path).mkdir(parents=True)
    (tmp_path / "etc/apt/sources.list").write_text("not even a source\n")
    options = " ".join(f'"{option}";' for option in (f"--root={tmp_path}", f"--log={tmp_path}/log", "--force-not-root,bad-path,unsafe-io"))
    (tmp_path / "apt.conf").write_text(f'Dir "{tmp_path}"; APT::Sandbox::User "root"; APT::Default-Release "stable"; DPkg::Options {{ {options} }};\n')
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "apt.conf"))
    monkeypatch.setenv("DPKG_ADMINDIR", str(tmp_path / "var/lib/dpkg"))
    monkeypatch.setattr(module, "ROOT", tmp_path)

    def install(package, library="", check_mode=False, bundle=made.bundle):
        def execute(module_args, **_more):
            return module.install({"_staged": {}, **module_args}, check_mode)

        if library:
            (tmp_path / "var/lib/dpkg/status").write_text(CONTROL.format("library", library) + "Status: install ok installed\n")
        arguments = {"repositories": False, "bundle": bundle, "packages": [package], "system": DEBIAN}
        stubs = {"_execute_module": execute, "_make_tmp_path": lambda: str(tmp_path / "sent"), "_transfer_file": shutil.copy}
        done = run_action(_host_packages, arguments, check_mode=check_mode, **stubs)
        return done, sorted(os.listdir(tmp_path / "sent"))

    return install


def test_dependencies_are_fetched_once_through_the_proxy_with_the_login(made):
    assert [item.name for item, _path in made.fetched] == [*DEPENDS, "Packages"]
    assert made.fetched[0][0][:4] == ("packages/debian-12/haproxy_2_all.deb", "haproxy", "2", "http://mirror.test/haproxy.deb")
    assert ("/haproxy.deb", "Basic dTpwQHNz") in made.requests
    # The server is gone.
    assert fetching.fetch(made.inputs, "debian-12", "arm64", made.cache) == made.fetched
    assert fetching.fetch(replace(made.inputs, firewall="nftables"), "debian-12", "arm64", made.cache, check=True) is None


def test_a_copy_of_the_cache_needs_no_key_and_loses_what_a_refresh_replaces(made, tmp_path, monkeypatch):
    cache = shutil.copytree(made.cache, tmp_path / "cache")
    inputs = replace(made.inputs, bundle_architectures=["arm64"], bundle_systems=[{**made.inputs.bundle_systems[0], "key": "/nowhere"}])
    assert list(fetching.problems(inputs)) and not list(fetching.problems(inputs, cache))
    first, second, *_others = fetching.fetch(inputs, "debian-12", "arm64", cache)
    monkeypatch.setattr(fetching, "_download", lambda selection, *_more: [first if selection.architecture == "amd64" else second])
    for architecture in ("amd64", "arm64"):
        fetching.fetch(inputs, "debian-12", architecture, cache, refresh=True)
    assert set(cache.rglob("*.deb")) == {first[1], second[1]}


@pytest.mark.parametrize(("system", "branch"), [("rocky-9", "9"), ("rocky-10", "10z"), ("centos-10", "10")])
def test_epel_suits_the_system(system, branch):
    inputs = ClusterInputs(bundle_systems=[{"name": system}], snapshot_destination="/mnt")
    assert f"/epel/{branch}/" in systems.select(inputs, system, "amd64").repositories[-1].url


def test_an_older_library_is_updated_and_nothing_else_is_copied(install, tmp_path):
    assert install("haproxy", "1:1") == ({"changed": True, "remaining": [], "advice": ""}, ["haproxy_2_all.deb", "library_2_all.deb"])
    assert not install("haproxy")[0]["changed"] and not (tmp_path / module.BUNDLED).exists()


def test_a_newer_library_is_never_downgraded(install):
    assert install("haproxy", "1:3", check_mode=True) == ({"changed": True, "remaining": [], "advice": ""}, [])
    done, sent = install("iptables")
    assert (done["remaining"], sent) == (["iptables"], []) and "(iptables : Depends: library (= 1:2) but 1:3 is to be installed)" in done["advice"]


def test_a_damaged_package_is_found_in_check_mode(made, install, tmp_path):
    shutil.copytree(made.bundle, tmp_path / "bundle")
    (tmp_path / "bundle/packages/debian-12/kmod_2_all.deb").write_text("")
    with pytest.raises(AnsibleActionFail, match=r"kmod_2_all\.deb does not match"):
        install("kmod", "1:2", check_mode=True, bundle=str(tmp_path / "bundle"))


@pytest.mark.parametrize(("version", "advice"), [("12", "lacks age for debian-12"), ("13", "has no packages for debian-13")])
def test_what_the_bundle_lacks_is_left_to_the_repositories(made, version, advice):
    arguments = {"packages": ["age"], "bundle": made.bundle, "system": {**DEBIAN, "version_id": version}}
    said = run_action(_host_packages, arguments, _execute_module=lambda module_name, **_more: {"failed": True, "msg": module_name})["msg"]
    assert said.startswith("quorum.kubeadm._apt_packages") and advice in said


def test_the_plan_tests_the_bundle_only_on_hosts_that_lack_a_package(made):
    inputs = {"cluster_bundle_path": made.bundle, "cluster_firewall": "nftables"}
    planned = plan(inputs=inputs, found={"w1": node("w1", condition=condition("w1", missing_programs=["nft"]))})
    tests = planned["repository_tests"]
    assert [(tests[host]["packages"], tests[host]["bundle"]) for host in ("w1", "w2")] == [(["nftables"], made.bundle), ([], "")]
    assert planned["proxies"]["cp1"]["bundle_path"] == made.bundle and "cluster_bundle_path" not in str(planned["warnings"])


def test_every_package_that_a_role_names_is_fetched_where_it_is_used():
    tasks = "".join(path.read_text() for path in ROOT.glob("roles/*/tasks/*.yml"))
    named = set(re.findall(r" packages: \[([\w-]+)\]", tasks)) - {"cri-tools"}
    every = ClusterInputs(firewall="nftables", containerd_source="distribution", snapshot_destination="s3://bucket")
    assert set(all_packages(every, "deb")) == named | {"age", "rclone", "iptables", "mount", "kmod"}
    assert all_packages(ClusterInputs(endpoint_type="external"), "rpm") == ["iptables-nft", "util-linux", "kmod"]


def test_systems_are_taken_as_people_write_them():
    value, faults = read(DEFINITIONS["cluster_bundle_systems"], "Debian 12, noble,rocky-9.4")
    inputs = ClusterInputs(bundle_systems=value)
    assert not faults and fetching.systems(inputs) == ["debian-12", "ubuntu-24.04", "rocky-9"]
    assert [one.url for one in systems.select(inputs, "ubuntu-24.04", "arm64").repositories] == ["http://ports.ubuntu.com/ubuntu-ports"]
    assert set(systems.CODENAMES) == {name for name in systems.NAMES if systems.package_format(name) == "deb"}


@pytest.mark.parametrize(
    ("item", "said"),
    [
        ({"name": "debian-11"}, "write one of debian-12"),
        ({"name": "rhel-9"}, "rhel-9 has no repository for amd64"),
        ({}, "needs `apt-get`"),
        ({"key": "/nowhere"}, "/nowhere of debian-12 cannot be read"),
        ({"packages": ["--purge"]}, "invalid value of packages"),
        ({"repositories": [{"url": "https://u:hunter2/@host"}]}, "invalid value of url"),
        ({"repositories": [{"url": "https://host", "password:hunter2": None}]}, "unknown key password;"),
    ],
)
def test_problems_are_named_without_a_secret(item, said, monkeypatch):
    monkeypatch.setattr(fetching, "environment", lambda: {"PATH": "/nowhere"})
    text = "\n".join(map(str, fetching.problems(ClusterInputs(bundle_systems=[{"name": "debian-12", **item}]))))
    assert said in text and "hunter2" not in text


@pytest.mark.parametrize(
    ("printed", "cause", "attempts"),
    [
        ("E: Failed to fetch http://u:hunter2@host/a.deb  404  Not Found", "lacks a file", 1),
        ("E: Failed to fetch http://host/a.deb  429  Too Many Requests", "limits requests", 3),
        ("  - Status code: 401 for http://host/repodata/repomd.xml", "refuses access", 1),
        ("E: Failed to fetch http://host/a.deb  Hash Sum mismatch", "checksum is wrong", 1),
        ("E: You don't have enough free space in /cache/files/.", "disk is full", 1),
    ],
)
def test_a_failure_has_a_cause_and_leaves_no_result(made, printed, cause, attempts, tmp_path, monkeypatch):
    calls = []
    monkeypatch.setattr(fetching, "PAUSES", (0, 0))
    monkeypatch.setattr(fetching, "run", lambda argv, **_more: calls.append(argv) or Result(100, "", printed))
    with pytest.raises(Refused, match=cause) as raised:
        fetching.fetch(made.inputs, "debian-12", "amd64", tmp_path)
    assert len(calls) == attempts and "hunter2" not in str(raised.value)
    assert fetching.fetch(made.inputs, "debian-12", "amd64", tmp_path, check=True) is None


def test_the_transaction_of_dnf_is_read(tmp_path):
    def resolve(name):
        captured = (ROOT / f"tests/unit/fixtures/dnf_{name}.txt").read_text()
        return LocalDnf(lambda _argv: Result(1, captured, "Operation aborted.\n"), tmp_path).resolve(tmp_path, [])

    assert resolve("upgrade") == ["haproxy-2.4-1.el9.x86_64.rpm", "a-library-with-a-very-long-name-that-wraps-the-row-of-the-table++-2-1.el9.x86_64.rpm"]
    with pytest.raises(Unresolvable, match="downgrading iptables-libs"):
        resolve("downgrade")
