# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every command that a message or a page of the manual names exists where it is to be run."""

from __future__ import annotations

import re

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_needs import PACKAGES

from builders.named_commands import ROOT, messages

# Essential packages, systemd, the package manager, and what the requirements and node_info demand.
ON_EVERY_SYSTEM = """
    apt apt-cache apt-get apt-mark bash cat cd chmod command cp df dnf dpkg echo findmnt grep head hostname hostnamectl ip journalctl ls mkdir mv python3 rm rpm
    sha256sum sudo systemctl systemd-analyze tar test timeout uname
"""
ON_THE_CONTROLLER = "ansible ansible-doc ansible-galaxy ansible-playbook ansible-vault docker git make pip pipx python ssh ssh-keygen uv"
# Commands that only files with these names may name.
ELSEWHERE = {
    "age": ("run on the controller", "operations/backup.md", "restoration.py"),
    "age-keygen": ("run on the controller", "operations/backup.md", "upload_checks.py", "upload_inputs.py", "download.py"),
    "ausearch": ("part of every system with SELinux", "endpoint.py"),
    "curl": ("run on a client", "operations/proxies.md"),
    "etcdctl": ("of an external etcd", "plan.py", "before_hooks.py", "external.py"),
    "etcdutl": ("says which format a snapshot has", "etcd_snapshots/README.md"),
    "ethtool": ("the message says to install it", "pods.py"),
    "hydrophone": ("the page says to install it", "operations/drill.md"),
    "helm": (
        "run by the user's own Helm, with a kubeconfig",
        "configuration/charts.md",
        "install/offline.md",
        "releases.py",
        "chart_source.py",
        "charts.py",
        "manual-changes.md",
        "reconcile.py",
        "release_edits.py",
    ),
    "jq": ("run on the controller", "operations/maintenance.md"),
    "lsattr": ("part of every system whose files can be immutable", "machine_checks.py", "member_checks.py"),
    "needs-restarting": ("run only where it is installed", ".md"),
    "nft": ("installed on proxies that forward ports", "configuration/forwarded-ports.md"),
    "openssl": ("run on the controller", "value_checks.py", "authority.py", "own-ca.md"),
    "rsync": ("run on the controller", "install/offline.md"),
    "skopeo": ("run on the controller, where bundle needs it", "install/offline.md", "registries.py"),
    "tofu": ("the page says that it is needed", "install/aws.md"),
    "ufw": ("named only where it is the firewall", ""),
}
# Words that begin quoted output or configuration.
NO_COMMANDS = "alarm bootstrap by control deb endpoint hairpin inet interval member not object option reboot reconfigure show site upgrade"
QUOTED = re.compile(r"(?<![\w`])`([a-z][a-z0-9-]+) [^`\n]+`")
# In an indented block, an option tells a command from output.
INDENTED = re.compile(r"^ {4,}([a-z][a-z0-9-]+)(?: [a-z]+)* -{1,2}[a-z]", re.MULTILINE)


def installed():
    """What the roles take from a bundle, as from the packages of the same programs, and what the plan installs."""
    roles = "".join(path.read_text(encoding="utf-8") for path in ROOT.glob("roles/*/*/*.yml"))
    return {*re.findall(r"src: bin/([\w-]+), dest: /usr", roles), *PACKAGES}


def named():
    """Each command with the file that names it."""
    for path in ROOT.glob("plugins/**/*.py"):
        yield from ((command, path) for text in messages(path) for command in QUOTED.findall(text))
    for path in [*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")]:
        yield from ((command, path) for command in QUOTED.findall(re.sub(r"(?m)^\s*#.*", "", path.read_text(encoding="utf-8"))))
    for path in [
        *(page for folder in ("install", "configuration", "operations") for page in ROOT.glob(f"docs/{folder}/*.md")),
        *ROOT.glob("roles/*/README.md"),
    ]:
        yield from ((command, path) for pattern in (QUOTED, INDENTED) for command in pattern.findall(path.read_text(encoding="utf-8")))


def test_every_named_command_exists():
    known = installed() | set(f"{ON_EVERY_SYSTEM} {ON_THE_CONTROLLER} {NO_COMMANDS}".split())
    found = {(command, str(path.relative_to(ROOT))) for command, path in named()}
    assert {"crictl", "kubectl", "journalctl"} <= {command for command, _path in found}
    assert sorted((command, path) for command, path in found if command not in known and not path.endswith(ELSEWHERE.get(command, ())[1:])) == []
