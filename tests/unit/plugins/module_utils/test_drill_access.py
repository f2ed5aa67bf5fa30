# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating and revoking the credentials of the probes."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_access import grant, revoke
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import TOO_SLOW, Kubectl, KubectlError

DELETED, NOTHING, HANGS = Result(0, 'namespace "probes" deleted\n', ""), Result(0, "", ""), Result(TOO_SLOW, "", "")


def kubectl(**by_kind):
    return Kubectl("admin.conf", Deadline(60), runner=lambda argv, stdin, seconds: by_kind[argv[4]])


@pytest.mark.parametrize(("answer", "existed"), [(DELETED, True), (NOTHING, False)])
def test_it_reports_whether_the_namespace_existed(answer, existed):
    assert revoke(kubectl(serviceaccount=NOTHING, namespace=answer), "probes") == (existed, "")


def test_a_namespace_that_stays_is_a_warning():
    existed, warning = revoke(kubectl(serviceaccount=NOTHING, namespace=HANGS), "probes")
    assert existed and warning.endswith("See `kubectl describe namespace probes`")


def test_an_account_that_stays_is_an_error():
    with pytest.raises(KubectlError, match="delete serviceaccount probe"):
        revoke(kubectl(serviceaccount=HANGS, namespace=DELETED), "probes")


def granted_after(refusals):
    said = (
        'Error from server (Forbidden): serviceaccounts "probe" is forbidden: unable to create new content in namespace probes because it is being terminated'
    )
    answers, slept = [Result(1, "", said)] * refusals + [NOTHING], []
    grant(Kubectl("admin.conf", Deadline(60, clock=lambda: sum(slept)), runner=lambda *_: answers.pop(0), sleep=slept.append), "probes")
    return not answers


def test_a_terminating_namespace_is_waited_for_and_named():
    assert granted_after(3)
    with pytest.raises(KubectlError, match=r"still terminating\. `kubectl describe namespace probes`"):
        granted_after(1000)
