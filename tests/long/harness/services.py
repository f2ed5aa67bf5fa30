"""A machine outside the cluster with Debian's Prometheus, and with SeaweedFS as an S3 server."""

from __future__ import annotations

import json
import time
import urllib.request
from urllib.parse import urlencode

from . import machines
from .commands import STATE, command
from .machines import Machine
from .waiting import wait_for

SERVER = Machine("services", "198.18.64.40")
PROMETHEUS = f"http://{SERVER.address}:9090"
BUCKET = "backups"
S3 = {"endpoint": f"http://{SERVER.address}:8333", "access_key_id": "LABONLYACCESSKEY", "secret_access_key": "lab/only+secret $of 'the' bucket"}


def _provide_machine():
    if SERVER.container not in machines.existing():
        machines.create(SERVER)
        SERVER.install("prometheus", "rclone")


def api(path, **query):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{PROMETHEUS}/api/v1/{path}?{urlencode(query)}", timeout=30) as answer:
        return json.load(answer)["data"]


def query(expression):
    return api("query", query=expression)["result"]


def firing(alert="Quorum.*"):
    """The labels of each."""
    return [one["metric"] for one in query(f'ALERTS{{alertstate="firing", alertname=~"{alert}"}}')]


def fired_since(moment):
    """Names and severities."""
    found = query(f'count_over_time(ALERTS{{alertstate="firing"}}[{time.time() - moment:.0f}s])')
    return {(one["metric"]["alertname"], one["metric"]["severity"]) for one in found}


def wait_for_targets():
    def down():
        return [(one["scrapeUrl"], one["lastError"]) for one in api("targets")["activeTargets"] if one["health"] != "up"]

    wait_for("targets", lambda: api("targets")["activeTargets"], seconds=60)
    wait_for("all targets are up", down, accept=lambda found: not found, seconds=180)


def start_prometheus(directory):
    """With the files of the playbook monitoring as they are."""
    _provide_machine()
    for file in directory.iterdir():
        SERVER.write(f"/etc/prometheus/{file.name}", file.read_text())
    SERVER.shell("chown -R prometheus /etc/prometheus; promtool check config /etc/prometheus/prometheus.yml; systemctl restart prometheus")
    wait_for("Prometheus", lambda: SERVER.run("promtool", "query", "instant", PROMETHEUS, "1"), seconds=60)
    wait_for_targets()


def has_prometheus():
    return SERVER.container in machines.existing() and SERVER.exists("/etc/prometheus/rules.yml")


def rclone(*words, **options):
    settings = (f"RCLONE_S3_{name.upper()}={value}" for name, value in {**S3, "provider": "Other"}.items())
    return SERVER.run("env", *settings, "rclone", "--config=/dev/null", "--retries=1", "--low-level-retries=1", *words, **options)


def start_s3():
    _provide_machine()
    if not SERVER.exists("/usr/local/bin/weed"):
        installed = (STATE / "ssh").resolve().parent / "seaweedfs"
        if not (installed / "bin/weed").exists():
            command(
                "micromamba", "create", "--quiet", "--yes", "--override-channels", "--channel=conda-forge", f"--prefix={installed}", "seaweedfs", seconds=900
            )
        machines.docker("cp", installed / "bin/weed", f"{SERVER.container}:/usr/local/bin/weed")
    if SERVER.status("systemctl", "is-active", "s3"):
        user = {"name": "lab", "credentials": [{"accessKey": S3["access_key_id"], "secretKey": S3["secret_access_key"]}], "actions": ["Admin"]}
        SERVER.write("/var/lib/s3/users.json", json.dumps({"identities": [user]}))
        options = (f"-ip={SERVER.address}", "-dir=/var/lib/s3", "-master.volumeSizeLimitMB=64", "-volume.max=40", "-s3", "-s3.config=/var/lib/s3/users.json")
        SERVER.run("systemd-run", "--unit=s3", "--collect", "weed", "server", "-master.telemetry=false", *options)
    wait_for("the bucket", lambda: rclone("rcat", f":s3:{BUCKET}/ready", stdin="ready") or True, seconds=120)
