# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the damaged files of a host: shared keys first, then what they sign, then what kubeadm renders. Shared keys are never generated."""

from __future__ import annotations

import contextlib
import functools
import json
import operator
import re
from datetime import datetime, timezone
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Mapping, NamedTuple, Sequence, TypedDict, cast
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, step_records, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import issuing, key_pairs
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import serving_authority, with_signer
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import alternative_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import certificates_in, forbidden
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.verification import EARLY
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest, encryption_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.facts import recorded_servers
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import on_host
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import parse_version
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import get_once
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import administrators_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_render
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import GENERATED, KubeadmError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_copies import update_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import node_state
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_server import usual_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import CERTIFICATE_DATA, KEY_DATA, KUBELET_CERTIFICATE, KUBERNETES, PKI, located
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import COMPONENTS, ETCD
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files import archived, formats, reader, settings
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files.reader import KUBELET, KUBELET_CONF, Fault
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import emulation

DATABASE = "member/snap/db"
# Where kubeadm takes further names of a certificate from.
SANS = {"apiserver": ("apiServer", "certSANs"), "etcd-server": ("etcd", "local", "serverCertSANs"), "etcd-peer": ("etcd", "local", "peerCertSANs")}


class _OfArchive(TypedDict, total=False):
    archived: bool
    """Whether an archive stands in for the peer. `host` is then its path."""


class Offer(_OfArchive):
    """What a peer gives to a damaged host. It is secret."""

    host: str
    address: str
    copies: dict[str, str]
    edited: dict[str, list[str]]
    """By path: what the inventory gives the peer, and what it has."""
    kubeconfig: str
    problem: str


class Host(NamedTuple):
    """The host on which the module runs."""

    described: kubeadm_render.Described
    runner: Runner
    root: Path = Path("/")
    run_in: kubeadm_render.RunIn = kubeadm_render.run_in

    @property
    def address(self) -> str:
        """Its address in the plan."""
        return str((self.described.init.get("localAPIEndpoint") or {}).get("advertiseAddress", ""))

    def shared(self, name: str) -> Path:
        """Return where a shared file is."""
        return self.root / name[1:] if name.startswith("/") else located(self.root, f"{PKI}/{name}")

    def whole_manifests(self) -> list[str]:
        """Return the undamaged manifests that tell the version of Kubernetes."""
        return list(filter(formats.is_manifest, (text_of(self.root / node_state.MANIFESTS / f"{name}.yaml") for name in COMPONENTS[1:])))

    def rendered(self) -> dict[str, str]:
        """Return kubeadm's files for the version that the node runs: the inventory, and kubeadm itself, may have the next one already."""
        tags = [(node_state.image(emulation.reverted(text)) or "").partition("@")[0].rpartition(":")[2] for text in self.whole_manifests()]
        version = next(filter(None, map(parse_version, tags)), None) or parse_version(self.runner(["kubelet", "--version"]).stdout)
        with TemporaryDirectory() as work:
            return kubeadm_render.render(self.described, version or kubeadm_render.own_version(self.runner), Path(work), self.run_in)


def offer(host: Host, wanted: Mapping[str, Any]) -> Offer:
    """Read on a peer what another host needs. An error is a part of the result, since the task's own output is hidden."""
    made = Offer(host=wanted["host"], address=host.address, copies={}, edited={}, kubeconfig="", problem="")
    try:
        made["copies"] = {name: text_of(host.shared(name)) for name in wanted["copies"]}
        if wanted["node"]:
            init = {**host.described.init, "nodeRegistration": {**host.described.init["nodeRegistration"], "name": wanted["node"]}}
            kubeconfig = issuing.issue([KUBELET_CONF], host.described.cluster, init, host.runner, host.root)[host.root / node_state.KUBELET_KUBECONFIG]
            made["kubeconfig"] = _with_server(kubeconfig, text_of(host.root / node_state.ADMIN_KUBECONFIG))
        if wanted["edited"]:
            rendered = {path: text for path, text in _rendered_despite_damage(host).items() if f"/{path}" in wanted["edited"]}
            made["edited"] = {f"/{path}": [text, text] for path, text in rendered.items()}
            made["edited"].update({one["path"]: [one["wanted"], one["there"] or ""] for one in kubeadm_render.compare(rendered, host.root)})
    except (KubeadmError, OSError, Refused) as error:
        made["problem"] = str(error)
    return made


def _rendered_despite_damage(host: Host) -> dict[str, str]:
    """Without a CA's key, kubeadm assumes an external CA, and refuses to render anything if a certificate is damaged too."""
    try:
        return host.rendered()
    except KubeadmError:
        with TemporaryDirectory() as empty:
            files = host._replace(described=host.described._replace(cluster={**host.described.cluster, "certificatesDir": empty})).rendered()
        return {path: text.replace(empty, f"/{node_state.certificates_dir(host.root)}") for path, text in files.items()}


def _with_server(kubeconfig: str, other: str) -> str:
    server = usual_server(other)
    return re.sub(r"(?m)(?<=^    server: ).*", lambda _old: server, kubeconfig) if server else kubeconfig


def _extended(fields: Mapping[str, Any], path: Sequence[str], names: Sequence[str], without: Sequence[str] = ()) -> dict[str, Any]:
    there = fields.get(path[0])
    if path[1:]:
        return {**fields, path[0]: _extended(there or {}, path[1:], names, without)}
    return {**fields, path[0]: [name for name in dict.fromkeys([*(there or []), *names]) if name not in without]}


class Remedy:
    """The work on one host. Each stage reads the faults again, so a killed run is continued."""

    def __init__(self, host: Host, etcd: reader.EtcdRole, offers: Sequence[Offer], names: Mapping[str, Sequence[str]]) -> None:
        """names: those that the certificates of all peers have."""
        self.host, self.root, self.etcd, self.offers, self.names = host, host.root, etcd, offers, names
        self.written: list[str] = []
        self.notes: list[str] = []

    def _read(self) -> reader.Files:
        found = reader.read(self.root, True)
        if found is None:
            raise Refused("this host is not a member of a cluster: run `ansible-playbook quorum.kubeadm.site`")
        return found

    def faults(self, *sources: reader.Source) -> list[Fault]:
        """Return what is damaged now."""
        return [fault for fault in reader.ours(self._read()["faults"], self.etcd) if not sources or fault["source"] in sources]

    def write_described(self, paths: Sequence[str], files: Mapping[str, str]) -> None:
        """Write the API server's documents that no peer has from the inventory, or from the keyring."""
        undo = "undo the changes of its encryption inputs"
        if (kept := encryption_keys.last_written(self.root)) and backups.is_latest(encryption_at_rest.FILE, kept.encode()):
            files = {**files, encryption_at_rest.FILE: kept}
        for path in paths:
            advice = "add -e repair_archive=PATH, an archive that has it" if path == encryption_at_rest.FILE else "put it back from a backup, and run again"
            if path not in files:
                raise Refused(f"neither a peer nor the inventory has {path}: {advice}")
            # With other keys, a running API server would drop the only ones that read the Secrets.
            if path == encryption_at_rest.FILE and not backups.is_latest(path, files[path].encode()):
                raise Refused(f"the inventory's {path} is not the one that was last written here: {undo}, or {advice}")
        self._install({self.host.shared(path): files[path] for path in paths})

    def run(self) -> None:
        """Write all that can be made."""
        for one in self.offers:
            if one["problem"]:
                raise Refused(f"{one['host']} cannot provide the files for this host: {one['problem']}")
            if one.get("archived") and (wrong := list(archived.contradictions(one["copies"], self.root))):
                advice = "Name an archive from after the last rotation with -e repair_archive=PATH, or copy the file from another backup"
                raise Refused(f"nothing was taken from {one['host']}, because {' and '.join(wrong)}. {advice}")
        self._copy()
        for name, fault in {fault["name"]: fault for fault in self.faults("issued")}.items():
            self._issue(name, fault)
        paths = [fault["path"] for fault in self.faults("rendered")]
        rendered = self.host.rendered() if paths else {}
        files = {self.root / path[1:]: self._with_settings(path, rendered[path[1:]]) for path in paths if path[1:] in rendered}
        # A file with the owner's settings must not be recorded as the collection's own.
        with backups.recording(path for path in GENERATED if files.get(path) == rendered.get(str(path)[1:])):
            self._install(files)
        for fault in self.faults("kubelet"):
            self._set_aside(self.root / fault["path"][1:])

    def _note_restart(self, paths: Sequence[Path]) -> None:
        """Record, before the files change, who may have to restart. Which static pods do is seen from their flags afterwards."""
        pending = self.root / reader.PENDING
        for path in (f"/{path.relative_to(self.root)}" for path in paths):
            self.written.append(path)
            of_kubelet = path.startswith("/var/lib/kubelet/") or path.endswith((KUBELET_CONF, "/ca.crt"))
            pending.parent.mkdir(exist_ok=True)
            step_records.mark(pending, " ".join(sorted({*text_of(pending).split(), KUBELET if of_kubelet else "pods"})))

    def _install(self, files: Mapping[Path, str]) -> None:
        changed = {path: text for path, text in files.items() if text_of(path) != text}
        self._note_restart(list(changed))
        issuing.install(changed)

    def _set_aside(self, path: Path) -> None:
        files = [one for one in dict.fromkeys((path, path.with_suffix(".crt"), path.with_suffix(".key"))) if one.exists()]
        self._note_restart(files)
        for file in files:
            backups.keep_copy(file)
            file.unlink()

    def _copy(self) -> None:
        copies = {name: text for one in self.offers for name, text in one["copies"].items()}
        for name, witnesses in (("ca.crt", (KUBELET_CERTIFICATE, f"{PKI}/apiserver.crt")), ("etcd/ca.crt", (f"{PKI}/etcd/peer.crt",))):
            if name in copies and (name == "ca.crt" or self.host.described.etcd_only):
                files = [located(self.root, path) for path in witnesses]
                pairs = [(text_of(file), text_of(file.with_suffix(".key")) or text_of(file)) for file in files if key_pairs.is_certificate(text_of(file))]
                if pairs and all(key_pairs.is_foreign(certificate, key, copies[name], True) for certificate, key in pairs):
                    raise Refused("this host has the certificates of another cluster: remove it from the inventory, or reset it if that cluster is gone")
        self._install({self.host.shared(name): text for name, text in copies.items()})

    def _issue(self, name: str, fault: Fault) -> None:
        path, cluster = self.root / fault["path"][1:], self.host.described.cluster
        if name in SANS:
            cluster = self._with_names(name, text_of(path.with_suffix(".crt")) if fault["problem"] != reader.FOREIGN else "")
        given = next((one["kubeconfig"] for one in self.offers if one["kubeconfig"]), "")
        if name == KUBELET_CONF and given:
            made = {self.root / KUBERNETES / name: given}
        elif self.host.shared(f"{issuing.authority_of(name)}.key").exists():
            made = issuing.issue([name], cluster, self.host.described.init, self.host.runner, self.root)
        else:
            return
        if name.endswith(".conf") and fault["problem"].startswith((reader.EXPIRED, EARLY)):
            made = {file: _with_server(text, text_of(file)) for file, text in made.items()}
        if name == KUBELET_CONF:
            made = {file: self._with_rotation(text) for file, text in made.items()}
            made = made if path in made else {}
        former = text_of(path)
        self._install(made)
        if name == "admin.conf":
            update_copies(self.root, former=former)

    def _with_names(self, name: str, old: str) -> Mapping[str, Any]:
        """Return the ClusterConfiguration for a serving certificate. Names that the CA may not sign are left out, unless clients connect by them."""
        is_known = key_pairs.is_certificate(old)
        if not is_known:
            self.notes.append(f"{name} has the names of the inventory and those that its peers share; any other names that it had are lost")
        needed = self._read()["names"].get(name, [])
        endpoints = [server.hostname for server in recorded_servers(self.root) if server.hostname and name == "apiserver"]
        had = alternative_names(old) if is_known else [*self.names.get(name, []), *endpoints]
        cluster = _extended(self.host.described.cluster, SANS[name], [*had, *needed])
        endpoint = urlsplit(f"//{cluster.get('controlPlaneEndpoint', '')}").hostname if name == "apiserver" else None
        names = [*functools.reduce(operator.getitem, SANS[name], cast(Any, cluster)), *filter(None, [endpoint])]
        signer = serving_authority(self.root) if name == "apiserver" else None
        authority = certificates_in(signer or text_of(self.host.shared(f"{issuing.authority_of(name)}.crt")))[:1]
        left_out = [one for one in forbidden(authority, names) if one not in needed]
        if left_out:
            self.notes.append(f"{name} was issued without {', '.join(left_out)}, which the CA may not sign: remove that from the inventory if it is there")
        cluster = {field: value for field, value in cluster.items() if field != "controlPlaneEndpoint" or endpoint not in left_out}
        return _extended(cluster, SANS[name], [], left_out)

    def _with_rotation(self, kubeconfig: str) -> str:
        """Store a kubelet's credentials as it does itself (client-go/util/certificate, FileStore), and return the kubeconfig that names them."""
        current = self.root / KUBELET_CERTIFICATE
        stored = current.with_name(f"kubelet-client-{datetime.now(timezone.utc):%Y-%m-%d-%H-%M-%S}.pem")
        self._note_restart([current])
        if current.is_file():
            backups.keep_copy(current)
        issuing.install({stored: "".join(map(key_pairs.decoded, yaml_reader.values(kubeconfig, CERTIFICATE_DATA, KEY_DATA)))})
        atomic.link(current, stored)
        return re.sub(r"(client-certificate|client-key)-data: .*", rf"\1: /{KUBELET_CERTIFICATE}", kubeconfig)

    def _with_settings(self, path: str, rendered: str) -> str:
        """Add what is known of changes by hand, the most reliable source last."""
        is_pod = path.startswith(f"/{node_state.MANIFESTS}/")
        is_whole = formats.is_manifest if is_pod else formats.is_kubelet_configuration
        text, sources = rendered, ["the inventory"]

        def take(new: str, source: str) -> None:
            nonlocal text
            if new != text and is_whole(new):
                text = new
                sources.append(source)

        peers = {one["host"]: self._edits(one, path, rendered) for one in self.offers if path in one["edited"]}
        common = set.intersection(*peers.values()) if peers else set()
        if common:
            take(settings.edited(text, common), f"the changes on {' and '.join(peers)}")
        elif is_pod and not peers and (backup := self._backup(path, rendered)):
            take(settings.with_additions(text, text_of(backup)), f"what /{backup.relative_to(self.root)} adds")
            if text != text_of(backup):
                self.notes.append(f"/{backup.relative_to(self.root)} differs from the inventory, whose values were used: compare it with {path}")
        if differing := [name for name, edits in peers.items() if edits - common]:
            self.notes.append(f"{path} has changes on {' and '.join(differing)} that the peers do not share; they were not copied")
        mirror = self._mirror(Path(path).stem) if is_pod else None
        if mirror:
            take(settings.with_mirror(text, mirror), "its mirror pod")
        elif is_pod:
            left = settings.flags(text_of(self.root / path[1:]))
            lost = settings.unmounted(text, [word for word in left if word not in settings.flags(text)])
            if lost:
                raise Refused(
                    f"the damaged {path} has {', '.join(map(settings.name_of, lost))}, whose volumes are not known. Add the flags and their extraVolumes to "
                    "cluster_kubeadm_config, or move the file out of its directory to do without them, and run again"
                )
            # The damage may have cut off the second value of a repeated flag.
            changed = {settings.name_of(word) for word in left if word not in settings.flags(text)}
            take(settings.with_flags(text, [word for word in left if settings.name_of(word) in changed]), "the flags left in the damaged file")
            if Path(path).stem == ETCD:
                self._refuse_older_data(text, text_of(backup) if (backup := self._backup(path, rendered)) else "")
        self.notes.append(f"{path} was made from {', '.join(sources)}; any other manual edits are lost")
        if Path(path).stem == ETCD:
            # A member with data ignores the first flag. One without must not start an empty cluster.
            return settings.with_flags(text, ["--initial-cluster-state=existing"], ["--force-new-cluster"])
        return kubeadm_render.keeping_trial(with_signer(text, self.root), next(iter(self.host.whole_manifests()), json.dumps(mirror)))

    def _refuse_older_data(self, manifest: str, copy: str) -> None:
        """After a restore by hand, the usual directory still has the data from before, which an only member would serve."""
        chosen, copied = (on_host(node_state.flag(text, "data-dir") or "", yaml_reader.entries(text), self.root) for text in (manifest, copy))
        if chosen is None or not (chosen / DATABASE).exists():
            return
        for other in (*chosen.parent.glob("*"), *chosen.glob("*"), *([copied] if copied else [])):
            if (other / DATABASE).exists() and (other / DATABASE).stat().st_mtime > (chosen / DATABASE).stat().st_mtime:
                raise Refused(
                    f"etcd would start with /{chosen.relative_to(self.root)}, but /{other.relative_to(self.root)} has newer data. If the member used that, "
                    "move the older directory away and put this one in its place. If it is a copy, move it to /root. Then run again"
                )

    def _edits(self, peer: Offer, path: str, rendered: str) -> set[settings.Edit]:
        texts = [settings.readdressed(text, peer["address"], self.host.address) if peer["address"] else text for text in peer["edited"][path]]
        return settings.edits(rendered, *texts)

    def _backup(self, path: str, rendered: str) -> Path | None:
        """Return the newest copy of a manifest with the right image and address, unless the collection has replaced that manifest since."""
        places = (KUBERNETES, "root", f"{KUBERNETES}/quorum.kubeadm/manifests-before-upgrade/*", f"{KUBERNETES}/tmp/kubeadm-backup-manifests-*")

        def fits(file: Path) -> bool:
            text = text_of(file)
            same = [node_state.flag(text, name) == node_state.flag(rendered, name) for name in ("advertise-address", "initial-advertise-peer-urls")]
            return formats.is_manifest(text) and node_state.image(text) == node_state.image(rendered) and all(same)

        copies = [file for place in places for file in self.root.glob(f"{place}/{Path(path).name}*") if fits(file)]
        return max((file for file in copies if file.stat().st_ctime > backups.last_written(path)), key=lambda file: file.stat().st_ctime, default=None)

    def _mirror(self, component: str) -> dict[str, Any] | None:
        """Ask the endpoint for the mirror pod, which stays if the kubelet has lost its own API server with the manifest."""
        path = f"/api/v1/namespaces/kube-system/pods/{component}-{self.host.described.init['nodeRegistration']['name']}"
        with contextlib.suppress(*FAILURES, ValueError, KeyError):
            url = urlsplit(node_state.kubeconfig_server(text_of(self.root / node_state.ADMIN_KUBECONFIG)) or "")
            if url.hostname:
                pod: dict[str, Any] = json.loads(get_once(url.hostname, url.port or 443, path, administrators_context(self.root), 5).text)
                # The kubelet also mirrors a manifest that was cut short before its volumes.
                return pod if "kubernetes.io/config.mirror" in pod["metadata"]["annotations"] and pod["spec"]["volumes"] else None
        return None
