# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observes each member of etcd, and decides whether a step of a procedure has cost the quorum."""

from __future__ import annotations

import contextlib
import functools
import itertools
import time
from http.client import HTTPSConnection
from typing import NamedTuple
from urllib.parse import urlsplit

from .. import client
from ..machines import CONTROL_PLANES
from ..waiting import meanwhile, wait_for
from .connections import ask, tls_context

# Seconds from a procedure's last possible look at the others until its member is gone: the kubelet or systemd stops it, and etcd closes its connections.
REACTION = 10
NAMES = {machine.address: machine.name for machine in CONTROL_PLANES}


class Sample(NamedTuple):
    at: float
    voters: tuple
    """As this member knows them; empty if it does not answer."""
    serves: bool


def _steps(member, samples):
    """When this member stopped, or saw the voters change: the time, what happened, the voters from then on, and which of them it took away."""
    for before, now, after in zip(samples, samples[1:], samples[2:], strict=False):
        # One late answer is no stop.
        if before.voters and not now.voters and not after.voters:
            yield now.at, f"{member} was stopped", before.voters, {member}
        elif before.serves and now.voters and now.voters != before.voters:
            yield now.at, f"the voters became {', '.join(now.voters)}", now.voters, set()


def losses(samples, is_hit):
    """The steps that left no majority without the members that had been out for REACTION seconds. `is_hit(member, time)`: the fault explains its stop."""

    def has_served(member, at):
        return any(one.serves for one in samples[member] if at - REACTION <= one.at <= at)

    for member, own in samples.items():
        for at, step, voters, stopped in _steps(member, own):
            out = {voter for voter in voters if not has_served(voter, at)}
            if member not in out and not (stopped and is_hit(member, at)) and len(set(voters) - out - stopped) <= len(voters) // 2:
                yield f"{clock(at)}: {step}, of {len(voters)} voters, while {', '.join(sorted(out)) or 'none'} was out"


def clock(at):
    return time.strftime("%T", time.localtime(at))


def _observe(machine, context, samples, ended):
    with contextlib.closing(HTTPSConnection(machine.address, 2379, timeout=2, context=context)) as connection:
        while not ended.wait(0.3):
            at = time.time()
            # The list is the member's own; the read needs a quorum.
            status, listed = ask(connection, "POST", "/v3/cluster/member/list", {})
            members = listed["members"] if status == 200 else []
            voters = tuple(sorted(NAMES[urlsplit(one["peerURLs"][0]).hostname] for one in members if not one.get("isLearner")))
            samples.append(Sample(at, voters, bool(voters) and ask(connection, "POST", "/v3/kv/range", {"key": "AA=="})[0] == 200))


@contextlib.contextmanager
def observed(file):
    """Yields the growing list of samples of each member. The file gets their changes."""
    machine, pki = client.serving(), "/etc/kubernetes/pki/etcd"
    context = tls_context(machine.read(f"{pki}/ca.crt"), machine.run("cat", f"{pki}/healthcheck-client.crt", f"{pki}/healthcheck-client.key"))
    samples = {name: [] for name in NAMES.values()}
    try:
        with contextlib.ExitStack() as observers:
            for one in CONTROL_PLANES:
                observers.enter_context(meanwhile(functools.partial(_observe, one, context, samples[one.name])))
            wait_for("every member to serve", lambda: all(own and own[-1].serves for own in samples.values()), seconds=60)
            yield samples
    finally:
        changes = sorted((next(same), name) for name, own in samples.items() for _, same in itertools.groupby(own, lambda one: one[1:]))
        file.write_text("".join(f"{clock(one.at)} {name} serves={one.serves} voters={','.join(one.voters)}\n" for one, name in changes))
