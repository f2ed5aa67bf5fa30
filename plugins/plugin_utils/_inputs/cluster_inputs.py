# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's inputs: every `cluster_*` variable with its default, its type and what each value must look like.

The fields of ClusterInputs and HostInputs are the one table of them; docs/reference/inputs.md is printed from it by

    PYTHONPATH=collections python -m ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.inputs_page > docs/reference/inputs.md
"""

from __future__ import annotations

from dataclasses import dataclass, fields
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._state.encryption_at_rest import IDENTITY, KEY_SIZES, KMS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import from_pairs, without_v
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats.calico_manifest import BACKENDS, ENCAPSULATIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats.containerd_config import faults as containerd_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._formats.node_marks import canonical_taints, label_faults, taint_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs import security_profile
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_endpoint import ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.document_checks import (
    _encrypted_resources,
    _encryption_keys,
    _fields_of,
    _files,
    _firewall_ports,
    _http_proxy,
    _kernel_modules,
    _kubeadm_config,
    _mirrors,
    _no_proxy,
    _socket_path,
    _sysctls,
    _workloads,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import (
    JOINED,
    ONCE,
    PREFIX,
    RECONFIGURED,
    RECONFIGURED_NODE,
    ROTATED,
    RUN,
    UPGRADED,
    _expanded,
    option,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.value_checks import (
    DEFAULT_KUBERNETES_VERSION,
    _address,
    _advert,
    _answer_time,
    _budget,
    _bundle_path,
    _calendar,
    _calico_registry,
    _calico_version,
    _certificate_and_key,
    _check_interval,
    _connections,
    _containerd_version,
    _controller_path,
    _controller_path_or_url,
    _controller_paths_or_urls,
    _distributions_url,
    _dns_domain,
    _election,
    _endpoint_address,
    _endpoint_name,
    _file_path,
    _host_address,
    _image_repository,
    _kubernetes_version,
    _kubernetes_versions,
    _names_or_addresses,
    _one_line,
    _port,
    _positive,
    _preflight_errors,
    _repository_url,
    _router_id,
    _subnets,
    _url,
    _word,
    _workers_at_once,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas import api_server_fields
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.component_fields import kube_proxy_faults, kubelet_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.kubeadm_fields import NODE_CONFIGURATION, faults as field_faults

# What single values must look like.


# Kept for importers: every boolean input takes a text.
SWITCHES = ("measure",)

# No message shows their values, and no plan holds them. Playbooks pass them to roles as they are written, so they are never converted.
SECRETS = tuple(
    "statistics_password statistics_certificate proxy_check_certificate files registry_mirrors http_proxy https_proxy encryption_keys".split()
)


@dataclass(frozen=True)
class ClusterInputs:
    """The inputs that are one for the whole cluster; `cluster_` stands before every name."""

    endpoint_type: str = option(
        "vip",
        "What forwards connections of the endpoint to the API servers: " + "; ".join(f"`{name}`, {row.meaning}" for name, row in ENDPOINT_TYPES.items()) + ".",
        choices=tuple(ENDPOINT_TYPES),
    )
    endpoint_name: str = option(
        "",
        "DNS name of the endpoint, written to `/etc/hosts` of every node and into the certificates.",
        check=_endpoint_name,
        required=True,
        effective=ONCE,
        example="api.example.org",
    )
    endpoint_address: str = option(
        "",
        "Address of the endpoint. With `vip`, an unused address in the network of the proxies; with `load_balancer`, the load balancer's, "
        "or empty if `cluster_endpoint_name` is its DNS name; with the others, empty.",
        check=_endpoint_address,
        example="192.0.2.10",
    )
    endpoint_port: int | None = option(
        None,
        "Port of the endpoint. Not set: " + ", ".join(f"{row.port} for `{name}`" for name, row in ENDPOINT_TYPES.items()) + ".",
        check=_port,
        effective=ONCE,
    )
    balancer_test: str = option(
        "fail",
        "If the load balancer does not reach every control plane, before anything changes: `fail` stops the run, "
        "`warn` reports it and continues; `skip` omits the test.",
        choices=("fail", "warn", "skip"),
    )
    balancer_wait: int = option(180, "Seconds that the load balancer may take to mark a control plane healthy.", check=_positive)
    failover_budget: float = option(
        1.0,
        "Seconds that any single fault of a `vip` may cost. Timings that could exceed it by the model of `docs/design/failover-model.md` are refused.",
        check=_budget,
    )

    name: str = option("kubernetes", "Name of the cluster in kubeconfigs.", check=_word, effective=ONCE)
    kubernetes_version: str = option(
        DEFAULT_KUBERNETES_VERSION, "Exact version of Kubernetes.", check=_kubernetes_version, spelling=without_v, effective=UPGRADED
    )
    upgrade_path: list[str] = option(
        [],
        "The versions that an upgrade installs one after the other, `cluster_kubernetes_version` as the last one. Needed for more than one minor version, "
        "because none can be skipped.",
        check=_kubernetes_versions,
        spelling=without_v,
        example="[1.36.5, 1.37.2]",
    )
    pod_subnets: list[str] = option(
        ["10.244.0.0/16"],
        "Network of the pods; a second one of the other family makes the cluster dual-stack.",
        check=_subnets({4: 24, 6: 64}, {4: 8, 6: 48}),
        effective=ONCE,
    )
    service_subnets: list[str] = option(
        ["10.96.0.0/12"],
        "Network of the Services; for dual-stack a second one, as for the pods.",
        check=_subnets({4: 28, 6: 124}, {4: 12, 6: 108}),
        effective=ONCE,
    )
    dns_domain: str = option("cluster.local", "DNS domain of the Services.", check=_dns_domain, effective=ONCE)
    extra_sans: list[str] = option(
        [],
        "More names and addresses for the API servers' certificates.",
        check=_names_or_addresses,
        effective=RECONFIGURED,
        example="[k8s.example.org]",
    )

    install_source: str = option(
        "packages",
        "Where kubelet, kubeadm and kubectl come from: `packages`, upstream's repository or a mirror of it; `bundle`, a directory on the controller.",
        choices=("packages", "bundle"),
    )
    bundle_path: str = option(
        "",
        "Directory of the bundle on the controller. `{version}` in it stands for the version of Kubernetes, since an upgrade needs the bundle of another one.",
        check=_bundle_path,
        convert=_expanded,
        example='"{{ inventory_dir }}/bundle"',
    )
    repository_url: str = option(
        "https://pkgs.k8s.io/core:/stable:/v{minor}",
        "Upstream's repository or a mirror of it, without the `deb` or `rpm` at its end; `{minor}` stands for the version's first two numbers.",
        check=_repository_url,
    )
    repository_key_url: str = option("", "The key of that repository. Not set: where upstream's layout has it.", check=_url)
    image_repository: str = option(
        "registry.k8s.io",
        "Registry, and path in it, of Kubernetes' own images. On an existing cluster, containerd's sandbox image follows at once.",
        check=_image_repository,
        effective=RECONFIGURED,
    )

    containerd_source: str = option(
        "",
        "Where containerd comes from: `bundle`, `repository` (Docker's `containerd.io`) or `distribution`. Not set: `bundle` with a bundle, else `repository`.",
        choices=("bundle", "repository", "distribution"),
    )
    containerd_version: str = option(
        "",
        "Exact version of containerd, to install and hold. Not set: the newest that the source has at the first installation.",
        check=_containerd_version,
        spelling=without_v,
        example="2.3.7",
    )
    containerd_repository_url: str = option(
        "https://download.docker.com/linux",
        "Docker's repository or a mirror of it, up to the directory that contains the distributions.",
        check=_distributions_url,
    )
    containerd_repository_key_url: str = option("", "The key of that repository. Not set: where Docker's layout has it.", check=_url)
    registry_mirrors: list[dict[str, Any]] = option(
        [],
        "Where containerd pulls the images of registries, a list of `registry`, `endpoints` (each with `url`, and where needed `ca` and `client_certificate`, "
        "PEM, `username` and `password`, `override_path`, `skip_verify`) and `server`: what to ask when no endpoint has an image. Takes effect at the next "
        "pull.",
        check=_mirrors,
        example="[{registry: docker.io, endpoints: [{url: https://mirror.example.org}]}]",
    )
    http_proxy: str = option(
        "",
        "HTTP proxy for package managers and for the images that containerd pulls, such as `http://proxy.example.org:3128`.",
        check=_http_proxy,
        example="http://proxy.example.org:3128",
    )
    https_proxy: str = option(
        "", "The same for URLs that begin with https. Not set: `cluster_http_proxy`.", check=_http_proxy, example="http://proxy.example.org:3128"
    )
    no_proxy: list[str] = option(
        [],
        "Names, domains (`.example.org`), addresses and networks that are reached without the proxy. The endpoint, the nodes' networks, pods, Services and "
        "localhost always are.",
        check=_no_proxy,
        example="[.example.org, 192.0.2.0/24]",
    )
    allow_old_containerd: bool = option(False, "Accept a containerd older than 2.0 for Kubernetes 1.36 and later, which upstream does not support.")
    restrict_oom_score_adj: bool = option(False, "Keep containerd from lowering OOM scores below its own; only for nodes that are containers.")
    cgroup_driver: str = option("systemd", "The cgroup driver of the kubelet and containerd.", choices=("systemd", "cgroupfs"), effective=ONCE)
    firewall: str = option(
        "none",
        "The firewall of the hosts, in which the cluster's ports are opened between the right hosts; `none` leaves that to you.",
        choices=("none", "firewalld", "ufw", "nftables"),
    )
    firewall_default: str = option(
        "accept",
        "With `nftables`, what happens to connections to other ports than the cluster's: `accept`, or `drop`, which leaves SSH, ICMP, DHCP and "
        "`cluster_firewall_ports` open.",
        choices=("accept", "drop"),
    )
    port_test: str = option(
        "fail",
        "If a TCP port that the cluster needs is closed, VRRP is dropped between proxies, or a host cannot reach its package repository, before anything is "
        "installed: `fail` stops the run, `warn` reports it and continues; `skip` omits the tests.",
        choices=("fail", "warn", "skip"),
    )

    pod_network: str = option(
        "calico",
        "The pod network: `calico`; `manifests`, those of `cluster_pod_network_manifests`; `none`: you install one, and nodes are NotReady until then.",
        choices=("calico", "manifests", "none"),
    )
    pod_network_manifests: list[str] = option(
        [], "Manifests of another pod network: paths on the controller or URLs.", check=_controller_paths_or_urls, convert=_expanded
    )
    pod_network_workloads: list[dict[str, str]] = option(
        [],
        "Workloads to wait for, a list of `kind`, `namespace` and `name`. Not set: every DaemonSet and Deployment in the manifests.",
        check=_workloads,
        example="[{kind: DaemonSet, namespace: kube-flannel, name: kube-flannel-ds}]",
    )
    pod_network_timeout: int = option(
        300,
        "Seconds that applying the pod network's manifests may take, and that a wait for its workloads and the nodes may go without progress: no further "
        "pod updated or available, no further node Ready. The same holds for kube-proxy in `reconfigure`.",
        check=_positive,
    )
    calico_version: str = option(
        "3.33.0", "Release of upstream's manifest, if `cluster_calico_manifest` is not set.", check=_calico_version, spelling=without_v
    )
    calico_manifest: str = option(
        "",
        "Calico's manifest, a path on the controller or a URL. Not set: the bundle's `manifests/calico.yaml`, else upstream's.",
        check=_controller_path_or_url,
        convert=_expanded,
    )
    calico_encapsulation: str = option("vxlan", "How Calico encapsulates packets between nodes.", choices=tuple(ENCAPSULATIONS))
    calico_backend: str = option("auto", "What creates the routes. `auto`: `vxlan` with the VXLAN encapsulations, `bird` with the others.", choices=BACKENDS)
    calico_image_registry: str = option("", "Registry of Calico's images. Not set: the manifest's own.", check=_calico_registry)

    statistics_user: str = option("admin", "User of HAProxy's statistics page.", check=_word)
    statistics_password: str = option("", "Password of HAProxy's statistics page, needed where HAProxy runs. A secret: keep it in a vault.", check=_one_line)
    statistics_certificate: str = option(
        "",
        "Certificate and key, PEM, by which HAProxy's statistics page is served over TLS. A secret: keep it in a vault. Not set: plain HTTP.",
        check=_certificate_and_key,
    )
    proxy_maxconn: int = option(20000, "Maximum number of connections of HAProxy.", check=_connections)
    proxy_check_interval: int | None = option(
        None,
        "Milliseconds between two checks of an API server by HAProxy. Not set: "
        + ", ".join(f"{row.check_interval} for `{name}`" for name, row in ENDPOINT_TYPES.items() if row.check_interval)
        + ". It asks the health reporter beside the server.",
        check=_check_interval,
    )
    proxy_check_timeout: int = option(
        120, "Milliseconds within which an API server must answer such a check; otherwise it gets no new connections until it does.", check=_answer_time
    )
    proxy_dead_interval: int | None = option(
        None,
        "Milliseconds between two checks whether an API server is usable. Not set: at least 1000, and three times the check interval that you set.",
        check=_check_interval,
    )
    proxy_dead_timeout: int = option(250, "Milliseconds within which it must answer such a check.", check=_answer_time)
    proxy_dead_fall: int = option(
        2, "Number of such checks in a row that it may miss. It is then examined, and loses its connections only if it has stopped.", check=_positive
    )
    proxy_connect_timeout: int = option(
        200, "Milliseconds within which an API server must accept a connection before HAProxy tries another one.", check=_answer_time
    )
    proxy_check_certificate: str = option(
        "",
        "Client certificate and key, PEM, for the checks of API servers that do not let anonymous users read `/readyz`. A secret: keep it in a vault.",
        check=_certificate_and_key,
    )
    vrrp_advert_interval: int = option(
        100, "Milliseconds between two advertisements of keepalived; a lost active router is replaced after slightly more than three.", check=_advert
    )
    vrrp_router_id: int | None = option(
        None,
        "VRRP router ID, 1 to 255, unique on the network segment. Not set: the endpoint's address as a number, modulo 255, plus 1, "
        "so addresses less than 255 apart never have the same ID.",
        check=_router_id,
    )

    etcd_election_timeout: int | None = option(
        None,
        "Milliseconds without a heartbeat from the leader after which an etcd member calls an election; writes wait for up to twice as long. Not set: "
        "etcd's own, 1000.",
        check=_election,
        effective=RECONFIGURED,
    )
    snapshot_directory: str = option(
        "",
        "Directory on the controller for the archives that `snapshot` writes and `restore` reads.",
        check=_controller_path,
        convert=_expanded,
        example='"{{ inventory_dir }}/snapshots"',
    )
    snapshot_keep: int = option(7, "How many snapshots are kept: archives on the controller, and those of the schedule on each control plane.", check=_positive)
    snapshot_schedule: str = option(
        "",
        "When the control planes take snapshots of etcd by themselves, one after the other, as a calendar expression of systemd such as `hourly`. Not set: "
        "never. They stay on the control planes, mode 0600, and contain only etcd's data.",
        check=_calendar,
        example="daily",
    )
    security_profile: str = option(
        "none",
        "`hardened` sets inputs for a cluster that passes an audit; `docs/configuration/security.md` lists them. Your own settings override the profile.",
        choices=tuple(security_profile.PROFILES),
        effective=RECONFIGURED,
    )
    audit_log: bool = option(
        False, "Whether API servers log who did what, in `/var/log/kubernetes/audit`, at most 1.1 GB on each control plane.", effective=RECONFIGURED
    )
    audit_policy: dict[str, Any] = option(
        {},
        "Fields of the audit policy (`audit.k8s.io/v1`). Not set: a policy that logs the content of roles and role bindings only.",
        check=api_server_fields.audit_faults,
        effective=RECONFIGURED,
    )
    authentication_config: dict[str, Any] = option(
        {},
        "Fields of the AuthenticationConfiguration (`apiserver.config.k8s.io/v1`): `jwt`, the issuers of tokens that users log in with (OIDC), and "
        "`anonymous`.",
        check=api_server_fields.authentication_faults,
        effective=RECONFIGURED,
    )
    authorization_config: dict[str, Any] = option(
        {},
        "Fields of the AuthorizationConfiguration (`apiserver.config.k8s.io/v1`), for webhooks that decide beside Node and RBAC.",
        check=api_server_fields.authorization_faults,
        effective=RECONFIGURED,
    )
    admission_config: dict[str, Any] = option(
        {},
        "Fields of the AdmissionConfiguration (`apiserver.config.k8s.io/v1`): `plugins`, such as the defaults of Pod Security.",
        check=api_server_fields.admission_faults,
        effective=RECONFIGURED,
    )
    kubelet_serving_certificates: bool = option(
        False,
        "Whether the cluster's CA issues the certificates of the kubelets' port, and API servers refuse kubelets with others. Control planes approve the "
        "requests of kubelets by a service of their own.",
        effective=RECONFIGURED,
    )
    kubeadm_config: dict[str, Any] = option(
        {},
        "Fields of kubeadm's ClusterConfiguration (v1beta4), such as `apiServer.extraArgs`. Flags merge by name with those that the collection sets, "
        "other lists are joined. A field that another input determines is refused, with the name of that input.",
        check=_fields_of("kubeadm_config", _kubeadm_config),
        effective=RECONFIGURED,
    )
    kube_proxy_config: dict[str, Any] = option(
        {}, "Fields of the KubeProxyConfiguration.", check=_fields_of("kube_proxy_config", kube_proxy_faults), effective=RECONFIGURED
    )
    kubeadm_patches: str = option(
        "",
        "Directory on the controller with patches for kubeadm, named as kubeadm requires (`kube-apiserver+merge.yaml`). Every node gets them in "
        "`/etc/kubernetes/quorum.kubeadm/patches`, workers only those for the kubelet.",
        check=_controller_path,
        convert=_expanded,
        example='"{{ inventory_dir }}/patches"',
        effective=RECONFIGURED_NODE,
    )
    files: list[dict[str, Any]] = option(
        [],
        "Files for every control plane, such as an audit policy: `path`, `content` or `source` (the path of a text file on the controller, which "
        '`ansible-vault` may have encrypted), `mode` (`"0600"` when not set), and `secret: true` to keep the content out of all output. They are written '
        "before a control plane joins; on one that has joined, by `reconfigure`, which restarts the components whose flags name them.",
        check=_files,
        example="[{path: /etc/kubernetes/audit/policy.yaml, source: /srv/policy.yaml}]",
    )
    encryption_keys: list[dict[str, str]] = option(
        [],
        "Keys by which the API servers encrypt objects in etcd, a list of `name` and `secret` (base64 of 32 random bytes). The first one encrypts, the others "
        "only decrypt. A secret: keep it in a vault. Not set: objects are not encrypted.",
        check=_encryption_keys,
        example='[{name: first, secret: "{{ vault_encryption_key }}"}]',
        effective=ROTATED,
    )
    encryption_provider: str = option(
        "secretbox",
        "How objects are encrypted. `aesgcm` needs a new key after 200000 writes at the latest. `kms`: by a KMS v2 plugin on each control plane. `identity`: "
        "not any more; the keys only decrypt.",
        choices=(*KEY_SIZES, KMS, IDENTITY),
        effective=ROTATED,
    )
    encryption_kms_socket: str = option(
        "", "Socket of the KMS plugin on the control planes. It must exist before an API server starts.", check=_socket_path, effective=ROTATED
    )
    encryption_resources: list[str] = option(["secrets"], "What is encrypted.", check=_encrypted_resources, effective=ROTATED)
    ignore_preflight_errors: list[str] = option(
        [], "Preflight checks of kubeadm whose errors become warnings.", check=_preflight_errors, effective=RUN, example="[NumCPU, Mem]"
    )
    drain_timeout: int = option(
        600,
        "Seconds that the drain of a node may take in a procedure that works on one node after the other, such as `upgrade`. If a PodDisruptionBudget still "
        "prevents it then, the procedure stops; a budget is never overridden.",
        check=_positive,
    )
    workers_at_once: int | str = option(
        1,
        "How many workers such a procedure works on at the same time: a number, or a percentage of all workers, such as `20%`; never more than Ansible's "
        "`forks`. Control planes: always one.",
        check=_workers_at_once,
    )
    measure: bool = option(True, "Whether such a procedure measures, from two of the nodes, what it costs the clients of the API.")
    fetch_kubeconfig_to: str = option(
        "", "File on the controller for a copy of the administrator's kubeconfig, mode 0600.", check=_file_path, convert=_expanded, example="~/.kube/lab"
    )


@dataclass(frozen=True)
class HostInputs:
    """The inputs that each host may have its own value of; `cluster_` stands before every name."""

    node_address: str = option(
        "",
        "Address of the host in the cluster. Not set: a member keeps its address, and that of a new node is "
        "[chosen](../configuration/inventory.md#the-address-of-a-node).",
        check=_host_address,
        effective=JOINED,
        example="192.0.2.11",
    )
    vrrp_interface: str = option("", "Interface of the virtual IP. Not set: the one whose network contains the address.")
    statistics_address: str = option("", "Address on which HAProxy's statistics page listens. Not set: the host's address in the cluster.", check=_address)
    swap: str = option("off", "`off` turns swap off for good; `keep` leaves it on and configures the kubelet to accept it.", choices=("off", "keep"))
    firewall_ports: list[dict[str, Any]] = option(
        [],
        "Further ports that `cluster_firewall` opens on the host, a list of `port`, such as `8472/udp` or `30000-32767/tcp`, and `from`, a list of addresses, "
        "networks, `nodes`, `pods`, `control planes` and `proxies`; without it, everybody.",
        check=_firewall_ports,
        example="[{port: 8472/udp, from: [nodes]}]",
    )
    kernel_modules: list[str] = option(
        ["overlay", "br_netfilter"],
        "Kernel modules to load, besides those of kube-proxy and Calico. Empty: none at all, for containers and for kernels that have them built in.",
        check=_kernel_modules,
    )
    sysctls: dict[str, Any] = option({}, "Additional kernel parameters.", check=_sysctls, spelling=from_pairs)
    containerd_config: dict[str, Any] = option(
        {},
        "Fields of containerd's `config.toml`, in its own words, such as `root`. Tables merge with the collection's, other values replace.",
        check=containerd_faults,
        example="{root: /srv/containerd}",
    )
    node_labels: dict[str, str] = option(
        {},
        "Labels of the node, also those that no kubelet may set, such as `node-role.kubernetes.io/worker`. Labels that others set stay.",
        check=label_faults,
        spelling=from_pairs,
        example='{rack: "5"}',
        effective=RECONFIGURED_NODE,
    )
    node_taints: list[str] = option(
        [],
        "Taints of the node, besides a control plane's own, as `kubectl taint` writes them: `example.org/gpu=a100:NoSchedule`. Taints that others set stay.",
        check=taint_faults,
        example="[example.org/gpu=a100:NoSchedule]",
        convert=canonical_taints,
        effective=RECONFIGURED_NODE,
    )
    kubelet_config: dict[str, Any] = option(
        {},
        "Fields of the KubeletConfiguration. Those that are equal on all nodes become the cluster's; the others become a patch for kubeadm on each node, "
        "which upgrades apply again.",
        check=_fields_of("kubelet_config", kubelet_faults),
        effective=RECONFIGURED_NODE,
    )
    kubeadm_node_config: dict[str, Any] = option(
        {},
        "Fields that kubeadm's InitConfiguration and JoinConfiguration (v1beta4) share: `nodeRegistration`, such as its `taints` and "
        "`kubeletExtraArgs`, `timeouts`, and `skipPhases`. They merge like those of `cluster_kubeadm_config`.",
        check=_fields_of("kubeadm_node_config", lambda value: field_faults(value, NODE_CONFIGURATION)),
        effective=RECONFIGURED_NODE,
    )


DEFINITIONS = {PREFIX + definition.name: definition for kind in (ClusterInputs, HostInputs) for definition in fields(kind)}
INPUT_NAMES = tuple(DEFINITIONS)
