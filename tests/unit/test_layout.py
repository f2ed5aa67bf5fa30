# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The direction of imports in plugins/, and the one owner of each mechanism."""

from __future__ import annotations

import re
from graphlib import TopologicalSorter

import pytest

from builders.layout import PLUGINS, imported_by


@pytest.fixture(name="imports", scope="module")
def imports_of_each_file():
    """Both as dotted names below plugins/."""
    paths = {".".join(path.relative_to(PLUGINS).with_suffix("").parts): path for path in PLUGINS.rglob("*.py")}
    return {file: {name if name in paths else name.rpartition(".")[0] for name in imported_by(path)} for file, path in paths.items()}


def test_every_import_names_a_file(imports):
    assert [(file, name) for file, names in imports.items() for name in names if name not in imports] == []


def test_imports_have_no_cycle(imports):
    TopologicalSorter(imports).prepare()


@pytest.mark.parametrize(
    ("importers", "allowed"),
    [
        ("module", ("module_utils.",)),
        ("module_utils._base.", ("module_utils._base.",)),
        ("plugin_utils._base.", ("module_utils.", "plugin_utils._base.")),
    ],
)
def test_code_for_hosts_and_basic_code_import_nothing_above_them(imports, importers, allowed):
    assert [(file, name) for file, names in imports.items() if file.startswith(importers) for name in names if not name.startswith(allowed)] == []


STANDS_ALONE = "a single file, so that a change of shared code does not restart the endpoint's daemons"
# The raw calls of each mechanism, its owners, and the exceptions with their reasons. Files are named by the end of their path.
MECHANISMS = {
    "TLS context": (
        r"SSLContext\(|ssl\.\w*create_\w+_context\(|load_cert_chain\(|load_verify_locations\(",
        ["_base/connections.py"],
        {STANDS_ALONE: ["files/api_health.py", "files/proxy_state.py"], "verifies a certificate in memory, ignoring its dates": ["key_pairs.py"]},
    ),
    "HTTP connection": (
        r"HTTPS?Connection[()]|build_opener\(|urlopen\(|open_connection\(",
        ["_base/connections.py"],
        {"downloads through proxies": ["bundle/downloads.py", "_addons/helm/program.py"], "measures with asyncio": ["drill_client.py", "measured_urls.py"]},
    ),
    "request to the API or etcd": (
        r"_base\.connections import (\([^)]*|.*)\b(request|send|connection_to|NamedConnection)\b|\bconnections\.(request|send|connection_to)\(",
        ["_kube/api_client.py", "_etcd/etcd_gateway.py"],
        {
            "holds a watch": ["drill_load.py", "files/kubelet_certificates.py"],
            "asks the kubelet or a health port": ["_node/kubelet.py", "_node/static_pods.py", "_kube/api_server.py", "_maintenance/balancer.py"],
        },
    ),
    "kubectl": (
        r'\["kubectl",',
        ["_kube/kubectl.py"],
        {"the user's own command": ["_maintenance/gates/gates.py"], "systemd repeats the whole program": ["files/kubelet_certificates.py"]},
    ),
    "atomic write": (
        r"os\.(replace|fsync)\(|\b(beside|partial|temporary)\.(replace|rename)\(|atomic_move",
        ["_base/atomic.py"],
        {STANDS_ALONE: ["files/proxy_state.py"]},
    ),
    "backup": (
        r"shutil\.copy(2|file|tree)?\(",
        ["_host/backups.py"],
        {"a working copy, not a backup": ["addon_edits.py", "certificate_renewal.py", "restored_node.py", "etcd/remedies.py", "_host_packages.py"]},
    ),
    "record of a step": (
        r"\.touch\(|(write_text|atomic\.write)\(.*json\.dumps|json\.dump\(",
        ["_base/step_records.py"],
        {"JSON that is not a record": ["addon_edits.py", "balancer_listener.py", "_addons/helm/client.py", "kubelet_bootstrap.py"]},
    ),
    "signal": (
        r"os\.kill(pg)?\(",
        ["_base/processes.py"],
        {"ends a process group of its own": ["_base/command.py", "_maintenance/gate_command.py", "action/_procedure_lease.py"]},
    ),
    "scan of /proc": (
        r'\[0-9\]\*["/]|(?i:proc)"?\)?\.(iterdir|glob)|(listdir|scandir)\("?/?proc"?\)',
        ["_base/processes.py"],
        {STANDS_ALONE: ["files/api_health.py"]},
    ),
}
# The controller keeps neither.
ONLY_ON_HOSTS = ("backup", "record of a step")


@pytest.mark.parametrize("mechanism", MECHANISMS)
def test_only_the_owner_of_a_mechanism_makes_its_raw_calls(mechanism):
    """An exception that is no longer needed fails too."""
    raw, owners, exceptions = MECHANISMS[mechanism]
    allowed = [*owners, *(name for names in exceptions.values() for name in names)]
    plugins = PLUGINS.glob("module*/**/*.py" if mechanism in ONLY_ON_HOSTS else "**/*.py")
    files = [*plugins, *PLUGINS.parent.glob("roles/*/files/*.py")]
    calling = [path for path in files if re.search(raw, path.read_text(encoding="utf-8"))]
    assert sorted(next(filter(path.match, allowed), str(path)) for path in calling) == sorted(allowed)
