# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates are judged as Go's crypto/x509 judges them."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import issuing
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import CLIENT, SERVER, forbidden, with_issuers
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.verification import rejection

from builders.company import MIDDLE, OWN, ROOT, SIBLING, Issued, constraints
from builders.signed_certificates import leaf, usages

# Permitted, excluded, the names that Go 1.26 accepts, and those that it rejects.
CONSTRAINTS = [
    (["lab.test"], [], ["lab.test", "API.Lab.test", "a.b.lab.test", "*.lab.test", "10.0.0.1"], ["slab.test", "test", "lab.test.org", "*.test"]),
    ([".svc"], [], ["a.svc"], ["svc"]),
    ([], ["secret.lab.test"], ["lab.test", "*.a.lab.test"], ["secret.lab.test", "a.SECRET.lab.test", "*.lab.test"]),
    (["lab.test"], [".old.lab.test"], ["old.lab.test"], ["a.old.lab.test"]),
    ([], [""], ["10.0.0.1"], ["kubernetes"]),
    (["10.0.0.0/9"], [], ["10.127.255.255", "kubernetes"], ["10.128.0.0", "::1"]),
    (["fd00::/8", "127.0.0.0/8"], ["fd00:1::/32"], ["fd00::1", "127.0.0.1"], ["fd00:1::1", "::1"]),
    ([], ["0.0.0.0/0"], ["::1"], ["192.0.2.1"]),
]


@pytest.mark.parametrize(("permitted", "excluded", "accepted", "rejected"), CONSTRAINTS)
def test_name_constraints(permitted, excluded, accepted, rejected):
    assert forbidden([Issued("ca", None, constraints(permitted, excluded)).certificate], accepted + rejected) == rejected


def test_a_chain_has_only_the_issuers_of_the_first_ca():
    assert with_issuers(OWN.certificate + SIBLING.certificate, ROOT.certificate + MIDDLE.certificate) == [OWN.certificate, MIDDLE.certificate, ROOT.certificate]


CONSTRAINED, FOR_CLIENTS = Issued("ca", None, constraints(["lab.test"])), Issued("clients", None, usages(CLIENT))
# As in a rotation to a company's next CA.
TWIN = Issued("ca", None, constraints(["other.test"]))


@pytest.mark.parametrize(
    ("one", "problem"),
    [
        (leaf(CONSTRAINED), ""),
        (leaf(CONSTRAINED, ["*.lab.test", "10.0.0.1"], usages("any")), ""),
        (leaf(CONSTRAINED, ["api.lab.test", "api.other.test"]), "has names that its CA may not sign: api.other.test"),
        (leaf(TWIN), "has names that its CA may not sign: api.lab.test"),
        (leaf(CONSTRAINED, ["api.lab.test"], usages(CLIENT)), "may not be used for serverAuth"),
        (leaf(FOR_CLIENTS), "may not be used for serverAuth, which its CA does not allow"),
        (leaf(Issued("ca")), "is not signed by the CA"),
        (leaf(CONSTRAINED, ["lab.test"]), "is not valid for api.lab.test, 10.0.0.1"),
        (leaf(CONSTRAINED, days=(-2, -1)), "expired on"),
        (leaf(CONSTRAINED, days=(1, 2)), "is not valid before"),
    ],
)
@pytest.mark.parametrize("thorough", [True, False])
def test_why_a_client_rejects_a_server(one, problem, thorough):
    trusted = TWIN.certificate + CONSTRAINED.certificate + FOR_CLIENTS.certificate
    said = rejection(one.certificate, one.key, trusted, [SERVER], ["api.lab.test", "10.0.0.1"], thorough)
    assert said.startswith(problem) and bool(said) == bool(problem)


def test_what_an_expired_ca_has_signed_is_not_installed(tmp_path):
    expired = Issued("ca", days=(-2, -1))
    one = leaf(expired)
    with pytest.raises(Refused, match="it has a CA that expired on"):
        issuing.verify("apiserver", one.certificate, one.key, tmp_path, expired.certificate)
