# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which modules host_packages runs, and with what."""

from __future__ import annotations

import pytest

from ansible_collections.quorum.kubeadm.plugins.action import _host_packages

from builders.actions import run_action

# As the modules dnf and dnf5 fail.
LACKING = {"failed": True, "msg": "Failed to install some of the specified packages", "failures": ["No package cri-tools available."]}
DOWN = {"failed": True, "msg": "Failed to download metadata for repo 'kubernetes'"}


def install(arguments, **answers):
    calls = {}

    def execute(module_name, module_args, **_more):
        name = module_name.rpartition(".")[2]
        calls.setdefault(name, []).append(module_args)
        known = {"setup": {"ansible_facts": {"ansible_pkg_mgr": "dnf"}}, **answers}
        return {"changed": True} if name == "dnf" and "cri-tools" not in module_args["name"] else known.get(name, {"changed": False})

    return run_action(_host_packages, arguments, _execute_module=execute), calls


def test_apt_costs_one_module():
    _done, calls = install({"packages": ["haproxy"], "package_format": "deb", "disable_excludes": "kubernetes"})
    assert calls == {"_apt_packages": [{"packages": ["haproxy"], "state": "present", "optional": False}]}


@pytest.mark.interfaces
def test_dnf_runs_after_the_wait_on_a_host_that_is_asked_for_its_format():
    done, calls = install({"packages": ["haproxy"], "disable_excludes": "kubernetes"}, node_info={"node": {"system": {"packages": "rpm"}}})
    assert done["changed"] and list(calls) == ["node_info", "_package_manager", "setup", "dnf"] and calls["_package_manager"] == [{"wait": True}]
    assert calls["dnf"] == [{"name": ["haproxy"], "state": "present", "lock_timeout": 600, "disable_excludes": "kubernetes"}]


def test_dnf_does_not_run_while_the_lock_is_held():
    done, calls = install({"packages": ["haproxy"], "package_format": "rpm"}, _package_manager={"failed": True, "msg": "still running"})
    assert done["failed"] and list(calls) == ["_package_manager"]


def test_only_a_package_that_no_repository_has_is_optional():
    wanted = {"packages": ["cri-tools"], "package_format": "rpm", "optional": True}
    assert install(wanted, dnf=LACKING)[0] == {"changed": False}
    assert install(wanted, dnf=DOWN)[0]["failed"] and install({**wanted, "optional": False}, dnf=LACKING)[0]["failed"]
    done, calls = install({**wanted, "packages": ["cri-tools", "socat"]}, dnf=LACKING)
    assert done["changed"] and calls["dnf"][-1]["name"] == ["socat"]
