# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is asked of a node before an upgrade."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import upgrade_facts

FIXTURES = Path(__file__).parents[2] / "fixtures" / "upgrade"


def test_deprecated_apis_that_a_release_removes() -> None:
    metrics = (FIXTURES / "metrics.txt").read_text(encoding="utf-8")
    assert upgrade_facts.parse_deprecated_apis(metrics) == [("flowcontrol.apiserver.k8s.io", "v1beta3", "flowschemas", "1.32")]


def test_a_line_without_a_release_or_a_request_tells_nothing() -> None:
    line = 'apiserver_requested_deprecated_apis{group="",removed_release="%s",resource="componentstatuses",subresource="",version="v1"} %s'
    assert upgrade_facts.parse_deprecated_apis("\n".join([line % ("", 1), line % ("1.37", 0)])) == []


def test_the_size_of_etcds_data(tmp_path: Path) -> None:
    data = tmp_path / "var/lib/etcd/member/snap"
    data.mkdir(parents=True)
    (data / "db").write_bytes(b"\1" * (3 << 20))
    facts = upgrade_facts.read_upgrade_facts(tmp_path, None)
    assert 3 <= facts["etcd_mb"] <= 4 and facts["deprecated_apis"] == [] and facts["metrics_problem"] is None


def test_an_api_server_that_tells_nothing_is_a_problem(tmp_path: Path) -> None:
    def silent() -> str:
        raise OSError("connection refused")

    assert upgrade_facts.read_upgrade_facts(tmp_path, silent)["metrics_problem"] == "connection refused"


@pytest.mark.parametrize(("times", "lasting"), [(1, []), (2, ["pod-infra-container-image"])])
def test_kubeadms_own_pause_flag_goes_with_the_upgrade_and_the_owners_does_not(tmp_path, times, lasting):
    flag = "--pod-infra-container-image=registry.k8s.io/pause:3.10"
    files = {
        "proc/9/comm": "kubelet\n",
        "proc/9/cmdline": "\0".join(["kubelet", "--kubeconfig", "/etc/kubernetes/kubelet.conf", *[flag] * times]),
        "var/lib/kubelet/kubeadm-flags.env": f'KUBELET_KUBEADM_ARGS="{flag}"\n',
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    assert upgrade_facts.read_upgrade_facts(tmp_path, None)["kubelet_flags"] == ["kubeconfig", *lasting]
