# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of inputs that have fields: kubeadm's documents, mirrors, files, ports, keys and kernel parameters."""

from __future__ import annotations

import difflib
import json
import os
import re
from bisect import bisect_left
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import has_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, KEY_SIZES, decoded
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import PORT_TEXT, Fault, field_advice, shown
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.lists import repeated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import _LABEL, as_network, is_dns_name, is_numeric_name
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX, Check
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import api_server_fields
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.component_fields import KUBE_PROXY_CONFIGURATION, KUBELET_CONFIGURATION
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import (
    CLUSTER_CONFIGURATION,
    NODE_CONFIGURATION,
    Elsewhere,
    Shape,
    of_document,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.value_checks import _certificate_and_key, _controller_path, _names_or_addresses, _url


@of_document(CLUSTER_CONFIGURATION)
def _kubeadm_config(value: Mapping[str, Any]) -> Iterator[Fault]:
    local = value.get("etcd", {}).get("local", {})
    given = {"apiServer.certSANs": value.get("apiServer", {}).get("certSANs"), **{f"etcd.local.{name}": local.get(name) for name in ETCD_SANS}}
    for where, names in given.items():
        yield from ((f"has {where} with {wrong.replace(' is ', ', which is ', 1)}", write) for wrong, write in _names_or_addresses(names or []))
    if "external" in value.get("etcd", {}):
        yield from _external_etcd(value["etcd"]["external"])


def _external_etcd(external: Mapping[str, Any]) -> Iterator[Fault]:
    """What ValidateEtcd refuses (cmd/kubeadm/app/apis/kubeadm/validation)."""
    files = [name for name in ("caFile", "certFile", "keyFile") if external.get(name)]
    if not external.get("endpoints"):
        yield "has etcd.external without endpoints", "write the members' client URLs, such as [https://192.0.2.31:2379]"
    for url in external.get("endpoints") or []:
        if not re.fullmatch(rf"{'https' if files else 'https?'}://[^\s/@,]+/?", url):
            yield f"has {url!r} in etcd.external.endpoints", "write a URL with its scheme and port, such as https://192.0.2.31:2379"
    if files not in ([], ["caFile"], ["caFile", "certFile", "keyFile"]):
        yield f"has only {' and '.join(files)} in etcd.external", "write caFile, certFile and keyFile"


def _fields_of(name: str, check: Check) -> Check:
    """What is wrong with fields of a document, those that belong to another one first."""

    def faults(value: dict[str, Any]) -> Iterator[Fault]:
        others = {field: home for home, shape in _DOCUMENTS.items() for field in value if field in shape and field not in _DOCUMENTS[name]}
        for field_name, home in others.items():
            expected = _DOCUMENTS[home][field_name]
            write = expected.write if isinstance(expected, Elsewhere) else f"write it into {PREFIX}{home}"
            yield f"has {field_name}, which is a field of another document", write
        yield from check({field_name: content for field_name, content in value.items() if field_name not in others})

    return faults


# By the input that has fields of it.
_DOCUMENTS: dict[str, Mapping[str, Shape]] = {
    "kubeadm_config": CLUSTER_CONFIGURATION,
    "kubeadm_node_config": NODE_CONFIGURATION,
    "kubelet_config": KUBELET_CONFIGURATION,
    "kube_proxy_config": KUBE_PROXY_CONFIGURATION,
}

# The names in etcd's certificates.
ETCD_SANS = ("serverCertSANs", "peerCertSANs")
# kubeadm makes pods of whatever lies in the first, and empties the second when it takes a node back.
KUBEADMS_OWN = ("/etc/kubernetes/manifests", "/etc/kubernetes/pki")
# What roles write on control planes.
MANAGED = (
    *("/etc/hosts", "/etc/kubernetes", "/etc/containerd/config.toml", "/etc/haproxy/haproxy.cfg", "/etc/keepalived/keepalived.conf"),
    *("/var/lib/kubelet/config.yaml", "/var/lib/kubelet/kubeadm-flags.env", *api_server_fields.PATHS.values(), FILE),
)

# By which names the host of docker.io is known that images do not have in theirs.
_DOCKER_HUB = ("index.docker.io", "registry-1.docker.io", "registry.hub.docker.com", "hub.docker.com")
_ENDPOINT_FIELDS = {"url", "override_path", "skip_verify", "ca", "client_certificate", "username", "password"}


def _mirrors(mirrors: list[dict[str, Any]]) -> Iterator[Fault]:
    """No message shows a login or a key."""
    for number, mirror in enumerate(mirrors, 1):
        registry = mirror.get("registry")
        if registry in _DOCKER_HUB:
            yield f"its entry {number} has the registry {registry}, which does not occur in image names", "write docker.io"
            continue
        # What has neither dot nor port is a part of a name on docker.io.
        if not isinstance(registry, str) or not re.fullmatch(rf"_default|localhost|(?=.*[.:])[A-Za-z0-9][A-Za-z0-9.-]*(:{PORT_TEXT})?", registry):
            every = ", or _default for all that have no entry"
            what = f"the registry {registry!r}, which is not a registry name" if registry else "no registry"
            yield f"its entry {number} has {what}", f"write its name as in images, with a port if there is one, such as registry: docker.io{every}"
            continue
        endpoints = mirror.get("endpoints")
        if not isinstance(endpoints, list) or not endpoints or not all(isinstance(one, dict) for one in endpoints):
            what = "endpoints without url" if endpoints else "no endpoints"
            yield f"{registry} has {what}", "write a list, such as endpoints: [{url: https://mirror.example.org}]"
            continue
        unknown = sorted((set(mirror) - {"registry", "endpoints", "server"}).union(*(set(one) - _ENDPOINT_FIELDS for one in endpoints)))
        if unknown:
            known = "url, override_path, skip_verify, ca, client_certificate, username and password"
            yield f"{registry} has {', '.join(unknown)}", f"the keys are registry, endpoints and server; those of an endpoint are {known}"
        for url in [one.get("url", "") for one in endpoints] + ([mirror["server"]] if "server" in mirror else []):
            if has_login(str(url)):
                yield f"{registry} has a URL that contains credentials", "use the keys username and password instead"
            else:
                yield from _url(str(url))
        for endpoint in endpoints:
            yield from ((f"{registry} has {wrong}", write) for wrong, write in _endpoint(endpoint))
        # containerd could not read its file then, and would ask the registry itself without a word.
        if len({str(one.get("url")) for one in endpoints}) < len(endpoints):
            yield f"{registry} has a url more than once", "write each of them once"
    registries = [mirror.get("registry") for mirror in mirrors]
    for registry in repeated(registries):
        yield f"{registry} is listed more than once", "write all its endpoints in one entry"


def _endpoint(endpoint: dict[str, Any]) -> Iterator[Fault]:
    """What is wrong with an endpoint of a registry, but for the form of its URL."""
    path = re.sub("^[^/]*//[^/]*|/+$", "", str(endpoint.get("url", "")))
    # containerd adds the /v2 of the registries' API to what does not end with it, and nothing with override_path.
    if "/v2/" in path and "override_path" not in endpoint:
        yield "a url with a path after /v2", "add override_path: true"
    elif not path and endpoint.get("override_path") is True:
        yield "override_path, but a url without a path", "leave it out, or write the whole path into url, such as https://registry.example.org/v2/k8s"
    for name in ("override_path", "skip_verify"):
        if not isinstance(endpoint.get(name, False), bool):
            yield f"{name}, which is {shown(endpoint[name])}", field_advice("bool", endpoint[name])
    if "-----BEGIN CERTIFICATE-----" not in str(endpoint.get("ca", "-----BEGIN CERTIFICATE-----")):
        yield "ca, which is not a certificate", "write it in PEM, such as ca: \"{{ lookup('ansible.builtin.file', inventory_dir ~ '/.files/ca.pem') }}\""
    if "client_certificate" in endpoint:
        yield from ((f"client_certificate, which {wrong}", write) for wrong, write in _certificate_and_key(str(endpoint["client_certificate"])))
    login = [endpoint[name] for name in ("username", "password") if name in endpoint]
    if len(login) == 1:
        yield f"{'username' if 'username' in endpoint else 'password'} alone", "write username and password"
    # Some passwords are JSON of several lines.
    elif not all(isinstance(word, str) and word and word == word.strip() for word in login) or ":" in "".join(login[:1]):
        write = "write username, without a colon, and password as texts, in quotes if they look like numbers, and without a line break at the end"
        yield "invalid credentials", write


def _http_proxy(value: str) -> Iterator[Fault]:
    """The message does not show the value, which may have a password in it.

    With other characters in a login, containerd would go without the proxy and not say so (validUserinfo in net/url of Go; a quote ends the text in its file).
    """
    login = "([A-Za-z0-9._:~!$&()*+,;=-]|%[0-9A-Fa-f]{2})+@"
    if not re.fullmatch(rf"https?://({login})?([A-Za-z0-9.-]+|\[[0-9A-Fa-f:]+\])(:{PORT_TEXT})?/?", value):
        yield "is not the URL of a proxy", "write a URL such as http://proxy.example.org:3128, and percent-encode special characters in a password (%40 for @)"


def _no_proxy(value: list[str]) -> Iterator[Fault]:
    for text in value:
        # Python also reads netmasks, which containerd does not.
        is_network = as_network(text, strict=False) is not None and re.fullmatch("[^/]+(/[0-9]+)?", text)
        if not is_network and (not is_dns_name(re.sub(r"^\*?\.", "", text).lower()) or is_numeric_name(text.lower())):
            yield (
                f"{text!r} is not a host name, domain, address or network",
                "write one in each item of the list, without a port, such as registry.example.org, .example.org or 192.0.2.0/24",
            )


def _files(value: list[dict[str, Any]]) -> Iterator[Fault]:
    """No message shows a content, which may be a secret."""
    for number, file in enumerate(value, 1):
        path = file.get("path")
        if not isinstance(path, str) or not path.startswith("/") or os.path.normpath(path) != path:
            wrong = f"has the path {path!r}, which is not an absolute file path" if path else "has no path"
            yield f"its file {number} {wrong}", "write an absolute one, such as path: /etc/kubernetes/audit/policy.yaml"
            continue
        if path.startswith(tuple(f"{directory}/" for directory in KUBEADMS_OWN)):
            yield f"{path} is in a directory that kubeadm manages", "use another directory, such as /etc/kubernetes/audit"
        elif path in MANAGED or re.fullmatch(r"/etc/kubernetes/[a-z-]+\.conf", path):
            yield f"{path} is written by kubeadm or by this collection", "use another path, such as /etc/kubernetes/audit/policy.yaml"
        unknown = sorted(set(file) - {"path", "content", "source", "mode", "secret"})
        if unknown:
            yield f"{path} has {', '.join(unknown)}", "write path, content or source, mode and secret"
        # Of a field by another name, that is said already.
        if ("content" in file) == ("source" in file) and not unknown:
            yield f"{path} has {'both content and source' if 'content' in file else 'neither content nor source'}", "write one of them"
        elif not isinstance(file.get("content", ""), str):
            yield f"the content of {path} is not a text", "write it as a block, after content: |"
        elif "source" in file:
            yield from _controller_path(str(file["source"]))
        if not isinstance(file.get("mode", "0600"), str) or not re.fullmatch("0?[0-7]{3}", file.get("mode", "0600")):
            yield f"{path} has the mode {file['mode']!r}", 'write three octal digits in quotes, such as "0600"'
        if not isinstance(file.get("secret", False), bool):
            yield f"{path} has the secret {file['secret']!r}", field_advice("bool", file["secret"])
    paths = [file.get("path") for file in value]
    for path in filter(None, repeated(paths)):
        yield f"{path} is listed more than once", "write it once"
    ordered = sorted(path for path in paths if isinstance(path, str))
    for path in ordered:
        below = bisect_left(ordered, f"{path}/")
        if below < len(ordered) and (inner := ordered[below]).startswith(f"{path}/"):
            yield f"{path} is a file, but also the parent directory of {inner}", "give one of them another path"


# The names that the plan has for hosts of the cluster (firewall_rules.py).
FIREWALL_PEERS = ("nodes", "pods", "control planes", "proxies")


def _firewall_ports(value: list[dict[str, Any]]) -> Iterator[Fault]:
    for number, opening in enumerate(value, 1):
        port = re.fullmatch("([0-9]+)(-([0-9]+))?/(tcp|udp)", str(opening.get("port")))
        first, last = (int(port[1]), int(port[3] or port[1])) if port else (0, 0)
        if not 1 <= first <= last <= 65535:
            yield f"its entry {number} has the port {opening.get('port')!r}", "write port and protocol, such as port: 8472/udp or port: 30000-32767/tcp"
        sources = opening.get("from", ["nodes"])
        if not isinstance(sources, list) or not sources:
            yield (
                f"its entry {number} has from, which is {shown(sources)}",
                "write a list, such as from: [nodes, 192.0.2.0/24], or leave it out to allow all sources",
            )
            continue
        for source in sources:
            if source not in FIREWALL_PEERS and not _is_network(source):
                around = as_network(source, strict=False) if isinstance(source, str) else None
                write = f"write {around}" if around else f"write an address, a network, or one of {', '.join(FIREWALL_PEERS)}"
                yield f"its entry {number} has {source!r} in from", write
            elif source.endswith("/0"):
                # ufw shows such a rule as one without sources.
                yield f"its entry {number} has {source} in from, which matches all sources", "leave from out"
        unknown = sorted(set(opening) - {"port", "from"})
        if unknown:
            yield f"its entry {number} has {', '.join(unknown)}", "write port and from"


def _metrics_networks(value: list[str]) -> Iterator[Fault]:
    for source in value:
        if source not in FIREWALL_PEERS and not _is_network(source):
            around = as_network(source, strict=False)
            write = f"write {around}" if around else f"write the IP address of Prometheus without a port, a CIDR, or one of {', '.join(FIREWALL_PEERS)}"
            yield f"{source!r} is not a network", write
        elif source.endswith("/0"):
            yield f"{source} matches all sources, and most of these metrics need no authentication", "write the network in which Prometheus runs"


def _is_network(value: Any) -> bool:
    return isinstance(value, str) and as_network(value) is not None


NEW_SECRET = "generate one with `head -c 32 /dev/urandom | base64`"


def _encryption_keys(value: list[dict[str, str]]) -> Iterator[Fault]:
    """No message shows a secret."""
    for number, key in enumerate(value, 1):
        name, secret = key.get("name"), key.get("secret")
        if set(key) != {"name", "secret"} or not isinstance(name, str) or not re.fullmatch(r"[A-Za-z0-9._-]+", name):
            write = "write name (letters, digits, dots, dashes and underscores, in quotes if it looks like a number) and secret"
            yield f"its key {number} has an invalid name, no secret, or an unknown field", write
            continue
        content = decoded(secret) if isinstance(secret, str) else None
        if content is None:
            yield f"the secret of {name} is not base64", NEW_SECRET
        elif len(content) not in KEY_SIZES["aescbc"]:
            yield f"the secret of {name} has {len(content)} bytes instead of 32", NEW_SECRET
    names = [key.get("name") for key in value]
    for name in filter(None, repeated(names)):
        yield f"{name} is listed more than once", "give each key a unique name that has not been used before"


# The resources of the core group that etcd holds.
_OF_CORE = (
    "configmaps endpoints events limitranges namespaces nodes persistentvolumeclaims persistentvolumes pods podtemplates replicationcontrollers "
    "resourcequotas secrets serviceaccounts services"
).split()


def _encrypted_resources(value: list[str]) -> Iterator[Fault]:
    """A part of what validateResourceNames refuses (validation_encryption.go), and patterns: all that is encrypted is written anew by its name."""
    if not value:
        yield "is empty", "write [secrets], or leave out cluster_encryption_keys"
    for name in value:
        if not re.fullmatch(rf"[a-z][a-z0-9]*(\.{_LABEL})*", name) or name.endswith((".events.k8s.io", ".extensions")):
            yield f"has {name!r}, which is not a resource that can be encrypted", "write plural names, with their group: secrets, widgets.example.org"
        elif "." not in name and name not in _OF_CORE:
            # An API server starts with it, and encrypts nothing.
            meant = difflib.get_close_matches(name, _OF_CORE, n=1, cutoff=0.8)
            advice = f"did you mean {meant[0]}?" if meant else "write the plural, and its group after a dot, such as deployments.apps"
            yield f"has {name!r}, which is not a resource of the core API group", advice
    for name in repeated(value):
        yield f"has {name} more than once", "write it once"


def _socket_path(value: str) -> Iterator[Fault]:
    if not re.fullmatch(r"(/[A-Za-z0-9._-]+){2,}", value):
        yield f"{value!r} is not the path of a socket in a dedicated directory", "write an absolute one, such as /run/kms/kms.sock"


def _kernel_modules(value: list[str]) -> Iterator[Fault]:
    for name in value:
        if not re.fullmatch("[A-Za-z0-9_-]+", name):
            yield f"{name!r} is not the name of a kernel module", "write it without path, .ko and options, such as br_netfilter"


# Those that Kubernetes needs (roles/node/vars/main.yml), and that of a pod network of IPv6.
_NEEDED_SYSCTLS = (
    "net.ipv4.ip_forward net.ipv4.conf.all.forwarding net.bridge.bridge-nf-call-iptables net.bridge.bridge-nf-call-ip6tables net.ipv6.conf.all.forwarding"
).split()

# What begins as a number has to go on as numbers; a few parameters are lists and ranges of them, or hexadecimal digits.
_NO_NUMBERS = re.compile(r"(?=[0-9])(?!([0-9]+(\s+-?[0-9]+)*|0[xX][0-9a-fA-F]+)$).*")
_NO_LIST = re.compile(r"(?=[0-9])(?![0-9a-fA-FxX:,\s-]+$).*")
_OF_LISTS = re.compile(".*(ports|cpu|mask|key|secret)")

# Those of memory, file systems and interfaces are numbers all.
_OF_NUMBERS = re.compile("(vm|fs)[./](?!binfmt_misc|numa_zonelist)|net[./]ipv[46][./](conf|neigh|route)[./]")


def _printed(setting: object) -> list[str]:
    """The parts of a value, between which `sysctl -a` prints tabs."""
    return re.split("[ \t]+", str(setting).strip()) if str(setting).strip() else []


def _is_no_value(name: str, text: str) -> bool:
    """Whether the kernel would not take a text for a parameter, by what parameters of such names are."""
    pattern = _NO_LIST if _OF_LISTS.match(name) else _NO_NUMBERS
    return pattern.fullmatch(text) is not None or (_OF_NUMBERS.match(name) is not None and not re.search("[0-9]", text))


def _sysctls(value: dict[str, Any]) -> Iterator[Fault]:
    for name, setting in value.items():
        if not isinstance(name, str) or not re.fullmatch(r"[a-z]+[./][A-Za-z0-9_*:@./-]+", name):
            yield f"has {name!r}, which is not the name of a kernel parameter", "write it as in sysctl.conf, such as vm.max_map_count"
        elif isinstance(setting, bool) or not isinstance(setting, (str, int, float)) or not " ".join(_printed(setting)).isprintable() or not _printed(setting):
            yield f"has {name}, which is {shown(setting)}", "write the value as a number or a string, such as 1"
        elif _is_no_value(name, str(setting).strip()):
            yield f"has {name} with {setting!r}, which is not a valid value for a kernel parameter", "write the number alone, without unit and comment"
        elif name.replace("/", ".") in _NEEDED_SYSCTLS and str(setting).strip() != "1":
            yield f"has {name} with {setting}, and Kubernetes needs 1", "leave it out"


def _workloads(value: list[dict[str, Any]]) -> Iterator[Fault]:
    for workload in value:
        if not {"kind", "name"} <= set(workload) <= {"kind", "namespace", "name"} or workload["kind"] not in ("DaemonSet", "Deployment"):
            yield f"{json.dumps(workload)} does not identify a workload", "write kind (DaemonSet or Deployment), namespace and name"
