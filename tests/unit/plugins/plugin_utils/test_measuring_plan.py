# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan makes of cluster_measure_urls, and who measures when workers go in waves."""

from __future__ import annotations

import json
from dataclasses import fields

import pytest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.maintenance_inputs import MaintenanceInputs

from builders.cluster_plan import CONTROL_PLANES, WORKERS, control_plane, plan, worker

(URLS,) = (one for one in fields(MaintenanceInputs) if one.name == "measure_urls")
TWO = ["http://a/?b=1,2", "https://[::1]:8443"]


@pytest.mark.parametrize("value", [TWO, ",".join(TWO), " ".join(TWO), json.dumps(TWO), f"[{', '.join(TWO)}]"])
def test_urls_as_people_type_them(value):
    assert read(URLS, value) == (TWO, [])


@pytest.mark.parametrize("url", ["a?hush", "ftp://hush@a", "http://me:hush/x@a", "http://?hush", "http://a/?hush\r\nX:", "http://a?hush http://b", {"hush": 1}])
def test_a_wrong_url_is_refused_and_not_repeated(url):
    (fault,) = read(URLS, [url])[1]
    assert "hush" not in str(fault)


def test_the_plan_has_no_url():
    assert "hush" not in str(plan(inputs={"cluster_measure_urls": ["http://a?hush"]}))


@pytest.mark.parametrize(("at_once", "clients"), [(1, ["w1", "w3"]), (2, ["w1", "cp1"]), ("50%", ["w1", "cp1"])])
def test_no_wave_holds_both_clients(at_once, clients):
    found = {**{host: control_plane(host) for host in CONTROL_PLANES}, **{host: worker(host) for host in WORKERS}}
    assert list(plan(procedure="reboot", inputs={"cluster_workers_at_once": at_once}, found=found)["clients"]) == clients
