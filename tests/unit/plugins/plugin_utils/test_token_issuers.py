# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new issuer of service account tokens: what is refused, and the two steps."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.preservation import judge

from builders.cluster_plan import CONTROL_PLANES, living
from builders.kubeadm_settings import MANIFEST, on_control_planes, pasted, world
from builders.kubelet_certificates import plan

OLD, NEW = "https://kubernetes.default.svc.cluster.local", "https://issuer.example.org"
FLAG = "service-account-issuer"


def inputs(*issuers):
    return {"cluster_kubeadm_config": {"apiServer": {"extraArgs": [{"name": FLAG, "value": issuer} for issuer in issuers]}}}


def manifest(*issuers):
    assert f"    - --{FLAG}={OLD}\n" in MANIFEST
    return MANIFEST.replace(f"    - --{FLAG}={OLD}\n", "".join(f"    - --{FLAG}={issuer}\n" for issuer in issuers))


def verdict(there, wanted, **words):
    files = {host: {**file, "wanted": manifest(*wanted)} for host, file in on_control_planes(manifest(*there)).items()}
    return judge("reconfigure", world(files, {"group_vars/all": inputs(*wanted)}, words=words))


@pytest.mark.parametrize("there", [[OLD], [OLD, NEW]])
@pytest.mark.parametrize("words", [{}, {"discard_settings": "yes"}])
def test_the_issuer_that_signs_cannot_be_removed(there, words):
    refused = verdict(there, [NEW], **words)
    assert f"cp1, cp2 and cp3: kube-apiserver would reject the tokens of all pods, whose issuer is {OLD}" in refused.refusal[1]
    assert pasted(refused) == {"group_vars/all": inputs(NEW, OLD)}
    assert not any("discard_settings" in line for line in refused.refusal)


def test_the_advice_keeps_every_issuer_that_is_accepted_now():
    assert pasted(verdict([NEW, OLD], ["https://third.example.org"])) == {"group_vars/all": inputs("https://third.example.org", NEW, OLD)}


@pytest.mark.parametrize(
    ("there", "wanted", "words"),
    [([OLD], [OLD, NEW], {}), ([OLD, NEW], [NEW, OLD], {}), ([NEW, OLD], [NEW], {}), ([OLD], [NEW], {"ignore_changed_answers": "yes"})],
)
def test_each_step_is_allowed(there, wanted, words):
    assert verdict(there, wanted, **words).refusal == []


@pytest.mark.parametrize(
    ("running", "described", "procedure", "step", "further"),
    [
        ([[OLD]] * 3, [NEW, OLD], "reconfigure", [OLD, NEW], True),
        # Killed in the first step, and in the second.
        ([[OLD, NEW], [OLD], [OLD]], [NEW, OLD], "reconfigure", [OLD, NEW], True),
        ([[NEW, OLD], [OLD, NEW], [OLD, NEW]], [NEW, OLD], "reconfigure", [NEW, OLD], False),
        ([[OLD]] * 3, [OLD, NEW], "reconfigure", [OLD, NEW], False),
        ([[OLD]] * 3, [], "reconfigure", [], False),
        ([[OLD]] * 3, [NEW, OLD], "verify", [NEW, OLD], None),
    ],
)
def test_all_api_servers_accept_an_issuer_before_one_signs_as_it(running, described, procedure, step, further):
    found = living()
    for host, issuers in zip(CONTROL_PLANES, running, strict=True):
        found[host]["token_issuers"] = issuers
    made = plan(found, inputs(*described), procedure)
    assert [flag["value"] for flag in made["kubeadm"]["cluster_configuration"]["apiServer"]["extraArgs"] if flag["name"] == FLAG] == step
    assert made.get("reconfigure", {}).get("further") is further
