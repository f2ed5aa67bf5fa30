# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node is to Kubernetes, told by the files that kubeadm leaves on it."""

from __future__ import annotations

import re
import socket
from pathlib import Path
from typing import Literal, NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError, common_name, first_certificate, public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded, is_certificate, names_issuer, public_blocks
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER

State = Literal["clean", "initialising", "control_plane", "worker", "half_joined"]
Work = Literal["init", "join"]

KUBERNETES = "etc/kubernetes"
PKI = f"{KUBERNETES}/pki"
CA_CERTIFICATE = f"{PKI}/ca.crt"
CA_KEY = f"{PKI}/ca.key"
ETCD_CA, ETCD_CA_KEY = f"{PKI}/etcd/ca.crt", f"{PKI}/etcd/ca.key"
# Exists while CAs are rotated, and ca.crt may have two.
ROTATION = f"{PKI}/rotation"
ADMIN_KUBECONFIG = f"{KUBERNETES}/admin.conf"
SUPER_ADMIN_KUBECONFIG = f"{KUBERNETES}/super-admin.conf"
KUBELET_KUBECONFIG = f"{KUBERNETES}/kubelet.conf"
BOOTSTRAP_KUBECONFIG = f"{KUBERNETES}/bootstrap-kubelet.conf"
MANIFESTS = f"{KUBERNETES}/manifests"
API_SERVER_MANIFEST = f"{MANIFESTS}/kube-apiserver.yaml"
ISSUER_FLAG = "service-account-issuer"
ETCD_MANIFEST = f"{MANIFESTS}/etcd.yaml"
ETCD_DATA = "var/lib/etcd"
# The documents that API servers read beside kubeadm's files. Their pods mount the directory: a mounted file would stay the old one when it is replaced.
API_SERVER_FILES = f"{KUBERNETES}/api-server"
# What kubeadm writes for the kubelet, by the names of the files.
KUBELET_FILES = {name: f"var/lib/kubelet/{name}" for name in ("config.yaml", "instance-config.yaml", "kubeadm-flags.env")}
# The keys under which a kubeconfig embeds a client's certificate and its key, in base64.
CERTIFICATE_DATA, KEY_DATA = "client-certificate-data", "client-key-data"
KUBELET_CERTIFICATE = "var/lib/kubelet/pki/kubelet-client-current.pem"
# Written before kubeadm starts and removed when it has ended well: what kubeadm leaves when it is killed
# looks in many places like a finished node (kubelet.conf is one of the first files that `init` writes).
# It lies among the certificates because whoever runs `kubeadm reset` by hand empties that directory, and the mark goes with what it speaks of.
UNFINISHED_MARK = f"{PKI}/quorum.kubeadm.unfinished"
# In the order in which kubeadm renews them (phases/upgrade/staticpods.go).
STATIC_PODS = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
# Where a node has the patches for kubeadm; all that is in there is ours.
PATCHES = f"{KUBERNETES}/quorum.kubeadm/patches"
MEMBER_STATES: tuple[State, ...] = ("control_plane", "worker")
UNFINISHED_STATES: tuple[State, ...] = ("initialising", "half_joined")


class Traces(NamedTuple):
    """What of kubeadm's work is on the disk."""

    unfinished: Work | None = None
    kubelet_kubeconfig: bool = False
    bootstrap_kubeconfig: bool = False
    super_admin_kubeconfig: bool = False
    ca_certificate: bool = False
    ca_key: bool = False
    api_server: bool = False
    etcd: bool = False
    local_etcd_expected: bool = False
    certificates: bool = False  # beside the CA
    registered: bool = False  # the cluster has given the kubelet a certificate or a pod; a reset removes both
    controllers: bool = False  # what a control plane has beside the API server's manifest
    etcd_data: bool = False


class Membership(TypedDict):
    """What a node is by itself."""

    state: State
    ca_hash: str | None
    ca_certificate: str | None
    endpoint: str | None
    node_name: str | None


class ApiServer(NamedTuple):
    """Where this node's own API server listens."""

    address: str
    port: int

    @property
    def url(self) -> str:
        """Its URL."""
        return f"https://{url_host(self.address)}:{self.port}"


def url_host(address: str) -> str:
    """Write an address as URLs want it: IPv6 in brackets."""
    return f"[{address}]" if ":" in address else address


def classify(traces: Traces) -> State:
    """Tell what a node with these traces is."""
    if traces.unfinished is not None and (has_node_traces(traces) or traces.ca_certificate):
        return "initialising" if traces.unfinished == "init" else "half_joined"
    # A member stays one when it loses files: an unfinished node would be reset.
    if traces.registered and traces.unfinished is None:
        if traces.api_server or traces.controllers or (traces.etcd_data and not traces.ca_certificate and not traces.kubelet_kubeconfig):
            return "half_joined" if traces.local_etcd_expected and not (traces.etcd or traces.etcd_data) else "control_plane"
        if not traces.ca_key:
            return "worker"
    if traces.kubelet_kubeconfig:
        if not traces.api_server:
            return "worker"
        # kubeadm writes the API server's manifest before it adds the etcd member that the API server talks to.
        return "half_joined" if traces.local_etcd_expected and not traces.etcd else "control_plane"
    if traces.bootstrap_kubeconfig:
        return "half_joined"
    if traces.api_server and not traces.super_admin_kubeconfig:
        return "half_joined"
    # A CA with its key and nothing else is what the phase certificate_authority leaves, or an `init` that was cut short.
    if traces.api_server or traces.ca_key:
        return "initialising"
    return "half_joined" if traces.ca_certificate else "clean"


def has_node_traces(traces: Traces) -> bool:
    """Tell whether there is more than a CA on the node: then only `kubeadm reset` makes it ready to start again."""
    return any((traces.certificates, traces.kubelet_kubeconfig, traces.bootstrap_kubeconfig, traces.api_server, traces.etcd))


def _lacks_image(manifest: str) -> bool:
    return "kind: Pod" in manifest and "image:" not in manifest


def flag(manifest: str, name: str) -> str | None:
    """Return the value of a component's flag in its static pod manifest."""
    prefix = f"--{name}="
    found = yaml_reader.search(manifest, lambda entry: entry.name == yaml_reader.ITEM and entry.value.startswith(prefix))
    # Where a file was cut short or overwritten, a part of an address would be another address.
    found = [entry for entry in found if not re.search("[\0\ufffd]", entry.value) and (entry.node.end < len(manifest) or not _lacks_image(manifest))]
    # Its first word: YAML joins a line that is indented too far to the one before it.
    return re.split(r"[\"'\s]", found[0].value[len(prefix) :], maxsplit=1)[0] if found else None


def token_issuers(manifest: str) -> list[str]:
    """Return the issuers whose service account tokens an API server accepts. It signs as the first."""
    prefix = f"--{ISSUER_FLAG}="
    return [word[len(prefix) :] for word in yaml_reader.values(manifest, yaml_reader.ITEM) if word.startswith(prefix)]


def image(manifest: str) -> str | None:
    """Return the image of the first container in a static pod manifest; kubeadm writes one container alone."""
    return yaml_reader.first(manifest, "image")


def read_images(root: Path) -> dict[str, str]:
    """Return the images of kubeadm's static pods on this node, as the manifests name them, by component: kube-apiserver, etcd and the others."""
    manifests = {name: text_of(root / MANIFESTS / f"{name}.yaml") for name in STATIC_PODS}
    return {name: found for name, manifest in manifests.items() if (found := image(manifest))}


def kubeconfig_server(kubeconfig: str) -> str | None:
    """Return the first server of a kubeconfig file; kubeadm and the kubelet write one cluster alone."""
    return next((entry.value for entry in yaml_reader.search(kubeconfig, lambda entry: entry.name == "server" and len(entry.path) > 1)), None)


def _whole_server(kubeconfig: str) -> str | None:
    """Return the server, unless the file was cut short within it."""
    server = kubeconfig_server(kubeconfig)
    return server if server and server.isprintable() and not kubeconfig.endswith(server) else None


def certificates_dir(root: Path) -> str:
    """Return kubeadm's certificatesDir on this node, relative to the root directory; PKI also where that is a link to it."""
    # A flag that nobody overrides. A worker has only the CA, which its kubelet names.
    named = re.search(r"--proxy-client-key-file=/(\S+)/front-proxy-client\.key", text_of(root / API_SERVER_MANIFEST))
    named = named or re.search(r"--requestheader-client-ca-file=/(\S+)/front-proxy-ca\.crt", text_of(root / MANIFESTS / "kube-controller-manager.yaml"))
    if named is None and not (root / CA_CERTIFICATE).exists():
        named = re.search(r"clientCAFile: *[\"']?/(\S+)/ca\.crt", text_of(root / KUBELET_FILES["config.yaml"]))
    if named is None or (root / named[1]).resolve() == (root / PKI).resolve():
        return PKI
    is_used = any((root / named[1] / name).exists() for name in ("ca.crt", "sa.key"))
    return named[1] if is_used or (_is_registered(root) and not (root / CA_CERTIFICATE).exists()) else PKI


def _is_registered(root: Path) -> bool:
    kubelet = root / "var/lib/kubelet"
    # Other distributions of Kubernetes leave pods there too.
    of_kubeadm = any((root / path).exists() for path in (CA_CERTIFICATE, KUBELET_KUBECONFIG, API_SERVER_MANIFEST))
    return any(kubelet.glob("pki/kubelet-client-*.pem")) or (of_kubeadm and any(kubelet.glob("pods/*/volumes/kubernetes.io~projected")))


def located(root: Path, path: str) -> Path:
    """Return where a file is on this node, given its usual path relative to the root directory."""
    return root / certificates_dir(root) / path[len(PKI) + 1 :] if path.startswith(f"{PKI}/") else root / path


def read_traces(root: Path) -> Traces:
    """Look for kubeadm's traces below ``root``."""
    work = text_of(root / UNFINISHED_MARK).strip()
    manifest = text_of(root / API_SERVER_MANIFEST)
    pki = root / PKI
    apart = {Path(one).name for one in (CA_CERTIFICATE, CA_KEY, UNFINISHED_MARK)}
    # A run that was killed while it wrote the mark has not started kubeadm.
    apart.add(atomic.HIDDEN.format(Path(UNFINISHED_MARK).name))
    # The CA of a dedicated etcd is there before `init`, like the cluster's.
    if {entry.name for entry in pki.glob("etcd/*")} in ({"ca.key"}, {"ca.crt", "ca.key"}):
        apart.add("etcd")
    return Traces(
        unfinished="init" if work == "init" else "join" if work else None,
        kubelet_kubeconfig=(root / KUBELET_KUBECONFIG).exists(),
        bootstrap_kubeconfig=(root / BOOTSTRAP_KUBECONFIG).exists(),
        super_admin_kubeconfig=(root / SUPER_ADMIN_KUBECONFIG).exists(),
        ca_certificate=located(root, CA_CERTIFICATE).exists(),
        ca_key=located(root, CA_KEY).exists(),
        api_server=bool(manifest),
        etcd=(root / ETCD_MANIFEST).exists(),
        local_etcd_expected=any(host in (flag(manifest, "etcd-servers") or "") for host in ("//127.0.0.1:", "//[::1]:", "//localhost:")),
        certificates=pki.is_dir() and any(entry.name not in apart for entry in pki.iterdir()),
        registered=_is_registered(root),
        controllers=any((root / MANIFESTS / f"{name}.yaml").exists() for name in STATIC_PODS[1:])
        or sum(path.exists() for path in (root / KUBERNETES / "scheduler.conf", located(root, f"{PKI}/sa.key"), root / ETCD_DATA / "member")) > 1,
        etcd_data=(root / ETCD_DATA / "member").exists(),
    )


def read_authority(root: Path) -> tuple[str, str] | None:
    """Return the cluster CA's certificate and its pin, or None when there is none."""
    path = located(root, CA_CERTIFICATE)
    text = text_of(path)
    if not text:
        return None
    try:
        return first_certificate(text), public_key_pin(text)
    except CertificateError as error:
        raise CertificateError(f"{path}: {error}") from None


def _members_authority(root: Path) -> tuple[str, str] | None:
    """Return the CA of a member's cluster. If ca.crt is damaged or was replaced, its kubeconfigs still have it."""
    copies, client = [text_of(located(root, CA_CERTIFICATE))], text_of(root / KUBELET_CERTIFICATE)
    if not names_issuer(client, copies[0]):
        copies += [decoded(yaml_reader.first(text_of(root / path), "certificate-authority-data") or "") for path in (KUBELET_KUBECONFIG, ADMIN_KUBECONFIG)]
    best = max(filter(is_certificate, copies), key=lambda copy: names_issuer(client, copy), default=None)
    if best and located(root, ROTATION).exists():
        return "".join(public_blocks(best)), public_key_pin(best)
    return (first_certificate(best), public_key_pin(best)) if best else None


def read_membership(root: Path) -> Membership:
    """Tell what the node below ``root`` is and to which cluster it belongs."""
    traces = read_traces(root)
    state = classify(traces)
    authority = _members_authority(root) if state in MEMBER_STATES or traces.registered else read_authority(root)
    return Membership(
        state=state,
        ca_certificate=authority[0] if authority else None,
        ca_hash=authority[1] if authority else None,
        # A control plane's kubelet speaks to the API server beside it; the administrator's kubeconfig has the endpoint of the cluster.
        endpoint=_whole_server(text_of(root / (ADMIN_KUBECONFIG if state == "control_plane" or (root / ADMIN_KUBECONFIG).exists() else KUBELET_KUBECONFIG))),
        node_name=read_node_name(root) or (_configured_name(root) if state in MEMBER_STATES and traces.registered else None),
    )


def _configured_name(root: Path) -> str | None:
    """Return the Node's name by the kubelet's flags, for a member that has lost its certificate."""
    flags = text_of(root / KUBELET_FILES["kubeadm-flags.env"])
    named = re.search(r"--hostname-override=([\w.-]+)[\s\"]", flags)
    return named[1] if named else socket.gethostname().lower() if flags.count('"') == 2 and flags.startswith("KUBELET") else None


def read_node_name(root: Path) -> str | None:
    """Return the name under which the kubelet speaks to the cluster: the CN of its client certificate."""
    try:
        name = common_name(text_of(root / KUBELET_CERTIFICATE)) or ""
    except ValueError:
        return None
    return name[len("system:node:") :] if name.startswith("system:node:") else None


def read_api_server(root: Path) -> ApiServer | None:
    """Return where this node's API server listens, or None when it has none."""
    manifest = text_of(root / API_SERVER_MANIFEST)
    if not manifest:
        return None
    port = flag(manifest, "secure-port") or ""
    return ApiServer(flag(manifest, "advertise-address") or "127.0.0.1", int(port) if port.isdecimal() else API_SERVER)
