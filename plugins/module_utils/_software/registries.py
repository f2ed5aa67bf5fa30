# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where containerd pulls images from: its files for each registry, and what those have to do with a pull that failed.

containerd reads them at every pull (core/remotes/docker/config/hosts.go and docs/hosts.md of containerd 2.3.7). A login is a header there: the other place
for it, `registry.configs` in containerd's own configuration, needs a restart and is to be removed in containerd 2.4 (pkg/deprecation/deprecation.go).
"""

from __future__ import annotations

import base64
import os
import re
from pathlib import Path
from typing import Any, Mapping, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.node_settings import HEADER
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile, plain_pem

DIRECTORY = "/etc/containerd/certs.d"
HOSTS = "hosts.toml"
# A login in hosts.toml, and private keys.
HIDDEN = r"(?s)(?<=Authorization = \"Basic )[^\"]+|(?<=PRIVATE KEY-----).+?(?=-----END [A-Z ]*PRIVATE KEY-----)"
# The directory for every registry that has none of its own.
DEFAULT = "_default"


def _endpoint(number: int, endpoint: Mapping[str, Any], directory: str) -> tuple[str, list[TextFile]]:
    """Return the part of hosts.toml for one endpoint, and the files that it names."""
    given = {"ca": endpoint.get("ca"), "client": endpoint.get("client_certificate")}
    files = {field: TextFile(f"{directory}/{field}-{number}.pem", f"{plain_pem(text).strip()}\n", 0o600) for field, text in given.items() if text}
    lines = [
        "",
        f'[host."{endpoint["url"]}"]',
        '  capabilities = ["pull", "resolve"]',
        *(f"  {field} = true" for field in ("override_path", "skip_verify") if endpoint.get(field)),
        *(f'  {field} = "{os.path.basename(file.path)}"' for field, file in files.items()),
    ]
    if endpoint.get("username"):
        login = base64.b64encode(f"{endpoint['username']}:{endpoint['password']}".encode()).decode()
        lines += [f'[host."{endpoint["url"]}".header]', f'  Authorization = "Basic {login}"']
    return "".join(f"{line}\n" for line in lines), list(files.values())


def files_of(registry: Mapping[str, Any], root: Path = Path("/")) -> list[TextFile]:
    """Return the files of a registry, hosts.toml last: it names the others."""
    name = registry["registry"]
    directory = str(root / DIRECTORY.lstrip("/") / name)
    endpoints = [_endpoint(number, endpoint, directory) for number, endpoint in enumerate(registry["endpoints"], 1)]
    # Without it, containerd asks the registry of the image. It alone knows the host of docker.io.
    server = registry.get("server")
    text = HEADER + (f'server = "{server}"\n' if server else "") + "".join(part for part, _files in endpoints)
    return [*(file for _part, files in endpoints for file in files), TextFile(f"{directory}/{HOSTS}", text, 0o600)]


def described(root: Path = Path("/")) -> list[str]:
    """Return the registries for which this collection has written files."""
    found = sorted((root / DIRECTORY.lstrip("/")).glob(f"*/{HOSTS}"))
    return [path.parent.name for path in found if path.read_text(encoding="utf-8", errors="replace").startswith(HEADER)]


def superfluous(wanted: list[TextFile], root: Path = Path("/")) -> list[Path]:
    """Return the files of this collection that are no longer wanted: those of other registries, and of endpoints that there are no more."""
    keep = {file.path for file in wanted}
    ours = [path for name in described(root) for path in sorted((root / DIRECTORY.lstrip("/") / name).iterdir())]
    # hosts.toml first: what it names is there as long as it is.
    ours.sort(key=lambda path: path.name != HOSTS)
    return [path for path in ours if str(path) not in keep and re.fullmatch(rf"{re.escape(HOSTS)}|(ca|client)-[0-9]+\.pem", path.name)]


class Cause(NamedTuple):
    """A reason for which a pull fails, by containerd's words, with the input to correct; {place} stands for who was asked."""

    words: str
    subject: str
    wrong: str
    write: str


# The first one whose words are found counts: those of a proxy and of a certificate are followed by those of the connection.
CAUSES = (
    Cause(
        # What a proxy answers begins with a capital letter (dialConn in net/http/transport.go of Go), and errors of the connection do not.
        r"proxyconnect|do request: \S+ \S+ (?!EOF)[A-Z]",
        "cluster_https_proxy",
        "the HTTP proxy does not let containerd reach {place}",
        "correct it, or except the registry in cluster_no_proxy",
    ),
    Cause("HTTP response to HTTPS", "cluster_registry_mirrors", "{place} answers without TLS", "write http:// in the `url` of the endpoint"),
    Cause("unknown authority", "cluster_registry_mirrors", "{place} has a certificate of an unknown CA", "write that CA as `ca` of the endpoint"),
    Cause("x509: ", "cluster_registry_mirrors", "{place} has no certificate for this name and time", "write another `url`, or renew the certificate"),
    Cause(
        "tls: (certificate required|bad certificate|unknown certificate)",
        "cluster_registry_mirrors",
        "{place} does not accept the client certificate, or wants one",
        "write it with its key as `client_certificate` of the endpoint",
    ),
    Cause(
        "40[13] (Unauthorized|Forbidden)|no basic auth credentials|pull access denied|fetch (anonymous|oauth) token",
        "cluster_registry_mirrors",
        "{place} does not accept the login, or wants one",
        "write `username` and `password` of the endpoint",
    ),
    Cause(
        "dial tcp|i/o timeout|connection refused|no such host|: EOF",
        "cluster_registry_mirrors",
        "{place} cannot be reached",
        "write an endpoint that can, or the HTTP proxy on the way there as cluster_https_proxy",
    ),
)
_PULLED = re.compile(r"""pull(?: and unpack)? image \\?"?([^\s"\\]+)""")


def _places(registry: str, root: Path) -> str:
    """Return whom containerd asks for the images of a registry."""
    for name in (registry, DEFAULT):
        if name in described(root):
            hosts = (root / DIRECTORY.lstrip("/") / name / HOSTS).read_text(encoding="utf-8", errors="replace")
            endpoints = " or ".join(re.findall(r'^\[host\."([^"]+)"\]$', hosts, re.MULTILINE))
            return f"{endpoints} (for the images of {registry})"
    return registry


def coredns_advice(image: str) -> str:
    """Return what to do if CoreDNS is not found directly below a repository; empty for any other image."""
    found = re.fullmatch(r"(.+(?<!/coredns))/coredns(:[^/]+)?", image)
    if not found:
        return ""
    return (
        f"kubeadm asks for CoreDNS at {found[1]}/coredns, but a copy or proxy with the paths of registry.k8s.io has it at {found[1]}/coredns/coredns; "
        f"write `dns: {{imageRepository: {found[1]}/coredns}}` into cluster_kubeadm_config"
    )


def _not_found(image: str) -> str:
    """Return what to do if a repository of the site lacks one of kubeadm's images."""
    found = re.fullmatch(r"(?!registry\.k8s\.io/)(.+)/(kube-(apiserver|controller-manager|scheduler|proxy)|etcd|pause|coredns):[^/]+", image)
    return coredns_advice(image) or (f"{found[1]} lacks an image of Kubernetes; correct the path, or push the images of this version there" if found else "")


def advice(said: str, root: Path = Path("/")) -> str:
    """Return what to do about images that could not be pulled, a line for each registry; empty where a text tells of none.

    said: the words of containerd, on their own or in those of kubeadm and of the kubelet.
    """
    lines: dict[str, str] = {}
    for line in said.splitlines():
        images = _PULLED.findall(line)
        cause = next((one for one in CAUSES if re.search(one.words, line)), None)
        if images and not cause and re.search("(?i)not ?found|(manifest|name) unknown", line) and (what := _not_found(images[0].rstrip(":"))):
            lines[what] = f"cluster_image_repository: {what}"
        if images and cause:
            # As in github.com/distribution/reference: what has neither dot nor port is no host.
            host = images[0].partition("/")[0]
            registry = host if re.search("[.:]", host) and "/" in images[0] else "docker.io"
            lines.setdefault(registry, f"{cause.subject}: {cause.wrong.format(place=_places(registry, root))}; {cause.write}")
    return "\n".join(lines.values())


def with_advice(said: str, root: Path = Path("/")) -> str:
    """Return a text with that below it."""
    return "\n".join(part for part in (said, advice(said, root)) if part)
