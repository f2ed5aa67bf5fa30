# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The advice for durations with a unit, and for lists that are separated by spaces."""

from __future__ import annotations

from dataclasses import replace

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs

from builders.cluster_plan import at, request
from builders.refusals import told


def advice(name, value):
    return [problem.write for problem in read_inputs({"cp1": {f"cluster_{name}": value}}).problems]


@pytest.mark.parametrize(
    ("name", "value", "expected"),
    [
        ("drain_timeout", "15m", "the unit is seconds: write 900"),
        ("pod_network_timeout", "1h30m", "the unit is seconds: write 5400"),
        ("balancer_wait", "2 Minutes", "the unit is seconds: write 120"),
        ("failover_budget", "800ms", "the unit is seconds: write 0.8"),
        ("etcd_election_timeout", "2.5s", "the unit is milliseconds: write 2500"),
        *(
            (name, "1s", "the unit is milliseconds: write 1000")
            for name in ("proxy_check_interval", "proxy_check_timeout", "proxy_dead_interval", "proxy_dead_timeout", "proxy_connect_timeout")
        ),
        ("vrrp_advert_interval", "100ms", "the unit is milliseconds: write 100"),
        ("drain_timeout", "3 months", "write a whole number of seconds"),
        ("snapshot_keep", "7d", "write a whole number, or null for the default"),
    ],
)
def test_a_duration_is_converted_in_the_advice(name, value, expected):
    assert advice(name, value) == [expected]


def test_a_duration_for_a_variable_of_a_procedure():
    asked = replace(request(procedure="reboot", **at("1.37.2")), words={"reboot_timeout": "15m"})
    assert told(asked) == ["-e reboot_timeout: is '15m'; the unit is seconds: write 900"]


@pytest.mark.parametrize(
    ("name", "items"),
    [
        ("extra_sans", ["a.example.org", "192.0.2.7"]),
        ("pod_subnets", ["10.244.0.0/16", "fd00:10::/56"]),
        ("upgrade_path", ["1.36.5", "1.37.2"]),
        ("no_proxy", [".example.org", "192.0.2.0/24"]),
        ("kernel_modules", ["overlay", "ip_vs"]),
        ("encryption_resources", ["secrets", "configmaps"]),
        ("pod_network_manifests", ["/srv/a.yaml", "https://example.org/b.yaml"]),
        ("ignore_preflight_errors", ["NumCPU", "Mem"]),
        ("node_taints", ["a=b:NoSchedule", "c:NoExecute"]),
    ],
)
def test_spaces_do_not_separate_items(name, items):
    expected = f"write a YAML list, [{', '.join(items)}], or one text with commas: {','.join(items)}"
    assert advice(name, " ".join(items)) == advice(name, [", ".join(items)]) == [expected]
    assert advice(name, ",".join(items)) == []


def test_a_space_is_not_always_a_separator():
    assert advice("pod_network_manifests", "/srv/pod network.yaml") == []
    assert "without path, .ko and options" in advice("kernel_modules", "nf_conntrack hashsize=1")[0]
