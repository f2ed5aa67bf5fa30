# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Any rolling procedure puts back all that another one may have taken from a node before it was killed."""

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, living, plan


@pytest.mark.parametrize("procedure", ["etcd_defragment", "reconfigure", "renew_certificates", "rotate_encryption_key", "reboot"])
def test_keepalived_and_the_api_server_return_to_the_endpoint(procedure):
    nodes = [{**one, "annotations": {MAINTENANCE: "killed"}} if one["name"] == "cp2" else one for one in CLUSTER["nodes"]]
    made = plan(found=living(), cluster={**CLUSTER, "nodes": nodes}, procedure=procedure)
    left, moves_address = made["visits"]["cp2"], procedure == "reboot"
    assert (left["address"], left["proxies"]) == (made["inputs"]["endpoint_address"], list(CONTROL_PLANES))
    assert ("keeps_address" not in left, bool(made["visits"]["cp1"]["address"])) == (moves_address, moves_address)
