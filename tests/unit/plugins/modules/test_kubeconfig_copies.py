# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files in home directories get the administrator's credentials."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_copies import find_copies, remove_logins, replace_copies_of, update_copies

from builders.authority import admin_conf, authority, served

CA, NAME, BEGIN = authority("kubernetes"), "CN=kubernetes-admin,O=kubeadm:cluster-admins", "-----BEGIN CERTIFICATE"
ADMIN, EXPIRED, VIEWER = admin_conf(CA.pem, served(NAME, CA, [])), served(NAME, CA, [], -1), served("viewer", CA, [])
VALID = served(NAME, CA, [])
ACCEPTED = {"valid": VALID, "before 1.29": served("CN=kubernetes-admin,O=system:masters", CA, [])}
PAIRS = {
    **ACCEPTED,
    "expired": EXPIRED,
    "another name": served("CN=ann,O=kubeadm:cluster-admins", CA, []),
    "another group": served("CN=kubernetes-admin,O=viewers", CA, []),
    "another CA": served(NAME, authority("kubernetes"), []),
    "another key": VIEWER[: VIEWER.index(BEGIN)] + EXPIRED[EXPIRED.index(BEGIN) :],
    "no key": EXPIRED[EXPIRED.index(BEGIN) :],
    "damaged": BEGIN,
}


def lay_out(root, pair=VALID):
    copy = root / "home/ann/.kube/config"
    for path, text in ((root / "etc/kubernetes/admin.conf", ADMIN), (copy, admin_conf(CA.pem, pair))):
        path.parent.mkdir(parents=True)
        path.write_text(text)
    return copy


@pytest.mark.parametrize("update", [update_copies, lambda root: replace_copies_of(ADMIN, root)])
@pytest.mark.parametrize("kind", PAIRS)
def test_only_the_administrators_credentials_make_a_copy(tmp_path, kind, update):
    copy = lay_out(tmp_path, PAIRS[kind])
    assert (update(tmp_path), copy.read_text()) == (([copy], ADMIN) if kind in ACCEPTED else ([], admin_conf(CA.pem, PAIRS[kind])))


@pytest.mark.parametrize(("days", "is_updated"), [(-0.5, False), (-1.5, True)])
def test_an_expired_copy_is_renewed_only_with_the_kubeconfig_that_expired_no_later(tmp_path, days, is_updated):
    copy = lay_out(tmp_path, EXPIRED)
    assert find_copies(tmp_path, every=True) == [copy]
    assert update_copies(tmp_path, former=admin_conf(CA.pem, served(NAME, CA, [], days))) == [copy] * is_updated
    assert copy.read_text() == (ADMIN if is_updated else admin_conf(CA.pem, EXPIRED))


def test_roots_copy_is_renewed_however_old(tmp_path):
    copy = lay_out(tmp_path, EXPIRED).parents[1].rename(tmp_path / "root") / ".kube/config"
    assert (update_copies(tmp_path), copy.read_text()) == ([copy], ADMIN)


def test_only_the_administrators_logins_are_removed_and_others_are_named(tmp_path):
    other = authority("kubernetes")
    go = {"home/ann/.kube/prod": ADMIN.replace("api.lab.test", "192.0.2.1"), "root/admin.conf": admin_conf(CA.pem, served("kubernetes-super-admin", CA, []))}
    named = {"home/bob/.kube/config": admin_conf(CA.pem, VIEWER), "home/eve/.kube/config": f"{ADMIN}- user:\n    token: abc\n", "home/nfs/.kube/config": ADMIN}
    others = {"home/ann/.kube/test": admin_conf(other.pem, served(NAME, other, [])), "root/.gitconfig": "[user]"}
    for path, text in (go | named | others).items():
        (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / path).write_text(text)
    found = remove_logins(tmp_path, CA.pem, lambda path: "nfs" not in path.parts, False)
    assert [{str(path.relative_to(tmp_path)) for path in paths} for paths in found] == [set(go), set(named)]
    assert {path for path in go | named | others if (tmp_path / path).exists()} == {*named, *others}


def test_a_link_beside_the_copy_is_not_followed(tmp_path):
    copy, other = lay_out(tmp_path), tmp_path / "other"
    other.write_text("kept")
    copy.with_name(".config.quorum").symlink_to(other)
    assert (update_copies(tmp_path), copy.read_text(), other.read_text()) == ([copy], ADMIN, "kept")


@pytest.mark.parametrize("linked", ["home/ann/.kube", "home/ann/.kube/config"])
def test_a_linked_copy_is_skipped(tmp_path, linked):
    copy = lay_out(tmp_path)
    (tmp_path / linked).symlink_to((tmp_path / linked).rename(tmp_path / "other"))
    assert not update_copies(tmp_path) and copy.read_text() != ADMIN
