# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documents written into kubeadm's ConfigMaps."""

from __future__ import annotations

import json
from collections.abc import Sequence

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Deadline, Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.steps.kubeadm_config_maps import store


@pytest.mark.parametrize("check_mode", [False, True])
def test_only_what_differs_is_written_and_never_as_an_argument(check_mode: bool) -> None:
    data = {"kubeadm-config": {"ClusterConfiguration": "old"}, "kubelet-config": {"kubelet": "same"}}

    def cluster(argv: Sequence[str], stdin: str | None, _seconds: float) -> Result:
        assert "hunter2" not in " ".join(argv)
        own = data[argv[argv.index("configmap") + 1]]
        own.update(json.loads(stdin or "")["data"] if "patch" in argv else {})
        return Result(0, json.dumps({"kind": "ConfigMap", "data": own}), "")

    assert store({"cluster": "hunter2", "kubelet": "same"}, check_mode, Kubectl("admin.conf", Deadline(5), cluster)) == ["kubeadm-config"]
    assert data["kubeadm-config"] == {"ClusterConfiguration": "old" if check_mode else "hunter2"}
