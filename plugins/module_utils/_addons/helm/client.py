# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run Helm. Values reach it on standard input, and credentials in files of a private directory."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Mapping
from pathlib import Path
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.releases import Wanted, same_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import all_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import plain_pem

SECONDS = 120
REPOSITORY = "repository"
# Helm looks up the login for Docker Hub under Docker's old URL (ServerAddressFromRegistry of oras-go).
LOGIN_KEYS = dict.fromkeys(("docker.io", "registry-1.docker.io"), "https://index.docker.io/v1/")


def error_of(stderr: str) -> str:
    """Helm's error on one line, without its log and its advice on flags."""
    said = re.split(r"(?m)^Error: ", stderr, maxsplit=1)[-1]
    return " ".join(re.sub(r"Use --debug flag.*|\(try 'helm repo update'\)", "", said).split())


def longest(wanted: Wanted) -> int:
    """Seconds for one command. The timeout applies to the hooks before, the wait, and the hooks after."""
    return 3 * wanted.timeout + SECONDS


class Helm:
    """One program with an empty configuration of its own."""

    def __init__(self, program: Path, home: Path, cluster: Mapping[str, str], proxy: Mapping[str, str]) -> None:
        """`cluster` and `proxy` are environment variables; the proxy is used only to download charts."""
        self._program, self._home, self._cluster, self._proxy = program, home, cluster, proxy

    def _run(self, arguments: list[str], variables: Mapping[str, str], stdin: str | None = None, seconds: float = SECONDS) -> str:
        homes = {f"HELM_{kind}_HOME": str(self._home) for kind in ("CACHE", "CONFIG", "DATA")}
        done = run([str(self._program), *arguments], stdin, extra_environment={**homes, "HELM_DRIVER": "secret", **variables}, timeout=seconds)
        if done.rc:
            raise Refused(error_of(done.stderr))
        return done.stdout

    def on_release(self, command: str, wanted: Wanted, *arguments: str) -> str:
        """Run a command that takes the name of a release."""
        values = json.dumps(wanted.values, ensure_ascii=False) if command in ("template", "install", "upgrade") else None
        words = [command, wanted.name, *arguments, f"--namespace={wanted.namespace}", f"--timeout={wanted.timeout}s", *(["--values=-"] if values else [])]
        return self._run(words, self._cluster, values, longest(wanted))

    def is_running(self) -> bool:
        """Whether an earlier run has left a process of it."""
        return str(self._program.resolve()) in (process.program() for process in all_processes())

    def crds(self, chart: str) -> str:
        return self._run(["show", "crds", chart], {})

    def fetch(self, wanted: Wanted) -> str:
        """The path of a release's chart on this host."""
        directory = self._home / "charts" / wanted.namespace / wanted.name
        directory.mkdir(parents=True)
        if wanted.archive:
            (directory / "chart.tgz").write_bytes(base64.b64decode(wanted.archive))
        elif wanted.repository:
            self._pull_from_repository(wanted, directory)
        else:
            self._pull_from_registry(wanted, directory)
        return str(next(directory.glob("*.tgz")))

    @staticmethod
    def _ca_option(wanted: Wanted, directory: Path) -> list[str]:
        (directory / "ca.crt").write_text(plain_pem(wanted.ca), encoding="utf-8")
        return [f"--ca-file={directory}/ca.crt"] if wanted.ca else []

    def _pull_from_repository(self, wanted: Wanted, directory: Path) -> None:
        variables = {**self._proxy, "HELM_REPOSITORY_CONFIG": f"{directory}/repositories.yaml"}
        login = [f"--username={wanted.username}", "--password-stdin"] if wanted.username else []
        try:
            self._run(["repo", "add", REPOSITORY, wanted.repository, "--timeout=60s", *login, *self._ca_option(wanted, directory)], variables, wanted.password)
        except Refused as error:
            why = str(error).rpartition("cannot be reached: ")[2]
            raise Refused(f"the repository {wanted.repository} cannot be read: {why}; correct its URL or login, or set cluster_http_proxy") from None
        found = json.loads(self._run(["search", "repo", f"{REPOSITORY}/{wanted.chart}", "--versions", "--devel", "--output=json"], variables))
        versions = [one["version"] for one in found if one["name"] == f"{REPOSITORY}/{wanted.chart}"]
        version = next((one for one in versions if same_version(one, wanted.version)), None)
        if not versions:
            raise Refused(f"the repository {wanted.repository} has no chart {wanted.chart}; correct the chart's name")
        if version is None:
            raise Refused(
                f"the chart {wanted.chart} has no version {wanted.version} in {wanted.repository}; write one that it has, such as {', '.join(versions[:3])}"
            )
        self._run(["pull", f"{REPOSITORY}/{wanted.chart}", f"--version={version}", f"--destination={directory}"], variables)

    def _pull_from_registry(self, wanted: Wanted, directory: Path) -> None:
        registry = urlsplit(wanted.chart).netloc
        login = {LOGIN_KEYS.get(registry, registry): {"auth": base64.b64encode(f"{wanted.username}:{wanted.password}".encode()).decode()}}
        (directory / "config.json").write_text(json.dumps({"auths": login if wanted.username else {}}), encoding="utf-8")
        options = [f"--version={wanted.version}", f"--destination={directory}", f"--plain-http={wanted.plain_http}", *self._ca_option(wanted, directory)]
        try:
            self._run(["pull", wanted.chart, *options], {**self._proxy, "HELM_REGISTRY_CONFIG": f"{directory}/config.json"})
        except Refused as error:
            raise Refused(f"version {wanted.version} of {wanted.chart} cannot be pulled: {error}; correct the chart, its version or the login") from None
