#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Open ports of a host in its firewall."""

from __future__ import annotations

DOCUMENTATION = r"""
module: host_firewall
short_description: Open ports in a host's firewall
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Opens ports of this host to other hosts in firewalld, ufw or nftables, and removes its own rules that are no longer requested. Other rules are kept.
  - Neither starts firewalld nor enables ufw, because either could block SSH.
  - Reloads firewalld only if it does not know the policies yet. A reload removes the iptables rules of kube-proxy and CNI plugins.
  - In nftables, one table can drop what another accepts. This module's table therefore closes the given ports to all other hosts and, with O(closes), all
    other ports except those of SSH.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes: {diff_mode: {support: full}}
options:
  kind:
    description: The firewall; V(none) removes what this module has written to any.
    type: str
    choices: [none, firewalld, ufw, nftables]
    required: true
  openings:
    description: What the host lets in.
    type: list
    elements: dict
    default: []
    suboptions:
      purpose:
        description: What it is for, as a comment.
        type: str
        required: true
      protocol:
        description: The protocol; V(ipencap) is IP in IP, which ufw does not know.
        type: str
        choices: [tcp, udp, vrrp, ipencap]
        default: tcp
      port:
        description: A port, or a range such as C(30000-32767); nothing for a protocol without ports.
        type: str
        default: ""
      sources:
        description: Addresses, networks and names of O(peers) that reach it, or V(any) for everybody.
        type: list
        elements: str
        required: true
  peers:
    description: Lists of addresses and networks by the names that O(openings[].sources) have for them.
    type: dict
    default: {}
  pods:
    description: The networks of pods, whose packets firewalld and ufw let the host forward.
    type: list
    elements: str
    default: []
  closes:
    description: Whether nftables drops everything else that reaches the host, but for SSH, ICMP, DHCP, and answers.
    type: bool
    default: false
  ssh_ports:
    description: The ports of SSH, which nftables never closes.
    type: list
    elements: int
    default: [22]
"""

EXAMPLES = r"""
- name: Let control planes reach etcd
  quorum.kubeadm.host_firewall:
    kind: firewalld
    openings:
      - {purpose: etcd, port: 2379-2380, sources: [control planes]}
    peers:
      control planes: [192.0.2.11, 192.0.2.12, 192.0.2.13]
"""

RETURN = r"""
added:
  description: The files that were written and the rules that ufw was given, or would be.
  returned: success
  type: list
  elements: str
  sample: [/etc/firewalld/policies/quorum-kubeadm.xml]
removed:
  description: The files and the rules that were removed, or would be.
  returned: success
  type: list
  elements: str
missing:
  description: Whether nftables is not installed. Its rules are written then, and loaded when C(quorum-kubeadm-firewall.service) is started.
  returned: success
  type: bool
"""

import os
import shlex
import shutil
from typing import Any, Mapping, NamedTuple, Optional

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import firewall
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, Runner, checked, environment, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.firewall import COMMENT, UNIT, Wanted
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, difference, unwritten, write
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import look_at_units, run_anew, take_in

DAEMON = "firewalld.service"


class Rules(NamedTuple):
    """Rules of ufw, or of a policy of firewalld, that are to be added and deleted."""

    added: list[str]
    removed: list[str]


def wanted_files(kind: str, wanted: Wanted) -> dict[str, str]:
    """Return the files of a firewall by their paths; ufw keeps its rules itself."""
    if kind == "nftables":
        return {firewall.RULES: firewall.nftables(wanted), firewall.UNIT_FILE: firewall.UNIT_TEXT}
    return firewall.firewalld(wanted) if kind == "firewalld" else {}


def ufw(runner: Runner, *words: str) -> str:
    """Run ufw and return what it says."""
    done = runner(["ufw", *words])
    if done.rc:
        raise Refused(f"`ufw {shlex.join(words)}` failed: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout


def ufw_rules(runner: Runner, wanted: list[str]) -> Rules:
    """Compare ufw's rules with the wanted ones; what somebody else has opened already is left to them."""
    there = firewall.ufw_has(ufw(runner, "show", "added"))
    return Rules([rule for rule in wanted if rule not in there], [rule for rule, comment in there.items() if comment == COMMENT and rule not in wanted])


def change_ufw(runner: Runner, rules: Rules) -> None:
    """Add rules, and delete others."""
    for rule in rules.added:
        ufw(runner, *rule.split(), "comment", COMMENT)
    for rule in rules.removed:
        route = ["route"] if rule.startswith("route ") else []
        ufw(runner, *route, "delete", *rule.split()[len(route) :])


def _policy(runner: Runner, name: str, *words: str) -> Result:
    """Ask firewalld for the policy that it runs with, or change that."""
    return runner(["firewall-cmd", f"--policy={name}", *words])


def running_policies(runner: Runner, texts: Mapping[str, str]) -> Optional[dict[str, Rules]]:
    """Compare the policies with which firewalld runs with the files that are wanted; None where it does not run, or lacks one.

    Not by a reload, which empties the tables of iptables as well (`flush` in firewall/core/fw.py of firewalld 1.3.3): no Service can be reached then until
    kube-proxy notices, after up to 30 seconds, and no port of a host that a CNI plugin forwards until its pod starts anew.
    """
    edits = {}
    for name, path in firewall.POLICIES.items():
        shown = _policy(runner, name, "--list-rich-rules")
        if shown.rc:
            return None
        there, wanted = shown.stdout.splitlines(), firewall.rules_of(texts.get(path, ""))
        edits[name] = Rules([rule for rule in wanted if rule not in there], [rule for rule in there if rule not in wanted])
    return edits


def change_policies(runner: Runner, edits: Mapping[str, Rules]) -> None:
    """Change the policies with which firewalld runs."""
    for name, rules in edits.items():
        for what, changed in (("add", rules.added), ("remove", rules.removed)):
            done = _policy(runner, name, *(f"--{what}-rich-rule={rule}" for rule in changed)) if changed else None
            if done and done.rc:
                raise Refused(f"firewalld rejects the rules of {name}: {done.stderr.strip() or done.stdout.strip()}")


def change_files(runner: Runner, pending: list[TextFile], gone: list[str]) -> None:
    """Write files, and remove others; the table of rules that go is deleted by their unit."""
    for file in pending:
        write(file)
    if firewall.UNIT_FILE in gone:
        checked(runner, "systemctl", "disable", "--now", UNIT)
    for path in gone:
        os.unlink(path)
    if firewall.UNIT_FILE in gone:
        checked(runner, "systemctl", "daemon-reload")


def arguments() -> dict[str, Any]:
    """What the module takes."""
    opening = {
        "purpose": {"type": "str", "required": True},
        "protocol": {"type": "str", "choices": ["tcp", "udp", "vrrp", "ipencap"], "default": "tcp"},
        "port": {"type": "str", "default": ""},
        "sources": {"type": "list", "elements": "str", "required": True},
    }
    return {
        "kind": {"type": "str", "choices": ["none", "firewalld", "ufw", "nftables"], "required": True},
        "openings": {"type": "list", "elements": "dict", "default": [], "options": opening},
        "peers": {"type": "dict", "default": {}},
        "pods": {"type": "list", "elements": "str", "default": []},
        "closes": {"type": "bool", "default": False},
        "ssh_ports": {"type": "list", "elements": "int", "default": [22]},
    }


def converge(params: Mapping[str, Any], check_mode: bool, runner: Runner = run) -> dict[str, Any]:
    """Bring the host's firewall to what is wanted, and return the module's result."""
    kind = params["kind"]
    wanted = Wanted(*(params[name] for name in Wanted._fields))
    texts = wanted_files(kind, wanted)
    files = [TextFile(path, text, 0o644) for path, text in texts.items()]
    ours = [firewall.RULES, firewall.UNIT_FILE, *firewall.POLICIES.values()]
    gone = [path for path in ours if path not in [file.path for file in files] and os.path.exists(path)]
    pending = unwritten(files)
    has_ufw = shutil.which("ufw", path=environment()["PATH"]) is not None
    units = look_at_units(runner, [DAEMON, UNIT], [file.path for file in files])
    if (kind == "ufw" and not has_ufw) or (kind == "firewalld" and DAEMON in units.missing):
        raise Refused(f"{kind} is not installed: install it, or choose another firewall")
    rules = ufw_rules(runner, firewall.ufw(wanted) if kind == "ufw" else []) if has_ufw else Rules([], [])

    missing = kind == "nftables" and shutil.which("nft", path=environment()["PATH"]) is None
    idle = kind == "nftables" and UNIT in [*units.missing, *units.idle]
    has_policies = kind == "firewalld" or any(path in gone for path in firewall.POLICIES.values())
    edits = running_policies(runner, texts) if has_policies else {}
    daemon = {"nftables": UNIT, "firewalld": DAEMON}.get(kind)
    stale = daemon in units.stale if edits is None or daemon != DAEMON else any(map(any, edits.values()))
    if not check_mode:
        change_ufw(runner, rules)
        change_files(runner, [file for file, _found in pending], gone)
        if idle and not missing:
            run_anew(runner, [UNIT])
        change_policies(runner, edits or {})
        reading = [daemon] if daemon == UNIT and (pending or stale) and not idle else []
        take_in(runner, units, [*reading, *([DAEMON] if edits is None and (pending or stale or gone) else [])], [])
    added, removed = [*(file.path for file, _found in pending), *rules.added], [*gone, *rules.removed]
    written = [difference(file, found) for file, found in pending]
    lines = [{"before": "".join(f"{rule}\n" for rule in removed), "after": "".join(f"{rule}\n" for rule in rules.added)}] if removed or rules.added else []
    return {"changed": bool(added or removed or stale or idle), "added": added, "removed": removed, "missing": missing, "diff": [*written, *lines]}


def asleep(kind: str, runner: Runner = run) -> str:
    """Return what is to be said where a firewall has the rules and does not run; nothing where it does."""
    if kind == "firewalld" and runner(["systemctl", "is-active", DAEMON]).rc:
        return "firewalld does not run, so nothing is closed. When SSH is allowed in it: systemctl enable --now firewalld"
    if kind == "ufw" and "Status: active" not in ufw(runner, "status"):
        return "ufw is not enabled, so nothing is closed. When SSH is allowed in it: ufw enable"
    return ""


def main() -> None:
    """Entry point."""
    module = AnsibleModule(argument_spec=arguments(), supports_check_mode=True)
    try:
        result = converge(module.params, module.check_mode)
        warning = asleep(module.params["kind"])
        if warning:
            module.warn(warning)
        module.exit_json(**result)
    except (Refused, ValueError) as error:
        module.fail_json(msg=str(error))
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}")


if __name__ == "__main__":
    main()
