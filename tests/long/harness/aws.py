# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of inventories/aws, with OpenTofu and the real provider against moto. All three run in a network namespace that has only loopback."""

from __future__ import annotations

import contextlib
import hashlib
import json
import shutil
import subprocess

from .commands import ROOT, command, environment, report
from .waiting import wait_for

MOTO = ("moto==5.2.7", "flask", "flask-cors")
# Each with the checksum of its program, because micromamba does not check a package that it has in its cache.
PACKAGES = {
    "opentofu-1.11.5-ha770c72_0": "3134ad6622c0075c5b2a85f1a329b55c843a21c7f7686b5f05aec829e8cf741a",
    "terraform-provider-aws-6.46.0-h520bb56_0": "4792910c48904c958e64ae651774ccfdce4000096482a30a91ca532a60f268fe",
    "terraform-provider-local-2.9.0-h520bb56_0": "ee061f784325c946fe0a5da6d46360818648011469e9906bef8d53d4cc9a63b4",
}
TOOLS = (ROOT / ".venv").resolve().parent / f"aws-{hashlib.sha256(repr((MOTO, PACKAGES)).encode()).hexdigest()[:12]}"
PORT = 5000
UBUNTU = "ubuntu/images/hvm-ssd-gp3/ubuntu-noble-24.04-amd64-server-"
IMAGES = [
    {"ami_id": f"ami-0000000{number}", "name": f"{UBUNTU}2026010{number}", "creation_date": f"2026-01-0{number}T00:00:00Z", "owner_id": "099720109477"}
    | {"public": True, "architecture": "x86_64", "root_device_type": "ebs", "virtualization_type": "hvm"}
    for number in (1, 2)
]
ASK = """
import boto3, json, sys
service, call, arguments = sys.argv[1:]
json.dump(getattr(boto3.client(service), call)(**json.loads(arguments)), sys.stdout, default=str)
"""


def _checksum(path):
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def install():
    """Into the lab's cache, for x86-64. Needs micromamba."""
    if (TOOLS / "installed").exists():
        return
    report(f"installing OpenTofu, its providers and moto into {TOOLS}")
    shutil.rmtree(TOOLS, ignore_errors=True)
    urls = [f"https://conda.anaconda.org/conda-forge/linux-64/{package}.conda" for package in PACKAGES]
    command("micromamba", "create", "--quiet", "--yes", "--no-deps", f"--prefix={TOOLS}", *urls, seconds=900)
    programs = [TOOLS / "bin/tofu", *TOOLS.glob("plugins/**/terraform-provider-*")]
    assert set(map(_checksum, programs)) == set(PACKAGES.values()), f"the programs in {TOOLS} have other checksums than expected"
    (TOOLS / "plugins/registry.terraform.io").rename(TOOLS / "plugins/registry.opentofu.org")
    command(ROOT / ".venv/bin/python", "-m", "venv", "--without-pip", TOOLS / "moto")
    command(ROOT / ".venv/bin/python", "-m", "pip", f"--python={TOOLS}/moto/bin/python", "install", "--quiet", *MOTO, seconds=900)
    (TOOLS / "installed").touch()


class Example:
    def __init__(self, directory):
        self.directory, self.inventory = directory / "aws", directory / "aws/inventory"
        self._home, self._moto = directory, None
        # Nothing of the user's environment: it may have real credentials, or a proxy.
        self._environment = {
            "PATH": f"{environment()['PATH']}:/usr/sbin:/sbin",
            "HOME": str(directory),
            "AWS_ACCESS_KEY_ID": "made-up",
            "AWS_SECRET_ACCESS_KEY": "made-up",
            "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_ENDPOINT_URL": f"http://127.0.0.1:{PORT}",
            "AWS_MAX_ATTEMPTS": "2",
            "MOTO_AMIS_PATH": str(directory / "images.json"),
            "TF_CLI_ARGS": "-no-color",
            "TF_INPUT": "0",
        }
        written = shutil.ignore_patterns(".*", "*.tfstate*", "*.tfvars*", "hosts.yml")
        shutil.copytree(ROOT / "inventories/aws", self.directory, ignore=written)
        (directory / "images.json").write_text(json.dumps(IMAGES))
        (self.directory / "lab_override.tf").write_text('provider "aws" {\n  skip_metadata_api_check = true\n}\n')

    @contextlib.contextmanager
    def running(self):
        install()
        script = f'ip link set lo up && echo isolated && exec "$0" --host=127.0.0.1 --port={PORT} > "$1" 2>&1'
        words = ["unshare", "--map-root-user", "--net", "sh", "-c", script, TOOLS / "moto/bin/moto_server", self._home / "moto.log"]
        with subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True, env=self._environment) as moto:
            try:
                # Until then, the process is in this machine's network.
                assert moto.stdout.readline() == "isolated\n", "unshare cannot make a network namespace"
                self._moto = moto
                assert [link["ifname"] for link in json.loads(self._run("ip", "-json", "link")) if "UP" in link["flags"]] == ["lo"]
                wait_for("moto", lambda: self._run("ss", "--no-header", "--listening", "--tcp"), seconds=120, pause=0.5)
                self.tofu("init", f"-plugin-dir={TOOLS}/plugins")
                yield self
            finally:
                self._moto = None
                moto.kill()

    def _run(self, *words):
        entering = ("nsenter", f"--target={self._moto.pid}", "--user", "--net", "--preserve-credentials")
        return command(*entering, *words, seconds=900, cwd=self.directory, env=self._environment)

    def tofu(self, *words):
        return self._run(TOOLS / "bin/tofu", *words)

    def describe(self, **variables):
        (self.directory / "terraform.tfvars.json").write_text(json.dumps(variables))

    def ask(self, service, call, **arguments):
        """What moto answers to a call of boto3."""
        region = json.loads((self.directory / "terraform.tfvars.json").read_text())["region"]
        return json.loads(self._run("env", f"AWS_DEFAULT_REGION={region}", TOOLS / "moto/bin/python", "-c", ASK, service, call, json.dumps(arguments)))

    def list_hosts(self, source):
        """What the plugin amazon.aws.aws_ec2 makes of moto's instances with this configuration, as an inventory script would print it."""
        file = self._home / "workers.aws_ec2.yml"
        file.write_text(source)
        (boto3,) = TOOLS.glob("moto/lib/*/site-packages")
        settings = (f"PYTHONPATH={boto3}", "LC_ALL=C.UTF-8", "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=true")
        return self._run("env", *settings, "ansible-inventory", "--inventory", file, "--list")

    def instances(self):
        """Those that run, by their tag Name."""
        every = [instance for reservation in self.ask("ec2", "describe_instances")["Reservations"] for instance in reservation["Instances"]]
        return {tag["Value"]: one for one in every if one["State"]["Name"] == "running" for tag in one.get("Tags", []) if tag["Key"] == "Name"}
