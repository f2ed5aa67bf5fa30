# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Exemptions, and the renewal of repository keys."""

from __future__ import annotations

import configparser
import io
import os
import shutil
import subprocess
import time
from urllib.error import HTTPError

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import daemons, repository_keys
from ansible_collections.quorum.kubeadm.plugins.modules import apt_source, _package_manager as package_manager

from builders.signing_keys import keyring

URL = "https://pkgs.k8s.io/core:/stable:/v1.37"
SPEC = "Name: kubeadm\nVersion: 1\nRelease: 1\nSummary: nothing\nLicense: none\nBuildArch: noarch\n%description\nnothing\n%files\n"


@pytest.fixture(name="gpg", scope="module")
def a_keyring():
    with keyring() as gpg:
        yield gpg


@pytest.fixture(name="keys", scope="module")
def one_key_extended_twice(gpg):
    key = gpg.make("5d", 10, "rsa2048")
    found = {"expired": gpg.export(key)}
    for name, lifetime, days_ago in (("due", "20d", 9), ("good", "1y", 8)):
        gpg("--quick-set-expire", key, lifetime, days_ago=days_ago)
        found[name] = gpg.export(key)
    return found


@pytest.fixture(name="root")
def a_host(monkeypatch, tmp_path, everything_is_roots):
    monkeypatch.setattr(package_manager, "ROOT", tmp_path)
    return tmp_path


def offer(monkeypatch, text):
    asked = []

    def fetch(url, **_options):
        asked.append(url)
        if not text:
            raise ConnectionRefusedError("Connection refused")
        return io.BytesIO(text.encode())

    monkeypatch.setattr(package_manager, "open_url", fetch)
    return asked


def with_apt(root, text):
    source, key = root / "etc/apt/sources.list.d/kubernetes.sources", root / "etc/apt/keyrings/kubernetes.asc"
    for path, content in ((source, f"Types: deb\nURIs: {URL}/deb/\nSuites: /\nSigned-By: /etc/apt/keyrings/kubernetes.asc\n"), (key, text)):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content)
    return key


def test_exemptions_add_up(run_module, root):
    (root / "etc/apt/apt.conf.d").mkdir(parents=True)
    assert run_module("_package_manager", check_mode=True, daemons=["kubelet"])["changed"] and not daemons.exempt(root)
    assert run_module("_package_manager", daemons=["kubelet"])["changed"] and run_module("_package_manager", daemons=["haproxy"])["changed"]
    assert daemons.exempt(root) == ["haproxy", "kubelet"] and not run_module("_package_manager", daemons=["kubelet"])["changed"]
    (root / daemons.UNATTENDED_UPGRADES).unlink()
    assert not daemons.exempt(root)


@pytest.mark.parametrize(
    ("owners", "name"), [("", "excludepkgs"), ("[base]\nexclude = kernel*\n[emitters]\n", "excludepkgs"), ("[base]\nexcludepkgs=haproxy\n", "exclude")]
)
def test_dnf_automatic_keeps_the_owners_settings(run_module, root, owners, name):
    file, before = root / "etc/dnf/automatic.conf", f"[email]\nemail_password = hunter2\n{owners}"
    run_module("_package_manager", daemons=["haproxy"])
    assert not file.exists()
    file.parent.mkdir()
    file.write_text(before)
    file.chmod(0o600)
    assert not daemons.exempt(root) and "hunter2" not in str(run_module("_package_manager", daemons=["containerd", "haproxy"]))
    base = configparser.ConfigParser()
    base.read(file)
    assert base["base"][name] == "containerd containerd.io haproxy" and set(before.splitlines()) < set(file.read_text().splitlines())
    assert file.stat().st_mode & 0o777 == 0o600 and not run_module("_package_manager", daemons=["haproxy"])["changed"]


@pytest.mark.parametrize("state", ["expired", "due"])
def test_a_key_is_renewed_once(run_module, root, monkeypatch, keys, state):
    key, asked = with_apt(root, keys[state]), offer(monkeypatch, keys["good"])
    assert [(one["repository"], one["expired"]) for one in repository_keys.expiring(time.time(), run, root)] == [("kubernetes", state == "expired")]
    assert run_module("_package_manager", check_mode=True, key_urls={"kubernetes": "https://mirror.example/key"})["changed"] and key.read_text() == keys[state]
    assert run_module("_package_manager", key_urls={"kubernetes": ""})["renewed"] == ["kubernetes"] and key.read_text() == keys["good"] + keys[state]
    assert not run_module("_package_manager")["changed"] and asked == ["https://mirror.example/key", *[f"{URL}/deb/Release.key"] * 2]


@pytest.mark.parametrize(("offered", "said"), [("due", "no valid key that expires later"), ("expired", "no valid key"), (None, "Connection refused")])
def test_without_a_better_key_there_is_a_warning(run_module, root, monkeypatch, keys, offered, said):
    key = with_apt(root, keys["due"])
    offer(monkeypatch, keys.get(offered))
    done = run_module("_package_manager")
    assert not done["changed"] and said in str(done["warnings"]) and key.read_text() == keys["due"]


@pytest.mark.parametrize(
    ("main", "own", "proxy"),
    [
        ("", "", ""),
        ("proxy=http://proxy:3128\nproxy_username=me\nproxy_password=a@%b\n", "", "http://me:a%40%25b@proxy:3128"),
        ("proxy=http://proxy:3128\n", "proxy = \n", "DIRECT"),
    ],
)
def test_the_proxy_of_dnf(root, main, own, proxy):
    for path, text in (("etc/dnf/dnf.conf", f"[main]\n{main}"), ("etc/yum.repos.d/kubernetes.repo", f"[kubernetes]\n{own}")):
        (root / path).parent.mkdir(parents=True)
        (root / path).write_text(text)
    assert repository_keys.proxy_of_dnf("kubernetes", root) == proxy


@pytest.mark.needs("rpm", "rpmbuild", "rpmsign")
def test_rpm_gets_the_extended_key(run_module, root, monkeypatch, gpg, keys):
    (root / ".rpmmacros").write_text(
        f"%_dbpath {root}/db\n%_topdir {root}\n%_tmppath {root}\n%_gpg_name test@example.com\n%_gpg_path {gpg.home}\n%__gpg {shutil.which('gpg')}\n"
    )
    monkeypatch.setitem(os.environ, "HOME", str(root))
    (root / "kubeadm.spec").write_text(SPEC)
    (root / "old.asc").write_text(keys["due"])
    (root / "etc/yum.repos.d").mkdir(parents=True)
    (root / "etc/yum.repos.d/kubernetes.repo").write_text(f"[kubernetes]\ngpgkey = {URL}/rpm/repodata/repomd.xml.key\n")
    package = "RPMS/noarch/kubeadm-1-1.noarch.rpm"
    for command in ("rpmbuild -bb kubeadm.spec", f"rpmsign --addsign {package}", "rpmkeys --import old.asc", f"rpm --install --justdb {package}"):
        subprocess.run(command.split(), cwd=root, check=True)
    asked = offer(monkeypatch, keys["good"])
    assert run_module("_package_manager")["renewed"] == ["kubernetes"] and not run_module("_package_manager")["changed"]
    assert asked == [f"{URL}/rpm/repodata/repomd.xml.key"] and run(["rpmkeys", "--checksig", str(root / package)]).rc == 0


def offer_by_minor(monkeypatch, module, texts):
    def fetch(url, **_options):
        text = next((text for minor, text in texts.items() if f"/v1.{minor}/" in url), None)
        if not text:
            raise HTTPError(url, 404, "Not Found", {}, None)
        return io.BytesIO(text.encode())

    monkeypatch.setattr(module, "open_url", fetch)


@pytest.fixture(name="with_other", scope="module")
def and_another_key(keys):
    with keyring() as gpg:
        return {**keys, "other": gpg.export(gpg.make("100d"))}


def test_the_key_of_an_unmaintained_minor_is_renewed_from_a_later_one(run_module, root, monkeypatch, with_other):
    key = with_apt(root, with_other["expired"])
    offer_by_minor(monkeypatch, package_manager, {37: with_other["expired"], 38: with_other["other"], 40: with_other["due"], 41: with_other["good"]})
    assert run_module("_package_manager")["renewed"] == ["kubernetes"] and key.read_text() == with_other["good"] + with_other["expired"]


@pytest.mark.parametrize(
    ("installed", "offered", "right"),
    [
        (None, {37: "expired", 39: "good"}, "good expired"),
        ("good", {37: "expired"}, "good expired"),
        ("good", {37: "other"}, "other"),
        (None, {37: "expired", 38: "other"}, "expired"),
    ],
)
def test_apt_gets_the_copy_of_a_key_that_lasts_longest(run_module, root, monkeypatch, with_other, installed, offered, right):
    key = with_apt(root, with_other.get(installed, ""))
    monkeypatch.setattr(apt_source, "ROOT", root)
    monkeypatch.setattr(apt_source, "need", lambda _packages: (False, True))
    offer_by_minor(monkeypatch, apt_source, {minor: with_other[name] for minor, name in offered.items()})
    done = run_module("apt_source", name="kubernetes", uri=f"{URL}/deb/", suite="/", key_url=f"{URL}/deb/Release.key", packages=["kubeadm"])
    assert key.read_text() == "".join(with_other[name] for name in right.split())
    assert right != "expired" or "EXPKEYSIG. Write the URL of a valid one into cluster_repository_key_url" in str(done["warnings"])


@pytest.mark.needs("rpmkeys")
@pytest.mark.parametrize("failed_before", [False, True])
def test_rpm_gets_a_valid_key_before_the_first_package(run_module, root, monkeypatch, keys, failed_before):
    (root / ".rpmmacros").write_text(f"%_dbpath {root}/db\n")
    monkeypatch.setitem(os.environ, "HOME", str(root))
    (root / "etc/yum.repos.d").mkdir(parents=True)
    (root / "etc/yum.repos.d/kubernetes.repo").write_text(f"[kubernetes]\ngpgkey = {URL}/rpm/repodata/repomd.xml.key\n")
    offer_by_minor(monkeypatch, package_manager, {37: keys["good"]})
    assert not run_module("_package_manager", installs_from="kubernetes")["changed"]
    if failed_before:
        (root / "old.asc").write_text(keys["due"])
        subprocess.run(["rpmkeys", "--import", root / "old.asc"], check=True)
    offer_by_minor(monkeypatch, package_manager, {37: keys["expired"], 38: keys["good"]})
    changes = [run_module("_package_manager", check_mode=check, installs_from="kubernetes")["changed"] for check in (True, False, False)]
    (expires,) = repository_keys.copies_in_rpm(keys["good"], run).values()
    assert changes == [True, True, False] and expires > time.time() + 300 * 86400


@pytest.fixture(name="ended", scope="module")
def a_repository_that_was_signed_before_the_extension(tmp_path_factory):
    directory = tmp_path_factory.mktemp("ended")
    (directory / "Release").write_text("Origin: test\n")
    with keyring() as gpg:
        key = gpg.make("90d", 100, "rsa2048")
        old = gpg.export(key)
        gpg("--detach-sign", str(directory / "Release"), days_ago=50)
        gpg("--quick-set-expire", key, "1y", days_ago=20)
        return directory, old, gpg.export(key)


@pytest.mark.needs("sqv", "gpgv")
@pytest.mark.parametrize("how", ["new host", "key of a later minor", "renewal", "only the extension is installed"])
def test_both_verifiers_of_apt_accept_a_repository_that_is_not_signed_again(run_module, root, monkeypatch, ended, how):
    directory, old, extension = ended
    key = with_apt(root, {"renewal": old, "only the extension is installed": extension}.get(how, ""))
    monkeypatch.setattr(apt_source, "ROOT", root)
    monkeypatch.setattr(apt_source, "need", lambda _packages: (False, True))
    offer_by_minor(monkeypatch, apt_source, {37: old, 38: extension})
    offer_by_minor(monkeypatch, package_manager, {37: extension})
    key_url = f"{URL.replace('1.37', '1.38') if how == 'key of a later minor' else URL}/deb/Release.key"
    source = {"name": "kubernetes", "uri": f"{URL}/deb/", "suite": "/", "key_url": key_url, "packages": ["kubeadm"]}
    changes = [(run_module("_package_manager") if how == "renewal" else run_module("apt_source", **source))["changed"] for _run in range(2)]
    assert changes == [True, False]
    signed = [str(directory / "Release.sig"), str(directory / "Release")]
    assert run(["sqv", "--keyring", str(key), *signed]).rc == 0
    subprocess.run(["gpg", "--homedir", root, "--dearmor", key], check=True)
    assert "GOODSIG" in run(["gpgv", "--status-fd=1", "--keyring", f"{key}.gpg", *signed]).stdout


def test_the_repositorys_own_copy_adds_no_other_key(run_module, root, monkeypatch, with_other):
    key = with_apt(root, with_other["expired"])
    offer_by_minor(monkeypatch, package_manager, {37: with_other["other"], 38: with_other["good"]})
    run_module("_package_manager", key_urls={"kubernetes": f"{URL.replace('1.37', '1.38')}/deb/Release.key"})
    assert key.read_text() == with_other["good"] + with_other["expired"]


def logins_sent(monkeypatch, text):
    sent = []

    def fetch(url, url_username=None, url_password=None, **_options):
        sent.append((url, url_username, url_password))
        return io.BytesIO(text.encode())

    monkeypatch.setattr(package_manager, "open_url", fetch)
    return sent


def test_a_key_is_renewed_with_the_repositorys_login(run_module, root, monkeypatch, keys):
    with_apt(root, keys["due"])
    (root / "etc/apt/auth.conf.d").mkdir()
    (root / "etc/apt/auth.conf.d/quorum-kubeadm-kubernetes.conf").write_text(f"machine {URL}/deb/ login ci password a/@#\n")
    sent = logins_sent(monkeypatch, keys["good"])
    assert run_module("_package_manager")["renewed"] == ["kubernetes"] and sent == [(f"{URL}/deb/Release.key", "ci", "a/@#")]


@pytest.mark.needs("rpmkeys")
@pytest.mark.parametrize(
    ("gpgkey", "given", "login"),
    [(f"{URL}/key", "", ("ci", "a/b")), ("https://keys.test/key", "", (None, None)), ("https://keys.test/key", "https://k:l@keys.test/key", ("k", "l"))],
)
def test_dnf_need_not_send_the_repositorys_login_for_the_key(run_module, root, monkeypatch, keys, gpgkey, given, login):
    (root / ".rpmmacros").write_text(f"%_dbpath {root}/db\n")
    monkeypatch.setitem(os.environ, "HOME", str(root))
    (root / "etc/yum.repos.d").mkdir(parents=True)
    (root / "etc/yum.repos.d/kubernetes.repo").write_text(f"[kubernetes]\nbaseurl = {URL}/rpm/\ngpgkey = {gpgkey}\nusername = ci\npassword = a/b\n")
    sent = logins_sent(monkeypatch, keys["good"])
    assert [run_module("_package_manager", installs_from="kubernetes", key_urls={"kubernetes": given})["changed"] for _run in range(2)] == [True, False]
    assert set(sent) == {(gpgkey, *login)} and repository_keys.copies_in_rpm(keys["good"], run)
