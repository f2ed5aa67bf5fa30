# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every plan that signs checks its names against the CAs that the hosts have. No inventory here names a CA of the cluster."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, make_plan, prepared

from builders.cluster_plan import CLUSTER, CONTROL_PLANES, at, node, request
from builders.company import Issued, constraints
from builders.restoration import DEAD, SNAPSHOT, WORKING, restored
from builders.rotate_ca import FINISH, RECORD, cluster

OTHER = {"cluster_extra_sans": ["api.other.test"]}


def excluding(*names):
    return Issued("company", None, constraints(excluded=names))


def serving(state, *names):
    for host in CONTROL_PLANES:
        state["found"][host]["certificates"] = [{"name": "apiserver", "path": "/a", "not_before": None, "not_after": "2999-01-01T00:00:00Z", "names": names}]
    return state


def existing(authority, name="cluster", new=None):
    """`new` is a machine that has yet to join."""
    state = at("1.37.2")
    for host in CONTROL_PLANES:
        state["found"][host]["authorities"] = {"trusted": {name: authority.certificate}, "chain": authority.chain, "retired": "", "rotation": None}
    if new:
        state["found"][new] = node(new)
        state["cluster"].update({part: [one for one in CLUSTER[part] if one["name"] != new] for part in ("nodes", "etcd_members")})
    return state


def said(state, procedure, inputs=None, words=None):
    """The problems that concern names."""
    try:
        make_plan(prepared(request(procedure=procedure, inputs=inputs, words=words, **state), None))
    except RefusedPlan as refusal:
        return " ".join(str(problem) for problem in refusal.problems if "name constraints" in problem.wrong or "may not sign" in problem.wrong)
    return ""


@pytest.mark.parametrize(
    ("procedure", "state", "inputs", "name"),
    [
        ("change_endpoint", existing(excluding("other.test")), {"cluster_endpoint_name": "api.other.test"}, "api.other.test"),
        ("change_endpoint", existing(excluding("198.18.64.9/32")), {"cluster_endpoint_address": "198.18.64.9"}, "198.18.64.9"),
        ("reconfigure", existing(excluding("other.test")), OTHER, "api.other.test"),
        ("reconfigure", existing(Issued("below", excluding("other.test"))), OTHER, "api.other.test"),
        ("reconfigure", existing(excluding("w2")), {"cluster_kubelet_serving_certificates": True}, "w2"),
        ("site", existing(excluding("cp3"), new="cp3"), {}, "cp3"),
        ("site", existing(excluding("198.18.64.13/32"), "etcd", new="cp3"), {}, "198.18.64.13"),
        ("site", existing(excluding("w3"), new="w3"), {"cluster_kubelet_serving_certificates": True}, "w3"),
    ],
)
def test_a_new_name_is_refused(procedure, state, inputs, name):
    assert f"its name constraints do not allow {name}, so clients" in said(state, procedure, inputs)


@pytest.mark.parametrize(
    ("procedure", "state"),
    [
        ("site", existing(excluding("other.test"))),
        ("site", existing(excluding("other.test", "w3"), new="w3")),
        ("reboot", existing(excluding("other.test"))),
        ("upgrade", existing(excluding("other.test"))),
        ("reconfigure", existing(excluding("third.test"))),
        ("reconfigure", serving(existing(Issued("below", excluding("other.test"))), "api.other.test")),
    ],
)
def test_a_name_that_is_not_signed_or_works_already_is_not_refused(procedure, state):
    assert not said(state, procedure, OTHER)


def test_a_control_plane_joins_with_the_names_of_kubeadm_config():
    state = existing(excluding("other.test"), new="cp3")
    state["cluster"]["documents"]["cluster"] += "apiServer:\n  certSANs: [api.other.test]\n"
    assert "do not allow api.other.test" in said(state, "site")


@pytest.mark.parametrize("procedure", ["renew_certificates", "upgrade"])
def test_a_renewal_keeps_the_names_of_a_certificate(procedure):
    state = serving(existing(excluding("other.test")), "kubernetes", "api.other.test")
    assert "cp2: has a certificate for api.other.test, which the cluster CA may not sign; run `ansible-playbook quorum.kubeadm.repair" in said(state, procedure)


def test_a_new_ca_has_to_allow_names_that_only_the_certificates_have():
    inputs, words = {"cluster_certificate_authorities": {"cluster": excluding("hand.test").entry}}, {"rotate": "cluster"}
    assert not said(cluster(), "rotate_ca", inputs, words)
    assert "do not allow by.hand.test" in said(serving(cluster(), "by.hand.test"), "rotate_ca", inputs, words)


def test_a_name_that_was_added_between_the_stages_is_refused():
    state = cluster("issue", {**RECORD, "new": {"cluster": excluding("other.test").certificate}})
    assert not said(state, "rotate_ca", words=FINISH)
    assert "do not allow api.other.test; remove that name from the inventory, or revert" in said(state, "rotate_ca", OTHER, FINISH)


@pytest.mark.parametrize("name", ["cluster", "etcd"])
def test_a_restore_signs_with_the_cas_of_the_archive(name):
    own = excluding("cp2").certificate
    history = {"signing": {}, "certificates": {public_key_pin(own): own}}
    snapshot = {**SNAPSHOT, **({"ca_certificate": own} if name == "cluster" else {"history": history, "etcd_ca_hash": public_key_pin(own)})}
    with pytest.raises(RefusedPlan, match="its name constraints do not allow cp2, so clients"):
        restored({**DEAD, **WORKING}, snapshot)
