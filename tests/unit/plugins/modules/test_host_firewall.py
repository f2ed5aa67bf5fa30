# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Firewalls that are brought to what is wanted, by files in a directory and by a systemctl and a ufw that note what they are told."""

from __future__ import annotations

import shutil
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import firewall
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.modules import host_firewall

UNIT = "quorum-kubeadm-firewall.service"
OPENINGS = [{"purpose": "etcd", "protocol": "tcp", "port": "2379", "sources": ["members"]}]
WANTED = {"openings": OPENINGS, "peers": {"members": ["192.0.2.12"]}, "pods": [], "closes": False, "ssh_ports": [22]}


class Host:
    """What the commands tell, and what they were told."""

    def __init__(self) -> None:
        self.told: list[str] = []
        self.rules = {"allow 22/tcp": ""}
        self.loaded: dict[str, str] = {"firewalld.service": "active"}
        self.policies: dict[str, list[str]] = {}

    def run(self, argv: Sequence[str], stdin: str | None = None) -> Result:
        words = list(argv)
        if words[:2] == ["systemctl", "show"]:
            blocks = []
            # They have read what was written before.
            now = f"StateChangeTimestampMonotonic={(time.monotonic() + 60) * 1e6:.0f}"
            for unit in words[3:]:
                state = self.loaded.get(unit)
                blocks.append(f"Id={unit}\nLoadState={'loaded' if state else 'not-found'}\nActiveState={state}\nUnitFileState=enabled\n{now}\n")
            return Result(0, "\n".join(blocks), "")
        if words == ["ufw", "show", "added"]:
            return Result(0, "".join(f"ufw {rule}{f' comment {comment!r}' if comment else ''}\n" for rule, comment in self.rules.items()), "")
        if words[0] == "firewall-cmd" and (words[1][len("--policy=") :] not in self.policies or words[2] == "--list-rich-rules"):
            rules = self.policies.get(words[1][len("--policy=") :])
            return Result(112, "", "Error: INVALID_POLICY") if rules is None else Result(0, "\n".join(rules) + "\n" * bool(rules), "")
        self.told.append(" ".join(words))
        if words[0] == "firewall-cmd":
            policy = self.policies[words[1][len("--policy=") :]]
            for what, rule in (word.split("-rich-rule=") for word in words[2:]):
                (policy.append if what == "--add" else policy.remove)(rule)
        elif words[1:] == ["try-reload-or-restart", "firewalld.service"]:
            files = {name: Path(path) for name, path in firewall.POLICIES.items()}
            self.policies = {name: firewall.rules_of(path.read_text()) for name, path in files.items() if path.exists()}
        elif words[0] == "ufw" and "comment" in words:
            self.rules[" ".join(words[1:-2])] = words[-1]
        elif words[0] == "ufw":
            del self.rules[" ".join(word for word in words[1:] if word != "delete")]
        elif words[1] == "restart":
            self.loaded[words[2]] = "active"
        return Result(0, "", "")


@pytest.fixture(name="converge")
def host(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, everything_is_roots: None) -> Callable[..., tuple[dict[str, Any], list[str]]]:
    """Return what brings a host's firewall to a kind, and returns the result with the commands that changed something."""
    there = Host()
    monkeypatch.setattr(firewall, "RULES", f"{tmp_path}/rules.nft")
    monkeypatch.setattr(firewall, "UNIT_FILE", f"{tmp_path}/{UNIT}")
    monkeypatch.setattr(firewall, "POLICIES", {name: f"{tmp_path}/{name}.xml" for name in firewall.POLICIES})
    monkeypatch.setattr(shutil, "which", lambda name, path: f"/usr/sbin/{name}")

    def converge(kind: str, check_mode: bool = False, **differs: Any) -> tuple[dict[str, Any], list[str]]:
        there.told.clear()
        result = host_firewall.converge({"kind": kind, **WANTED, **differs}, check_mode, there.run)
        return result, list(there.told)

    return converge


Converge = Callable[..., "tuple[dict[str, Any], list[str]]"]


def test_each_firewall_after_the_other(converge: Converge, tmp_path: Path) -> None:
    assert converge("nftables", check_mode=True)[1] == [] and not list(tmp_path.iterdir())
    result, told = converge("nftables")
    assert result["changed"] and told == ["systemctl daemon-reload", f"systemctl enable {UNIT}", f"systemctl restart {UNIT}"]
    assert "ip saddr { 192.0.2.12 } tcp dport 2379 accept" in (tmp_path / "rules.nft").read_text()
    result, told = converge("nftables", peers={"members": ["192.0.2.13"]})
    assert result["added"] == [f"{tmp_path}/rules.nft"] and told == ["systemctl daemon-reload", f"systemctl try-reload-or-restart {UNIT}"]

    result, told = converge("firewalld")
    assert result["removed"] == [f"{tmp_path}/rules.nft", f"{tmp_path}/{UNIT}"]
    assert told[0] == f"systemctl disable --now {UNIT}" and told[-1] == "systemctl try-reload-or-restart firewalld.service"
    assert converge("firewalld") == ({"changed": False, "added": [], "removed": [], "missing": False, "diff": []}, [])

    result, told = converge("ufw")
    assert told[0] == "ufw allow from 192.0.2.12 to any port 2379 proto tcp comment quorum.kubeadm" and not list(tmp_path.iterdir())
    assert told[-1].startswith("firewall-cmd --policy=quorum-kubeadm --remove-rich-rule=")
    assert not converge("ufw")[0]["changed"]
    assert converge("none")[1] == ["ufw delete allow from 192.0.2.12 to any port 2379 proto tcp"]


def test_what_somebody_has_opened_already_stays_theirs(converge: Converge) -> None:
    everybody = [{"purpose": "SSH", "protocol": "tcp", "port": "22", "sources": ["any"]}]
    assert converge("ufw", openings=everybody)[1] == converge("none")[1] == []


def test_a_firewall_that_is_not_there(converge: Converge, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shutil, "which", lambda name, path: None)
    with pytest.raises(host_firewall.Refused, match="ufw is not installed"):
        converge("ufw")
    # Its rules lie there when it is installed.
    result, told = converge("nftables")
    assert result["missing"] and told == []


def test_firewalld_is_not_reloaded_for_rules(converge: Converge) -> None:
    """It would take away those of kube-proxy and of CNI plugins."""
    assert converge("firewalld")[1][-1] == "systemctl try-reload-or-restart firewalld.service"
    result, told = converge("firewalld", peers={"members": ["192.0.2.13"]}, pods=["10.244.0.0/16"])
    rule = 'rule family="ipv4" source address="192.0.2.{}" port port="2379" protocol="tcp" accept'
    pods = [f'--add-rich-rule=rule family="ipv4" {way} address="10.244.0.0/16" accept' for way in ("source", "destination")]
    assert result["changed"] and told == [
        f"firewall-cmd --policy=quorum-kubeadm --add-rich-rule={rule.format(13)}",
        f"firewall-cmd --policy=quorum-kubeadm --remove-rich-rule={rule.format(12)}",
        f"firewall-cmd --policy=quorum-pods {' '.join(pods)}",
    ]
    assert not converge("firewalld", peers={"members": ["192.0.2.13"]}, pods=["10.244.0.0/16"])[0]["changed"]
    assert [words.split("=")[1].split()[0] for words in converge("none")[1]] == ["quorum-kubeadm", "quorum-pods"]
