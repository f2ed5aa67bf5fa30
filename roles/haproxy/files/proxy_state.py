# Managed by Ansible, role quorum.kubeadm.haproxy: changes made here are overwritten.
"""Watch this host's HAProxy: shut the connections of API servers that are dead, and tell keepalived what the proxy is worth.

usage: [HEALTH_PORT=PORT] proxy-state SOCKET MONITOR_PORT [FILE SETTLING_SECONDS [ADDRESS]]

SOCKET is HAProxy's. It finds out itself which servers are not usable (usable_api_servers in haproxy.cfg), but cannot tell a slow server from one that
has stopped, and does not see whether there is another server for its clients. FILE is the one that keepalived watches:

   1   serves, this host has ADDRESS, and has reached most API servers for SETTLING_SECONDS: nobody else is to take it, whatever its priority. An
       active router that was cut off, and reached its own server alone, does not say so, and leaves the address to the new one when it is back
   0   serves: has had a healthy API server for SETTLING_SECONDS
  -1   runs, but has no healthy API server, or not for long: any proxy that serves is better. Where most hosts answer, it says 0 or 1 for two seconds
       more, and for as long as an API server is only slow: other proxies have the same servers, and to move the address cuts every connection
-254   does not answer: the address must go

Others may write there too (proxy-leaves does when HAProxy stops); what they wrote stands until HAProxy has shown for SETTLING_SECONDS
that it serves.

HEALTH_PORT is that of the health reporters, which know whether a silent API server only lacks processor time.
"""

from __future__ import annotations

import contextlib
import csv
import math
import os
import re
import select
import socket
import ssl
import struct
import subprocess
import sys
import threading
import time
from typing import Callable, Iterator, NamedTuple

ACTIVE, SERVES, EMPTY, DEAD = 1, 0, -1, -254
WORDS = {ACTIVE: "serves and has the address", SERVES: "serves", EMPTY: "has no healthy API server yet", DEAD: "is dead"}
PAUSE = 0.1
# HAProxy answers its monitor in less than a millisecond, and on a busy machine within some tens. Two processors that had six nodes to carry let it wait
# for half a second, and to move the address cost more than to wait.
TIMEOUT = 0.6
# HAProxy's socket answers as quickly, or HAProxy hangs, which its monitor tells.
COMMAND_TIMEOUT = 0.1
# Seconds between two looks at HAProxy's servers while all are ready. A look costs several times what a request to its monitor does.
LOOK = 1.0
# Seconds for which a proxy whose checks all fail keeps the address.
GRACE = 2.0
# A server that has sent something within so many seconds is not probed: it needs no further load.
RECENT = 1.0
# Seconds in which its host has to accept a connection, which the kernel does under any load; TCP repeats the first packet after one.
GONE = 1.5
# Seconds in which it has to send anything at all, on that connection or on another one.
SILENT = 5.0
# An API server that says it is not ready may only lack an etcd with a leader, like all the others: they say so within a second of each other.
UNREADY = 3.0
# The results of HAProxy's checks that begin so are of hosts that did not answer, or refused (check_status in its management guide, chapter 9.1).
UNREACHED = "L4"
# These are of a server that has accepted the connection and is late; 504 is how a health reporter says so.
LATE = ("L6TOUT", "L7TOUT", "504")
# How a health reporter says that its etcd has stopped.
WITHOUT_ETCD = "410"
READY, USABLE, LIVING = "api_servers", "usable_api_servers", "living_api_servers"
BACKENDS = (READY, USABLE, LIVING, "reachable_api_servers", "unchecked_api_servers")
# RTMGRP_IPV4_IFADDR and RTMGRP_IPV6_IFADDR of linux/rtnetlink.h: the kernel tells of every address that comes or goes.
ADDRESSES = 0x10 | 0x100


def ask(port: int) -> bool | None:
    """Return whether HAProxy has a healthy API server, None when it does not answer."""
    try:
        with socket.socket() as connection:
            connection.settimeout(TIMEOUT)
            connection.connect(("127.0.0.1", port))
            connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
            answer = connection.recv(64).split()
    except OSError:
        return None
    return answer[1:2] == [b"200"] if answer else None


def command(path: str, *words: str) -> str:
    """Give HAProxy a command and return its answer; nothing when it does not answer."""
    answer = b""
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(COMMAND_TIMEOUT)
        connection.connect(path)
        connection.sendall(" ".join(words).encode() + b"\n")
        while part := connection.recv(65536):
            answer += part
    return answer.decode("utf-8", "replace")


class Server(NamedTuple):
    """An API server as HAProxy finds it."""

    reached: bool
    """Its host answers, and the API server may hang or be late: while another host booted, an active router whose checks were late for half a second once
    took itself for cut off, and gave the address away."""
    useful: bool
    """It is usable, be it slow or about to stop."""
    says_no: bool
    """It answered that it is not ready: it is not dead."""
    late: bool = False
    """Its check timed out after the connection was accepted: it is slow, or hangs."""
    address: str = ""
    """With its port."""
    sessions: int = 0
    checking: bool = False
    """Its last check got a wrong HTTP status, and the next one is under way."""
    ready: bool = False
    """It gets new connections."""
    without_etcd: bool = False
    """Its etcd member is frozen or gone, so its watches get no events."""


def servers(statistics: str) -> dict[str, Server]:
    """Return the API servers in what HAProxy shows of its servers; none when it did not show all."""
    if not statistics.endswith("\n"):
        return {}
    rows = {(row["pxname"], row["svname"]): row for row in csv.DictReader(statistics.removeprefix("# ").splitlines())}
    return {
        name: Server(
            reached=(LIVING, name) in rows and (is_up(rows[LIVING, name]) or not is_unreached(rows[LIVING, name])),
            useful=is_up(row),
            says_no=result(row) == "500",
            late=result(row) in LATE,
            address=row.get("addr", ""),
            sessions=sum(int(other.get("scur") or 0) for (_backend, same), other in rows.items() if same == name),
            checking=row["check_status"] == "* L7STS",
            ready=(READY, name) in rows and is_up(rows[READY, name]),
            without_etcd=(READY, name) in rows and result(rows[READY, name]) == WITHOUT_ETCD,
        )
        for (backend, name), row in rows.items()
        if backend == USABLE
    }


def updated(known: dict[str, Server], found: dict[str, Server]) -> dict[str, Server]:
    """Return what was found, and what was known where HAProxy did not say: while a check is under way, it does not show the last HTTP status."""
    kept = {name: known[name] for name, server in found.items() if server.checking and name in known}
    return {**found, **{name: found[name]._replace(says_no=old.says_no, late=old.late) for name, old in kept.items()}} or known


def is_up(row: dict[str, str]) -> bool:
    """Return whether HAProxy sends connections to a server, or would if it were not about to stop."""
    return not row["status"].startswith("DOWN")


def result(row: dict[str, str]) -> str:
    """Return what the last check of a server came to, or its HTTP status if that was wrong. HAProxy puts a star before it while the next one is on its way."""
    status = row["check_status"].lstrip("* ")
    return row.get("check_code", "") if status == "L7STS" else status


def is_unreached(row: dict[str, str]) -> bool:
    """Return whether the host of a server did not answer the last check. One that refuses a connection has answered."""
    return result(row).startswith(UNREACHED) and "refused" not in row.get("last_chk", "")


def silence_in(sockets: str) -> float:
    """Return the seconds since any of the sockets that `ss --info` shows has received data. ss omits figures that are 0."""
    lines = (line for line in sockets.splitlines() if "bytes_received:" in line)
    return min((int(found[1]) / 1000 if (found := re.search(r"lastrcv:(\d+)", line)) else 0.0 for line in lines), default=math.inf)


def silence(address: str) -> float:
    """Return the seconds since this host has received data from a server, on any connection."""
    try:
        shown = subprocess.run(["ss", "-Htin", "state", "established", "dst", address], capture_output=True, text=True, check=False, timeout=SILENT)
    except (OSError, subprocess.TimeoutExpired):
        return math.inf
    return silence_in(shown.stdout)


@contextlib.contextmanager
def asking_reporter(host: str) -> Iterator[Callable[[], bool]]:
    """Ask a host's health reporter whether its API server works, and yield what tells whether it has said so since. It may be as starved as the server."""
    port, connection = int(os.environ.get("HEALTH_PORT", "0")), None

    def works() -> bool:
        with contextlib.suppress(OSError):
            return connection is not None and connection.recv(64).split()[1:2] == [b"200"]
        return False

    with contextlib.ExitStack() as stack:
        if port:
            with contextlib.suppress(OSError):
                connection = stack.enter_context(socket.create_connection((host, port), timeout=GONE))
                connection.setblocking(False)
                connection.send(b"GET /working HTTP/1.0\r\n\r\n")
        yield works


def probe(address: str) -> float:
    """Begin a TLS handshake with a server, and return for how many seconds it has shown no sign of life; 0 if it has."""
    host, _colon, port = address.rpartition(":")
    # Nothing is sent or believed: whoever answers is alive.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    began, patience = time.monotonic(), GONE
    try:
        with socket.create_connection((host.strip("[]"), int(port)), timeout=GONE) as connection, asking_reporter(host.strip("[]")) as works:
            patience = SILENT
            connection.settimeout(max(GONE, began + SILENT - time.monotonic()))
            try:
                context.wrap_socket(connection).close()
            except socket.timeout:
                if not works():
                    raise
        return 0.0
    except ssl.SSLError:
        return 0.0
    except OSError as error:
        # A server that shuts down closes its port first, and then completes its requests.
        patience = SILENT if isinstance(error, ConnectionRefusedError) else patience
    time.sleep(max(0.0, began + patience - time.monotonic()))
    return patience


def has_stopped(address: str) -> bool:
    """Return whether a server makes no progress at all. It takes a second or more, so that asking again and again is no load."""
    quiet = silence(address)
    if quiet < RECENT:
        time.sleep(RECENT - quiet)
        return False
    waited = probe(address)
    if not waited:
        time.sleep(RECENT)
    return waited > 0 and silence(address) >= waited


class Examination(threading.Thread):
    """`has_stopped` of one server, over and over in the background, until it is ended."""

    def __init__(self, address: str) -> None:
        super().__init__(daemon=True)
        self.address, self.stopped, self.ended = address, False, False
        self.start()

    def run(self) -> None:
        while not self.ended:
            self.stopped = has_stopped(self.address)


class Useless:
    """Which servers nobody should stay connected to. To be late is no reason: every client that is cut off lists everything again, on servers as busy."""

    def __init__(self, every: bool) -> None:
        """`every`: also examine servers to which this proxy has no connection."""
        self._every = every
        self._since: dict[str, float] = {}
        self._examined: dict[str, Examination] = {}

    def has_stopped(self, name: str) -> bool:
        """Return whether a server was found to make no progress at all."""
        return name in self._examined and self._examined[name].stopped

    def look(self, known: dict[str, Server], now: float) -> set[str]:
        """Return those that have stopped or say that they are not ready. Where none is usable, as without etcd's quorum, connections stay."""
        doubted = {name for name, server in known.items() if not server.useful and not server.says_no and (self._every or server.sessions)}
        for name in set(self._examined) - doubted:
            self._examined.pop(name).ended = True
        self._examined.update({name: Examination(known[name].address) for name in doubted - set(self._examined)})
        others = any(server.useful for server in known.values())
        self._since = {name: self._since.get(name, now) for name, server in known.items() if others and not server.useful and server.says_no}
        unready = {name for name, since in self._since.items() if now - since >= UNREADY}
        # Without a quorum no server is ready any more by the time that an etcd is known to have stopped.
        if any(server.ready for server in known.values()):
            unready |= {name for name, server in known.items() if server.without_etcd}
        return unready | {name for name in doubted if others and self.has_stopped(name)}


def messages(dump: bytes) -> Iterator[tuple[int, bytes]]:
    """Return kind and body of each message in a datagram of the kernel (netlink(7))."""
    while len(dump) >= 16:
        length, kind = struct.unpack_from("=IH", dump)
        if length < 16:
            return
        yield kind, dump[16:length]
        dump = dump[(length + 3) & ~3 :]


def addresses(message: bytes) -> Iterator[bytes]:
    """Return the packed addresses in the body of an RTM_NEWADDR (rtnetlink(7))."""
    attributes = message[8:]
    while len(attributes) >= 4:
        size, what = struct.unpack_from("=HH", attributes)
        if what in (1, 2):  # IFA_ADDRESS, and IFA_LOCAL where both ends of a line have one
            yield attributes[4:size]
        attributes = attributes[(max(size, 4) + 3) & ~3 :]


def holds(address: bytes) -> bool:
    """Return whether an interface of this host has the address. To bind to it tells nothing where net.ipv4.ip_nonlocal_bind is set."""
    family = socket.AF_INET if len(address) == 4 else socket.AF_INET6
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_CLOEXEC, 0) as link:
        link.settimeout(COMMAND_TIMEOUT)
        # RTM_GETADDR, NLM_F_REQUEST | NLM_F_DUMP
        link.sendall(struct.pack("=IHHIIBBBBI", 24, 22, 0x301, 1, 0, family, 0, 0, 0, 0))
        with contextlib.suppress(OSError):
            while True:
                for kind, message in messages(link.recv(65536)):
                    if kind in (2, 3):  # NLMSG_ERROR, NLMSG_DONE
                        return False
                    if kind == 20 and address in addresses(message):  # RTM_NEWADDR
                        return True
    return False


def worth(healthy: bool | None, known: int | None, settled: bool, active: bool) -> int:
    """Return what to tell keepalived, given what it was told last."""
    if healthy is None:
        return DEAD
    if not healthy or not (settled or known in (ACTIVE, SERVES)):
        return EMPTY
    return ACTIVE if active else SERVES


def read(path: str) -> int | None:
    """Return what keepalived was told last, None when that was nothing."""
    try:
        with open(path, "rb", buffering=0) as file:
            return int(file.read())
    except (FileNotFoundError, ValueError):
        return None


def tell(path: str, value: int) -> None:
    """Write the file whole: keepalived reads an empty file as 0."""
    beside = f"{path}.watching"
    with open(beside, "w", encoding="ascii") as file:
        file.write(f"{value}\n")
    os.replace(beside, path)


def packed(address: str) -> bytes:
    """Return an address as the kernel has it."""
    return socket.inet_pton(socket.AF_INET6 if ":" in address else socket.AF_INET, address)


def news() -> socket.socket:
    """Return a socket that can be read whenever this host gets an address or loses one."""
    link = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW | socket.SOCK_CLOEXEC, 0)
    link.setblocking(False)
    link.bind((0, ADDRESSES))
    return link


def wait(link: socket.socket, seconds: float) -> bool:
    """Wait that long, or until there is news of an address; return whether there is."""
    if not select.select([link], [], [], seconds)[0]:
        return False
    # What it says is looked up; more than fits into its buffer (ENOBUFS) is news as well.
    with contextlib.suppress(OSError):
        while link.recv(65536):
            pass
    return True


def main(path: str, port: int, file: str = "", settling: float = 0, address: bytes = b"") -> None:
    """Watch HAProxy for ever."""
    link, dead = news(), Useless(every=bool(file))
    told: int | None = None
    shut: set[str] = set()
    known_servers: dict[str, Server] = {}
    healthy_since = most_since = served = time.monotonic()
    looked, has_address = -math.inf, address != b"" and holds(address)
    while True:
        # In this order: what HAProxy says is newer than what somebody wrote when it died.
        known = read(file) if file else None
        healthy = ask(port)
        now = time.monotonic()
        if healthy is False or (healthy and (now - looked >= LOOK or not all(server.ready for server in known_servers.values()))):
            # One that did not answer in time has the servers that it had.
            known_servers, looked = updated(known_servers, servers(command(path, "show stat -1 4 -1"))), now
        most = 2 * sum(server.reached for server in known_servers.values()) > len(known_servers)
        if not most:
            most_since = now
        slow = any(server.late and not dead.has_stopped(name) for name, server in known_servers.items())
        if healthy is not False:
            served = now
        elif most and known in (ACTIVE, SERVES) and (slow or now - served < GRACE):
            # Hosts that answer while none of their API servers does: every check may be late, for all that this host had to do.
            healthy = True
        if not healthy or known != told:
            healthy_since = now
        # Who said so goes on, also a watcher that was started again.
        keeps = most and (now - most_since >= settling or known == ACTIVE)
        told = worth(healthy, known, now - healthy_since >= settling, keeps and has_address)
        if file and told != known:
            print(f"HAProxy {WORDS[told]}", flush=True)
            tell(file, told)
        useless = dead.look(known_servers, now) if healthy is not None else shut
        for server in useless - shut:
            found = known_servers[server]
            why = "has lost its etcd" if found.without_etcd else "reports that it is not ready" if found.says_no else "has stopped answering"
            print(f"{server} {why}: its connections are shut", flush=True)
            for backend in BACKENDS:
                command(path, "shutdown sessions server", f"{backend}/{server}")
        shut = useless
        # A command may have taken that long; what it has not taken is saved.
        if wait(link, max(PAUSE, now + PAUSE + COMMAND_TIMEOUT - time.monotonic())) or looked == now:
            has_address = address != b"" and holds(address)


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), *sys.argv[3:4], *map(float, sys.argv[4:5]), *map(packed, sys.argv[5:6]))
