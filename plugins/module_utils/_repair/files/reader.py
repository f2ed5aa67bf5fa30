# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the manifests, certificates, keys and kubeconfigs of a member that are missing, damaged, or rejected by clients."""

from __future__ import annotations

import hashlib
import re
from pathlib import Path
from typing import Callable, Iterable, Literal, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import key_pairs, verification
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import CHAIN, serving_authority
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import public_key_pin
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import SELF_SIGNED, SIGNED_BY_CLUSTER, requests_certificate
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import is_dedicated
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kept_files, node_state
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.membership import actual_membership
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_CERTIFICATE, KUBELET_FILES, KUBERNETES
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import CONTROLLER_MANAGER, ETCD, KUBE_APISERVER, SCHEDULER, manifest_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files import formats, served_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import read_kubelet_setup

KUBELET, KUBELET_CONF = "kubelet", "kubelet.conf"
EXPIRED, MISMATCHED, FOREIGN = verification.EXPIRED, verification.MISMATCHED, verification.FOREIGN
PREMATURE = "is not signed by the CA that clients expect before the last stage of the rotation"
# Says that static pods, or also the kubelet, have to restart for repaired files. A reboot restarts them all, and removes it.
PENDING = "run/quorum.kubeadm.repaired"
AUTHORITIES = ("ca", "front-proxy-ca", "etcd/ca")
CHAIN_NAME = Path(CHAIN).name
# Each certificate's CA, and the component whose manifest names it.
LEAVES = {
    "apiserver": ("ca", KUBE_APISERVER),
    "apiserver-kubelet-client": ("ca", KUBE_APISERVER),
    "front-proxy-client": ("front-proxy-ca", KUBE_APISERVER),
    "apiserver-etcd-client": ("etcd/ca", KUBE_APISERVER),
    "etcd/server": ("etcd/ca", ETCD),
    "etcd/peer": ("etcd/ca", ETCD),
    "etcd/healthcheck-client": ("etcd/ca", ""),
}
KUBECONFIGS = {"admin.conf": "", "controller-manager.conf": CONTROLLER_MANAGER, "scheduler.conf": SCHEDULER}

Source = Literal["copied", "issued", "rendered", "kubelet"]
EtcdRole = Literal["member", "client", "none"]


class Fault(TypedDict):
    """A file that cannot be used."""

    name: str
    """Of what is issued, kubeadm's name; of a shared key, its path in certificatesDir; otherwise the path."""
    path: str
    problem: str
    source: Source
    """Where a new one comes from: a peer, a CA, the inventory, or the kubelet's next start."""
    needed: bool
    """Whether the node cannot work without it."""


class Files(TypedDict):
    """What is read on a member."""

    faults: list[Fault]
    shared: dict[str, str]
    """The intact files that a peer can copy, each with the hash of its public key, if it has one."""
    unused: list[str]
    """The CAs that have signed none of the host's readable certificates."""
    pending: list[str]
    reconfiguring: bool
    names: dict[str, list[str]]
    """By serving certificate, the names by which its clients connect."""


def ours(faults: Iterable[Fault], etcd: EtcdRole) -> list[Fault]:
    """Leave out etcd's files where the inventory does not expect them: a host that has lost its manifests cannot tell."""
    of_member = (f"/{node_state.ETCD_MANIFEST}", "etcd-server", "etcd-peer", "etcd-healthcheck-client")
    others = {"member": (), "client": of_member, "none": (*of_member, "apiserver-etcd-client", "etcd/ca.crt", "etcd/ca.key")}[etcd]
    return [fault for fault in faults if fault["name"] not in others]


def _expiry(certificate: str) -> str:
    problem = verification.out_of_date(certificate)
    return problem if problem.startswith(EXPIRED) else ""


def _is_key(text: str) -> bool:
    return bool(key_pairs.blocks(text, "PRIVATE KEY"))


class _Inspection:
    """Collects the faults of one host."""

    def __init__(self, root: Path, thorough: bool) -> None:
        self.root, self.thorough, self.pki = root, thorough, root / node_state.certificates_dir(root)
        self.faults: list[Fault] = []
        self.shared: dict[str, str] = {}
        self.manifests: dict[str, str] = {}
        self.signed: dict[str, list[bool]] = {}
        self.names: dict[str, list[str]] = {}

    def add(self, name: str, path: Path, problem: str, source: Source, needed: bool = True) -> None:
        shown = f"/{path.relative_to(self.root)}"
        if problem:
            self.faults.append(Fault(name=name or shown, path=shown, problem=problem, source=source, needed=needed))

    def whole(self, name: str, path: Path, is_whole: Callable[[str], object], source: Source, needed: bool = True) -> str:
        """Return a file's text; nothing after adding its fault."""
        text = text_of(path)
        if is_whole(text):
            return text
        self.add(name, path, formats.describe(path), source, needed)
        return ""

    def uses(self, component: str, path: Path) -> bool:
        """Tell whether a file may be in use: the owner's flags can name others than kubeadm's."""
        return not self.manifests.get(component) or f"=/{path.relative_to(self.root)}" in self.manifests[component]

    def manifest(self, component: str) -> None:
        path = self.root / manifest_of(component)
        # The kubelet also runs one that was renamed within its directory.
        others = [] if path.exists() else filter(formats.is_manifest, map(text_of, path.parent.glob("[!.]*")))
        renamed = next((text for text in others if formats.document(text).get("metadata", {}).get("name") == component), "")
        self.manifests[component] = renamed or self.whole("", path, formats.is_manifest, "rendered")

    def judge(self, name: str, certificate: str, key: str, authority: str) -> str:
        trusted = text_of(self.pki / f"{authority}.crt") if authority else ""
        if not key_pairs.is_certificate(trusted):
            return MISMATCHED if key_pairs.is_mismatched(certificate, key) else _expiry(certificate)
        if names := served_names.of(name, self.manifests, self.root):
            self.names[name] = names
        problem = verification.rejection(certificate, key, trusted, verification.usages_of(name), names, self.thorough)
        if problem != MISMATCHED:
            self.signed.setdefault(authority, []).append(problem != FOREIGN)
        return problem

    def premature(self) -> None:
        """Clients outside the cluster may not know a rotation's new CA yet, but the cluster itself works."""
        path, signer = self.pki / "apiserver.crt", serving_authority(self.root)
        is_intact = signer and self.uses(KUBE_APISERVER, path) and all(fault["name"] != "apiserver" for fault in self.faults)
        if is_intact and key_pairs.is_foreign(text_of(path), text_of(path.with_suffix(".key")), signer, self.thorough):
            self.add("apiserver", path, PREMATURE, "issued", needed=False)

    def pair(self, name: str, path: Path, key_path: Path, authority: str, source: Source = "issued", needed: bool = True) -> None:
        certificate = self.whole(name, path, key_pairs.is_certificate, source, needed)
        key = self.whole(name, key_path, _is_key, source, needed) if certificate or key_path != path else ""
        if certificate and key:
            self.add(name, path, self.judge(name, certificate, key, authority), source, needed)

    def kubeconfig(self, name: str, needed: bool = True) -> None:
        path, rotated = self.root / KUBERNETES / name, self.root / KUBELET_CERTIFICATE
        found = formats.credentials(text_of(path), self.root, path.parent)
        if found is None or (found.authority is not None and not key_pairs.is_certificate(found.authority)):
            self.add(name, path, formats.describe(path), "issued", needed)
        elif found.files == {f"/{KUBELET_CERTIFICATE}"}:
            self.pair(name, rotated, rotated, "ca")
        elif found.certificate is not None and found.key is not None:
            readable = key_pairs.is_certificate(found.certificate) and _is_key(found.key)
            self.add(name, path, self.judge(name, found.certificate, found.key, "ca") if readable else formats.INCOMPLETE, "issued", needed)

    def authority(self, stem: str, with_key: bool) -> None:
        """Call after the certificates: they tell which half of a mismatched pair is right."""
        crt, key = f"{stem}.crt", f"{stem}.key"
        certificate = self.whole(crt, self.pki / crt, key_pairs.is_certificate, "copied")
        # The owner may keep a CA's key elsewhere, unless the controller manager signs with it.
        signs = bool(self.manifests.get(CONTROLLER_MANAGER)) and self.uses(CONTROLLER_MANAGER, self.pki / key)
        private = self.whole(key, self.pki / key, _is_key, "copied", signs) if with_key else ""
        if not certificate:
            return
        if _expiry(certificate):
            self.add(crt, self.pki / crt, _expiry(certificate), "copied")
        elif not private or not key_pairs.is_mismatched(certificate, private):
            self.shared.update(dict.fromkeys([crt, key] if private else [crt], public_key_pin(certificate)))
        elif any(self.signed.get(stem, [])):
            self.shared[crt] = public_key_pin(certificate)
            self.add(key, self.pki / key, "does not match its certificate", "copied", signs)
        else:
            self.add(crt, self.pki / crt, MISMATCHED, "copied")

    def service_accounts(self) -> None:
        if not all(self.uses(KUBE_APISERVER, self.pki / name) for name in ("sa.key", "sa.pub")):
            return
        key = self.whole("sa.key", self.pki / "sa.key", _is_key, "copied")
        text = self.whole("sa.pub", self.pki / "sa.pub", lambda pem: key_pairs.blocks(pem, ""), "copied")
        public = key_pairs.blocks(text, "PUBLIC KEY")
        own = next((der for der in public if key_pairs.contains_public_key(key, der)), None)
        # During a rotation, another file or a certificate may have the public key.
        is_all = public == key_pairs.blocks(text, "") and self.manifests[KUBE_APISERVER].count("--service-account-key-file=") < 2
        if key and text and own is None and is_all:
            self.add("sa.key", self.pki / "sa.key", "does not match sa.pub", "copied")
            self.add("sa.pub", self.pki / "sa.pub", "does not match sa.key", "copied")
        else:
            self.shared.update({name: hashlib.sha256(own).hexdigest() if own else "" for name, pem in (("sa.key", key), ("sa.pub", text)) if pem})

    def chain(self) -> None:
        """Only a cluster under an intermediate CA has it, and its controller manager does not start without it."""
        path = self.pki / CHAIN_NAME
        if self.manifests[CONTROLLER_MANAGER] and self.uses(CONTROLLER_MANAGER, path):
            text = self.whole(CHAIN_NAME, path, lambda pem: 0 < len(key_pairs.blocks(pem, "CERTIFICATE")) == pem.count("-----BEGIN"), "copied")
            if text:
                self.shared[CHAIN_NAME] = hashlib.sha256(b"".join(key_pairs.blocks(text, "CERTIFICATE"))).hexdigest()

    def api_server_files(self) -> None:
        manifest = self.manifests[KUBE_APISERVER]
        named = re.findall(rf"^[^#\n]*--[\w-]+=(/{node_state.API_SERVER_FILES}/[\w.-]+\.(?:json|yaml))[\"']?$", manifest, re.MULTILINE)
        checks: dict[str, Callable[[str], object]] = dict.fromkeys(named, formats.document)
        if encryption_at_rest.FILE_FLAG in manifest and (encryption := encryption_at_rest.file_on_host(manifest)):
            # Not one that an init container writes into a volume of the pod.
            if "emptyDir" not in manifest or (self.root / encryption.lstrip("/")).exists():
                checks[encryption] = lambda text: "<<:" in text or any(encryption_at_rest.layout_in(text).values())
        self.shared.update({path: "" for path, check in checks.items() if self.whole("", self.root / path.lstrip("/"), check, "copied")})

    def kubelet(self) -> None:
        config, instance, flags = (self.root / path for path in KUBELET_FILES.values())
        is_whole = formats.is_kubelet_configuration(text_of(config)) and formats.is_kubelet_flags(text_of(flags))
        if not is_whole and read_kubelet_setup(self.root)["config"] in (None, f"/{KUBELET_FILES['config.yaml']}"):
            self.whole("", config, formats.is_kubelet_configuration, "rendered")
            self.whole("", flags, formats.is_kubelet_flags, "rendered")
        if instance.exists():
            self.whole("", instance, formats.document, "rendered", needed=False)
        # The kubelet makes a serving certificate where there is none, but does not start with a damaged one.
        signed, own = self.root / SIGNED_BY_CLUSTER, self.root / SELF_SIGNED
        if requests_certificate(self.root):
            if signed.exists():
                self.whole("", signed, lambda pem: key_pairs.is_certificate(pem) and _is_key(pem), "kubelet")
        elif (own.exists() or own.with_suffix(".key").exists()) and "tlsCertFile" not in text_of(config) and not any(own.parent.glob("*.quorum")):
            self.pair("", own, own.with_suffix(".key"), "", "kubelet")

    def static_pods(self, control_plane: bool) -> None:
        for component in (KUBE_APISERVER, CONTROLLER_MANAGER, SCHEDULER) if control_plane else ():
            self.manifest(component)
        has_traces = (self.root / node_state.ETCD_MANIFEST).exists() or (self.pki / "etcd/peer.crt").exists()
        is_member = has_traces or not self.manifests.get(KUBE_APISERVER) or node_state.read_traces(self.root).local_etcd_expected
        if is_member:
            self.manifest(ETCD)
        for stem, (authority, component) in LEAVES.items():
            if (is_member if stem.startswith("etcd/") else control_plane) and self.uses(component, self.pki / f"{stem}.crt"):
                self.pair(stem.replace("/", "-"), self.pki / f"{stem}.crt", self.pki / f"{stem}.key", authority)
        if self.uses(ETCD if is_member else KUBE_APISERVER, self.pki / "etcd/ca.crt"):
            self.authority("etcd/ca", True)

    def control_plane(self) -> None:
        for name, component in KUBECONFIGS.items():
            if self.uses(component, self.root / KUBERNETES / name):
                self.kubeconfig(name)
        # Only the first control plane has one, and kubeadm's documentation advises to move it to a safe place.
        if (self.root / node_state.SUPER_ADMIN_KUBECONFIG).exists():
            self.kubeconfig("super-admin.conf", needed=False)
        if self.uses(KUBE_APISERVER, self.pki / "front-proxy-ca.crt"):
            self.authority("front-proxy-ca", True)
        self.premature()
        self.service_accounts()
        self.chain()
        self.api_server_files()


def read(root: Path, thorough: bool) -> Files | None:
    """Inspect a member; None for any other host, whose files an init, a join, a restore or a reset has yet to write or remove.

    thorough: also verify the signature of a certificate that names the right CA.
    """
    if (root / node_state.UNFINISHED_MARK).exists():
        return None
    state = actual_membership(root)["state"]
    is_etcd_host = is_dedicated(root) and any((root / path).exists() for path in (node_state.ETCD_MANIFEST, f"{node_state.ETCD_DATA}/member"))
    if state not in node_state.MEMBER_STATES and not is_etcd_host:
        return None
    seen = _Inspection(root, thorough)
    if state != "worker":
        seen.static_pods(state == "control_plane")
    if state == "control_plane":
        seen.control_plane()
    if not is_etcd_host:
        seen.kubeconfig(KUBELET_CONF)
        seen.authority("ca", state == "control_plane")
    seen.kubelet()
    unused = [authority for authority, signed in seen.signed.items() if not any(signed)]
    pending = text_of(root / PENDING).split()
    return Files(faults=seen.faults, shared=seen.shared, unused=unused, pending=pending, reconfiguring=kept_files.is_keeping(root), names=seen.names)
