# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of kubeadm's documents that a user may set, and what to write instead of those that follow from something else.

The names and types are those of API v1beta4. Each field needs a decision whether the collection manages it, so all are listed here; a test compares them
with the tables of each minor.
"""

from __future__ import annotations

import difflib
import functools
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple, Union

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import KINDS, PORT_TEXT, Fault, field_advice, shown
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.lists import repeated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import component_flags, tables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.component_flags import FLAGS


class Elsewhere(NamedTuple):
    """A field that is not to be set here."""

    write: str


class Flags(NamedTuple):
    """A list of flags, each with name and value; some of them are not to be set here."""

    elsewhere: Mapping[str, str] = {}
    known: bool = True
    """Whether the program has no other flags than FLAGS."""


class ListOf(NamedTuple):
    """A list of mappings that have these fields, some of them always."""

    fields: Mapping[str, Shape]
    needed: Sequence[str] = ()


class OneOf(NamedTuple):
    """A text out of a few."""

    choices: Sequence[str]


class Number(NamedTuple):
    """A whole number within limits."""

    lowest: int
    highest: int = 2**31 - 1


class Pattern(NamedTuple):
    """A text of a certain form, and how it is written."""

    expression: str
    wording: str


class Names(NamedTuple):
    """A list of names of which most are known: a slip is refused, and a name that nobody knows is not."""

    known: Sequence[str]


Shape = Union[str, Elsewhere, Flags, ListOf, OneOf, Number, Pattern, Names, "Mapping[str, Shape]"]
"""What a field has to be; a text is one of KINDS."""

V1BETA4 = "kubeadm's v1beta4"

# time.ParseDuration of Go.
DURATION = Pattern(r"0|([0-9]+(\.[0-9]+)?(ns|us|µs|ms|s|m|h))+", 'write a duration in quotes, such as "30s" or "1h30m"')
# The names of checks in kubeadm's preflight/ and phases/upgrade/, without those that end with a port or a path; kubeadm takes them in any case.
PREFLIGHT_CHECKS = (
    "all CRI ContainerRuntimeVersion Firewalld IsPrivilegedUser Hostname HTTPProxy HTTPProxyCIDR SystemVerification KubernetesVersion KubeletVersion Swap "
    "ExternalEtcdVersion ImagePull NumCPU Mem Service-Kubelet CreateJob ControlPlaneNodesReady StaticPodManifest CoreDNSUnsupportedPlugins CoreDNSMigration"
).split()
# The phases of `kubeadm init` and `kubeadm join`.
PHASES = tables.in_any_minor(lambda release: release["phases"])
LABEL_NAME = "[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?"
_LABEL_KEY = rf"([a-z0-9]([a-z0-9.-]*[a-z0-9])?/)?{LABEL_NAME}"
TAINT_EFFECTS = ("NoSchedule", "PreferNoSchedule", "NoExecute")
_LABEL_WORDING = "write letters, digits, dashes, dots and underscores"
TAINTS = ListOf(
    {
        "key": Pattern(_LABEL_KEY, _LABEL_WORDING),
        "value": Pattern(f"({LABEL_NAME})?", _LABEL_WORDING),
        "effect": OneOf(TAINT_EFFECTS),
        "timeAdded": "str",
    },
    ("key", "effect"),
)

OBJECT: dict[str, Shape] = {name: Elsewhere("leave it out, it is always v1beta4's") for name in ("apiVersion", "kind")}
PATH = Pattern("/.*", "write an absolute path")
VOLUMES = ListOf(
    {
        # No pod starts with another one (IsDNS1123Label), and kubeadm does not look.
        "name": Pattern("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?", "write up to 63 lower-case letters, digits and dashes"),
        "hostPath": PATH,
        "mountPath": PATH,
        "readOnly": "bool",
        "pathType": OneOf(("", "DirectoryOrCreate", "Directory", "FileOrCreate", "File", "Socket", "CharDevice", "BlockDevice")),
    },
    ("name", "hostPath", "mountPath"),
)
ENVIRONMENT = ListOf({"name": "str", "value": "str", "valueFrom": "dict[str, Any]"})
IMAGE: dict[str, Shape] = {"imageRepository": "str", "imageTag": "str"}


def _component(**elsewhere: str) -> dict[str, Shape]:
    flags = {name.replace("_", "-"): write for name, write in elsewhere.items()}
    return {"extraArgs": Flags(flags), "extraVolumes": VOLUMES, "extraEnvs": ENVIRONMENT}


CLUSTER_CONFIGURATION: dict[str, Shape] = {
    **OBJECT,
    "etcd": {
        "local": {
            **IMAGE,
            "dataDir": Elsewhere("leave it out and mount the disk for etcd at /var/lib/etcd"),
            "extraArgs": Flags(
                {
                    "election-timeout": "write cluster_etcd_election_timeout",
                    "data-dir": "mount the disk for etcd at /var/lib/etcd",
                    "enable-v2": "leave it out, etcd has no API of version 2 any more",
                    **dict.fromkeys(
                        ("name", "advertise-client-urls", "initial-advertise-peer-urls", "initial-cluster", "initial-cluster-state"),
                        "leave it out, kubeadm writes what each member needs",
                    ),
                },
                # The etcd of the older versions has flags that this list lacks.
                known=False,
            ),
            "extraEnvs": ENVIRONMENT,
            "serverCertSANs": "list[str]",
            "peerCertSANs": "list[str]",
        },
        "external": {"endpoints": "list[str]", "httpEndpoints": "list[str]", "caFile": PATH, "certFile": PATH, "keyFile": PATH},
    },
    "networking": {
        "serviceSubnet": Elsewhere("write cluster_service_subnets"),
        "podSubnet": Elsewhere("write cluster_pod_subnets"),
        "dnsDomain": Elsewhere("write cluster_dns_domain"),
    },
    "kubernetesVersion": Elsewhere("write cluster_kubernetes_version"),
    "controlPlaneEndpoint": Elsewhere("write cluster_endpoint_name and cluster_endpoint_port"),
    "apiServer": {
        **_component(
            advertise_address="write cluster_node_address",
            secure_port="leave it out, proxies and checks use 6443",
            etcd_servers="leave it out, it follows from cluster_etcd_topology",
            service_cluster_ip_range="write cluster_service_subnets",
        ),
        "certSANs": "list[str]",
    },
    "controllerManager": _component(
        cluster_cidr="write cluster_pod_subnets", cluster_name="write cluster_name", service_cluster_ip_range="write cluster_service_subnets"
    ),
    "scheduler": _component(),
    "dns": {**IMAGE, "disabled": "bool"},
    "proxy": {"disabled": "bool"},
    "certificatesDir": Pattern("(/[^/]+)+/?", PATH.wording),
    "imageRepository": Elsewhere("write cluster_image_repository"),
    "featureGates": "dict[str, bool]",
    "clusterName": Elsewhere("write cluster_name"),
    "encryptionAlgorithm": OneOf(("RSA-2048", "RSA-3072", "RSA-4096", "ECDSA-P256", "ECDSA-P384")),
    "certificateValidityPeriod": DURATION,
    "caCertificateValidityPeriod": DURATION,
}

_CREDENTIALS = Elsewhere("leave it out, every run makes credentials of its own")

_OF_CONTAINERD = {"cgroup-driver": "write cluster_cgroup_driver", "container-runtime-endpoint": "leave it out, it is containerd's"}

# What InitConfiguration and JoinConfiguration have in common.
NODE_CONFIGURATION: dict[str, Shape] = {
    **OBJECT,
    "nodeRegistration": {
        "name": Elsewhere("name the host so in the inventory"),
        "criSocket": Pattern("unix:///.+", "write the URL of a socket, such as unix:///var/run/crio/crio.sock"),
        "taints": TAINTS,
        "kubeletExtraArgs": Flags(
            {
                "node-ip": "write cluster_node_address",
                "hostname-override": "name the host so in the inventory",
                "port": "leave it out, firewalls and checks use 10250",
                **_OF_CONTAINERD,
            }
        ),
        "ignorePreflightErrors": Names(PREFLIGHT_CHECKS),
        "imagePullPolicy": OneOf(("Always", "IfNotPresent", "Never")),
        "imagePullSerial": "bool",
    },
    "timeouts": {
        name: DURATION
        for name in (
            "controlPlaneComponentHealthCheck",
            "kubeletHealthCheck",
            "kubernetesAPICall",
            "etcdAPICall",
            "tlsBootstrap",
            "discovery",
            "upgradeManifests",
        )
    },
    "skipPhases": Names(PHASES),
    "localAPIEndpoint": Elsewhere("write cluster_node_address for the address; the port is always 6443"),
    "controlPlane": Elsewhere("leave it out; hosts of the group control_planes are control planes, with the address cluster_node_address"),
    "patches": Elsewhere("write cluster_kubeadm_patches"),
    "dryRun": Elsewhere("leave it out and run ansible-playbook with --check"),
    "caCertPath": Elsewhere("leave it out, it is ca.crt in the certificatesDir of the cluster"),
    "bootstrapTokens": _CREDENTIALS,
    "certificateKey": _CREDENTIALS,
    "discovery": _CREDENTIALS,
}


def faults(fields: Mapping[str, Any], shape: Mapping[str, Shape], path: str = "", document: str = V1BETA4) -> Iterator[Fault]:
    """Whatever the document's reader would not take, and what is not to be set there; `path` is where the fields are, with a dot at its end."""
    for name, value in fields.items():
        where = f"{path}{name}"
        if name not in shape:
            yield _unknown(where, path, str(name), shape, document)
            continue
        expected = shape[name]
        if isinstance(expected, Elsewhere):
            yield f"has {where}, which is determined elsewhere", expected.write
        elif isinstance(expected, Flags):
            yield from _flags(where, value, expected)
        elif isinstance(expected, ListOf):
            yield from _list(where, value, expected, document)
        elif isinstance(expected, Names) and KINDS["list[str]"].accepts(value):
            yield from ((f"has {name!r} in {where}, which kubeadm does not know", f"did you mean {meant}?") for name, meant in slips(value, expected.known))
        elif isinstance(expected, (str, OneOf, Number, Pattern, Names)):
            wording = _wording(value, expected)
            if wording:
                yield f"has {where}, which is {_seen(where, value)}", wording
        elif isinstance(value, dict):
            yield from faults(value, expected, f"{where}.", document)
        else:
            yield f"has {where}, which is {shown(value)}", KINDS["dict[str, Any]"].wording


Judge = Callable[[Mapping[str, Any]], Iterator[Fault]]


def of_document(shape: Mapping[str, Shape], document: str = V1BETA4) -> Callable[[Judge], Judge]:
    """Let a function judge the fields of a document together, once each by itself is right; until then, the faults are those of the fields."""

    def decorate(judge: Judge) -> Judge:
        @functools.wraps(judge)
        def judged(fields: Mapping[str, Any]) -> Iterator[Fault]:
            yield from list(faults(fields, shape, document=document)) or judge(fields)

        return judged

    return decorate


def merged(ours: Mapping[str, Any], theirs: Mapping[str, Any]) -> dict[str, Any]:
    """The user's fields over ours: those in each other merge, flags and what else has a name do by that, other lists unite."""
    fields = dict(ours)
    for name, value in theirs.items():
        mine = ours.get(name)
        if isinstance(mine, dict) and isinstance(value, dict):
            fields[name] = merged(mine, value)
        elif isinstance(mine, list) and isinstance(value, list):
            fields[name] = _united(mine, value)
        else:
            fields[name] = value
    return fields


def _united(mine: list[Any], theirs: list[Any]) -> list[Any]:
    # A flag may be given more than once (service-account-issuer), so all lines of the user's stay.
    named = [item.get("name") for item in theirs if isinstance(item, dict)]
    kept = [item for item in mine if not isinstance(item, dict) or item.get("name") not in named]
    return kept + [item for item in theirs if item not in kept]


def slips(names: Sequence[str], known: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Names that are almost one of those that are known, whatever their case, each with that one."""
    by_plain = {name.lower(): name for name in known}
    for name in names:
        # A phase of a phase, such as addon/kube-proxy, by its own name alone.
        below = [one for one in by_plain if one.endswith(f"/{name.lower()}")]
        nearest = (below[:1] or difflib.get_close_matches(name.lower(), by_plain, n=1, cutoff=0.8)) if name.lower() not in by_plain else []
        yield from ((name, by_plain[one]) for one in nearest)


def _seen(where: str, value: Any) -> str:
    """What a field is, as the message about it says it; of environment variables, which can be secrets, without them."""
    return "something else" if "extraEnvs" in where else shown(value)


def _wording(value: Any, expected: str | OneOf | Number | Pattern | Names) -> str:
    """What to write in the place of a value; empty where it is right."""
    name = expected if isinstance(expected, str) else {Number: "int", Names: "list[str]"}.get(type(expected), "str")
    kind = KINDS[name]
    if isinstance(expected, OneOf):
        return "" if value in expected.choices else f"write one of {', '.join(choice or 'an empty text' for choice in expected.choices)}"
    if isinstance(expected, Pattern):
        return "" if isinstance(value, str) and re.fullmatch(expected.expression, value) else expected.wording
    if not kind.accepts(value):
        return field_advice(name, value).replace("[a, b]", f"[{value}]") if isinstance(value, str) and value else kind.wording
    if isinstance(expected, Number) and not expected.lowest <= value <= expected.highest:
        return f"write a number from {expected.lowest} to {expected.highest}"
    return ""


def _below(name: str, shape: Mapping[str, Shape], path: str) -> Iterator[str]:
    """Where the fields of a document have one of this name."""
    for field, expected in shape.items():
        if isinstance(expected, Mapping):
            yield from (f"{path}{field}.{inner}" for inner in expected if inner.lower() == name.lower())
            yield from _below(name, expected, f"{path}{field}.")


# Fields of v1beta3 that v1beta4 has in another document.
MOVED = {"timeoutForControlPlane": "write timeouts.controlPlaneComponentHealthCheck into cluster_kubeadm_node_config"}


def _unknown(where: str, path: str, name: str, shape: Mapping[str, Shape], document: str) -> Fault:
    known = [field for field, expected in shape.items() if not isinstance(expected, Elsewhere)]
    nearest = [f"{path}{field}" for field in difflib.get_close_matches(name, known, n=1, cutoff=0.65)]
    meant = [*_below(name, shape, path)][:3] or nearest
    # A document with a hundred fields is better read where it is described.
    advice = f"did you mean {' or '.join(meant)}?" if meant else f"write one of {', '.join(known)}" if 0 < len(known) < 30 else "leave it out"
    return f"has {where}, which {document} does not have", MOVED.get(name, advice)


def _list(where: str, value: Any, expected: ListOf, document: str = V1BETA4) -> Iterator[Fault]:
    kind = KINDS["list[dict[str, Any]]"]
    if not kind.accepts(value):
        yield f"has {where}, which is {_seen(where, value)}", f"{kind.wording}, each with {', '.join(expected.fields)}"
        return
    for position, item in enumerate(value):
        found = list(faults(item, expected.fields, f"{where}[{position}].", document))
        yield from found
        missing = [name for name in expected.needed if name not in item] if not found else []
        if missing:
            yield f"has {where}[{position}] without {' and '.join(missing)}", f"write {', '.join(expected.needed)}"
    names = [item["name"] for item in value if "name" in expected.needed and "name" in item]
    for name in repeated(names):
        yield f"has {name} more than once in {where}", "give each a name of its own"


def _flags(where: str, value: Any, flags: Flags) -> Iterator[Fault]:
    found = list(_list(where, value, ListOf({"name": "str", "value": "str"})))
    yield from found
    for flag in value if not found else []:
        if set(flag) != {"name", "value"} or not re.fullmatch(r"[a-z][A-Za-z0-9_-]*", flag["name"]):
            yield f"has {where} with {shown(flag)}", "write name, the flag without its leading dashes, and value"
        elif flag["name"] in flags.elsewhere:
            yield f"has the flag {flag['name']} in {where}, which is determined elsewhere", flags.elsewhere[flag["name"]]
        else:
            yield from _flag(where, flag["name"], flag["value"], flags)
    names = [flag["name"] for flag in value] if not found else []
    # Of these the last one counts alone; others, such as service-account-issuer, are lists.
    for name in repeated(name for name in names if name in _OF_ONE_VALUE):
        yield f"has the flag {name} more than once in {where}", "write it once"


# What only one program takes, by the place of its flags; the kubelet's are in the document of a node.
_OWN_FLAGS = {
    "apiServer.extraArgs": component_flags.OF_API_SERVER,
    "controllerManager.extraArgs": component_flags.OF_CONTROLLER_MANAGER,
    "etcd.local.extraArgs": component_flags.OF_ETCD,
    "nodeRegistration.kubeletExtraArgs": component_flags.OF_KUBELET,
}
_OF_ONE_VALUE = tables.LazyList(lambda: (*component_flags.SWITCHES, *component_flags.NUMBERS, *component_flags.DURATIONS))

# Flags that take one of a few texts.
CHOICES = {
    "audit-log-format": "json legacy",
    "audit-log-mode": "batch blocking blocking-strict",
    "audit-webhook-mode": "batch blocking blocking-strict",
    "auto-compaction-mode": "periodic revision",
    "cpu-manager-policy": "none static",
    "endpoint-reconciler-type": "lease master-count none",
    "log-level": "debug info warn error panic fatal",
    "logging-format": "text json",
    "memory-manager-policy": "None Static",
    "storage-backend": "etcd3",
    "topology-manager-policy": "none best-effort restricted single-numa-node",
}
# What a program takes as the value of a flag; one that is not here may be any text.
VALUES = (
    *(((name,), Pattern(choices.replace(" ", "|"), f"write one of {choices.replace(' ', ', ')}")) for name, choices in CHOICES.items()),
    # What strconv.ParseBool reads.
    (component_flags.SWITCHES, Pattern("1|t|T|TRUE|true|True|0|f|F|FALSE|false|False", 'write "true" or "false"')),
    (tables.LazyList(lambda: (*component_flags.NUMBERS, "v")), Pattern("[-+]?[0-9]+", 'write a whole number in quotes, such as "100"')),
    (component_flags.DURATIONS, DURATION),
    (("service-node-port-range",), Pattern(f"{PORT_TEXT}-{PORT_TEXT}", "write the first and the last port, such as 30000-32767")),
    # Those that were built in are gone since 1.31 (KEP-2395).
    (("cloud-provider",), Pattern("external", "write external, and run the provider's own controller; or leave it out")),
    (("tls-min-version",), Pattern("VersionTLS1[0-3]", "write such as VersionTLS12")),
    (("bind-address",), Pattern("[0-9a-fA-F.:]+", "write an IP address, such as 0.0.0.0")),
    # validateCorsAllowedOriginList in pkg/server/options/server_run_options.go of k8s.io/apiserver.
    (("cors-allowed-origins",), Pattern(r"(?=.*(\^|//))(?=.*[$:]).+", "write a regular expression, such as ^https://app[.]example[.]org$")),
    (("oidc-issuer-url",), Pattern("https://.+", "write a URL that begins with https://")),
    (("feature-gates",), Pattern("([A-Za-z0-9]+=(true|false)(,|$))*", "write such as OpenAPIEnums=false,StorageVersionAPI=true")),
    # The API server lets kubelets in by the first, and everybody else by the second.
    (("authorization-mode",), Pattern("(?=.*Node)(?=.*RBAC)[A-Za-z,]+|AlwaysAllow", "write Node,RBAC and what there is to be beside them")),
)
# Where etcd's flag of the same name takes another (ServerConfig in embed/config.go).
VALUES_OF_ETCD = (
    (("tls-min-version",), Pattern("TLS1[.][23]", "write TLS1.2 or TLS1.3")),
    # A full database takes no more writes, and a new cluster has some megabytes at once.
    (("quota-backend-bytes",), Pattern("0|[1-9][0-9]{8,}", 'write a whole number in quotes, of bytes, such as "8589934592"')),
    (("listen-metrics-urls",), Pattern("(https?://[^,/]+:[0-9]+(,(?!$)|$))+", "write URLs with their ports, such as http://0.0.0.0:2381")),
    (("listen-client-urls", "listen-peer-urls"), Pattern("(https://[^,/]+:[0-9]+(,(?!$)|$))+", "leave it out, kubeadm writes what each member needs")),
    (("auto-compaction-retention",), Pattern(f"[0-9]+|{DURATION.expression}", 'write hours or a duration in quotes, such as "8" or "30m"')),
)
# Flags whose values are names, separated by commas: what they name, and all that there are.
LISTS: dict[str, tuple[str, Sequence[str]]] = {
    **dict.fromkeys(component_flags.ADMISSION_FLAGS, ("admission plugin", component_flags.ADMISSION_PLUGINS)),
    "tls-cipher-suites": ("cipher suite", component_flags.CIPHER_SUITES),
    "kubelet-preferred-address-types": ("type of address", ("Hostname", "InternalDNS", "InternalIP", "ExternalDNS", "ExternalIP")),
}
# Those that every program has, and FLAGS has not.
_COMMON_FLAGS = ("v", "help", "version")


def _flag(where: str, name: str, value: str, flags: Flags) -> Iterator[Fault]:
    """A program does not start with a flag that it does not know."""
    meant = next((meant for _name, meant in slips([name], FLAGS) if meant not in flags.elsewhere), None)
    home = next((place for place, names in _OWN_FLAGS.items() if name in names), where)
    if home != where:
        yield f"has the flag {name} in {where}, which that program does not take", f"leave it out, or write it into {home} if that is meant"
    elif name not in (*FLAGS, *_COMMON_FLAGS) and (meant or flags.known):
        yield f"has the flag {name} in {where}, which nothing takes", f"did you mean {meant}?" if meant else "leave it out"
    elif name == "node-labels":
        yield from (fault for label in value.split(",") for fault in _label(where, label))
    elif name in LISTS:
        what, known = LISTS[name]
        yield from (fault for one in value.split(",") for fault in unknown_name(what, one, known, where))
    else:
        if value and not value.startswith("/") and re.search("-(file|kubeconfig)$|^etcd-(ca|cert|key)file$", name):
            yield f"has the flag {name} in {where} with {value!r}, which is a path in the pod", PATH.wording
        form = next((form for names, form in (*(VALUES_OF_ETCD if where.startswith("etcd.") else ()), *VALUES) if name in names), None)
        if form and not re.fullmatch(form.expression, value):
            yield f"has the flag {name} in {where} with {value!r}, which it does not take", form.wording
        elif name == "service-node-port-range" and int(value.partition("-")[0]) > int(value.partition("-")[2]):
            yield f"has the flag {name} in {where} with {value!r}, which ends before it begins", "write the lower port first"


def unknown_name(what: str, name: str, known: Sequence[str], where: str) -> Iterator[Fault]:
    """What is wrong with a name of which all that there are is known."""
    if name not in known:
        meant = difflib.get_close_matches(name, known, n=1, cutoff=0.8)
        yield f"has the {what} {name!r} in {where}, which does not exist", f"did you mean {meant[0]}?" if meant else "leave it out"


# ValidateKubeletFlags in cmd/kubelet/app/options/options.go, and pkg/apis/well_known_labels.go of k8s.io/kubelet: what a kubelet may say of its own node.
_OF_KUBERNETES = re.compile(r"(.+\.)?(kubernetes|k8s)\.io/.*")
_OF_KUBELETS = re.compile(
    r"(.+\.)?(kubelet|node)\.kubernetes\.io/.*|kubernetes\.io/(hostname|os|arch)|topology\.kubernetes\.io/(zone|region)"
    r"|beta\.kubernetes\.io/(instance-type|os|arch)|failure-domain\.beta\.kubernetes\.io/(zone|region)"
)
_LABEL = re.compile(rf"{_LABEL_KEY}(=({LABEL_NAME})?)?")


def _label(where: str, label: str) -> Iterator[Fault]:
    key = label.partition("=")[0]
    if not _LABEL.fullmatch(label):
        yield f"has the label {label!r} in {where}, which is none", "write key=value, of letters, digits, dashes, dots and underscores"
    elif not is_kubelets_label(key):
        yield f"has the label {key} in {where}, which no kubelet may give its own node", "write it into cluster_node_labels"


def is_kubelets_label(key: str) -> bool:
    """Whether a kubelet may give its own node a label of this key."""
    return not _OF_KUBERNETES.fullmatch(key) or _OF_KUBELETS.fullmatch(key) is not None
