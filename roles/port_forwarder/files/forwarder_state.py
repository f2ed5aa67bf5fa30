# Managed by Ansible, role quorum.kubeadm.haproxy: changes made here are overwritten.
"""Save which servers of the forwarder are drained or down, for the process that a reload starts.

usage: forwarder-state DIRECTORY CONFIGURATION
"""

from __future__ import annotations

import re
import socket
import sys
from pathlib import Path

# Columns of `show servers state`. Those from CHECK on may be left out.
PROXY, SERVER, PORT, CHECK = 1, 3, 18, 20


def carried_over(state: str, configuration: str) -> str:
    """Return the state of the servers that stay, with their new ports: HAProxy prefers saved ports to those of its configuration."""
    ports = {
        (proxy, server): port
        for proxy, section in re.findall(r"(?m)^(?:listen|backend) (\S+)\n((?: .*\n)*)", configuration)
        for server, port in re.findall(r"(?m)^ +server (\S+) \S+:(\d+)", section)
    }
    lines = ["1"]
    for row in (line.split()[:CHECK] for line in state.splitlines()):
        if len(row) == CHECK and (row[PROXY], row[SERVER]) in ports:
            row[PORT] = ports[row[PROXY], row[SERVER]]
            lines.append(" ".join(row))
    return "\n".join(lines) + "\n"


def main(directory: Path, configuration: Path) -> None:
    """A forwarder that does not answer is reloaded all the same, which may cure it."""
    state = ""
    try:
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile(encoding="utf-8") as answer:
            connection.settimeout(5)
            connection.connect(str(directory / "admin.sock"))
            connection.sendall(b"show servers state\n")
            state = answer.read()
    except OSError as error:
        print(f"The forwarder does not answer, so all its servers start as ready: {error}", file=sys.stderr)
    (directory / "servers").write_text(carried_over(state, configuration.read_text(encoding="utf-8")), encoding="utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]))
