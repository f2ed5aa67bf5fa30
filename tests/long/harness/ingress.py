# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An ingress that is a DaemonSet, and a client of it."""

from __future__ import annotations

import contextlib
import json

import yaml

from .commands import ROOT, report
from .waiting import meanwhile, wait_for

MANIFEST = (ROOT / "tests/long/files/ingress_daemonset.yaml").read_text()
IMAGE = next(yaml.safe_load_all(MANIFEST))["spec"]["template"]["spec"]["containers"][0]["image"]
ADDRESS = "10.96.0.88"
LABEL = "node.kubernetes.io/exclude-from-external-load-balancers"
ASKING = "/run/asking-the-ingress"
# Each request has a new connection, and none is repeated.
CLIENT = """
import http.client, json, os, sys, time
pods, failed = [], []
while os.path.exists(sys.argv[2]):
    connection = http.client.HTTPConnection(sys.argv[1], timeout=5)
    try:
        connection.request("GET", "/hostname")
        pods.append(connection.getresponse().read().decode())
    except (OSError, http.client.HTTPException) as error:
        failed.append(f"{time.strftime('%T')} {error}")
    connection.close()
    time.sleep(0.1)
print(json.dumps([pods, failed]))
"""


def wait_until_ready(kubectl):
    kubectl("rollout", "status", "daemonset/door", "--timeout=300s", "--request-timeout=0", seconds=330)


@contextlib.contextmanager
def installed(kubectl, machine):
    """Until this machine reaches every pod."""
    kubectl("apply", "--filename=-", stdin=MANIFEST)
    try:
        wait_until_ready(kubectl)
        pods = kubectl("get", "pods", "--selector=app=door", "--output=name").split()
        count = f"import urllib.request as r; print(len({{r.urlopen('http://{ADDRESS}/hostname', timeout=5).read() for _ in range(40)}}))"
        wait_for("answers of all pods", lambda: int(machine.python(count)) == len(pods), seconds=120)
        yield
    finally:
        kubectl("delete", "--cascade=foreground", "--request-timeout=0", "--filename=-", stdin=MANIFEST)


@contextlib.contextmanager
def losing_no_request(machine):
    machine.write(ASKING, "")
    with meanwhile(lambda _ended: machine.python(CLIENT, ADDRESS, ASKING, seconds=3600)) as asked:
        try:
            yield
        finally:
            machine.run("rm", ASKING)
    pods, failed = json.loads(asked.result())
    report(f"{len(failed)} of {len(pods) + len(failed)} requests failed; {len(set(pods))} pods answered")
    assert failed == []
    assert len(set(pods)) > 1
