"""The guests' bridge. Nothing is forwarded from it or to it, and of this machine the guests reach only the lab's servers."""

from __future__ import annotations

from pathlib import Path

from .places import BRIDGE, GATEWAY, PREFIX_LENGTH, PROXY_PORT, SERVER_PORT
from .processes import run, succeeds

INTERFACES = Path("/sys/class/net")
IPTABLES = ("iptables", "--wait", "10")
COMMENT = ("-m", "comment", "--comment", "quorum-lab")
# The rule of lab/nodes/create.yml, which stays for the containers too.
NO_OTHER_INTERFACE = "OUTPUT -d 198.18.0.0/15 ! -o qk+ -j REJECT"
# Each is inserted above the ones before it.
RULES = (
    f"FORWARD -i {BRIDGE} -j DROP",
    f"FORWARD -o {BRIDGE} -j DROP",
    # With br_netfilter, which Docker loads, frames between two guests pass this chain too.
    f"FORWARD -i {BRIDGE} -o {BRIDGE} -j ACCEPT",
    # The gateway is also the guests' name server: a rejected query fails at once.
    f"INPUT -i {BRIDGE} -j REJECT",
    f"INPUT -i {BRIDGE} -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT",
    *(f"INPUT -i {BRIDGE} -d {GATEWAY} -p tcp --dport {port} -j ACCEPT" for port in (SERVER_PORT, PROXY_PORT)),
    # The controller reads the repositories too.
    f"OUTPUT -o lo -d {GATEWAY} -j ACCEPT",
)


def _has(rule: str) -> bool:
    return succeeds(*IPTABLES, "--check", *rule.split(), *COMMENT)


def create() -> None:
    for rule in (NO_OTHER_INTERFACE, *RULES):
        if not _has(rule):
            run(*IPTABLES, "--insert", *rule.split(), *COMMENT)
    # Without an address of its own, a bridge changes it with its ports.
    run("ip", "link", "add", BRIDGE, "address", "52:54:00:12:41:01", "type", "bridge")
    # The rules are for IPv4.
    if (ipv6 := Path(f"/proc/sys/net/ipv6/conf/{BRIDGE}/disable_ipv6")).exists():
        ipv6.write_text("1")
    run("ip", "address", "add", f"{GATEWAY}/{PREFIX_LENGTH}", "dev", BRIDGE)
    run("ip", "link", "set", BRIDGE, "up")


def add_tap(name: str) -> str:
    tap = f"{BRIDGE}-{name}"
    run("ip", "tuntap", "add", tap, "mode", "tap")
    run("ip", "link", "set", tap, "master", BRIDGE, "up")
    return tap


def destroy() -> None:
    for interface in [*INTERFACES.glob(f"{BRIDGE}-*"), *INTERFACES.glob(BRIDGE)]:
        run("ip", "link", "delete", interface.name)
    for rule in filter(_has, RULES):
        run(*IPTABLES, "--delete", *rule.split(), *COMMENT)
