"""Renew the Leases of simulated nodes, and print the rates a second as JSON. bench/node_loss runs this on a control plane, and deletes the Leases.

Usage: heartbeats.py KUBECONFIG API_ADDRESS ETCD_METRICS_ADDRESS API_PID ETCD_PID LABEL NODES INTERVAL SECONDS
"""

from __future__ import annotations

import base64
import http.client
import itertools
import json
import os
import re
import ssl
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
# Also the most requests in flight: a saturated API server slows the simulation down, and still answers the real nodes.
WRITERS = 32


def credentials(kubeconfig: Path) -> ssl.SSLContext:
    data = {name: base64.b64decode(value) for name, value in re.findall(r"([a-z-]+)-data: (\S+)", kubeconfig.read_text())}
    context = ssl.create_default_context(cadata=data["certificate-authority"].decode())
    with tempfile.NamedTemporaryFile(buffering=0) as file:
        file.write(data["client-certificate"] + data["client-key"])
        context.load_cert_chain(file.name)
    return context


class Writer:
    def __init__(self, address: str, context: ssl.SSLContext) -> None:
        self._connection = http.client.HTTPSConnection(address, timeout=70, context=context)
        self._connection.connect()

    def ask(self, method: str, path: str, body: object = None) -> Any:
        self._connection.request(method, LEASES + path, json.dumps(body).encode() if body else None, {"Content-Type": "application/json"})
        answer = self._connection.getresponse()
        said = answer.read()
        if answer.status not in (200, 201):
            sys.exit(f"{method} {LEASES}{path}: {answer.status} {said.decode()}")
        return json.loads(said)

    def renew(self, lease: Any) -> Any:
        """Like a kubelet, send the last answer back with a new time. This also creates a Lease."""
        lease["spec"]["renewTime"] = datetime.now(timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        return self.ask("PUT", f"/{lease['metadata']['name']}", lease)


def puts(address: str) -> float:
    connection = http.client.HTTPConnection(address, timeout=30)
    connection.request("GET", "/metrics")
    (count,) = re.findall(r"^etcd_mvcc_put_total (\S+)", connection.getresponse().read().decode(), re.MULTILINE)
    return float(count)


def cpu_seconds(pid: str) -> float:
    user, system = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
    return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")


def main() -> None:
    kubeconfig, api, metrics, api_pid, etcd_pid, label = sys.argv[1:7]
    nodes, interval, seconds = int(sys.argv[7]), float(sys.argv[8]), float(sys.argv[9])
    context = credentials(Path(kubeconfig))
    leases = {one["metadata"]["name"]: one for one in Writer(api, context).ask("GET", f"?labelSelector={label}")["items"]}
    names = [f"{label}-{number}" for number in range(nodes)]
    firsts = range(min(WRITERS, nodes))

    def prepare(first: int) -> Writer:
        writer = Writer(api, context)
        for name in names[first::WRITERS]:
            if name not in leases:
                leases[name] = writer.renew({"metadata": {"name": name, "labels": {label: ""}}, "spec": {"holderIdentity": name}})
        return writer

    def beat(first: int, writer: Writer) -> int:
        """The nodes are spread evenly over the interval, so the rate is the same in any part of it."""
        done = 0
        for turn, number in ((turn, number) for turn in itertools.count() for number in range(first, nodes, WRITERS)):
            due, now = began + (turn + (number + 0.5) / nodes) * interval, time.monotonic()
            if max(due, now) >= began + seconds:
                break
            time.sleep(max(0, due - now))
            leases[names[number]] = writer.renew(leases[names[number]])
            done += 1
        return done

    def counters() -> dict[str, float]:
        return {"writes": puts(metrics), "api": cpu_seconds(api_pid), "etcd": cpu_seconds(etcd_pid), "simulator": time.process_time()}

    with ThreadPoolExecutor(WRITERS) as threads:
        writers = list(threads.map(prepare, firsts))
        before, began = counters(), time.monotonic()
        renewals = sum(threads.map(beat, firsts, writers))
        time.sleep(max(0, began + seconds - time.monotonic()))
        passed, after = time.monotonic() - began, counters()
    print(json.dumps({"renewals": renewals / passed, **{name: (after[name] - before[name]) / passed for name in before}}))


if __name__ == "__main__":
    main()
