# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real apt and dpkg on a root directory of their own, with a signed repository."""

from __future__ import annotations

import hashlib
import shutil
import subprocess
import sys
from contextlib import contextmanager
from email.utils import formatdate
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import daemons, package_locks
from ansible_collections.quorum.kubeadm.plugins.modules import _apt_packages as apt_packages, _package_manager as package_manager

from builders.signing_keys import keyring

pytestmark = pytest.mark.needs("apt-get")
HOLD = "import fcntl, sys; lock = open(sys.argv[1], 'a'); fcntl.lockf(lock, fcntl.LOCK_EX); print(flush=True); sys.stdin.read()"
PACKAGES = [("kubeadm", "1.37.2-1.1"), ("kubeadm", "1.37.29-1.1"), ("containerd", "2.3.7~ds1-1"), ("containerd", "2.3.70-1")]


@pytest.fixture(name="published", scope="module")
def a_repository(tmp_path_factory):
    """Its key was extended; expired.asc is the earlier one."""
    directory, entries = tmp_path_factory.mktemp("repository"), []
    for name, version in PACKAGES:
        control, file = tmp_path_factory.mktemp("package") / "DEBIAN/control", directory / f"{name}_{version}.deb"
        control.parent.mkdir(mode=0o755)
        control.write_text(f"Package: {name}\nVersion: {version}\nArchitecture: all\nMaintainer: nobody\nDescription: nothing\n")
        subprocess.run(["dpkg-deb", "--nocheck", "-Znone", "--build", control.parents[1], file], check=True, capture_output=True)
        entries.append(f"{control.read_text()}Filename: {file.name}\nSize: {file.stat().st_size}\nSHA256: {hashlib.sha256(file.read_bytes()).hexdigest()}\n")
    index = "\n".join(entries).encode()
    (directory / "Packages").write_bytes(index)
    (directory / "Release").write_text(f"Date: {formatdate(usegmt=True)}\nSHA256:\n {hashlib.sha256(index).hexdigest()} {len(index)} Packages\n")
    with keyring() as gpg:
        key = gpg.make("5d", 10)
        (directory / "expired.asc").write_text(gpg.export(key))
        gpg("--quick-set-expire", key, "1y", days_ago=7)
        (directory / "Release.key").write_text(gpg.export(key))
        gpg("--clearsign", "--output", str(directory / "InRelease"), str(directory / "Release"), days_ago=6)
    return directory


@pytest.fixture(name="root")
def a_host(tmp_path, published, monkeypatch):
    shutil.copytree(published, tmp_path / "repository")
    for path in ("etc/apt/apt.conf.d", "etc/apt/preferences.d", "etc/apt/keyrings", "etc/apt/sources.list.d", "var/log/apt", "var/lib/dpkg/updates"):
        (tmp_path / path).mkdir(parents=True)
    for path in ("var/lib/apt/lists/partial", "var/cache/apt/archives/partial"):
        (tmp_path / path).mkdir(parents=True)
    (tmp_path / "var/lib/dpkg/status").touch()
    shutil.copy(published / "Release.key", tmp_path / "etc/apt/keyrings/kubernetes.asc")
    (tmp_path / "etc/apt/sources.list").write_text(f"deb [signed-by={tmp_path}/etc/apt/keyrings/kubernetes.asc] copy:{tmp_path}/repository /\n")
    options = " ".join(f'"{option}";' for option in (f"--root={tmp_path}", f"--log={tmp_path}/log", "--force-not-root", "--force-bad-path"))
    (tmp_path / "apt.conf").write_text(f'Dir "{tmp_path}"; APT::Sandbox::User "root"; DPkg::Options {{ {options} }};\n')
    monkeypatch.setenv("APT_CONFIG", str(tmp_path / "apt.conf"))
    monkeypatch.setenv("DPKG_ADMINDIR", str(tmp_path / "var/lib/dpkg"))
    monkeypatch.setattr(apt_packages, "ROOT", tmp_path)
    monkeypatch.setattr(package_manager, "ROOT", tmp_path)
    return tmp_path


def installed():
    return subprocess.check_output(["dpkg-query", "--show", "--showformat=${Package} ${Version} ${db:Status-Want}\n"], text=True).splitlines()


@contextmanager
def locked(path):
    with subprocess.Popen([sys.executable, "-c", HOLD, str(path)], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        assert holder.stdout.readline()
        yield holder


@pytest.mark.usefixtures("root")
def test_install_hold_update_and_remove(run_module):
    wanted = {"packages": ["kubeadm=1.37.2-*"], "hold": True}
    assert run_module("_apt_packages", check_mode=True, **wanted)["changed"] and not installed()
    assert run_module("_apt_packages", **wanted)["held"] == ["kubeadm"] and not run_module("_apt_packages", **wanted)["changed"]
    assert run_module("_apt_packages", packages=["containerd=2.3.7[-~+]*"])["changed"] and not run_module("_apt_packages", packages=["containerd"])["changed"]
    assert installed() == ["containerd 2.3.7~ds1-1 install", "kubeadm 1.37.2-1.1 hold"]
    assert run_module("_apt_packages", state="updated")["packages"] == ["containerd"] and not run_module("_apt_packages", state="updated")["changed"]
    for version in ("1.37.29", "1.37.2"):
        assert run_module("_apt_packages", packages=[f"kubeadm={version}-*"], hold=True)["changed"]
        assert installed() == ["containerd 2.3.70-1 install", f"kubeadm {version}-1.1 hold"]
    gone = {"packages": ["kubeadm", "unknown"], "state": "absent"}
    assert run_module("_apt_packages", **gone)["packages"] == ["kubeadm"] and not run_module("_apt_packages", **gone)["changed"]
    assert run_module("_apt_packages", state="absent")["failed"] and installed() == ["containerd 2.3.70-1 install"]
    assert "Version '9-*' for 'kubeadm' was not found" in run_module("_apt_packages", packages=["kubeadm=9-*"])["msg"]


@pytest.mark.usefixtures("root")
def test_the_latest_version(run_module):
    run_module("_apt_packages", packages=["containerd=2.3.7~*"])
    latest = {"packages": ["containerd"], "state": "latest"}
    assert run_module("_apt_packages", **latest)["changed"] and not run_module("_apt_packages", **latest)["changed"]
    assert installed() == ["containerd 2.3.70-1 install"]


def test_only_a_package_that_no_repository_has_is_optional(run_module, root):
    wanted = {"state": "latest", "optional": True}
    done = run_module("_apt_packages", packages=["cri-tools", "containerd"], **wanted)
    assert done["packages"] == ["containerd"] and "no repository has it: cri-tools" in str(done["warnings"])
    for check_mode in (False, True):
        assert not run_module("_apt_packages", check_mode=check_mode, packages=["cri-tools"], **wanted)["changed"]
    (root / "repository/kubeadm_1.37.29-1.1.deb").unlink()
    assert run_module("_apt_packages", packages=["kubeadm"], **wanted)["failed"]


@pytest.mark.parametrize(("preferred", "version"), [("2.3.7", "2.3.7~ds1-1"), ("2.3.6", "2.3.70-1")])
def test_the_newest_version_stands_in_for_one_that_is_not_offered(run_module, root, preferred, version):
    wanted = {"packages": [f"containerd={preferred}[-~+]*"], "or_newest": True}
    done = run_module("_apt_packages", **wanted)
    assert installed() == [f"containerd {version} install"] and bool(done.get("warnings")) == (preferred == "2.3.6")
    assert not run_module("_apt_packages", **wanted)["changed"]


def test_the_update_of_a_held_daemon_is_seen_without_the_repository(run_module, root):
    def pending():
        return daemons.pending_updates(["containerd", "haproxy", "kubelet"], run, Path("/"))

    run_module("_apt_packages", packages=["kubeadm=1.37.2-*"])
    assert pending() == {}
    run_module("_apt_packages", packages=["containerd=2.3.7~*"], hold=True)
    run_module("_apt_packages", packages=["containerd"], state="latest", download_only=True)
    shutil.rmtree(root / "repository")
    assert pending() == {"containerd": "2.3.70-1"}
    assert run_module("_apt_packages", packages=["containerd"], state="latest")["changed"] and pending() == {}


def test_what_was_downloaded_is_installed_while_the_repository_is_down(run_module, root):
    run_module("_apt_packages", packages=["containerd=2.3.7~*"])
    assert not run_module("_apt_packages", state="updated", download_only=True)["changed"]
    assert not run_module("_apt_packages", packages=["kubeadm=1.37.2-*"], download_only=True)["changed"] and installed() == ["containerd 2.3.7~ds1-1 install"]
    shutil.rmtree(root / "repository")
    assert run_module("_apt_packages", state="updated", fetch_lists=False)["changed"]
    assert not run_module("_apt_packages", packages=["kubeadm=1.37.2-*"]).get("warnings")
    assert installed() == ["containerd 2.3.70-1 install", "kubeadm 1.37.2-1.1 install"]


def test_a_broken_source_of_the_owner_stops_an_update_but_no_installation(run_module, root):
    (root / "etc/apt/sources.list.d/other.list").write_text(f"deb copy:{root}/nowhere /\n")
    done = run_module("_apt_packages", packages=["kubeadm"])
    assert done["changed"] and "nowhere" in str(done["warnings"])
    assert "`apt-get update` failed" in run_module("_apt_packages", state="updated", download_only=True)["msg"]


def test_an_expired_key_fails_the_download_though_there_are_lists(run_module, root):
    assert not run_module("_apt_packages", state="updated", download_only=True).get("failed")
    shutil.copy(root / "repository/expired.asc", root / "etc/apt/keyrings/kubernetes.asc")
    assert "renew its key" in run_module("_apt_packages", state="updated", download_only=True)["msg"]


@pytest.mark.parametrize("lock", package_locks.LOCKED_FILES[:4])
def test_a_lock_is_waited_for_and_its_holder_named(run_module, root, monkeypatch, lock):
    with locked(root / lock) as holder:
        assert f"after 0 seconds: /{lock} is held by process {holder.pid} (" in run_module("_apt_packages", packages=["kubeadm"], patience=0)["msg"]
        monkeypatch.setattr(package_locks, "PAUSE", 0)
        monkeypatch.setattr("time.sleep", lambda _seconds: holder.stdin.close())
        assert run_module("_apt_packages", packages=["kubeadm"])["changed"]
    with locked(root / lock):
        assert not run_module("_apt_packages", packages=["kubeadm"], patience=0)["changed"]


@pytest.mark.parametrize(
    ("lock", "arguments"), [("var/lib/dpkg/lock-frontend", {"packages": ["kubeadm"], "hold": True}), ("var/lib/apt/lists/lock", {"state": "updated"})]
)
def test_a_lock_that_is_taken_at_the_last_moment(run_module, root, monkeypatch, lock, arguments):
    run_module("_apt_packages", packages=["kubeadm"])
    monkeypatch.setattr(package_locks, "holders", lambda _root: [])
    with locked(root / lock) as holder:
        said = run_module("_apt_packages", patience=0, **arguments)["msg"]
    assert "still running after 0 seconds" in said and str(holder.pid) in said


def test_the_lock_of_dnf_counts_while_its_process_lives(run_module, root):
    (root / "var/cache/dnf").mkdir()
    with locked(root / "unrelated") as holder:
        (root / "var/cache/dnf/metadata_lock.pid").write_text(str(holder.pid))
        assert f"metadata_lock.pid is held by process {holder.pid}" in run_module("_package_manager", wait=True, patience=0)["msg"]
    assert not run_module("_package_manager", wait=True, patience=0).get("failed")
