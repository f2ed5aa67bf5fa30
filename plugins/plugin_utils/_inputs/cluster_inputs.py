# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's inputs: every `cluster_*` variable with its default, its type and what each value must look like.

The fields of ClusterInputs, with its base classes, and of HostInputs are the one table of them; docs/reference/inputs.md is printed from it by

    PYTHONPATH=collections python -m ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.inputs_page > docs/reference/inputs.md
"""

from __future__ import annotations

from dataclasses import dataclass, fields
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import IDENTITY, KEY_SIZES, KMS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup import upload_inputs as upload_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import from_pairs, without_v
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import own_authorities
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs import security_profile
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.document_checks import (
    _encrypted_resources,
    _encryption_keys,
    _fields_of,
    _files,
    _firewall_ports,
    _kernel_modules,
    _kubeadm_config,
    _metrics_networks,
    _socket_path,
    _sysctls,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.endpoint_inputs import EndpointInputs, ProxyInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.maintenance_inputs import MaintenanceInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.network_inputs import ChartInputs, NetworkInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.node_loss_inputs import NodeLossInputs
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
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import api_server_fields
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.component_fields import kube_proxy_faults, kubelet_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import NODE_CONFIGURATION
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.kubeadm_fields import faults as field_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.software_inputs import SoftwareInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.value_checks import (
    DEFAULT_KUBERNETES_VERSION,
    _address,
    _calendar,
    _controller_path,
    _dns_domain,
    _election,
    _file_path,
    _host_address,
    _kubernetes_version,
    _kubernetes_versions,
    _names_or_addresses,
    _namespace,
    _or_off,
    _positive,
    _preflight_errors,
    _subnets,
    _word,
    _workers_at_once,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.node_marks import canonical_taints, label_faults, provider_id_faults, taint_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.containerd_config import faults as containerd_faults

# No message shows their values, and no plan holds them. Playbooks pass them to roles as they are written, so they are never converted.
SECRETS = tuple(
    "statistics_password statistics_certificate proxy_check_certificate files registry_mirrors http_proxy https_proxy encryption_keys "
    "bundle_mirrors bundle_systems charts pod_network_values pod_network_chart snapshot_s3 measure_urls gates certificate_authorities".split()
)


@dataclass(frozen=True)
class IdentityInputs:
    """The cluster's name, version and networks."""

    name: str = option("kubernetes", "Name of the cluster in kubeconfigs.", check=_word, effective=ONCE)
    kubernetes_version: str = option(
        DEFAULT_KUBERNETES_VERSION,
        "Exact version of Kubernetes. Not set: an existing cluster keeps its version. The default is for a new cluster, and for `bundle`.",
        check=_kubernetes_version,
        spelling=without_v,
        effective=UPGRADED,
    )
    upgrade_path: list[str] = option(
        [],
        "Versions that `upgrade` installs, in order, ending with `cluster_kubernetes_version`. No minor version can be skipped. If empty, `upgrade` "
        "takes the newest patch release of each minor in between from the repository or the bundles.",
        check=_kubernetes_versions,
        spelling=without_v,
        example="[1.36.5, 1.37.2]",
    )
    pod_subnets: list[str] = option(
        ["10.244.0.0/16"],
        "Pod CIDR. For a dual-stack cluster, add one of the other IP family. Empty for an existing cluster without `podSubnet`.",
        check=_subnets({4: 24, 6: 64}, {4: 8, 6: 48}),
        effective=ONCE,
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


# A dataclass has the fields of its last base first.
@dataclass(frozen=True)
class ClusterInputs(NodeLossInputs, MaintenanceInputs, ProxyInputs, ChartInputs, NetworkInputs, SoftwareInputs, IdentityInputs, EndpointInputs):
    """The inputs that are one for the whole cluster; `cluster_` stands before every name."""

    etcd_topology: str = option(
        "stacked",
        "Where etcd runs: `stacked` on the control planes, `dedicated` on the hosts of the group `etcd`, or `external` if someone else operates it; see "
        "`docs/configuration/external-etcd.md`.",
        choices=("stacked", "dedicated", "external"),
        effective=ONCE,
    )
    etcd_election_timeout: int | None = option(
        None,
        "etcd's election timeout, in milliseconds. After the leader fails, writes wait for up to twice as long. Not set: etcd's default, 1000.",
        check=_election,
        effective=RECONFIGURED,
    )
    snapshot_directory: str = option(
        "",
        "Directory on the controller for the archives that `snapshot` writes. Not set: one for each cluster in `~/.local/share/quorum.kubeadm/snapshots`.",
        check=_controller_path,
        convert=_expanded,
        example="/srv/snapshots",
    )
    snapshot_keep: int | None = option(
        None,
        "Number of snapshots to keep: archives on the controller, and scheduled snapshots on each control plane. Not set: seven archives; of scheduled "
        "snapshots, the newest twelve and one a day for a week, in at most a tenth of the disk.",
        check=_positive,
    )
    renewal_schedule: str = option(
        "daily",
        "When a timer on each host renews the certificates that are due, as a systemd calendar expression; see `docs/operations/certificates.md`. "
        "With `off`, and by default without the CA's key, there is no timer.",
        check=_calendar,
        spelling=_or_off,
        example="daily",
    )
    snapshot_schedule: str = option(
        "hourly",
        "Schedule of etcd snapshots, as a systemd calendar expression. The hosts of etcd take them one at a time and store them locally, mode 0600. With "
        "`off`, and by default with an external etcd, there are none.",
        check=_calendar,
        spelling=_or_off,
        example="daily",
    )
    snapshot_destination: str = option(
        "",
        "Where the control planes upload an encrypted archive of the cluster on `cluster_snapshot_schedule`: `s3://BUCKET/PREFIX`, or a directory on "
        "mounted storage; see `docs/operations/backup.md#upload-backups-to-s3-or-nfs`. Not set: no uploads.",
        check=upload_checks.destination_faults,
        example="s3://backups/production",
    )
    snapshot_destination_keep: int | None = option(
        None,
        "Number of archives to keep at the destination. With 0, none is deleted. Not set: the newest 30, and one a day for 30 days.",
        check=upload_checks.keep_faults,
    )
    snapshot_recipients: list[str] = option(
        [], "Public age keys for which uploaded archives are encrypted. Any one of their secret keys opens an archive.", check=upload_checks.recipient_faults
    )
    snapshot_s3: dict[str, Any] = option(
        {},
        "How the bucket is reached: `access_key_id` and `secret_access_key`, or `env_auth`; optionally `endpoint`, `region`, `provider`, `ca`, "
        "`storage_class` and `server_side_encryption`. Keep the credentials in a vault.",
        check=upload_checks.s3_faults,
        example='{region: eu-west-1, access_key_id: "{{ vault_s3_id }}", secret_access_key: "{{ vault_s3_secret }}"}',
    )
    metrics_networks: list[str] = option(
        [],
        "From where Prometheus may scrape etcd, the controller manager, the scheduler, kube-proxy and the collection's own metrics: IP addresses, CIDRs, "
        "`pods` and `nodes`; see `docs/operations/monitoring.md`. Not set: no metrics are exposed.",
        check=_metrics_networks,
        example="[192.0.2.40]",
    )
    security_profile: str = option(
        "none",
        "`hardened` sets inputs for a cluster that passes an audit; `docs/configuration/security.md` lists them. Your own settings override the profile.",
        choices=tuple(security_profile.PROFILES),
        effective=RECONFIGURED,
    )
    audit_log: bool = option(False, "Whether API servers write an audit log to `/var/log/kubernetes/audit` on each control plane.", effective=RECONFIGURED)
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
        True,
        "Whether the cluster CA signs the kubelets' serving certificates, and API servers verify them. A service on the control planes approves the "
        "certificate signing requests. Not set: off if you provide these certificates in another way, or the CA cannot sign them.",
        effective=RECONFIGURED,
    )
    kubeadm_config: dict[str, Any] = option(
        {},
        "Fields of kubeadm's ClusterConfiguration (v1beta4), such as `apiServer.extraArgs`. Flags are merged by name with the collection's, and other lists "
        "are combined. A field that has its own input is refused, and the message names that input.",
        check=_fields_of("kubeadm_config", _kubeadm_config),
        effective=RECONFIGURED,
    )
    kubeadm_defaults: bool = option(
        False,
        "For a cluster that was built with kubeadm alone: keep kubeadm's defaults where the collection has its own, and let `site` leave the programs of "
        "its nodes alone; see `docs/operations/adopt.md`.",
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
        example='"{{ inventory_dir }}/.patches"',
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
    certificate_authorities: dict[str, Any] = option(
        {},
        "[Your own CAs](../configuration/own-ca.md), root or intermediate: `cluster`, `etcd` and `front_proxy`, each with `certificate` and `key`. Both are "
        "PEM text or a path on the controller; keep the key in a vault. kubeadm creates those that are not set.",
        check=own_authorities.form_faults,
        example="{cluster: {certificate: /srv/pki/cluster.crt, key: /srv/pki/cluster.key}}",
        effective="when the cluster is created; on an existing one, by `rotate_ca`",
    )
    encryption_keys: list[dict[str, str]] = option(
        [],
        "Keys for encryption at rest, a list of `name` and `secret` (32 random bytes in base64). The first key encrypts; the others only decrypt. Keep them "
        "in a vault. Not set: a key that the collection generates, and keeps on the control planes and in archives.",
        check=_encryption_keys,
        example='[{name: first, secret: "{{ vault_encryption_key }}"}]',
        effective=ROTATED,
    )
    encryption_provider: str = option(
        "secretbox",
        "Provider for encryption at rest. `aesgcm` requires a new key at least every 200000 writes. `kms` uses a KMS v2 plugin on each control plane. "
        "`identity` turns encryption off, and uses the keys only to decrypt. Without this input and without keys, an existing cluster keeps its provider.",
        choices=(*KEY_SIZES, KMS, IDENTITY),
        effective=ROTATED,
    )
    encryption_kms_socket: str = option(
        "", "Socket of the KMS plugin on the control planes. It must exist before an API server starts.", check=_socket_path, effective=ROTATED
    )
    encryption_resources: list[str] = option(
        ["secrets"],
        "Resources to encrypt. Without this input and without keys, an existing cluster keeps its own.",
        check=_encrypted_resources,
        effective=ROTATED,
    )
    ignore_preflight_errors: list[str] = option(
        [], "kubeadm preflight checks whose errors are reported as warnings.", check=_preflight_errors, effective=RUN, example="[NumCPU, Mem]"
    )
    drain_timeout: int = option(
        600,
        "Timeout in seconds for a drain in which no pod can leave, and again for the evicted pods and the node's DaemonSet pods "
        "to be ready afterwards. If a PodDisruptionBudget still blocks the drain, the procedure stops; a budget is never overridden.",
        check=_positive,
    )
    workers_at_once: int | str = option(
        1,
        "Largest number of workers in one wave of a rolling procedure, or a percentage of all workers, such as `20%`. Limited by Ansible's `forks`. "
        "Control planes are always handled one at a time.",
        check=_workers_at_once,
    )
    measure: bool = option(True, "Whether rolling procedures measure their effect on API clients, from two of the nodes.")
    probe_namespace: str = option(
        "",
        "Existing namespace for the pods of `verify` and the objects of the measuring clients and the drill. Not set: it is "
        "[chosen](../operations/playbooks.md#probes-and-admission-policies).",
        check=_namespace,
        example="platform-probes",
    )
    probe_labels: dict[str, str] = option(
        {},
        "Labels for all objects of those probes, including a temporary namespace, if an admission policy requires some.",
        check=label_faults,
        spelling=from_pairs,
        example="{team: platform}",
    )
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
    provider_id: str = option(
        "",
        "ID by which the [cloud controller manager](../configuration/cloud-controller.md) finds the host's instance: the Node's `spec.providerID`. "
        "Not set: the controller looks the node up by its name.",
        check=provider_id_faults,
        effective="when a node registers, and cannot be changed while its Node exists",
        example="aws:///eu-west-1a/i-0123456789abcdef0",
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
        "Kernel modules to load, besides those of kube-proxy and the pod network. Empty: none at all, for containers and kernels with them built in.",
        check=_kernel_modules,
    )
    sysctls: dict[str, Any] = option({}, "Additional kernel parameters.", check=_sysctls, spelling=from_pairs)
    container_runtime: str = option(
        "containerd",
        "`containerd` is installed and configured by the collection. `existing` is the runtime that the host already has, such as CRI-O or your own "
        "containerd, which is never installed, configured or restarted.",
        choices=("containerd", "existing"),
    )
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
    bytecode_cache: bool = option(True, "Whether modules keep their [compiled code](../design/speed.md) in `/run` on the host, which shortens runs.")


DEFINITIONS = {PREFIX + definition.name: definition for kind in (ClusterInputs, HostInputs) for definition in fields(kind)}
INPUT_NAMES = tuple(DEFINITIONS)
