"""The lab's running cluster, and what is changed around it while the suite runs."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

import yaml

from ..bundle.progress import BundleError, Progress, run

# As in lab/nodes/demo.yml.
NETWORK, BRIDGE, GATEWAY = "quorum-lab", "qk-lab", "198.18.64.1"
# lab/clean removes this rule as well.
CLOSED = ("DOCKER-USER", "-i", BRIDGE, "!", "-o", BRIDGE, "-m", "comment", "--comment", "quorum-lab", "-j", "REJECT")
ADMIN = "/etc/kubernetes/admin.conf"
REGISTRIES = "/etc/containerd/certs.d"
HOSTS = f"{REGISTRIES}/_default/hosts.toml"
MARK = "# lab/conformance"


def shell(container: str, script: str, *arguments: str) -> str:
    return run(["timeout", "900", "docker", "exec", container, "sh", "-ec", script, "-", *arguments])


def holders(file: str) -> list[str]:
    """The lab's running containers that have this file."""
    running = run(["docker", "ps", "--format={{.Names}}", f"--filter=label=quorum.lab={NETWORK}", "--filter=status=running"]).split()
    return [container for container in sorted(running) if shell(container, '[ ! -e "$1" ] || echo yes', file)]


def write_kubeconfig(file: Path) -> str:
    """Write the administrator's kubeconfig with the endpoint's address, since only the nodes resolve its name; return that URL."""
    control_planes = holders(ADMIN)
    if not control_planes:
        raise BundleError("the lab has no running cluster: build one with `make demo`")
    config = yaml.safe_load(shell(control_planes[0], f"cat {ADMIN}"))
    entry = config["clusters"][0]["cluster"]
    endpoint = urlsplit(entry["server"])
    hosts = [line.split() for line in shell(control_planes[0], "getent -s files hosts").splitlines()]
    address = next((words[0] for words in hosts if endpoint.hostname in words and words[0].startswith(GATEWAY.removesuffix("1"))), None)
    if address is None:
        raise BundleError(f"the endpoint {entry['server']} has no IPv4 address in the lab's network: build the default cluster with `make clean demo`")
    entry["server"] = server = f"https://{address}:{endpoint.port}"
    file.touch(0o600)
    file.write_text(json.dumps(config))
    return server


@dataclass(frozen=True)
class Cluster:
    kubectl: Path
    home: Path  # a temporary directory

    @property
    def kubeconfig(self) -> Path:
        return self.home / "kubeconfig"

    @property
    def environment(self) -> dict[str, str]:
        """Nothing of the user's: no HTTP proxy, no kuberc, no other cluster."""
        return {"HOME": str(self.home), "KUBECONFIG": str(self.kubeconfig), "PATH": f"{self.kubectl.parent}:/usr/bin:/bin"}

    def ask(self, *words: str) -> str:
        return run([self.kubectl, "--request-timeout=60s", *words], env=self.environment)

    def check_version(self, suite: str) -> None:
        found = json.loads(self.ask("get", "--raw=/version"))
        minor = f"{found['major']}.{found.get('emulationMinor') or found['minor']}"
        if not suite.startswith(f"{minor}."):
            raise BundleError(f"the suite is that of Kubernetes {suite}, and the cluster serves {minor}: finish its upgrade, or run `make clean demo`")

    def identity(self) -> str:
        return self.ask("get", "namespace", "kube-system", "--output=jsonpath={.metadata.uid}")[:8]

    def untainted(self) -> list[str]:
        return [node["metadata"]["name"] for node in json.loads(self.ask("get", "nodes", "--output=json"))["items"] if not node["spec"].get("taints")]

    def delete_test_namespaces(self) -> None:
        self.ask("delete", "namespaces", "--selector=e2e-run", "--ignore-not-found", "--timeout=10m")


def redirect(nodes: Sequence[str], registry: str) -> None:
    """Make this the only registry of the nodes: some specs name images of docker.io and gcr.io, which need not exist."""
    for node in nodes:
        if foreign := shell(node, f'grep -sLxF "$1" {REGISTRIES}/*/hosts.toml || true', MARK).split():
            raise BundleError(f"{node} has a registry mirror in {foreign[0]}: run `site` without cluster_registry_mirrors, or remove that file")
    for node in nodes:
        shell(node, f'mkdir -p {Path(HOSTS).parent}; printf %s "$1" > {HOSTS}', f'{MARK}\nserver = "{registry}"\n')


def pull(node: str, images: Sequence[str]) -> None:
    shell(node, 'for image; do crictl --runtime-endpoint=unix:///run/containerd/containerd.sock --timeout=5m pull "$image"; done', *images)


@contextmanager
def confined(cluster: Cluster, registry: str, images: Sequence[str], progress: Progress) -> Iterator[None]:
    """The nodes pull from this registry, and the host forwards nothing of theirs. What a killed run has left is taken over."""
    nodes = holders("/etc/kubernetes/kubelet.conf")
    redirect(nodes, registry)
    if subprocess.run(["iptables", "-w", "10", "-C", *CLOSED], capture_output=True, check=False).returncode:
        run(["iptables", "-w", "10", "-I", *CLOSED])
    try:
        cluster.delete_test_namespaces()
        untainted = cluster.untainted()
        for node in nodes:
            # Also replaces what an earlier run has left under the same tags.
            if shell(node, "uname -n").strip() in untainted:
                progress.say(f"      {node} pulls {len(images)} images from {registry}")
                pull(node, images)
        yield
    finally:
        # If this fails, the lab stays closed: the remaining pods would ask real registries.
        progress.say("      waiting until the suite's namespaces are gone")
        cluster.delete_test_namespaces()
        run(["iptables", "-w", "10", "-D", *CLOSED])
        for node in nodes:
            shell(node, f"rm -f {HOSTS}; rmdir --ignore-fail-on-non-empty {Path(HOSTS).parent}")
