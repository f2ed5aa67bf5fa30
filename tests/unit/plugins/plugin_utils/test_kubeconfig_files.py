# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The administrator's kubeconfig replaces no file that is somebody else's: on the controller, and in root's home."""

from __future__ import annotations

import base64
from pathlib import Path
from typing import Any

import pytest
from ansible.errors import AnsibleActionFail

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import install_kubeconfig

from builders.authority import admin_conf, authority, served
from builders.cluster_plan import CLUSTER, living, plan
from builders.fetch_kubeconfig import fetch
from builders.machines import lay_out

CA, FORMER_CA = authority("kubernetes"), authority("kubernetes")


def kubeconfig(signer: Any, server: str = "api.lab.test:16443", user: str = "kubernetes-admin") -> str:
    return admin_conf(signer.pem, served(user, signer, [])).replace("api.lab.test:6443", server)


ADMIN, OLDER, REBUILT = kubeconfig(CA), kubeconfig(CA, "old.lab.test:6443"), kubeconfig(FORMER_CA)
FOREIGN = {
    "another cluster": kubeconfig(FORMER_CA, "prod.example.org:6443"),
    "a token for this cluster": f"{ADMIN.partition('users:')[0]}users:\n- user:\n    token: abc\n",
    "two clusters": ADMIN.replace("users:", "- cluster:\n    server: https://prod.example.org:6443\nusers:"),
}
ANSWER = {"content": base64.b64encode(ADMIN.encode()).decode()}


def refusal(path: Path, is_new: bool, retired: str = "") -> str:
    authorities = {"trusted": {}, "chain": None, "retired": retired, "rotation": None}
    found = {host: {**one, "ca_hash": public_key_pin(CA.pem), "authorities": authorities} for host, one in living().items()}
    try:
        plan(inputs={"cluster_fetch_kubeconfig_to": str(path)}, **({} if is_new else {"found": found, "cluster": CLUSTER}))
    except Refused as error:
        return str(error)
    return ""


@pytest.mark.parametrize("kind", FOREIGN)
def test_somebody_elses_kubeconfig_stays(tmp_path: Path, kind: str) -> None:
    path = lay_out(tmp_path, {"config": FOREIGN[kind], "etc/kubernetes/admin.conf": ADMIN}) / "config"
    assert all("would be replaced; write another path" in refusal(path, is_new) for is_new in (True, False))
    with pytest.raises(AnsibleActionFail, match="would be replaced"):
        fetch(path, answer=ANSWER)
    warnings: list[str] = []
    assert not fetch(path, answer=ANSWER, state="absent")["changed"] and not install_kubeconfig(path, tmp_path, warn=warnings.append)
    assert path.read_text() == FOREIGN[kind] and "stays" in warnings[0]


def test_the_clusters_own_is_replaced_and_goes_with_it(tmp_path: Path) -> None:
    path = lay_out(tmp_path, {"config": OLDER}) / "config"
    assert refusal(path, is_new=False) == "" and fetch(path, answer=ANSWER)["warnings"] == []
    assert [file.read_text() for file in tmp_path.iterdir()] == [ADMIN]
    assert fetch(path, check_mode=True, answer=ANSWER, state="absent")["changed"] and path.exists()
    assert fetch(path, answer=ANSWER, state="absent")["changed"] and not path.exists()


def test_the_same_server_is_enough_only_for_a_new_cluster_or_a_retired_ca(tmp_path: Path) -> None:
    path = lay_out(tmp_path, {"config": REBUILT}) / "config"
    assert refusal(path, is_new=True) == refusal(path, is_new=False, retired=FORMER_CA.pem) == ""
    assert "has the credentials of another CA, for https://api.lab.test:16443" in refusal(path, is_new=False)


@pytest.mark.parametrize("text", [REBUILT, kubeconfig(CA, user="ann")], ids=["another CA", "another user"])
def test_other_credentials_for_the_same_server_are_kept(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, text: str) -> None:
    monkeypatch.setattr(backups, "DIRECTORY", tmp_path / "store")
    lay_out(tmp_path, {"controller/config": text, "root/config": text, "etc/kubernetes/admin.conf": ADMIN})
    warnings = fetch(tmp_path / "controller/config", answer=ANSWER)["warnings"]
    assert install_kubeconfig(tmp_path / "root/config", tmp_path, warn=warnings.append)
    assert [Path(warning.rpartition(" ")[2].rstrip(".")).read_text() for warning in warnings] == [text, text]
    assert (tmp_path / "controller/config").read_text() == (tmp_path / "root/config").read_text() == ADMIN
