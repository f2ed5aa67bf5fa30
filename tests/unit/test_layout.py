# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The packages of module_utils and plugin_utils: their size, the direction of imports, and the one owner of each mechanism."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import pytest

PLUGINS = Path(__file__).parents[2] / "plugins"
PREFIX = "ansible_collections.quorum.kubeadm.plugins."
# Every package, with its subject. A package imports from those before it, and from no other.
LAYERS = [
    "module_utils._base",  # commands, processes, files, systemd units, waiting, HTTP, YAML, errors
    "module_utils._requests",  # requests to the API server and etcd, and what is retried
    "module_utils._host",  # the machine: addresses, ports, firewall, `/etc/hosts`, kernel settings; the table of pod networks
    "module_utils._endpoint",  # HAProxy, VRRP, load balancer tests
    "module_utils._pki",  # X.509 certificates and TLS
    "module_utils._state",  # the state of a node according to its files; backups
    "module_utils._kubeadm",  # running kubeadm; its configuration, tokens and output
    "module_utils._software",  # packages, repositories, bundles, configuration files
    "module_utils._packages",  # installing the distribution's packages of a bundle
    "module_utils._kube",  # the Kubernetes API and kubectl
    "module_utils._edits",  # the owner's edits of objects that kubeadm, a manifest or a chart would overwrite
    "module_utils._helm",  # Helm and its releases
    "module_utils._etcd",  # members and snapshots
    "module_utils._cluster",  # the state of the cluster, drains, the Lease
    "module_utils._admission",  # webhooks, and dry runs of what a procedure will ask of the API server
    "module_utils._workloads",  # workloads: what they tolerate, where their pods can run, the pace of a drain
    "module_utils._drain",  # draining a node, and waiting for its workloads afterwards
    "module_utils._dependents",  # what depends on an old CA, and restarting such pods
    "module_utils._recovery",  # what a recovery sets aside: admission rules, finalizers of Nodes
    "module_utils._node",  # changing a node: kubelet, static pods, certificates, reset, restore
    "module_utils._proof",  # comparing an API server's answers before and after a change; the canary; harm in the measuring clients' records
    "module_utils._maintenance",  # the checks before and after a node is out of service, which playbooks and the renewal timer share
    "module_utils._node_loss",  # CoreDNS on every node, the Service `kubernetes`, and what running pods request and tolerate
    "module_utils._shutdown",  # the service that leads traffic away from a host at a shutdown
    "module_utils._uploads",  # the service that uploads archives
    "module_utils._endpoint_change",  # replacing an endpoint: its daemons, its clients on a node, the objects that name it
    "module_utils._comparison",  # what modules would change on a host; drift in kubeadm's files
    "module_utils._repair",  # evidence of damage on a host, and the remedies
    "module_utils._rotation",  # a rotation of CAs on one host: its record, the files of each stage, the ConfigMaps
    "module_utils._renewal",  # the timer that renews certificates
    "module_utils._metrics",  # the metrics exporter
    "module_utils._support",  # what a support archive reads on a host
    "module_utils._drill",  # fault injection and the measuring clients
    "plugin_utils._base",  # problems, value conversion, wording of lists
    "plugin_utils._schemas",  # flags, feature gates and fields of each Kubernetes minor version
    "plugin_utils._formats",  # kubeconfigs, patches, containerd's configuration, Calico's manifest, the snapshot archive
    "plugin_utils._inputs",  # the table of inputs, endpoint types, the security profile
    "plugin_utils._sources",  # bundles, repositories, charts and manifests, as the controller reads them
    "plugin_utils._model",  # hosts and their states, the order of visits, the failover model, the class `Procedure`
    "plugin_utils._node_loss",  # the timings and checks of the budget for a lost node; reservations; how pods reach DNS and the API
    "plugin_utils._forwarding",  # the forwarded ports: their backends, and what joins, removals and visits do with them
    "plugin_utils._cloud",  # the cloud controller manager and provider IDs: the kubelet's flags, and their checks
    "plugin_utils._render",  # kubeadm's documents, the API server's files, firewall rules
    "plugin_utils._drift",  # differences between the cluster and the inventory
    "plugin_utils._causes",  # from evidence of damage to causes and their remedies
    "plugin_utils._checks",  # checks that procedures share: of the inventory, machines, cluster and visits
    "plugin_utils._defaults",  # the values of inputs that are not set, and what protects a cluster
    "plugin_utils._drill",  # analysis and report of a drill
    "plugin_utils._packages",  # fetching the distribution's packages for a bundle
    "plugin_utils._procedures",  # one package for each procedure, with its checks, its part of the plan and its summary
    "plugin_utils._states",  # the table of lasting states: which playbook may run in each
    "plugin_utils._plan",  # runs the checks and assembles the plan
    "plugin_utils._report",  # Services and URLs in the report of a rolling procedure
    "plugin_utils._terminal",  # what the callbacks print and write: progress, errors, the result as JSON
    "plugin_utils._ansible",  # helpers for action and callback plugins
]
# The definitions of all inputs: a table without logic.
TABLES = {"plugins/plugin_utils/_inputs/cluster_inputs.py"}
PAGES = {"DOCUMENTATION", "EXAMPLES", "RETURN"}


def imported_by(path):
    """Return the dotted names below plugins/ that a file imports."""
    names = set()
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.ImportFrom):
            assert not node.level, f"{path} has a relative import"
            names |= {f"{node.module}.{alias.name}" for alias in node.names}
        elif isinstance(node, ast.Import):
            names |= {alias.name for alias in node.names}
    return {name.removeprefix(PREFIX) for name in names if name.startswith(PREFIX)}


@pytest.mark.parametrize("layer", LAYERS)
def test_a_package_imports_only_from_those_below_it(layer):
    allowed = tuple(f"{name}." for name in LAYERS[: LAYERS.index(layer) + 1])
    files = sorted(PLUGINS.joinpath(*layer.split(".")).rglob("*.py"))
    assert files
    assert [(path.name, name) for path in files for name in imported_by(path) if not name.startswith(allowed)] == []


def test_every_file_is_in_a_package():
    assert {".".join(path.relative_to(PLUGINS).parts[:2]) for path in PLUGINS.glob("*_utils/**/*.py")} == set(LAYERS)


def test_modules_import_nothing_of_the_controller():
    assert [(path.name, name) for path in PLUGINS.glob("modules/*.py") for name in imported_by(path) if not name.startswith("module_utils.")] == []


def lines_of_logic(path):
    """Count the lines of a file without the documentation of a plugin, which Ansible wants in it."""
    text = path.read_text(encoding="utf-8")
    pages = [node for node in ast.parse(text).body if isinstance(node, ast.Assign) and getattr(node.targets[0], "id", None) in PAGES]
    return text.count("\n") - sum(page.end_lineno - page.lineno + 1 for page in pages)


def test_a_file_has_at_most_500_lines_of_logic():
    sizes = {str(path.relative_to(PLUGINS.parent)): lines_of_logic(path) for path in (*PLUGINS.rglob("*.py"), *PLUGINS.parent.glob("roles/*/files/*.py"))}
    assert {path: size for path, size in sizes.items() if size > 500 and path not in TABLES} == {}


@pytest.mark.parametrize("table", sorted(TABLES))
def test_a_table_has_no_function(table):
    assert [node.name for node in ast.walk(ast.parse((PLUGINS.parent / table).read_text(encoding="utf-8"))) if isinstance(node, ast.FunctionDef)] == []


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
        {"downloads through proxies": ["bundle/downloads.py", "_helm/program.py"], "measures with asyncio": ["drill_client.py", "measured_urls.py"]},
    ),
    "request to the API or etcd": (
        r"_base\.connections import (\([^)]*|.*)\b(request|send|connection_to|NamedConnection)\b|\bconnections\.(request|send|connection_to)\(",
        ["_requests/api_client.py", "_requests/etcd_gateway.py"],
        {
            "holds a watch": ["drill_load.py", "files/kubelet_certificates.py"],
            "asks the kubelet or a health port": ["_node/kubelet.py", "_node/static_pods.py", "_kube/api_server.py", "_maintenance/balancer.py"],
        },
    ),
    "kubectl": (
        r'\["kubectl",',
        ["_kube/kubectl.py"],
        {"the user's own command": ["_formats/gates.py"], "systemd repeats the whole program": ["files/kubelet_certificates.py"]},
    ),
    "atomic write": (
        r"os\.(replace|fsync)\(|\b(beside|partial|temporary)\.(replace|rename)\(|atomic_move",
        ["_base/atomic.py"],
        {STANDS_ALONE: ["files/proxy_state.py"]},
    ),
    "backup": (
        r"shutil\.copy(2|file|tree)?\(",
        ["_state/backups.py"],
        {"a working copy, not a backup": ["addon_edits.py", "certificate_renewal.py", "restored_node.py", "etcd/remedies.py", "bundle_packages.py"]},
    ),
    "record of a step": (
        r"\.touch\(|(write_text|atomic\.write)\(.*json\.dumps|json\.dump\(",
        ["_base/step_records.py"],
        {"JSON that is not a record": ["addon_edits.py", "balancer_listener.py", "_helm/client.py", "kubelet_bootstrap.py"]},
    ),
    "signal": (
        r"os\.kill(pg)?\(",
        ["_base/processes.py"],
        {"ends a process group of its own": ["_base/command.py", "_cluster/gate_command.py", "action/procedure_lease.py"]},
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
