# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The release suite keeps up with the collection, and its tests do what they are listed for."""

from __future__ import annotations

import ast
import functools

import pytest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd.topology import ETCD_TOPOLOGIES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES
from ansible_collections.quorum.kubeadm.tests.long.harness import release, results
from ansible_collections.quorum.kubeadm.tests.long.harness.commands import ROOT, command
from ansible_collections.quorum.kubeadm.tests.long.harness.release import SHIPPED, SUITE

# How a test asks for these without their names. The first three are what the lab has anyway.
SPELT = {"endpoint:vip": "", "etcd:stacked": "", "bundle:a5c21b7": "", "endpoint:load_balancer": "BALANCED", "endpoint:none": "by_hand.SINGLE"}


def test_the_suite_has_each_playbook_endpoint_type_topology_and_kill():
    shipped = [row for row in PROCEDURES.values() if row.playbook.startswith("quorum.kubeadm.")]
    # adopt has no inventory yet, and so no row.
    wanted = {"playbook:adopt", *(f"playbook:{row.name}" for row in shipped)}
    # Those that hold the Lease.
    wanted |= {f"kill:{row.name}" for row in shipped if "procedure_takeover" in row.words}
    wanted |= {f"endpoint:{name}" for name in ENDPOINT_TYPES} | {f"etcd:{name}" for name in ETCD_TOPOLOGIES}
    assert wanted - set(" ".join(SUITE.values()).split()) == set()


@functools.cache
def definitions(file):
    body = ast.parse((ROOT / "tests/long" / file).read_text()).body
    functions = {one.name: one for one in body if isinstance(one, ast.FunctionDef)}
    return functions | {ast.unparse(one.targets[0]): one.value for one in body if isinstance(one, ast.Assign)}


def source(test):
    """Its parameters and its body, with the functions and constants of its file that it uses. Its name proves nothing."""
    file, _, name = test.partition("::")
    name, _, parameters = name.partition("[")
    unused = dict(definitions(file))
    function = unused.pop(name)
    trees = [*function.decorator_list, *function.body]
    for tree in trees:
        trees += [unused.pop(one.id) for one in ast.walk(tree) if isinstance(one, ast.Name) and one.id in unused]
    return "\n".join([parameters, *map(ast.unparse, trees)])


# The first step's fixture runs site, and the harness has the other two commands.
BY_THE_HARNESS = {"test_site_builds_a_cluster": "site", "test_verify_passes": "verify", "test_a1_a_trial_is_killed_twice": "upgrade"}


def test_a_test_has_what_it_is_listed_for():
    lacking = []
    for test, claims in SUITE.items():
        text = f"{source(test)} {BY_THE_HARNESS.get(test.partition('::')[2], '')}".lower()
        for claim in claims.split():
            kind, name = claim.split(":")
            if SPELT.get(claim, name).lower() not in text or (kind == "kill" and "kill" not in text):
                lacking.append((test, claim))
    assert lacking == []


def test_pytest_has_collected_each_test():
    """`tests/long/record` gives each a row."""
    assert set(SUITE) - {row.test for row in results.read(results.KEPT)} == set()


def test_the_shipped_files_are_the_tarballs_without_documentation():
    files = (ROOT / "tests/tarball.txt").read_text().split()
    others = {file.partition("/")[0] for file in files if not file.startswith(SHIPPED) and not file.endswith(".md")}
    assert others == {"CHANGELOG.rst", "FILES.json", "LICENSE", "MANIFEST.json", "changelogs", "docs"}


@pytest.mark.needs("git")
def test_only_a_shipped_file_changes_the_code(tmp_path, monkeypatch):
    run = functools.partial(command, cwd=tmp_path)
    monkeypatch.setattr(release, "command", run)

    def commit(*paths):
        for path in paths:
            (tmp_path / path).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / path).write_text(path)
        uncommitted = release.shipped_code()
        run("git", "add", "--all")
        run("git", "-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false", "commit", "--message=test")
        return uncommitted, release.shipped_code()

    run("git", "init")
    uncommitted, code = commit("roles/node/tasks/main.yml")
    assert code and not uncommitted
    assert commit("roles/node/README.md", "docs/README.md", "tests/long/run", "inventories/lab/hosts.yml") == (code, code)
    assert commit("plugins/modules/new.py")[1] not in ("", code)
