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
        "How the control plane endpoint is provided: " + "; ".join(f"`{name}`, {row.meaning}" for name, row in ENDPOINT_TYPES.items()) + ".",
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
        "IP address of the endpoint. For `vip`, an unused address in the proxies' network. For `load_balancer`, the load balancer's address, or empty if "
        "`cluster_endpoint_name` is its DNS name. Leave it empty for the other types.",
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
        "What to do if the load balancer does not reach every control plane: `fail` stops the run before any change, `warn` continues with a warning, "
        "`skip` omits the test.",
        choices=("fail", "warn", "skip"),
    )
    balancer_wait: int = option(180, "Seconds that the load balancer may take to mark a control plane healthy.", check=_positive)
    failover_budget: float = option(
        1.0,
        "Longest acceptable outage of a `vip` endpoint after a single fault, in seconds. Timings that could exceed it are refused; see "
        "`docs/design/failover-model.md`.",
        check=_budget,
    )

    name: str = option("kubernetes", "Name of the cluster in kubeconfigs.", check=_word, effective=ONCE)
    kubernetes_version: str = option(
        DEFAULT_KUBERNETES_VERSION, "Exact version of Kubernetes.", check=_kubernetes_version, spelling=without_v, effective=UPGRADED
    )
    upgrade_path: list[str] = option(
        [],
        "Versions that `upgrade` installs, in order, ending with `cluster_kubernetes_version`. Required to upgrade by more than one minor version, because "
        "none can be skipped.",
        check=_kubernetes_versions,
        spelling=without_v,
        example="[1.36.5, 1.37.2]",
    )
    pod_subnets: list[str] = option(
        ["10.244.0.0/16"], "Pod CIDR. For a dual-stack cluster, add one of the other IP family.", check=_subnets({4: 24, 6: 64}, {4: 8, 6: 48}), effective=ONCE
    )
    service_subnets: list[str] = option(
        ["10.96.0.0/12"],
        "Service CIDR. For a dual-stack cluster, add one of the other IP family.",
        check=_subnets({4: 28, 6: 124}, {4: 12, 6: 108}),
        effective=ONCE,
    )
    dns_domain: str = option("cluster.local", "DNS domain of the Services.", check=_dns_domain, effective=ONCE)
    extra_sans: list[str] = option(
        [],
        "Additional DNS names and IP addresses in the API servers' certificates.",
        check=_names_or_addresses,
        effective=RECONFIGURED,
        example="[k8s.example.org]",
    )

    install_source: str = option(
        "packages",
        "Source of kubelet, kubeadm and kubectl: `packages` is the upstream repository or a mirror, `bundle` is a directory on the controller.",
        choices=("packages", "bundle"),
    )
    bundle_path: str = option(
        "",
        "Directory of the bundle on the controller. `{version}` is replaced by the Kubernetes version, so that an upgrade finds the bundle of each version.",
        check=_bundle_path,
        convert=_expanded,
        example='"{{ inventory_dir }}/bundle"',
    )
    repository_url: str = option(
        "https://pkgs.k8s.io/core:/stable:/v{minor}",
        "URL of the Kubernetes package repository or a mirror, without the trailing `deb` or `rpm`. `{minor}` is replaced by the minor version, such as "
        "1.37.",
        check=_repository_url,
    )
    repository_key_url: str = option("", "URL of that repository's signing key. Not set: the same path as in the upstream repository.", check=_url)
    image_repository: str = option(
        "registry.k8s.io",
        "Registry and path of the Kubernetes images. On an existing cluster, `site` already changes containerd's sandbox image.",
        check=_image_repository,
        effective=RECONFIGURED,
    )

    containerd_source: str = option(
        "",
        "Source of containerd: `bundle`, `repository` (Docker's `containerd.io`) or `distribution`. Not set: `bundle` when installing from a bundle, "
        "otherwise `repository`.",
        choices=("bundle", "repository", "distribution"),
    )
    containerd_version: str = option(
        "",
        "Exact version of containerd to install and hold. Not set: the newest version available at the first installation.",
        check=_containerd_version,
        spelling=without_v,
        example="2.3.7",
    )
    containerd_repository_url: str = option(
        "https://download.docker.com/linux", "URL of Docker's package repository or a mirror, without the name of the distribution.", check=_distributions_url
    )
    containerd_repository_key_url: str = option("", "URL of that repository's signing key. Not set: the same path as in Docker's repository.", check=_url)
    registry_mirrors: list[dict[str, Any]] = option(
        [],
        "Registry mirrors for containerd. Each item has `registry`, `endpoints` and optionally `server`, the fallback if no endpoint has an image. Each "
        "endpoint has `url`, and optionally `ca` and `client_certificate` (PEM), `username`, `password`, `override_path` and `skip_verify`. Takes effect at "
        "the next pull.",
        check=_mirrors,
        example="[{registry: docker.io, endpoints: [{url: https://mirror.example.org}]}]",
    )
    http_proxy: str = option(
        "",
        "HTTP proxy for package managers and image pulls, such as `http://proxy.example.org:3128`.",
        check=_http_proxy,
        example="http://proxy.example.org:3128",
    )
    https_proxy: str = option("", "Proxy for HTTPS URLs. Not set: `cluster_http_proxy`.", check=_http_proxy, example="http://proxy.example.org:3128")
    no_proxy: list[str] = option(
        [],
        "Host names, domains (`.example.org`), addresses and CIDRs that bypass the HTTP proxy. The endpoint, localhost, and the node, pod and Service "
        "networks always bypass it.",
        check=_no_proxy,
        example="[.example.org, 192.0.2.0/24]",
    )
    allow_old_containerd: bool = option(False, "Accept a containerd older than 2.0 for Kubernetes 1.36 and later, which upstream does not support.")
    restrict_oom_score_adj: bool = option(False, "Prevent containerd from setting OOM scores below its own. Only for nodes that are containers.")
    cgroup_driver: str = option("systemd", "The cgroup driver of the kubelet and containerd.", choices=("systemd", "cgroupfs"), effective=ONCE)
    firewall: str = option(
        "none",
        "Host firewall in which to open the cluster's ports, each only for the hosts that need it. With `none`, you open the ports yourself.",
        choices=("none", "firewalld", "ufw", "nftables"),
    )
    firewall_default: str = option(
        "accept",
        "With `nftables`, the policy for all other ports: `accept` or `drop`. With `drop`, SSH, ICMP, DHCP and `cluster_firewall_ports` stay open.",
        choices=("accept", "drop"),
    )
    port_test: str = option(
        "fail",
        "What to do if a required TCP port is closed, VRRP is blocked between proxies, or a package repository is unreachable: `fail` stops the run before "
        "anything is installed, `warn` continues with a warning, `skip` omits the tests.",
        choices=("fail", "warn", "skip"),
    )

    pod_network: str = option(
        "calico",
        "Pod network to install. `manifests` applies `cluster_pod_network_manifests`. With `none`, nodes are NotReady until you install one.",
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
        "Timeout in seconds for applying the pod network's manifests, and for a wait for its workloads and the nodes that makes no progress. "
        "In `reconfigure`, the same for the rollout of kube-proxy.",
        check=_positive,
    )
    calico_version: str = option(
        "3.32.1",
        "Calico release to install, unless `cluster_calico_manifest` is set. Without this input, a cluster that has a later release keeps it.",
        check=_calico_version,
        spelling=without_v,
    )
    calico_manifest: str = option(
        "",
        "Calico's manifest, as a path on the controller or a URL. Not set: `manifests/calico.yaml` of the bundle, otherwise the upstream manifest.",
        check=_controller_path_or_url,
        convert=_expanded,
    )
    calico_encapsulation: str = option("vxlan", "How Calico encapsulates packets between nodes.", choices=tuple(ENCAPSULATIONS))
    calico_backend: str = option(
        "auto", "Calico's networking backend. `auto` selects `vxlan` for the VXLAN encapsulations, and `bird` for the others.", choices=BACKENDS
    )
    calico_image_registry: str = option("", "Registry of Calico's images. Not set: the registry in the manifest.", check=_calico_registry)

    statistics_user: str = option("admin", "User name for HAProxy's statistics page.", check=_word)
    statistics_password: str = option("", "Password for HAProxy's statistics page. Required if the endpoint uses HAProxy. Keep it in a vault.", check=_one_line)
    statistics_certificate: str = option(
        "", "TLS certificate and key (PEM) for HAProxy's statistics page. Keep it in a vault. Not set: plain HTTP.", check=_certificate_and_key
    )
    proxy_maxconn: int = option(20000, "Maximum number of concurrent connections to each HAProxy.", check=_connections)
    proxy_check_interval: int | None = option(
        None,
        "Milliseconds between HAProxy's readiness checks of an API server. Not set: "
        + ", ".join(f"{row.check_interval} for `{name}`" for name, row in ENDPOINT_TYPES.items() if row.check_interval)
        + ". HAProxy queries the health reporter on each control plane.",
        check=_check_interval,
    )
    proxy_check_timeout: int = option(
        120, "Timeout of that readiness check, in milliseconds. An API server that misses it gets no new connections until it passes again.", check=_answer_time
    )
    proxy_dead_interval: int | None = option(
        None,
        "Milliseconds between checks whether an API server is still usable. Not set: 1000, or three times `cluster_proxy_check_interval` if you set that "
        "and the result is larger.",
        check=_check_interval,
    )
    proxy_dead_timeout: int = option(250, "Timeout of that check, in milliseconds.", check=_answer_time)
    proxy_dead_fall: int = option(
        2,
        "Number of consecutive failures of that check after which the API server is probed. Its connections are closed only if it has stopped.",
        check=_positive,
    )
    proxy_connect_timeout: int = option(200, "Timeout for connecting to an API server, in milliseconds. HAProxy then tries another one.", check=_answer_time)
    proxy_check_certificate: str = option(
        "",
        "Client certificate and key (PEM) for health checks, if the API servers deny anonymous access to `/readyz`. Keep it in a vault.",
        check=_certificate_and_key,
    )
    vrrp_advert_interval: int = option(
        100, "Milliseconds between VRRP advertisements. A backup router takes over after slightly more than three intervals.", check=_advert
    )
    vrrp_router_id: int | None = option(
        None,
        "VRRP router ID, 1 to 255, unique on the network segment. Not set: the virtual IP as a number, modulo 255, plus 1, so addresses less than 255 apart "
        "get different IDs.",
        check=_router_id,
    )

    etcd_election_timeout: int | None = option(
        None,
        "etcd's election timeout, in milliseconds. After the leader fails, writes wait for up to twice as long. Not set: etcd's default, 1000.",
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
    snapshot_keep: int = option(7, "Number of snapshots to keep: archives on the controller, and scheduled snapshots on each control plane.", check=_positive)
    snapshot_schedule: str = option(
        "",
        "Schedule of etcd snapshots, as a systemd calendar expression such as `hourly`. The control planes take them one at a time and store them locally, "
        "mode 0600. They contain only etcd's data. Not set: no scheduled snapshots.",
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
        False, "Whether API servers write an audit log to `/var/log/kubernetes/audit`, at most 1.1 GB on each control plane.", effective=RECONFIGURED
    )
    audit_policy: dict[str, Any] = option(
        {},
        "Fields of the audit policy (`audit.k8s.io/v1`). Not set: a policy that logs the content of roles and role bindings only.",
        check=api_server_fields.audit_faults,
        effective=RECONFIGURED,
    )
    authentication_config: dict[str, Any] = option(
        {},
        "Fields of the AuthenticationConfiguration (`apiserver.config.k8s.io/v1`): `jwt` for OIDC issuers, and `anonymous`.",
        check=api_server_fields.authentication_faults,
        effective=RECONFIGURED,
    )
    authorization_config: dict[str, Any] = option(
        {},
        "Fields of the AuthorizationConfiguration (`apiserver.config.k8s.io/v1`), to add webhooks to the Node and RBAC authorizers.",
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
        "Whether the cluster CA signs the kubelets' serving certificates, and API servers verify them. A service on the control planes approves the "
        "certificate signing requests.",
        effective=RECONFIGURED,
    )
    kubeadm_config: dict[str, Any] = option(
        {},
        "Fields of kubeadm's ClusterConfiguration (v1beta4), such as `apiServer.extraArgs`. Flags are merged by name with the collection's, and other lists "
        "are combined. A field that has its own input is refused, and the message names that input.",
        check=_fields_of("kubeadm_config", _kubeadm_config),
        effective=RECONFIGURED,
    )
    kube_proxy_config: dict[str, Any] = option(
        {}, "Fields of the KubeProxyConfiguration.", check=_fields_of("kube_proxy_config", kube_proxy_faults), effective=RECONFIGURED
    )
    kubeadm_patches: str = option(
        "",
        "Directory on the controller with kubeadm patches, named as kubeadm requires (`kube-apiserver+merge.yaml`). They are copied to "
        "`/etc/kubernetes/quorum.kubeadm/patches`; workers get only the kubelet's.",
        check=_controller_path,
        convert=_expanded,
        example='"{{ inventory_dir }}/patches"',
        effective=RECONFIGURED_NODE,
    )
    files: list[dict[str, Any]] = option(
        [],
        "Files to copy to every control plane, such as an audit policy. Each item has `path`, and `content` or `source` (a text file on the controller, "
        'optionally encrypted with `ansible-vault`). Optional: `mode` (default `"0600"`), and `secret: true` to hide the content from all output. Files are '
        "written before a control plane joins. Later, `reconfigure` writes them and restarts the components whose flags refer to them.",
        check=_files,
        example="[{path: /etc/kubernetes/audit/policy.yaml, source: /srv/policy.yaml}]",
    )
    encryption_keys: list[dict[str, str]] = option(
        [],
        "Keys for encryption at rest, a list of `name` and `secret` (32 random bytes in base64). The first key encrypts; the others only decrypt. Keep them "
        "in a vault. Not set: no encryption.",
        check=_encryption_keys,
        example='[{name: first, secret: "{{ vault_encryption_key }}"}]',
        effective=ROTATED,
    )
    encryption_provider: str = option(
        "secretbox",
        "Provider for encryption at rest. `aesgcm` requires a new key at least every 200000 writes. `kms` uses a KMS v2 plugin on each control plane. "
        "`identity` turns encryption off, and uses the keys only to decrypt.",
        choices=(*KEY_SIZES, KMS, IDENTITY),
        effective=ROTATED,
    )
    encryption_kms_socket: str = option(
        "", "Socket of the KMS plugin on the control planes. It must exist before an API server starts.", check=_socket_path, effective=ROTATED
    )
    encryption_resources: list[str] = option(["secrets"], "Resources to encrypt.", check=_encrypted_resources, effective=ROTATED)
    ignore_preflight_errors: list[str] = option(
        [], "kubeadm preflight checks whose errors are reported as warnings.", check=_preflight_errors, effective=RUN, example="[NumCPU, Mem]"
    )
    drain_timeout: int = option(
        600,
        "Timeout in seconds for draining a node in a rolling procedure, such as `upgrade`. If a PodDisruptionBudget still blocks the drain, the procedure "
        "stops; a budget is never overridden.",
        check=_positive,
    )
    workers_at_once: int | str = option(
        1,
        "Number of workers that a rolling procedure handles in parallel, or a percentage of all workers, such as `20%`. Limited by Ansible's `forks`. "
        "Control planes are always handled one at a time.",
        check=_workers_at_once,
    )
    measure: bool = option(True, "Whether rolling procedures measure their effect on API clients, from two of the nodes.")
    fetch_kubeconfig_to: str = option(
        "", "File on the controller for a copy of the administrator's kubeconfig, mode 0600.", check=_file_path, convert=_expanded, example="~/.kube/lab"
    )


@dataclass(frozen=True)
class HostInputs:
    """The inputs that each host may have its own value of; `cluster_` stands before every name."""

    node_address: str = option(
        "",
        "IP address of the host in the cluster. Not set: an existing node keeps its address, and a new node's is "
        "[chosen](../configuration/inventory.md#the-address-of-a-node).",
        check=_host_address,
        effective=JOINED,
        example="192.0.2.11",
    )
    vrrp_interface: str = option("", "Network interface for the virtual IP. Not set: the interface whose subnet contains it.")
    statistics_address: str = option("", "Address on which HAProxy's statistics page listens. Not set: the host's address in the cluster.", check=_address)
    swap: str = option("off", "`off` disables swap permanently; `keep` leaves it on and configures the kubelet to accept it.", choices=("off", "keep"))
    firewall_ports: list[dict[str, Any]] = option(
        [],
        "Additional ports that `cluster_firewall` opens on the host. Each item has `port`, such as `8472/udp` or `30000-32767/tcp`, and optionally `from`: "
        "a list of addresses, CIDRs, `nodes`, `pods`, `control planes` and `proxies`. Without `from`, the port is open to all sources.",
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
        "Fields of containerd's `config.toml`, such as `root`. Tables are merged with the collection's; other values replace them.",
        check=containerd_faults,
        example="{root: /srv/containerd}",
    )
    node_labels: dict[str, str] = option(
        {},
        "Labels of the node, including those that a kubelet may not set, such as `node-role.kubernetes.io/worker`. Labels set by others are kept.",
        check=label_faults,
        spelling=from_pairs,
        example='{rack: "5"}',
        effective=RECONFIGURED_NODE,
    )
    node_taints: list[str] = option(
        [],
        "Taints of the node, in addition to the control plane taint, in the syntax of `kubectl taint`: `example.org/gpu=a100:NoSchedule`. Taints set by "
        "others are kept.",
        check=taint_faults,
        example="[example.org/gpu=a100:NoSchedule]",
        convert=canonical_taints,
        effective=RECONFIGURED_NODE,
    )
    kubelet_config: dict[str, Any] = option(
        {},
        "Fields of the KubeletConfiguration. Fields that are equal on all nodes go into the cluster's configuration. The others become a kubeadm patch on "
        "each node, which is applied again during upgrades.",
        check=_fields_of("kubelet_config", kubelet_faults),
        effective=RECONFIGURED_NODE,
    )
    kubeadm_node_config: dict[str, Any] = option(
        {},
        "Fields common to kubeadm's InitConfiguration and JoinConfiguration (v1beta4): `nodeRegistration` (such as `taints` and `kubeletExtraArgs`), "
        "`timeouts` and `skipPhases`. They are merged like `cluster_kubeadm_config`.",
        check=_fields_of("kubeadm_node_config", lambda value: field_faults(value, NODE_CONFIGURATION)),
        effective=RECONFIGURED_NODE,
    )


DEFINITIONS = {PREFIX + definition.name: definition for kind in (ClusterInputs, HostInputs) for definition in fields(kind)}
INPUT_NAMES = tuple(DEFINITIONS)
