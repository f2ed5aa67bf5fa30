# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What users get wrong, as they write it, and the words by which a plan tells them: once, before anything on any host is changed."""

from __future__ import annotations

import gzip
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import calico_manifest, manifest_source
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import inventory_groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.inventory_groups import Started
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import Untemplated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import package_repository

from builders.cluster_plan import ADDRESSES, CLUSTER, CONTROL_PLANES, SIX, WORKERS, at, living, node, request
from builders.refusals import told
from builders.samples import condition

ROOT = Path(__file__).parents[4]

# What is in an inventory, and what the message has to say of it. The variable is always named.
WRITTEN = [
    # The endpoint.
    ("cluster_endpoint_name: ''", "is not set; write the DNS name"),
    ("cluster_endpoint_name: https://api.example.org", "is not a DNS name; write one in lower case, such as api.example.org"),
    ("cluster_endpoint_name: api.example.org:6443", "is not a DNS name"),
    ("cluster_endpoint_name: api.example.org.", "is not a DNS name"),
    ("cluster_endpoint_name: api_1.example.org", "is not a DNS name"),
    ("cluster_endpoint_name: 198.51.100.256", "is not a DNS name"),
    ("cluster_endpoint_name: '127.1'", "is not a DNS name"),
    ("cluster_endpoint_name: api.example.0x1f", "is not a DNS name"),
    ("cluster_endpoint_name: '*.example.org'", "is not a DNS name"),
    ("cluster_endpoint_name: [api.example.org]", "is the list"),
    ("cluster_endpoint_name: 5", "is the number 5; write a text"),
    ("cluster_endpoint_name: kubernetes.default.svc", "is reserved for the API server's Service"),
    ("cluster_endpoint_name: api.cluster.local", "Write a name in another domain, such as api.example.org"),
    ("cluster_endpoint_address:", "is not set; write the endpoint's address"),
    ("cluster_endpoint_address: api.example.org", "is not an IP address"),
    ("cluster_endpoint_address: 198.18.64.10:16443", "is not an IP address"),
    ("cluster_endpoint_address: 198.018.064.010", "is not an IP address"),
    ("cluster_endpoint_address: 198.18.64.1０", "is not an IP address"),
    ("cluster_endpoint_address: 198.18.64.256", "is not an IP address"),
    ("cluster_endpoint_address: 127.0.0.1", "not an address that other hosts can reach"),
    ("cluster_endpoint_address: 0.0.0.0", "not an address that other hosts can reach"),
    ("cluster_endpoint_address: 224.0.0.18", "not an address that other hosts can reach"),
    ("cluster_endpoint_address: 169.254.7.7", "not an address that other hosts can reach"),
    ("cluster_endpoint_address: 255.255.255.255", "not an address that other hosts can reach"),
    ("cluster_endpoint_address: '::1'", "not an address that other hosts can reach"),
    ("cluster_endpoint_address: fe80::10", "not an address that other hosts can reach"),
    ("cluster_endpoint_address: 198.18.64.11", "is the address of cp1"),
    ("cluster_endpoint_address: 10.96.0.1", "is inside 10.96.0.0/12 of cluster_service_subnets"),
    ("cluster_endpoint_address: 192.0.2.1", "is outside every network of cp1, cp2 and cp3"),
    ("cluster_endpoint_type: loadbalancer", "'loadbalancer' is unknown; write vip, load_balancer"),
    ("{cluster_endpoint_type: LB, cluster_endpoint_address: 203.0.113.7}", "'LB' is unknown"),
    ("{cluster_endpoint_type: haproxy, cluster_endpoint_address: , cluster_statistics_password: }", "'haproxy' is unknown"),
    ("cluster_endpoint_port: 0", "write a number from 1 to 65535"),
    ("cluster_endpoint_port: 2381", "it is the port of etcd"),
    ("cluster_balancer_test: no", "is the boolean false; write fail, warn or skip"),
    ("{cluster_endpoint_type: load_balancer, cluster_vrrp_router_id: 5}", "cluster_vrrp_router_id has no effect. Write cluster_endpoint_type: vip"),
    ("cluster_balancer_wait: 60", "has no effect. Write cluster_endpoint_type: load_balancer"),
    ("cluster_failover_budget: 0.1", "haproxy_hung can cost 0.897 s and api_server_hung_watches can cost 0.575 s, and the budget is 0.1 s; lower"),
    ("cluster_vrrp_advert_interval: 1000", "keepalived_killed can cost 3.515 s, and the budget is 1 s; lower cluster_vrrp_advert_interval, or raise"),
    ("cluster_proxy_check_interval: 5000", "api_server_hung_watches can cost 14.575 s, and the budget is 1 s; lower cluster_proxy_check_interval"),
    # Versions, and where they come from.
    ("cluster_kubernetes_version: 1.37", "is the number 1.37, which is ambiguous"),
    ("cluster_kubernetes_version: 1.37.2-1.1", "is not an exact Kubernetes version"),
    ("cluster_kubernetes_version: latest", "is not an exact Kubernetes version"),
    ("cluster_kubernetes_version: 1.37.x", "is not an exact Kubernetes version"),
    ("cluster_kubernetes_version: 1.37.02", "is not an exact Kubernetes version"),
    ("cluster_kubernetes_version: 1.37.２", "is not an exact Kubernetes version"),
    ("cluster_kubernetes_version: 1.37.٢", "is not an exact Kubernetes version"),
    ("cluster_kubernetes_version: 1.29.4", "is not supported; write a version of 1.35, 1.36, 1.37"),
    ("{cluster_kubernetes_version: 1.99.0, cluster_install_source: bundle, cluster_bundle_path: '/srv/{version}'}", "Kubernetes 1.99.0 is not supported"),
    ("cluster_install_source: bundel", "write packages or bundle"),
    ("cluster_containerd_source: docker", "write bundle, repository or distribution"),
    ("cluster_containerd_version: 2.3.7-1", "write major.minor.patch, such as 2.3.7"),
    ("cluster_containerd_version: 2.3.７", "write major.minor.patch, such as 2.3.7"),
    ("cluster_calico_version: 3.20.0", "Calico 3.20.0 is not supported; write a release from 3.30 to 3.33"),
    ("cluster_calico_version: 4.0.0", "Calico 4.0.0 is not supported"),
    ("cluster_calico_version: 3.33.00", "write major.minor.patch, such as 3.32.1"),
    ("cluster_repository_url: https://pkgs.k8s.io/core:/stable:/v1.36", "but the version is 1.37.2; write https://pkgs.k8s.io/core:/stable:/v{minor}"),
    ("cluster_repository_url: 'https://pkgs.k8s.io/core:/stable:/v{minor}/deb/'", "ends with the package format"),
    ("cluster_repository_url: 'https://mirror.example.org/v{version}'", "has {version}, which is not a known placeholder; write {minor}"),
    ("cluster_repository_url: https://apt.kubernetes.io", "no new packages since 2023; write https://pkgs.k8s.io"),
    ("cluster_repository_url: pkgs.k8s.io", "is not a URL; begin it with https://"),
    ("cluster_repository_url: https://pkgs.k8s.io", "write https://pkgs.k8s.io/core:/stable:/v{minor}, or leave it out"),
    ("cluster_repository_url: 'https://pkgs.k8s.io/core:/stable:/v1.37.2'", "write https://pkgs.k8s.io/core:/stable:/v{minor}, or leave it out"),
    ("cluster_containerd_repository_url: https://download.docker.com", "write https://download.docker.com/linux, or leave it out"),
    ("cluster_repository_url: 'https://pkgs.k8s.io/core:/stable:/'", "which are in a directory for each minor version"),
    ("cluster_containerd_repository_url: https://download.docker.com/linux/debian", "write https://download.docker.com/linux"),
    ("cluster_image_repository: registry.example.org:latest", "is not a registry"),
    ("cluster_image_repository: registry.example.org/K8s", "is not a registry"),
    ("cluster_image_repository: registry.example.org/", "is not a registry; write host, port and path without https://"),
    ("cluster_image_repository: k8s.gcr.io", "has had no new images since 2023; write registry.k8s.io"),
    ("cluster_bundle_path: bundle", 'is not an absolute path on the controller; write one, such as ~/bundle'),
    ("{cluster_install_source: bundle, cluster_bundle_path: /etc/hosts}", "/etc/hosts is not a bundle"),
    ("{cluster_install_source: bundle, cluster_bundle_path: /srv/nowhere}", "/srv/nowhere: is not a bundle: the controller has no such directory"),
    ("{cluster_install_source: bundle, cluster_bundle_path: '/srv/{ver}'}", "has {ver}, which is not a known placeholder; write {version}"),
    ("cluster_bundle_path: https://example.org/bundles/1.37", 'is not an absolute path on the controller; write one, such as ~/1.37'),
    # Mirrors of registries.
    ("cluster_registry_mirrors: [{registry: '*', endpoints: [{url: 'https://m.example.org'}]}]", "or _default for all"),
    ("cluster_registry_mirrors: [{registry: '', endpoints: [{url: 'https://m.example.org'}]}]", "its entry 1 has no registry"),
    ("cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: 'https://b', skip_verify: 'no'}]}]", "write true or false without quotes"),
    ("cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: 'https://b', ca: ca.pem}]}]", "a.io has ca, which is not a certificate; write it in PEM"),
    ("cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: 'https://b', client_certificate: x}]}]", "a.io has client_certificate, which is not a"),
    ("cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: 'https://b', username: b}]}]", "a.io has username alone; write username and password"),
    ("cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: 'https://b', username: b, password: 4711}]}]", "as texts, in quotes if they look like"),
    (
        "cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: 'https://u:4711@b'}]}]",
        "a.io has a URL that contains credentials; use the keys username and password",
    ),
    ("cluster_registry_mirrors: [{registry: default, endpoints: [{url: 'https://b'}]}]", "the registry 'default', which is not a registry name"),
    ("cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: 'https://b'}, {url: 'https://b'}]}]", "a.io has a url more than once"),
    ("cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: 'https://b/v2/hub'}]}]", "add override_path: true"),
    ("cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: 'https://b/', override_path: true}]}]", "override_path, but a url without a path"),
    ('cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: "https://b", username: b, password: "4711\\n"}]}]', "without a line break at the end"),
    (
        "cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: 'https://b', client_certificate: "
        "'-----BEGIN CERTIFICATE----- -----BEGIN ENCRYPTED PRIVATE KEY-----'}]}]",
        "has a password-protected key, which a daemon cannot load",
    ),
    ("cluster_containerd_registry_mirrors: []", "did you mean cluster_registry_mirrors?"),
    # HTTP proxies.
    ("cluster_http_proxy: proxy.example.org:3128", "is not the URL of a proxy; write a URL such as http://proxy.example.org:3128"),
    ("cluster_https_proxy: 'http://u:p@ss@proxy.example.org'", "percent-encode the login, such as %2F for / and %40 for @"),
    *((f"cluster_http_proxy: 'http://u:p{character}w@proxy.example.org'", "percent-encode the login") for character in "#^%[ö"),
    ("cluster_no_proxy: [10.0.0.0/255.0.0.0]", "'10.0.0.0/255.0.0.0' is not a host name, domain, address or network"),
    ("cluster_no_proxy: ['*example.org']", "'*example.org' is not a host name, domain, address or network"),
    ("cluster_no_proxy: ['example.org,192.0.2.1']", "as one item; write a YAML list, [example.org, 192.0.2.1]"),
    ("cluster_no_proxy: ['registry.example.org:5000']", "without a port"),
    # Networks.
    ("cluster_pod_subnets: [10.244.0.0]", "'10.244.0.0' has no prefix length; write the network with it"),
    ("cluster_pod_subnets: [10.244.0.0/255.255.0.0]", "write 10.244.0.0/16"),
    ("cluster_pod_subnets: [10.244.0.0/0.0.255.255]", "write 10.244.0.0/16"),
    ("cluster_pod_subnets: [10.244.0.0/016]", "write 10.244.0.0/16"),
    ("cluster_pod_subnets: [10.244.0.0/１6]", "is not a network in CIDR notation"),
    ("cluster_pod_subnets: [010.244.0.0/16]", "is not a network in CIDR notation"),
    ("cluster_pod_subnets: ['10.244.0.0/16,fd00::/56']", "as one item; write a YAML list, [10.244.0.0/16, fd00::/56]"),
    ("cluster_pod_subnets: [10.244.0.0/16, 10.244.0.0/16]", "write one network, or one IPv4 and one IPv6 network"),
    ("cluster_pod_subnets: [127.0.0.0/16]", "is reserved for another purpose; write a private network"),
    ("cluster_pod_subnets: [169.254.0.0/16]", "is reserved for another purpose"),
    ("cluster_pod_subnets: [224.0.0.0/16]", "is reserved for another purpose"),
    ("cluster_pod_subnets: [8.8.0.0/16]", "is a public range"),
    ("cluster_pod_subnets: [192.169.0.0/16]", "is a public range"),
    ("cluster_service_subnets: [10.96.0.0/255.240.0.0]", "write 10.96.0.0/12"),
    ("cluster_service_subnets: [10.96.0.0/30]", "write an IPv4 prefix length from 12 to 28"),
    ("cluster_service_subnets: [172.0.0.0/16]", "is a public range"),
    ("cluster_dns_domain: cluster.local.", "is not a DNS name; write one in lower case, such as cluster.local"),
    ("cluster_dns_domain: 10.96.0.10", "is not a DNS name"),
    ("cluster_dns_domain: lab.test", "pods will resolve only Services in lab.test, and not api.lab.test"),
    ("cluster_extra_sans: ['https://api.example.org']", "is neither a DNS name nor an IP address"),
    ("cluster_extra_sans: ['api.example.org:6443']", "without a port"),
    ("cluster_extra_sans: [198.51.100.256]", "is neither a DNS name nor an IP address"),
    ("cluster_extra_sans: [198.51.100.7/24]", "is neither a DNS name nor an IP address"),
    # The pod network.
    ("cluster_pod_network: weave", "write calico, cilium, flannel, manifests or none"),
    ("cluster_calico_encapsulation: off", "is the boolean false; write vxlan"),
    ("{cluster_pod_network: manifests, cluster_pod_network_manifests: [podnet.yaml]}", "cluster_pod_network_manifests: 'podnet.yaml' is not an absolute path"),
    ("cluster_pod_network_manifests: [/etc/hosts]", "has no effect. Write cluster_pod_network: manifests"),
    ("{cluster_pod_network: none, cluster_calico_manifest: /etc/hosts}", "cluster_calico_manifest has no effect"),
    ("{cluster_pod_network: none, cluster_calico_encapsulation: ipip, cluster_calico_backend: bird}", "cluster_calico_backend have no effect"),
    ("cluster_pod_network_workloads: [{kind: DaemonSet, namespace: a, name: b}]", "has no effect. Write cluster_pod_network: manifests"),
    ("{cluster_calico_encapsulation: vxlan, cluster_calico_backend: none}", "write auto or vxlan or bird"),
    ("cluster_calico_manifest: /etc", "holds no manifest"),
    ("cluster_bundle_path: /srv/bundle", "has no effect. Write cluster_install_source: bundle"),
    # Proxies.
    ("{cluster_statistics_user: monitor, cluster_statistics_password: }", "Write cluster_statistics_password, or leave it out"),
    ("cluster_statistics_user: 'a:b'", "is not a plain name"),
    ("cluster_statistics_address: 192.0.2.99", "is on none of its interfaces; write a local address"),
    ("cluster_proxy_maxconn: 1000000000", "write a number up to 500000"),
    ("cluster_proxy_maxconn: 20k", "write a whole number"),
    ("cluster_proxy_maxconn: 0", "write a number above 0"),
    ("cluster_vrrp_interface: eth7", "eth7 is in no network that contains 198.18.64.10; write an interface that is, or delete it"),
    ("cluster_vrrp_advert_interval: 0.1", "write a whole number"),
    # Kernel and swap.
    ("cluster_swap: disabled", "write off or keep"),
    ("cluster_kernel_modules: [br_netfilter.ko]", "is not the name of a kernel module; write it without path, .ko and options"),
    ("cluster_kernel_modules: [nf_conntrack hashsize=262144]", "is not the name of a kernel module"),
    ("cluster_kernel_modules: [/lib/modules/ip_vs]", "is not the name of a kernel module"),
    ("cluster_sysctls: [vm.max_map_count=262144]", "write a mapping, such as {name: value}"),
    ("cluster_sysctls: {vm.max_map_count: true}", "has vm.max_map_count, which is the boolean true; write the value as a number"),
    ("cluster_sysctls: {vm.max_map_count: }", "has vm.max_map_count, which is the value null"),
    ("cluster_sysctls: {vm.max_map_count: [262144]}", "has vm.max_map_count, which is the list"),
    ("cluster_sysctls: {'vm.max_map_count = 262144': ''}", "which is not the name of a kernel parameter; write it as in sysctl.conf"),
    ("cluster_sysctls: {net.ipv4.ip_forward: 0}", "and Kubernetes needs 1; leave it out"),
    ("cluster_sysctls: {net.ipv4.ip_forward: 'no'}", "has net.ipv4.ip_forward with no, and Kubernetes needs 1"),
    ("cluster_sysctls: {net/bridge/bridge-nf-call-iptables: 0}", "and Kubernetes needs 1"),
    # Documents of kubeadm, the kubelet and kube-proxy.
    ("cluster_kubelet_config: {maxPod: 200}", "has maxPod, which the KubeletConfiguration does not have; did you mean maxPods?"),
    ("cluster_kubelet_config: {MaxPods: 200}", "did you mean maxPods?"),
    ("cluster_kubelet_config: {max-pods: 200}", "did you mean maxPods?"),
    ("cluster_kubelet_config: {maxPods: '200'}", 'has maxPods, which is the text "200"; write a whole number'),
    ("cluster_kubelet_config: {maxPods: -1}", "write a number from 0"),
    ("cluster_kubelet_config: {maxPods: }", "has maxPods, which is the value null"),
    ("cluster_kubelet_config: {failSwapOn: 'no'}", "write true or false without quotes"),
    ("cluster_kubelet_config: {clusterDNS: 10.96.0.10}", "write a list of strings"),
    ("cluster_kubelet_config: {clusterDomain: example.org}", "the Services' domain is cluster.local; delete it, and write cluster_dns_domain"),
    ("cluster_kubelet_config: {kubeReserved: {cpu: 1}}", "has kubeReserved.cpu, which is the number 1; write an amount in quotes"),
    ("cluster_kubelet_config: {systemReserved: {memory: 1GB}}", 'write an amount in quotes, such as "200Mi" or "2Gi"'),
    ("cluster_kubelet_config: {evictionHard: ['memory.available<200Mi']}", "has evictionHard, which is the list"),
    ("cluster_kubelet_config: {evictionHard: {memory.available: 200MB}}", "write an amount or a percentage"),
    ("cluster_kubelet_config: {evictionHard: {memory.avaliable: 200Mi}}", "did you mean evictionHard.memory.available?"),
    ("cluster_kubelet_config: {port: 10251}", "has port 10251, and firewalls and checks use 10250; leave it out"),
    ("cluster_kubeadm_node_config: {nodeRegistration: {kubeletExtraArgs: [{name: port, value: '10251'}]}}", "leave it out, firewalls and checks use 10250"),
    ("cluster_kubelet_config: {nodeStatusUpdateFrequency: 10}", 'write a duration in quotes, such as "30s"'),
    ("cluster_kubelet_config: {nodeStatusUpdateFrequency: 10 seconds}", "write a duration"),
    ("cluster_kubelet_config: {cpuManagerPolicy: dynamic}", "write one of none, static"),
    ("cluster_kubelet_config: {authentication: {anonymous: {enable: false}}}", "has authentication.anonymous.enable, which"),
    ("cluster_kubelet_config: {featureGates: {NodeSwap: 'true'}}", "write a mapping of true and false"),
    ("cluster_kubelet_config: {staticPodPath: /srv/pods}", "write one of /etc/kubernetes/manifests"),
    ("cluster_kubelet_config: {apiVersion: v1}", "write one of kubelet.config.k8s.io/v1beta1"),
    ("cluster_kubelet_config: {node-labels: a=b}", "the KubeletConfiguration does not have; leave it out"),
    ("cluster_kubelet_config: {systemReserved: {mem: 1Gi}}", "did you mean systemReserved.memory?"),
    ("cluster_kubelet_config: {kubeReserved: {memory: 64Gi}}", "has 7941 MiB of memory, of which cluster_kubelet_config reserves 65536: nothing"),
    ("cluster_kubelet_config: {systemReserved: {memory: 5Gi}, kubeReserved: {memory: 4Gi}}", "lower systemReserved and kubeReserved"),
    ("cluster_kubelet_config: {kubeReserved: {cpu: '4'}}", "has 4 processors, of which cluster_kubelet_config reserves 4: nothing is left"),
    ("cluster_kubelet_config: {evictionSoft: {memory.available: 500Mi}}", 'write such as evictionSoftGracePeriod: {memory.available: "1m30s"}'),
    ("cluster_kubelet_config: {enforceNodeAllocatable: [pods, system-reserved]}", "write systemReservedCgroup beside it, or leave system-reserved out"),
    ("cluster_kubelet_config: {tlsMinVersion: '1.2'}", "VersionTLS12"),
    ("cluster_kubelet_config: {containerLogMaxSize: 10MB}", "write an amount in quotes"),
    ("cluster_kubelet_config: {clusterDNS: [dns.example.org]}", "which is not an IP address; leave it out for the cluster's own DNS"),
    ("cluster_kubelet_config: {clusterDNS: [10.43.0.10]}", "which is no Service (10.96.0.0/12), for all names. Is 10.96.0.10 meant?"),
    ("cluster_kubelet_config: {containerRuntimeEndpoint: 'unix:///run/crio/crio.sock'}", "write one of unix:///run/containerd/containerd.sock"),
    ("cluster_kubelet_config: {imageGCHighThresholdPercent: 70}", "imageGCLowThresholdPercent 80, which is not less than imageGCHighThresholdPercent 70"),
    ("cluster_kubelet_config: {shutdownGracePeriodCriticalPods: 30s}", "write a longer shutdownGracePeriod"),
    ("cluster_kubelet_config: {maxParallelImagePulls: 5}", "write serializeImagePulls: false beside it"),
    ("cluster_kubelet_config: {cpuManagerPolicy: static}", "which needs a part of the processors for the system; write such as systemReserved"),
    ("{cluster_swap: keep, cluster_kubelet_config: {failSwapOn: true}}", "has failSwapOn true, and cluster_swap is keep; leave failSwapOn out"),
    ("{cluster_kubernetes_version: 1.36.5, cluster_kubelet_config: {defaultPodSysctls: {}}}", "which requires Kubernetes 1.37"),
    ("cluster_kubeadm_node_config: {nodeRegistration: {kubeletExtraArgs: [{name: containerd, value: /a}]}}", "which kubelet 1.37 no longer has; leave it out"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: enable-admission-plugins, value: JobValidation}]}}", "which Kubernetes 1.37 no longer has"),
    ("cluster_kube_proxy_config: {mode: iptable}", "write one of an empty text, iptables, ipvs, nftables"),
    ("cluster_kube_proxy_config: {mod: ipvs}", "which the KubeProxyConfiguration does not have; did you mean mode?"),
    ("cluster_kube_proxy_config: {bindAddress: eth0}", "write an IP address, such as 0.0.0.0"),
    ("cluster_kube_proxy_config: {ipvs: {strictARP: 'yes'}}", "has ipvs.strictARP, which is the text"),
    ("cluster_kube_proxy_config: {conntrack: {maxPerCor: 0}}", "did you mean conntrack.maxPerCore?"),
    ("cluster_kube_proxy_config: {metricsBindAddress: 0.0.0.0}", "write address and port, such as 0.0.0.0:10249"),
    ("cluster_kube_proxy_config: {clusterCIDR: 192.168.0.0/16}", "the pod network is 10.244.0.0/16; delete it, and write cluster_pod_subnets"),
    ("cluster_kubeadm_config: {apiserver: {}}", "did you mean apiServer?"),
    ("cluster_kubeadm_config: {apiServer: }", "has apiServer, which is the value null; write a mapping"),
    (
        "cluster_kubeadm_config: {apiServer: {extraArgs: [{name: audit-policy-file, value: /etc/kubernetes/audit/policy.yaml}]}}",
        "and the pod does not see /etc/kubernetes/audit/policy.yaml; write apiServer.extraVolumes: [{name: files, hostPath: /etc/kubernetes/audit,",
    ),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: anonymous-auth, value: 'false'}]}}", "use cluster_authentication_config instead"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: insecure-port, value: '8080'}]}}", "which nothing takes; leave it out"),
    ("cluster_kubeadm_config: {controllerManager: {extraArgs: [{name: pod-eviction-timeout, value: 1m}]}}", "which nothing takes; leave it out"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: {profiling: 'false'}}}", "write a list of mappings, each with name, value"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: --profiling, value: 'false'}]}}", "without its leading dashes"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: profiling, value: false}]}}", "write a text, in quotes"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: audit-logpath, value: /var/log/a}]}}", "did you mean audit-log-path?"),
    ("cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: quota-backend-byte, value: '0'}]}}}", "did you mean quota-backend-bytes?"),
    ("cluster_kubeadm_config: {certificateValidityPeriod: 1y}", "write a duration in quotes"),
    ("cluster_kubeadm_config: {encryptionAlgorithm: RSA}", "write one of RSA-2048"),
    ("cluster_kubeadm_config: {apiServer: {certSANs: ['https://k8s.example.org']}}", "has apiServer.certSANs with 'https://k8s.example.org'"),
    ("cluster_kubeadm_config: {apiServer: {extraVolumes: [{name: audit, hostPath: audit, mountPath: /audit}]}}", "write an absolute path"),
    ("cluster_kubeadm_patches: /", "are no names of patches; name it target"),
    ("cluster_kubeadm_config: {featureGates: {PublicKeysECDSA: 'true'}}", "write a mapping of true and false"),
    ("cluster_kubeadm_node_config: {nodeRegistration: {taints: ['dedicated=db:NoSchedule']}}", "each with key, value, effect"),
    ("cluster_kubeadm_node_config: {nodeRegistration: {taints: [{key: dedicated, effect: NoScedule}]}}", "write one of NoSchedule"),
    ("cluster_kubeadm_node_config: {timeouts: {discovery: 300}}", "write a duration"),
    ("cluster_kubeadm_node_config: {skipPhases: [addon/kube-proxi]}", "did you mean addon/kube-proxy?"),
    ("cluster_kubeadm_node_config: {nodeRegistration: {kubeletExtraArgs: [{name: node-label, value: a=b}]}}", "did you mean node-labels?"),
    ("cluster_kubeadm_node_config: {nodeRegistration: {kubeletExtraArgs: [{name: container-runtime, value: remote}]}}", "which nothing takes; leave it out"),
    (
        "cluster_kubeadm_node_config: {nodeRegistration: {kubeletExtraArgs: [{name: node-labels, value: 'a=b,node-role.kubernetes.io/worker='}]}}",
        "has the label node-role.kubernetes.io/worker in nodeRegistration.kubeletExtraArgs, which no kubelet may give its own node; write it into",
    ),
    ("cluster_kubeadm_node_config: {nodeRegistration: {kubeletExtraArgs: [{name: node-labels, value: 'rack: 5'}]}}", "has the label 'rack: 5'"),
    # Labels and taints, by the rules of Kubernetes.
    ("cluster_node_labels: {gpu: true}", "write a mapping of strings, in quotes"),
    ("cluster_node_labels: {-gpu: a}", "has '-gpu', which cannot be a key"),
    ("cluster_node_labels: {Example.org/gpu: a}", "has 'Example.org/gpu', which cannot be a key"),
    ("cluster_node_labels: {a/b/c: a}", "has 'a/b/c', which cannot be a key"),
    ("cluster_node_labels: {" + 64 * "a" + ": a}", "write up to 63 letters"),
    ("cluster_node_labels: {gpu: A100 80GB}", "has gpu with 'A100 80GB', which cannot be its value"),
    ("cluster_node_labels: {kubernetes.io/hostname: a}", "which Kubernetes sets itself; leave it out"),
    ("cluster_node_taints: {gpu: NoSchedule}", "write a list of strings"),
    ("cluster_node_taints: [gpu=a]", "has 'gpu=a', which has no effect; write key=value:effect, with one of NoSchedule"),
    ("cluster_node_taints: ['gpu=a:NoScedule']", "has 'gpu=a:NoScedule', which has no effect"),
    ("cluster_node_taints: ['gpu=a b:NoSchedule']", "has gpu with 'a b', which cannot be its value"),
    ("cluster_node_taints: ['gpu=a:NoSchedule', 'gpu=b:NoSchedule']", "has gpu:NoSchedule more than once"),
    (
        "{cluster_node_taints: ['gpu=a:NoSchedule'], cluster_node_labels: {b: c}, "
        "cluster_kubeadm_node_config: {nodeRegistration: {taints: [{key: gpu, effect: NoSchedule}], "
        "kubeletExtraArgs: [{name: node-labels, value: 'a=b,b=c'}]}}}",
        "has b and gpu:NoSchedule, and so has cluster_node_labels or cluster_node_taints; write it into one of them",
    ),
    # Firewalls.
    ("cluster_firewall: iptables", "write none, firewalld, ufw or nftables"),
    ("{cluster_firewall: ufw, cluster_calico_encapsulation: ipip}", "ipip needs IP in IP, which ufw cannot let in; write vxlan"),
    ("cluster_firewall_default: drop", "has no effect. Write cluster_firewall: nftables"),
    ("cluster_firewall_ports: [8472]", "has an entry that is the number 8472; write a list, such as [{port: 8472/udp, from: [nodes]}]"),
    ("cluster_firewall_ports: [{port: 8472}]", "its entry 1 has the port 8472; write port and protocol"),
    ("cluster_firewall_ports: [{port: 90-80/tcp}]", "its entry 1 has the port '90-80/tcp'"),
    ("cluster_firewall_ports: [{port: 80/tcp, from: workers}]", "write a list, such as from: [nodes"),
    ("cluster_firewall_ports: [{port: 80/tcp, from: [workers]}]", "its entry 1 has 'workers' in from; write an address, a network, or one of nodes, pods"),
    ("cluster_firewall_ports: [{port: 80/tcp, from: [0.0.0.0/0]}]", "has 0.0.0.0/0 in from, which matches all sources; leave from out"),
    ("cluster_firewall_ports: [{port: 80/tcp, to: [nodes]}]", "its entry 1 has to; write port and from"),
    ("{cluster_firewall: nftables, cluster_pod_network: none}", "which ports your pod network needs between nodes is not known here"),
    ("cluster_ignore_preflight_errors: [Swapp]", "'Swapp', which kubeadm does not know; did you mean Swap?"),
    ("cluster_ignore_preflight_errors: [all, Swap]", "write [all] alone"),
    ("cluster_ignore_preflight_errors: ['NumCPU,Mem']", "has 'NumCPU,Mem' as one item; write a YAML list, [NumCPU, Mem]"),
    # What API servers read from files.
    ("cluster_security_profile: hard", "'hard' is unknown; write none or hardened"),
    ("cluster_audit_policy: {rules: [{level: Metadata}]}", "cluster_audit_policy has no effect. Write cluster_audit_log: true"),
    ("cluster_audit_policy: {omitStages: [RequestReceived]}", "has no rules, with which no API server starts"),
    ("cluster_audit_policy: {rules: [{levels: Metadata}]}", "did you mean rules[0].level?"),
    ("cluster_audit_policy: {rules: [{users: [admin]}]}", "has rules[0] without level"),
    ("cluster_audit_policy: {rules: [{level: None, nonResourceURLs: [/api], namespaces: [a]}]}", "for nonResourceURLs and for resources; write two rules"),
    ("cluster_authentication_config: {apiVersion: apiserver.config.k8s.io/v1beta1}", "write one of apiserver.config.k8s.io/v1"),
    ("cluster_authentication_config: {jwt: [{issuer: {url: 'http://login.example.org'}}]}", "write a URL that begins with https://"),
    ("cluster_authentication_config: {jwt: [{issuer: {url: 'https://login.example.org'}}]}", "has jwt[0] without issuer.audiences, claimMappings.username"),
    (
        "cluster_authentication_config: {jwt: [{issuer: {url: 'https://a', audiences: [a, b]}, claimMappings: {username: {claim: sub, prefix: ''}}}]}",
        "write audienceMatchPolicy: MatchAny",
    ),
    (
        "cluster_authentication_config: {jwt: [{issuer: {url: 'https://a', audiences: [a]}, claimMappings: {username: {claim: sub}}}]}",
        "has jwt[0].claimMappings.username without prefix",
    ),
    (
        "cluster_authentication_config: {jwt: [{issuer: {url: 'https://a', audiences: [a]}, claimMappings: {username: {expression: claims.a, prefix: ''}}}]}",
        "write expression alone, and the prefix into it",
    ),
    (
        "cluster_authentication_config: {jwt: [{issuer: {url: 'https://a', discoveryURL: 'https://a/', audiences: [a]}, "
        "claimMappings: {username: {claim: sub, prefix: ''}}}]}",
        "has jwt[0].issuer.discoveryURL, which is the url itself",
    ),
    ("cluster_authentication_config: {jwt: [{claimMappings: {extra: [{key: department, valueExpression: a}]}}]}", "such as example.org/department"),
    ("cluster_authentication_config: {anonymous: {enabled: false}}", "the kubelet's probes would fail"),
    ("cluster_authentication_config: {anonymous: {enabled: true, conditions: [{path: /livez}, {path: /readyz}]}}", "without /api/v1/namespaces/kube-public"),
    (
        "{cluster_authentication_config: {anonymous: {enabled: true}}, "
        "cluster_kubeadm_config: {apiServer: {extraArgs: [{name: oidc-issuer-url, value: 'https://a'}]}}}",
        "has the flag oidc-issuer-url, which the API server does not accept together with cluster_authentication_config; write jwt and anonymous of",
    ),
    ("cluster_authorization_config: {authorizers: [{type: RBAC, name: rbac}]}", "has no authorizers of the type Node; write {type: Node, name: node} once"),
    (
        "cluster_authorization_config: {authorizers: [{type: Webhook, name: a}, {type: Node, name: node}, {type: RBAC, name: rbac}]}",
        "has authorizers[0] of the type Webhook without webhook",
    ),
    (
        "cluster_authorization_config: {authorizers: [{type: Webhook, name: a, webhook: {timeout: 3s}}, {type: Node, name: n}, {type: RBAC, name: r}]}",
        "without authorizedTTL, unauthorizedTTL, subjectAccessReviewVersion, failurePolicy, connectionInfo",
    ),
    (
        "{cluster_audit_log: true, cluster_kubeadm_config: {apiServer: {extraVolumes: [{name: a, hostPath: /a, mountPath: /var/log/kubernetes/audit}]}}}",
        "has the volume a in apiServer.extraVolumes at /var/log/kubernetes/audit, where the collection mounts its own; leave it out",
    ),
    ("cluster_admission_config: {plugins: [{name: EventRateLimit}]}", "has plugins[0] that is not complete"),
    ("cluster_admission_config: {plugins: [{name: EventRateLimit, path: /etc/limits.yaml}]}", "write the file by cluster_files to /etc/kubernetes/api-server"),
    ("cluster_admission_config: {plugins: [{name: PodSecurity, configuration: {defaults: {enforce: strict}}}]}", "write one of privileged, baseline"),
    ("cluster_admission_config: {plugins: [{name: PodSecurity, configuration: {defaults: {enforce: baseline}}}]}", "without apiVersion and kind"),
    (
        # It takes the place of the profile's.
        "{cluster_security_profile: hardened, cluster_encryption_provider: identity, cluster_admission_config: {plugins: [{name: PodSecurity, configuration: "
        "{apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration, defaults: {enforce: restricted}, "
        "exemptions: {namespaces: [monitoring]}}}]}}",
        "with which no kube-proxy and no pod network starts; write kube-system into exemptions.namespaces",
    ),
    # Files of control planes.
    ("cluster_files: [{path: /etc/kubernetes/api-server/admission.yaml, content: a}]", "is written by kubeadm or by this collection"),
    ("cluster_files: [{path: etc/audit.yaml, content: a}]", "has the path 'etc/audit.yaml', which is not an absolute file path"),
    ("cluster_files: [{path: /etc/audit.yaml, src: /etc/hosts}]", "has src; write path, content or source"),
    ("cluster_files: [{path: /etc/kubernetes/admin.conf, content: a}]", "is written by kubeadm or by this collection"),
    ("cluster_files: [{path: /etc/hosts, content: a}]", "is written by kubeadm or by this collection"),
    (
        "cluster_files: [{path: /etc/audit, content: a}, {path: /etc/audit/policy.yaml, content: b}]",
        "is a file, but also the parent directory of /etc/audit/policy.yaml",
    ),
    # Times of systemd, and not of cron.
    *(
        (f"cluster_snapshot_schedule: '{text}'", "is not a systemd calendar expression")
        for text in ("0 3 * * *", "*/5 * * * *", "25:00", "daily 03:00", "@daily")
    ),
    # The controller.
    ("cluster_fetch_kubeconfig_to: /etc", "/etc is a directory; write the name of a file, such as /etc/kubeconfig"),
    ("cluster_fetch_kubeconfig_to: /etc/hosts/kubeconfig", "/etc/hosts is not a directory"),
    ("cluster_fetch_kubeconfig_to: /proc/kubeconfig", "cannot be written on the controller"),
    ("cluster_fetch_kubeconfig_to: ~nobody-of-this-name/kubeconfig", "a user that does not exist on the controller"),
    ("cluster_fetch_kubeconfig_to: kubeconfig", "is not an absolute path on the controller"),
    ("cluster_fetch_kubeconfig_to: $HOME/.kube/lab", "is not an absolute path on the controller; write one, such as ~/.kube/lab"),
    ("cluster_fetch_kubeconfig_to: /srv/kube/", "is a directory; write the name of a file, such as /srv/kube/config"),
    # Procedures.
    ("cluster_workers_at_once: 0%", "write one, such as 2 or 20%"),
    ("cluster_workers_at_once: ２", "write one, such as 2 or 20%"),
    ("cluster_drain_timeout: 10m", "the unit is seconds: write 600"),
    # What a stranger wrote, who had read another tool's guide, or none.
    ("cluster_endpoint_address: '[2001:db8::10]'", "is not an IP address; write one without prefix length"),
    ("cluster_registry_mirrors: {docker.io: ['https://m.example.org']}", "write a list, such as [{registry: docker.io, endpoints: [{url: "),
    ("cluster_files: {path: /etc/kubernetes/audit.yaml, content: a}", "write a list, such as [{path: /etc/kubernetes/audit/policy.yaml, source: "),
    ("cluster_files: '[{path: /etc/kubernetes/key, content: not-for-print}]'", "is not a list of mappings; write a list, such as"),
    ("cluster_dns_domain: svc.cluster.local", "Kubernetes already adds to every Service name; write cluster.local"),
    ("cluster_failover_budget: 500", "500 are seconds. Is 0.5 meant?"),
    ("cluster_proxy_maxconn: 5", "5 is too small: each node has several connections"),
    ("cluster_sysctls: {fs.inotify.max_user_watches: 512k}", "has fs.inotify.max_user_watches with '512k', which is not a valid value"),
    ("cluster_sysctls: {vm.swappiness: '10 # less'}", "write the number alone, without unit and comment"),
    ("cluster_kernel_modules: [ip_vs, ip_vs_rr]", "would replace overlay and br_netfilter, which Kubernetes needs. Write [overlay,"),
    ("cluster_sysctls: {vm.swappiness: low}", "has vm.swappiness with 'low', which is not a valid value for a kernel parameter"),
    ("cluster_kubelet_config: {kubeReserved: {memory: 100m}}", 'has kubeReserved.memory, which is the text "100m"; write an amount in quotes, such as'),
    ("cluster_kubelet_config: {systemReserved: {memory: '1'}}", 'has systemReserved.memory, which is the text "1"; write an amount in quotes, such as'),
    ("cluster_kubelet_config: {protectKernelDefaults: true}", "write cluster_sysctls: {vm.overcommit_memory: 1, kernel.panic: 10, kernel.panic_on_oops: 1}"),
    ("cluster_kubelet_config: {address: 127.0.0.1}", "has address 127.0.0.1, where no API server reaches the kubelet; leave it out"),
    ("cluster_kubelet_config: {tlsCipherSuites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA265]}", "did you mean TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256?"),
    ("cluster_kube_proxy_config: {nodePortAddresses: [eth0]}", "has nodePortAddresses with 'eth0'; write a network, such as 192.0.2.0/24, or primary"),
    ("cluster_kube_proxy_config: {mode: ipvs, ipvs: {scheduler: roundrobin}}", "write one of an empty text, rr, wrr"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: bind-address, value: 127.0.0.1}]}}", "has bind-address 127.0.0.1, where neither a proxy"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: tls-min-version, value: '1.2'}]}}", "write such as VersionTLS12"),
    ("cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: tls-min-version, value: VersionTLS12}]}}}", "write TLS1.2 or TLS1.3"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: tls-cipher-suites, value: HIGH}]}}", "has the cipher suite 'HIGH' in apiServer.extraArgs"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: oidc-client-id, value: k8s}]}}", "has OpenID Connect flags, but not oidc-issuer-url"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: oidc-issuer-url, value: 'http://id'}]}}", "write a URL that begins with https://"),
    ("cluster_kubelet_config: {registerNode: false}", "has registerNode false, with which no machine becomes a node; leave it out"),
    ("cluster_kubelet_config: {healthzPort: 0}", "has healthzPort 0, with which no machine becomes a node"),
    ("cluster_kubelet_config: {maxPods: 4}", "has maxPods 4, and Kubernetes itself has 6 pods on a control plane; write more"),
    ("cluster_kubelet_config: {evictionHard: {memory.available: 100%}}", "of which cluster_kubelet_config reserves 7941: nothing is left for pods; lower"),
    ("cluster_kubelet_config: {featureGates: {NodeSwp: true}}", "has the feature gate NodeSwp, which Kubernetes 1.37 does not have; did you mean NodeSwap?"),
    ("cluster_kubelet_config: {featureGates: {NodeSwap: false}}", "has the feature gate NodeSwap, which is always on in Kubernetes 1.37; leave it out"),
    ("{cluster_kubernetes_version: 1.36.5, cluster_kube_proxy_config: {featureGates: {NFTablesNetlink: true}}}", "has since 1.37, and 1.36 is wanted"),
    ("cluster_kubeadm_config: {featureGates: {ControlPlaneKubeletLocalMode: true}}", "ControlPlaneKubeletLocalMode, which kubeadm 1.37.2 does not have"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: feature-gates, value: 'Nope=true'}]}}", "has the feature gate Nope, which Kubernetes 1.37"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: feature-gates, value: Nope}]}}", "write such as OpenAPIEnums=false"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: authorization-mode, value: RBAC}]}}", "with 'RBAC', which it does not take; write Node,RBAC"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: enable-admission-plugins, value: PodSecurityPolicy}]}}", "does not exist; leave it out"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: enable-admission-plugins, value: NodeRestrictions}]}}", "did you mean NodeRestriction?"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: service-node-port-range, value: '30000:32767'}]}}", "such as 30000-32767"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: service-node-port-range, value: 1024-32767}]}}", "ports that the nodes use"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: profiling, value: 'no'}]}}", "has the flag profiling in apiServer.extraArgs with 'no'"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: event-ttl, value: '3600'}]}}", "write a duration in quotes"),
    ("cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: quota-backend-bytes, value: 8GB}]}}}", "write a whole number in quotes"),
    ("cluster_kubeadm_config: {controllerManager: {extraArgs: [{name: node-cidr-mask-size, value: '8'}]}}", "write a number from 16 to 32"),
    ("cluster_kubeadm_config: {controllerManager: {extraArgs: [{name: node-cidr-mask-size, value: '18'}]}}", "has room for 4 nodes, and there are 6"),
    ("cluster_kubeadm_node_config: {nodeRegistration: {taints: [{key: a b, effect: NoSchedule}]}}", "write letters, digits, dashes, dots and underscores"),
    # Values of another type: what was meant, or an example.
    ("cluster_kubernetes_version: 1.40", "Ansible reads 1.4 and 1.40 as the same number; write major.minor.patch, such as 1.37.2"),
    ("cluster_node_labels: {gpu: 1, rack: a}", "has gpu, which is the number 1; write a mapping of strings, in quotes where they look like numbers, such as {"),
    ("cluster_node_taints: [{key: a, effect: NoSchedule}]", "such as [example.org/gpu=a100:NoSchedule]"),
    ("cluster_snapshot_schedule: 10:30", "is the number 630; write a text, in quotes if it looks like a number, such as daily"),
    ("cluster_service_subnets: [10.96.0.0/8]", "one of this size begins at 10.0.0.0; write 10.0.0.0/8, or a longer prefix"),
    # Flags and fields in the wrong place.
    (
        "cluster_kubeadm_config: {apiServer: {extraArgs: [{name: node-cidr-mask-size, value: '25'}]}}",
        "which that program does not take; leave it out, or write it into controllerManager.extraArgs",
    ),
    ("cluster_kubeadm_config: {nodeRegistration: {taints: []}}", "is a field of another document; write it into cluster_kubeadm_node_config"),
    ("cluster_kubeadm_config: {localAPIEndpoint: {advertiseAddress: 198.18.64.11}}", "is a field of another document; write cluster_node_address"),
    ("cluster_kubeadm_node_config: {maxPods: 200}", "write it into cluster_kubelet_config"),
    ("cluster_kubeadm_node_config: {ignorePreflightErrors: [Swap]}", "did you mean nodeRegistration.ignorePreflightErrors?"),
    ("cluster_kube_proxy_config: {strictARP: true}", "did you mean ipvs.strictARP?"),
    ("cluster_kubeadm_node_config: {skipPhases: [kube-proxy]}", "did you mean addon/kube-proxy?"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: audit_log_path, value: /a}]}}", "did you mean audit-log-path?"),
    # What keeps a component from starting.
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: service-account-key-file, value: sa.pub}]}}", "is a path in the pod; write an absolute path"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: allow-privileged, value: 'false'}]}}", "prevents kube-proxy and the pod network"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: profiling, value: 'true'}, {name: profiling, value: 'false'}]}}", "more than once"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: service-node-port-range, value: 32767-30000}]}}", "write the lower port first"),
    ("cluster_kubeadm_config: {apiServer: {extraVolumes: [{name: a_b, hostPath: /a, mountPath: /a}]}}", "lower-case letters, digits and dashes"),
    ("cluster_kubeadm_config: {apiServer: {extraVolumes: [{hostPath: /a, mountPath: /a}]}}", "has apiServer.extraVolumes[0] without name"),
    ("cluster_kubeadm_config: {apiServer: {extraVolumes: [{name: a, hostPath: /a, mountPath: /a}, {name: a, hostPath: /b, mountPath: /b}]}}", "more than once"),
    ("cluster_kubeadm_config: {controllerManager: {extraArgs: [{name: cloud-provider, value: aws}]}}", "write external, and run the provider's own controller"),
    ("cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: quota-backend-bytes, value: '8'}]}}}", 'of bytes, such as "8589934592"'),
    ("cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: heartbeat-interval, value: '500'}]}}}", "1000 ms, to be at least five times as long"),
    ("cluster_kubeadm_config: {certificateValidityPeriod: 87600h, caCertificateValidityPeriod: 8760h}", "valid for longer than their CA"),
    ("cluster_kubeadm_config: {certificateValidityPeriod: 1h}", "write a day or more"),
    ("cluster_kubeadm_config: {proxy: {disabled: true}}", "Calico does not start without kube-proxy; leave it out, or write cluster_pod_network: cilium"),
    ("cluster_kubeadm_node_config: {skipPhases: [addon/kube-proxy]}", "Calico does not start without kube-proxy"),
    ("cluster_kubeadm_node_config: {nodeRegistration: {taints: [{key: a}]}}", "has nodeRegistration.taints[0] without effect"),
    ("cluster_kubelet_config: {reservedSystemCPUs: all}", 'write numbers and ranges of processors in quotes, such as "0,2-3"'),
    ("cluster_kubelet_config: {reservedSystemCPUs: 0-7}", "has the processors 0 to 3, and cluster_kubelet_config reserves 0-7"),
    ("cluster_kubelet_config: {resolvConf: 8.8.8.8}", "write an absolute path"),
    ("cluster_kubelet_config: {allowedUnsafeSysctls: [vm.max_map_count]}", "write it into cluster_sysctls, for the machine"),
    ("cluster_kubelet_config: {enforceNodeAllocatable: [pod]}", "did you mean pods?"),
    ("cluster_kubelet_config: {crashLoopBackOff: {maxContainerRestartPeriod: 10m}}", "write 1s or more, up to 300s"),
    ("cluster_kubelet_config: {memoryThrottlingFactor: 90}", "write a number above 0, up to 1"),
    ("cluster_kubelet_config: {readOnlyPort: 10250}", "which is another port of the kubelet"),
    ("cluster_kube_proxy_config: {bindAddress: 999.1.1.1}", "which is no address"),
    ("cluster_kube_proxy_config: {metricsBindAddress: 0.0.0.0:99999}", "write address and port"),
    ("cluster_kube_proxy_config: {detectLocalMode: BridgeInterface}", "and not detectLocal.bridgeInterface; write both"),
    ("cluster_kube_proxy_config: {iptables: {syncPeriod: 10s, minSyncPeriod: 30s}}", "which is more than syncPeriod 10s"),
    ("cluster_kube_proxy_config: {mode: ipvs}", "is deprecated, and off by default from Kubernetes 1.40 on. Write mode: nftables."),
    ("{cluster_audit_log: true, cluster_audit_policy: {rules: [{level: Metadata}], omitStages: [Received]}}", "has the stage 'Received' in omitStages"),
    (
        "cluster_authentication_config: {jwt: ["
        "{issuer: {url: 'https://a', audiences: [a]}, claimMappings: {username: {claim: sub, prefix: ''}}}, "
        "{issuer: {url: 'https://a', audiences: [b]}, claimMappings: {username: {claim: sub, prefix: ''}}}]}",
        "has the issuer https://a more than once in jwt",
    ),
    # What would do nothing, or something else.
    (
        "{cluster_encryption_resources: [secret], cluster_encryption_keys: [{name: a, secret: MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=}]}",
        "is not a resource of the core API group; did you mean secrets?",
    ),
    ("cluster_firewall_ports: [{port: 80/tcp}]", "has no effect. Write cluster_firewall: nftables, firewalld or ufw"),
    ("{cluster_endpoint_type: load_balancer, cluster_vrrp_interface: eth0}", "has no effect. Write cluster_endpoint_type: vip"),
    ("{cluster_endpoint_type: load_balancer, cluster_proxy_maxconn: 5000}", "has no effect. Write cluster_endpoint_type: vip or node_local"),
    ("cluster_no_proxy: [.example.org]", "has no effect. Write cluster_http_proxy"),
    ("cluster_registry_mirrors: [{registry: registry-1.docker.io, endpoints: [{url: 'https://a'}]}]", "which does not occur in image names; write docker.io"),
    ("cluster_registry_mirrors: [{registry: 'https://docker.io', endpoints: [{url: 'https://a'}]}]", "has the registry 'https://docker.io', which is not"),
    ("cluster_calico_image_registry: quay.io", "write quay.io/calico"),
    ("cluster_repository_url: https://mirror.example.org:99999/k8s", "has an invalid port"),
    ("cluster_ignore_preflight_errors: [Memory]", "did you mean Mem?"),
    ("cluster_node_taints: ['gpu=a:NoSchedule']", "every node has a taint, so pods without a toleration cannot be scheduled"),
    ("cluster_node_taints: ['gpu=a:NoSchedule,db=b:NoSchedule']", "as one item; write a YAML list"),
    ("cluster_node_taints: ['gpu=a:NoSchedule,db=b']", "write each taint as an item of the list"),
    ("cluster_node_taints: ['node.kubernetes.io/not-ready:NoSchedule']", "which Kubernetes sets itself"),
    ("cluster_sysctls: {fs.file-max: 1e6}", "write the number alone"),
    ("cluster_sysctls: {net.ipv4.ip_local_port_range: 1024-65535}", "which is not a valid value for a kernel parameter"),
    ("cluster_sysctls: {net.ipv4.conf.all.rp_filter: strict}", "which is not a valid value for a kernel parameter"),
    ("cluster_snapshot_schedule: '*-13-01 03:00'", "is not a systemd calendar expression"),
    ("cluster_snapshot_schedule: '03:00:00 daily'", "is not a systemd calendar expression"),
    ("cluster_proxy_dead_fall: 9", "lower cluster_proxy_dead_fall, or raise the budget"),
    ("cluster_max_pods: 200", "did you mean cluster_kubelet_config?"),
    ("cluster_proxy: 'http://a'", "did you mean cluster_http_proxy?"),
    # What guides say that are older, or for another tool, and the second half that they leave out.
    (
        "cluster_kubeadm_config: {apiServer: {extraArgs: [{name: kubelet-certificate-authority, value: '/etc/kubernetes/pki/ca.crt'}]}}",
        "Write cluster_kubelet_serving_certificates: true instead",
    ),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: audit-log-path, value: '/var/log/audit.log'}]}}", "so that nothing is logged"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: bind-address, value: 198.18.64.11}]}}", "an address of cp1 only"),
    ("cluster_kubeadm_config: {scheduler: {extraArgs: [{name: bind-address, value: eth0}]}}", "write an IP address"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: cors-allowed-origins, value: '*'}]}}", "write a regular expression"),
    ("cluster_image_repository: docker.io", "write registry.k8s.io, or the path of a copy"),
    ("cluster_kubelet_config: {serverTLSBootstrap: true}", "until the kubelets' certificate signing requests are approved, `kubectl logs`"),
    ("cluster_kubelet_config: {memoryManagerPolicy: Static}", "so the kubelet cannot start without reservedMemory"),
    ("cluster_kubelet_config: {healthzBindAddress: '0.0.0.0:10248'}", "has healthzBindAddress 0.0.0.0:10248, which is no address"),
    ("cluster_kubelet_config: {clusterDNS: [10.96.0.1]}", "which is the API servers' Service, for all names. Is 10.96.0.10 meant?"),
    (
        "cluster_kubelet_config: {nodeLeaseDurationSeconds: 400}",
        "healthy ones report every 100 s; write 200s or more there, or a shorter nodeLeaseDurationSeconds",
    ),
    ("{cluster_pod_network: none, cluster_kubelet_config: {maxPods: 500}}", "most pod networks have 256 addresses of 10.244.0.0/16 for a node"),
    ("cluster_kube_proxy_config: {ipvs: {strictARP: true}}", "the fields of ipvs have no effect, since the mode is iptables"),
    ("cluster_kubeadm_config: {scheduler: {extraArgs: [{name: address, value: '0.0.0.0'}]}}", "which that program does not take"),
    ("cluster_kubeadm_config: {controllerManager: {extraArgs: [{name: leader-elect, value: 'false'}]}}", "so it would be active on all control planes at once"),
    (
        "cluster_kubeadm_config: {controllerManager: {extraArgs: [{name: leader-elect-lease-duration, value: '5s'}]}}",
        "which is not longer than the leader-elect-renew-deadline of 10s",
    ),
    (
        "cluster_kubeadm_config: {controllerManager: {extraArgs: [{name: node-monitor-grace-period, value: '5s'}]}}",
        "healthy ones report every 10 s; write 20s or more",
    ),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: audit-log-format, value: 'JSON'}]}}", "write one of json, legacy"),
    ("cluster_kubeadm_config: {apiServer: {extraArgs: [{name: kubelet-preferred-address-types, value: 'IP'}]}}", "has the type of address 'IP'"),
    ("cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: listen-metrics-urls, value: '0.0.0.0:2381'}]}}}", "such as http://0.0.0.0:2381"),
    (
        "cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: listen-client-urls, value: 'http://0.0.0.0:2379'}]}}}",
        "leave it out, kubeadm writes what each member needs",
    ),
    (
        "cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: initial-cluster-state, value: 'existing'}]}}}",
        "leave it out, kubeadm writes what each member needs",
    ),
    (
        "cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: experimental-compact-hash-check-time, value: '1m'}]}}}",
        "which prevents etcd 3.7 from starting; write compact-hash-check-time",
    ),
    ("cluster_sysctls: {net.ipv4.conf.all.forwarding: 0}", "and Kubernetes needs 1"),
    ("cluster_proxy_connect_timeout: 5", "5 ms is too short for a response; write milliseconds"),
    ("{cluster_endpoint_type: load_balancer, cluster_endpoint_address: lb-7.example.org}", "or leave it out, with cluster_endpoint_name: lb-7.example.org"),
    ('cluster_statistics_password: "$ANSIBLE_VAULT;1.1;AES256\\n3361"', "write `!vault |` before the encrypted lines"),
    ('cluster_encryption_keys: [{name: a, secret: "$ANSIBLE_VAULT;1.1;AES256\\n3361"}]', "write `!vault |` before the encrypted lines"),
    (
        "cluster_encryption_keys: "
        "[{name: a, secret: MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=}, {name: b, secret: MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=}]",
        "b has the same secret as another key",
    ),
    (
        "{cluster_encryption_resources: [deployments], cluster_encryption_keys: [{name: a, secret: MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=}]}",
        "its group after a dot, such as deployments.apps",
    ),
    # Forms that other tools and older guides have.
    ("cluster_snapshot_schedule: 'Sun 2:00 AM'", "is not a systemd calendar expression"),
    ("cluster_kubeadm_config: {apiServer: {timeoutForControlPlane: 4m0s}}", "write timeouts.controlPlaneComponentHealthCheck into cluster_kubeadm_node_config"),
    ("cluster_kubeadm_config: {networking: {plugin: calico}}", "has networking.plugin, which kubeadm's v1beta4 does not have; leave it out"),
    ("cluster_kubeadm_config: {apiServer: {certSANs: [API.example.org]}}", "with 'API.example.org', which is neither a DNS name nor an IP address"),
    ("cluster_registry_mirrors: [{registry: a.io, endpoints: ['https://b']}]", "a.io has endpoints without url; write a list, such as endpoints: [{url:"),
    ("cluster_fetch_kubeconfig_to: true", "such as ~/.kube/lab"),
    ("cluster_http_proxy: true", "such as http://proxy.example.org:3128"),
    ("cluster_kubeadm_patches: {target: etcd}", 'such as "{{ inventory_dir }}/.patches"'),
    ("cluster_statistics_certificate: /etc/ssl/haproxy.pem", "such as \"{{ lookup('ansible.builtin.file', inventory_dir ~ '/.files/certificate.pem') }}\""),
    (
        "{cluster_audit_log: true, cluster_audit_policy: /srv/policy.yaml}",
        "write what is in that file: \"{{ lookup('ansible.builtin.file', '/srv/policy.yaml') | from_yaml }}\"",
    ),
    (
        "{cluster_pod_network: manifests, cluster_pod_network_manifests: ['https://github.com/flannel-io/flannel/blob/master/Documentation/kube-flannel.yml']}",
        "is a web page, not the raw file; write https://github.com/flannel-io/flannel/raw/master/Documentation/kube-flannel.yml",
    ),
    ("cluster_calico_wireguard: true", "see docs/reference/inputs.md"),
    ("cluster_ignore_preflight_errors: [Mem, '']", "has '', which kubeadm does not know; write one of all, CRI"),
    ("cluster_kubeadm_config: {apiServer: {certSANs: k8s.example.org}}", "write a list of strings, such as [k8s.example.org]"),
    ("cluster_kubeadm_node_config: {localAPIEndpoint: {bindPort: 8443}}", "write cluster_node_address for the address; the port is always 6443"),
    # Names.
    ("cluster_endpoint_adress: 198.18.64.10", "did you mean cluster_endpoint_address?"),
    ("{cluster_endpoint_address: , cluster_endpoint_ip: 198.18.64.10}", "cluster_endpoint_ip: there is no such input; did you mean"),
    ("cluster_k8s_version: 1.37.2", "did you mean cluster_kubernetes_version?"),
    *(
        (f"cluster_{name}: x", f"did you mean cluster_{meant}?")
        for name, meant in (
            ("vip", "endpoint_address"),
            ("vip_address", "endpoint_address"),
            ("vrrp_id", "vrrp_router_id"),
            ("registry", "image_repository"),
            ("proxy_mode", "kube_proxy_config"),
            ("version", "kubernetes_version"),
            ("pod_cidr", "pod_subnets"),
            ("service_cidr", "service_subnets"),
            ("cni", "pod_network"),
            ("node_ip", "node_address"),
            ("endpoint", "endpoint_name"),
            ("endpoint_host", "endpoint_name"),
            ("apiserver_port", "endpoint_port"),
            ("labels", "node_labels"),
            ("Endpoint_port", "endpoint_port"),
            ("loadbalancer_ip", "endpoint_address"),
            ("certificate_sans", "extra_sans"),
        )
    ),
    ("cluster_colour: red", "see docs/reference/inputs.md"),
]


@pytest.mark.parametrize(("written", "words"), WRITTEN, ids=[written for written, _words in WRITTEN])
def test_what_is_written_wrong_is_told_once(written: str, words: str) -> None:
    inputs = yaml.safe_load(written)
    said = told(request(inputs=inputs))
    assert len(said) == 1 and words in said[0], said
    assert any(name in said[0] for name in inputs)


def test_another_file_is_not_replaced_by_the_kubeconfig(tmp_path: Path) -> None:
    (tmp_path / "hosts").write_text("127.0.0.1 localhost\n", encoding="utf-8")
    (said,) = told(request(inputs={"cluster_fetch_kubeconfig_to": str(tmp_path / "hosts")}))
    assert f"cluster_fetch_kubeconfig_to: {tmp_path}/hosts is no kubeconfig, and would be replaced" in said


def unresolved(text: str) -> dict[str, Any]:
    return {"cluster_name": Untemplated(text)}


def listens(port: int, process: str | None, *hosts: str) -> dict[str, Any]:
    return {host: node(host, listening=[{"port": port, "address": "0.0.0.0", "process": process}]) for host in hosts}


def sized(**sizes: int) -> dict[str, Any]:
    """Machines whose interfaces send packets up to a size."""
    return {
        host: node(host, interfaces=[{"name": "eth0", "mtu": size, "addresses": [{"address": ADDRESSES[host], "prefix": 24}]}]) for host, size in sizes.items()
    }


DEBIAN = node("w1")["system"]
OIDC = {"name": "authentication-config", "value": "/etc/ssl/certs/id.yaml"}
SSH = "Failed to connect to the host via ssh: "
NO_DIRECTORY = (
    "Failed to create temporary directory. In some cases, you may have been able to authenticate and did not have permissions on the target directory. "
    'Failed command was: ( umask 77 && mkdir -p "` echo ~/.ansible/tmp `" ), exited with result 1'
)

# What is in an inventory and what the machines are, by the arguments of `request`; whom the message names, and what it says.
STATES: list[tuple[str, dict[str, Any], str, str]] = [
    # Inputs of the whole cluster that a part of the hosts has.
    (
        "a version for workers alone",
        {"inputs": {"cluster_kubernetes_version": None}, "hosts": {host: {"cluster_kubernetes_version": "1.36.5"} for host in ("w1", "w2")}},
        "cluster_kubernetes_version",
        "set for w1 and w2 only, but applies to the whole cluster",
    ),
    # Templates.
    ("a template of nothing", {"inputs": unresolved("'site' is undefined")}, "cluster_name", "'site' is undefined; define what it refers to"),
    ("a template that ends too soon", {"inputs": unresolved("Syntax error in template: unexpected end")}, "cluster_name", "correct the template"),
    ("a fact", {"inputs": unresolved("'ansible_default_ipv4' is undefined")}, "cluster_name", "these playbooks gather no facts"),
    ("a fact of the dictionary", {"inputs": unresolved("object of type 'dict' has no attribute 'default_ipv4'")}, "cluster_name", "gather no facts"),
    (
        "a template of itself, which each host reports in its own words",
        {"hosts": {host: unresolved(f"Recursive loop detected in template on {host}") for host in SIX}},
        "cluster_name",
        "Recursive loop",
    ),
    (
        "a template that fails on one host",
        {"hosts": {"w2": unresolved("'rack' is undefined"), "cp1": {"cluster_name": "lab"}}},
        "cluster_name",
        "'rack' is undefined",
    ),
    (
        "a certificate that is nowhere",
        {"inputs": {"cluster_statistics_certificate": Untemplated("The lookup plugin 'file' failed: Unable to access the file '/a.pem': File not found.")}},
        "cluster_statistics_certificate",
        "put the file there, or correct its path",
    ),
    # One value for what each host must have its own of.
    (
        "one address for all nodes",
        {"inputs": {"cluster_node_address": ADDRESSES["cp1"]}},
        "cp1, cp2, cp3, w1, w2 and w3",
        "give each a different cluster_node_address",
    ),
    (
        "the virtual IP for all nodes",
        {"inputs": {"cluster_node_address": "198.18.64.10"}},
        "cp1, cp2, cp3, w1, w2 and w3",
        "have the same address 198.18.64.10",
    ),
    (
        "one machine by two names",
        {
            "found": {"w2": node("w1")},
            "hosts": {host: {"ansible_host": ADDRESSES["w1"]} for host in ("w1", "w2")},
        },
        "w1 and w2",
        "are the same machine, at 198.18.64.21; correct ansible_host, or remove one",
    ),
    (
        "several machines behind the same address of a hypervisor's network",
        {"found": {host: node(host, interfaces=node("w1")["interfaces"], default_address=ADDRESSES["w1"]) for host in ("w1", "w2")}},
        "w1 and w2",
        "have the same address 198.18.64.21; give each a different cluster_node_address",
    ),
    (
        "machines without names of their own",
        {
            "workers": ("198.18.64.21", "198.18.64.22"),
            "found": {ADDRESSES[host]: node(host, hostname="ubuntu") for host in ("w1", "w2")},
        },
        "198.18.64.21 and 198.18.64.22",
        "have the same name ubuntu; give each a unique name with `hostnamectl hostname`",
    ),
    (
        "machines that are all called localhost",
        {
            "workers": ("198.18.64.21", "198.18.64.22"),
            "found": {ADDRESSES[host]: node(host, hostname="localhost.localdomain") for host in ("w1", "w2")},
        },
        "198.18.64.21 and 198.18.64.22",
        "is a loopback name",
    ),
    ("an address of nobody", {"hosts": {"w2": {"cluster_node_address": "198.18.64.99"}}}, "cluster_node_address of w2", "write one of 198.18.64.22"),
    ("an address with its network", {"hosts": {"w2": {"cluster_node_address": "198.18.64.22/24"}}}, "cluster_node_address of w2", "without prefix length"),
    ("a name for an address", {"hosts": {"w2": {"cluster_node_address": "w2"}}}, "cluster_node_address of w2", "is not an IP address"),
    ("loopback for an address", {"hosts": {"w2": {"cluster_node_address": "127.0.1.1"}}}, "cluster_node_address of w2", "not an address that other hosts"),
    (
        "a statistics address of another host",
        {"hosts": {"cp2": {"cluster_statistics_address": ADDRESSES["cp1"]}}},
        "cluster_statistics_address of cp2",
        "write one of its addresses, such as 198.18.64.12, or leave it out",
    ),
    ("one statistics address for all", {"inputs": {"cluster_statistics_address": ADDRESSES["cp1"]}}, "cp2 and cp3", "a local address for each host"),
    # What all machines have in common is said once.
    ("an unsupported architecture", {"found": {"w1": node("w1", system={**DEBIAN, "architecture": "armv7l"})}}, "w1", "use a machine with x86_64 or aarch64"),
    ("an address of another family", {"hosts": {"cp1": {"cluster_node_address": "2001:db8::1"}}}, "cluster_node_address of cp1", "is on none of its networks"),
    ("clocks of another century", {"found": {host: node(host, clock_ahead=[-1.7e9, -1.7e9]) for host in SIX}}, "all new hosts", "see `timedatectl` there"),
    (
        "a worker that was taken out of the inventory alone",
        {"workers": ("w1", "w2"), "found": {host: found for host, found in living().items() if host != "w3"}, "cluster": CLUSTER},
        "w3: in the cluster, and not in the inventory",
        "`ansible-playbook quorum.kubeadm.remove_node -e remove=w3`",
    ),
    (
        "a kernel parameter that does not exist",
        {"found": {host: node(host, absent_sysctls=["vm.max_map_cont"]) for host in SIX}},
        "cp1, cp2, cp3, w1, w2 and w3",
        "its kernel has no parameter vm.max_map_cont, which cluster_sysctls sets; correct it",
    ),
    ("the SSH server's port", {"inputs": {"cluster_endpoint_port": 22}}, "cp1, cp2 and cp3", "write another cluster_endpoint_port, or stop it there"),
    ("a port taken on several hosts", {"found": listens(10250, "agent", "w1", "w2")}, "w1 and w2", "port 10250, which kubelet needs, is taken by agent"),
    ("a port of a process without a name", {"found": listens(16443, None, "cp1", "cp3")}, "cp1 and cp3", "is taken by the kernel"),
    ("the port of etcd's metrics", {"found": listens(2381, "node_exporter", "cp2")}, "cp2", "port 2381, which etcd needs, is taken by node_exporter"),
    ("the port of HAProxy's monitor", {"found": listens(16444, "python3", "cp2")}, "cp2", "port 16444, which haproxy needs, is taken by python3"),
    (
        "a file of the kubelet that is on no machine",
        {
            "found": {host: node(host, absent_files=["/etc/resolv.pods.conf"]) for host in ("w1", "w2")},
            "inputs": {"cluster_kubelet_config": {"resolvConf": "/etc/resolv.pods.conf"}},
        },
        "cluster_kubelet_config",
        "has resolvConf, and there is no /etc/resolv.pods.conf on w1 and w2; put it there",
    ),
    (
        "a file of the API server that one control plane lacks",
        {
            "found": {host: node(host, absent_files=[OIDC["value"]]) for host in ("cp2", "w1")},
            "inputs": {"cluster_kubeadm_config": {"apiServer": {"extraArgs": [OIDC]}}},
        },
        "cluster_kubeadm_config",
        "has authentication-config in apiServer.extraArgs, and there is no /etc/ssl/certs/id.yaml on cp2; put it there, or write it into cluster_files",
    ),
    (
        "an endpoint's port that somebody has",
        {"found": listens(8443, "java", "cp1"), "inputs": {"cluster_endpoint_port": 8443}},
        "cp1",
        "port 8443, which haproxy needs, is taken by java; write another cluster_endpoint_port",
    ),
    (
        "an old containerd on several hosts",
        {"found": {host: node(host, containerd={"version": "1.7.24", "candidate": None}) for host in ("w1", "w2")}},
        "w1 and w2",
        "containerd 1.7.24 does not support Kubernetes 1.37.2",
    ),
    (
        "a Docker that another containerd would remove",
        {
            "found": {"w2": node("w2", containerd={"version": "2.1.5", "package": "containerd", "docker": "docker.io", "candidate": None})},
            "inputs": {"cluster_containerd_version": "2.3.7"},
        },
        "w2",
        "containerd.io 2.3.7 would replace the package containerd, and remove docker.io, which depends on it",
    ),
    (
        "a containerd that the distribution does not have",
        {
            "found": {host: node(host, containerd={"version": None if host == "w2" else "2.3.7", "candidate": "2.1.5"}) for host in SIX},
            "inputs": {"cluster_containerd_source": "distribution", "cluster_containerd_version": "2.3.7"},
        },
        "w2",
        "its distribution has containerd 2.1.5, and cluster_containerd_version is 2.3.7; set cluster_containerd_source to repository; or leave out",
    ),
    (
        "pods of one family, Services of the other",
        {"inputs": {"cluster_pod_subnets": ["fd00::/56"]}},
        "cluster_service_subnets",
        "write networks of the same families",
    ),
    (
        "machines of IPv4 alone",
        {"inputs": {"cluster_pod_subnets": ["fd00::/56"], "cluster_service_subnets": ["fd01::/112"]}},
        "cp1, cp2, cp3, w1, w2 and w3",
        "the first pod network is IPv6; write IPv4 networks into cluster_pod_subnets and cluster_service_subnets",
    ),
    # What machines are.
    ("names with underscores", {"workers": ("n_1", "n_2"), "found": {"n_1": node("w1"), "n_2": node("w2")}}, "n_1 and n_2", "cannot be the name of a node"),
    ("no workers", {"workers": ()}, "workers", "Add workers, or list the control planes in workers too"),
    ("one proxy", {"proxies": ("lb1",)}, "proxies", "has only lb1, a single point of failure for the 3 control planes"),
    ("an old kernel", {"found": {"w1": node("w1", kernel="4.18.0-553.el8.x86_64")}}, "w1", "is older than 5.4, the oldest that Kubernetes supports"),
    ("no name server", {"found": {"w1": node("w1", condition=condition("w1", nameservers=[]))}}, "w1", "the cluster's DNS does not start without one"),
    (
        "two firewalls",
        {"found": {"w1": node("w1", condition=condition("w1", firewall="firewalld"))}, "inputs": {"cluster_firewall": "ufw"}},
        "w1",
        "firewalld runs there, beside the ufw of cluster_firewall",
    ),
    (
        "a firewall on proxies and on others",
        {"found": {host: node(host, condition=condition(host, firewall="ufw")) for host in SIX}},
        "cp1, cp2, cp3, w1, w2 and w3",
        "Whether it allows the pod network and VRRP cannot be tested",
    ),
    # Another Kubernetes has ports, interfaces and much else of a node.
    *(
        (
            f"a machine of {process}",
            {"found": {"cp1": node("cp1", listening=[{"port": port, "address": "::", "process": process} for port in ports])}},
            "cp1",
            words,
        )
        for process, ports, words in (
            ("k3s-server", (6443, 10250, 10257), "runs k3s, which is another Kubernetes distribution; if it is not needed, run `k3s-uninstall.sh` there"),
            ("rke2", (9345,), "run `rke2-uninstall.sh` there"),
            ("kubelite", (16443, 10250), "runs MicroK8s"),
        )
    ),
    (
        "the proxies run on AWS",
        {"found": {host: node(host, condition=condition(host, product_uuid=f"ec2{host}")) for host in SIX}},
        "cluster_endpoint_address",
        "Write cluster_endpoint_type: load_balancer or node_local.",
    ),
    ("a disk without inodes", {"found": {"w1": node("w1", condition=condition("w1", few_inodes=["/var/lib/containerd"]))}}, "w1", "inodes"),
    ("packets of another size", {"found": sized(w1=9000, w2=1500, w3=1500)}, "w1", "the MTU is 9000, and 1500 on the others in 198.18.64.0/24"),
    ("addresses that were swapped", {"found": {"w1": node("w1", hostname="w2"), "w2": node("w2", hostname="w1")}}, "w1 and w2", "Is ansible_host right?"),
    (
        "a cloud in which no address moves",
        {"found": {host: node(host, interfaces=[{"name": "eth0", "addresses": [{"address": ADDRESSES[host], "prefix": 32}]}]) for host in SIX}},
        "cluster_endpoint_address",
        "write cluster_endpoint_type: node_local and remove cluster_endpoint_address, or use a load balancer",
    ),
    ("copies of one machine", {"found": {host: node(host, condition=condition(host, machine_id="a")) for host in WORKERS}}, "w1, w2 and w3", "and reboot them"),
    # Hosts that do not answer, in the words of OpenSSH, sudo and Ansible.
    *(
        (reason, {"found": {"w1": None, "w2": None}, "silent": dict.fromkeys(("w1", "w2"), reason)}, "w1 and w2: could not be reached or read", words)
        for reason, words in (
            (f"{SSH}Host key verification failed.", "(Host key verification failed); connect once with `ssh`"),
            (f"{SSH}@@@@@@\n@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @\n@@@@@@\nHost key verification failed.", "ssh-keygen -R"),
            (f"{SSH}deploy@198.18.64.21: Permission denied (publickey,password).", "ansible_user and ansible_ssh_private_key_file"),
            (
                'Data could not be sent to remote host "198.18.64.21". Make sure this host can be reached over ssh: nobody@198.18.64.21: Permission denied '
                "(publickey,password).",
                "read (Permission denied (publickey,password)); set ansible_user and ansible_ssh_private_key_file",
            ),
            (f"{SSH}ssh: Could not resolve hostname w1: Name or service not known", "write the host's address into ansible_host"),
            (f"{SSH}ssh: connect to host 198.18.64.21 port 22: Connection refused", "(port 22: Connection refused); start the host and its SSH server"),
            (f"{SSH}ssh: connect to host 198.18.64.21 port 22: No route to host", "start the host and its SSH server"),
            ("to use the password_mechanism=sshpass, you must install the sshpass program", "install sshpass on the controller"),
            ("the connection plugin 'shh' was not found", "write ssh into ansible_connection, or leave it out"),
            ("Invalid become method specified, could not find matching plugin: 'sodu'.", "write sudo into ansible_become_method"),
            ("Error processing keyword 'port': The value '22a' could not be converted to 'int'.", "write a whole number into ansible_port"),
            (f"{SSH}no such identity: /root/key: No such file or directory\nroot@w1: Permission denied (publickey).", "write the path of the private key"),
            ("Missing sudo password", "--ask-become-pass"),
            ("Incorrect sudo password", "ansible_become_password"),
            ("Timeout (12s) waiting for privilege escalation prompt: ", "(NOPASSWD), or write ansible_become_exe: sudo.ws where Ubuntu has sudo-rs"),
            ("Timed out waiting for become success or become password prompt.", "ansible_become_exe: sudo.ws"),
            ("Premature end of stream waiting for become success.\n>>> Standard Error\n/bin/sh: 1: sudo: not found", "ansible_become: false"),
            ("deploy is not in the sudoers file.  This incident will be reported.", "allow the user to run everything with sudo"),
            ("The module interpreter '/usr/bin/python3' was not found.", "install python3 on the host"),
            (
                "node_info reads keys and the sockets of other processes, which are root's: write `become: true` on the play",
                "which are root's); write ansible_become: true into the inventory",
            ),
            (f"{SSH}root@w1: Permission denied (publickey).\nLoad key \"/root/id\": bad permissions", "run `chmod 600` on that file"),
            (f"{SSH}Load key \"/root/id\": incorrect passphrase supplied to decrypt private key\nw1: Permission denied (publickey).", "with `ssh-add`"),
            (f'{NO_DIRECTORY}, stdout output: Please login as the user "ubuntu" rather than the user "root".', "into ansible_user, and ansible_become: true"),
            (f"{NO_DIRECTORY}, stdout output: This account is currently not available.", "not available); write a user with a shell"),
            (NO_DIRECTORY, "read (Failed to create temporary directory); set ansible_remote_tmp to a directory that the user can write to"),
            ("mkdir: cannot create directory '/root/.ansible': No space left on device", "free some disk space"),
            (f"{SSH}Password change required but no TTY available.", "log in once with `ssh`, and change the password"),
            (f"{SSH}kex_exchange_identification: read: Connection reset by peer", "see `journalctl --unit ssh --unit sshd` on the host"),
            ("Something that nobody has heard of", "(Something that nobody has heard of); repair the connection, or exclude the host with --limit"),
        )
    ),
    (
        "names that lead nowhere",
        {
            "found": {"w1": None, "w2": None},
            "silent": {host: f"{SSH}ssh: Could not resolve hostname {host}: Name or service not known" for host in ("w1", "w2")},
        },
        "w1 and w2: could not be reached or read (Could not resolve hostname: Name or service not known)",
        "write the host's address into ansible_host",
    ),
    # Variables of roles and of other tools, which would have no effect.
    *(
        (f"{name} for {meant}", {"unread": {name: f"cluster_{meant}"}, "inputs": {f"cluster_{meant}": None}}, name, f"write cluster_{meant}")
        for name, meant in (
            ("kubernetes_version", "kubernetes_version"),
            ("kube_version", "kubernetes_version"),
            ("keepalived_vip", "endpoint_address"),
            ("endpoint_name", "endpoint_name"),
            ("kube_pods_subnet", "pod_subnets"),
            ("kube_network_plugin", "pod_network"),
            ("haproxy_port", "endpoint_port"),
            ("clster_endpoint_name", "endpoint_name"),
        )
    ),
    (
        "another word with -e, for an input that the inventory has",
        {"unread": {"version": "cluster_kubernetes_version"}, "said": ["version"], "inputs": {"cluster_kubernetes_version": "1.37.2"}},
        "-e version",
        "write -e cluster_kubernetes_version",
    ),
    ("a role's variable with -e", {"said": ["kubernetes_version"]}, "-e kubernetes_version", "write -e cluster_kubernetes_version"),
]


def asked(silent: dict[str, str] | None = None, unread: dict[str, str] | None = None, **state: Any) -> Request:
    return replace(request(**state), silent=silent or {}, unread=unread or {})


@pytest.mark.parametrize(("state", "subject", "words"), [case[1:] for case in STATES], ids=[case[0] for case in STATES])
def test_what_is_wrong_with_hosts_is_told_once(state: dict[str, Any], subject: str, words: str) -> None:
    said = told(asked(**state))
    assert len(said) == 1 and subject in said[0] and words in said[0], said


@pytest.mark.parametrize(("procedure", "run"), [("upgrade", SIX), ("upgrade", WORKERS), ("snapshot", None)])
def test_a_cluster_that_nobody_sees_may_be_there(procedure: str, run: tuple[str, ...] | None) -> None:
    """Whether it is one that is there, only its control planes know."""
    there = {host: found for host, found in living().items() if host in WORKERS} | dict.fromkeys(CONTROL_PLANES)
    silent = dict.fromkeys(CONTROL_PLANES, f"{SSH}ssh: connect to host 198.18.64.11 port 22: Connection refused")
    said = told(asked(silent=silent, found=there, run=run, procedure=procedure))
    assert [line.startswith("cp1, cp2 and cp3: could not be reached or read (port 22: Connection refused)") for line in said].count(True) == 1, said
    assert not any("none of them belongs to a cluster yet" in line for line in said)


# Runs that Ansible would end well, having done nothing.


INVENTORY = {"all": ["cp1", "w1", "printer"], "ungrouped": [], "control_planes": ["cp1"], "workers": ["w1"], "proxies": [], "office": ["printer"]}
HOSTS = str(ROOT / "inventories" / "lab" / "hosts.yml")


def named(*names: str) -> dict[str, list[str]]:
    """An inventory of these groups, each with a host."""
    groups = {name: [f"{name}-1"] for name in names}
    return {"all": sum(groups.values(), []), "ungrouped": [], **groups}


STARTED: list[tuple[str, dict[str, list[str]], Started, str]] = [
    ("without an inventory", {"all": [], "ungrouped": []}, Started([]), "the inventory: was not given; write it after -i"),
    ("a file that is not there", {"all": [], "ungrouped": []}, Started(["/no/hosts.yml"]), "-i /no/hosts.yml: there is no such file"),
    ("one of two is not there", INVENTORY, Started([HOSTS, "/no/vault.yml"]), "-i /no/vault.yml: there is no such file"),
    ("a file that cannot be parsed", {"all": [], "ungrouped": []}, Started([HOSTS]), "has no hosts; put the hosts into the groups control_planes and workers"),
    ("hosts without groups", {"all": ["a", "b"], "ungrouped": ["a", "b"]}, Started(["a,b"]), "has hosts in no group (a, b)"),
    ("Kubespray's groups", named("kube_control_plane", "kube_node", "etcd"), Started([HOSTS]), "kube_control_plane to control_planes, kube_node to workers"),
    ("old names", named("masters", "workers_"), Started([HOSTS]), "rename masters to control_planes, workers_ to workers"),
    ("names in the singular", named("control_plane", "worker"), Started([HOSTS]), "rename control_plane to control_planes, worker to workers"),
    ("k3s' groups", named("server", "agent"), Started([HOSTS]), "rename server to control_planes, agent to workers"),
    ("a dash", named("control-planes"), Started([HOSTS]), "rename control-planes to control_planes"),
    ("groups of other things", named("web", "db"), Started([HOSTS]), "but in web (web-1); db (db-1); put the hosts into the groups"),
    ("a limit to others", INVENTORY, Started([HOSTS], ["printer"], "office"), "--limit office: selects printer, which is in none of the groups"),
    ("a tag", INVENTORY, Started([HOSTS], tags=["kubernetes"]), "--tags kubernetes: would leave out every task"),
    ("the tag that no task has", INVENTORY, Started([HOSTS], tags=["always"]), "--tags always: would leave out every task"),
    ("everything skipped", INVENTORY, Started([HOSTS], skip_tags=["all"]), "--skip-tags all: would leave out every task"),
    ("a later task", INVENTORY, Started([HOSTS], start_at_task="Install Kubernetes"), "--start-at-task 'Install Kubernetes': would pass over the plan"),
]


@pytest.mark.parametrize(("groups", "started", "words"), [case[1:] for case in STARTED], ids=[case[0] for case in STARTED])
def test_a_run_that_would_do_nothing_is_refused(groups: dict[str, list[str]], started: Started, words: str) -> None:
    (problem,) = inventory_groups.problems(groups, started)
    assert words in str(problem)


@pytest.mark.parametrize(
    "started", [Started([HOSTS]), Started(["cp1,w1"], ["w1", "printer"], "w1,printer"), Started([], tags=["all"]), Started([], skip_tags=["slow"])]
)
def test_a_run_that_does_something_is_not(started: Started) -> None:
    assert not [*inventory_groups.problems(INVENTORY, started), *inventory_groups.warnings(INVENTORY)]


def test_hosts_that_are_left_out_are_named() -> None:
    described = {**INVENTORY, "worker": ["w1", "w2"], "ungrouped": ["localhost", "w3"]}
    first, second = inventory_groups.warnings({**described, "workers": []})
    assert first.startswith("The group worker means nothing here, and workers has no hosts. Left out: w1, w2.")
    assert second.startswith("Left out, since they are in no group: w3.")
    # Where workers has hosts, the other group is there for another purpose.
    assert list(inventory_groups.warnings(described)) == [second]


# What is read on the controller.


SOURCES = {"cluster_pod_network": "manifests"}
CALICO = (ROOT / "molecule/calico/files/calico.yaml").read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("a: [", "is not YAML"),
        ("---\n", "contains no object"),
        ("127.0.0.1 localhost", "is not a Kubernetes object but a str"),
        ("{kind: DaemonSet, metadata: {name: podnet}}", "lacks apiVersion"),
        (None, "there is no "),
    ],
)
def test_manifests_are_read_before_anything_changes(tmp_path: Path, text: str | None, words: str) -> None:
    manifest = tmp_path / "podnet.yaml"
    if text is not None:
        manifest.write_text(text, encoding="utf-8")
    (said,) = told(request(inputs={**SOURCES, "cluster_pod_network_manifests": [str(manifest)]}))
    assert said.startswith("cluster_pod_network_manifests: ") and words in said


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (CALICO, ""),
        (CALICO.replace('CLUSTER_TYPE, value: "k8s,bgp"', 'FELIX_BPFENABLED, value: "true"'), "no kube-proxy (calico-bpf.yaml); use upstream's calico.yaml"),
        (CALICO.replace('CLUSTER_TYPE, value: "k8s,bgp"', "ETCD_ENDPOINTS"), "an etcd of its own (calico-etcd.yaml); use upstream's calico.yaml"),
        ("{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: kube-flannel-ds}}", "it is not Calico's calico.yaml"),
    ],
    ids=["calico.yaml", "calico-bpf.yaml", "calico-etcd.yaml", "another network"],
)
@pytest.mark.parametrize("source", ["cluster_calico_manifest", "cluster_bundle_path", "cluster_calico_version"])
def test_a_manifest_that_the_role_would_not_edit_is_refused(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, source: str, text: str, words: str) -> None:
    """The role edits it when there is a cluster already."""
    manifest = tmp_path / "manifests/calico.yaml"
    manifest.parent.mkdir()
    manifest.write_text(text, encoding="utf-8")
    monkeypatch.setattr(manifest_source, "download", lambda _url, timeout: text)
    monkeypatch.setattr(cluster_bundle, "faults", lambda *_arguments, **_what: [])
    inputs = {
        "cluster_calico_manifest": {"cluster_calico_manifest": str(manifest)},
        "cluster_bundle_path": {"cluster_install_source": "bundle", "cluster_bundle_path": str(tmp_path)},
        "cluster_calico_version": {},
    }[source]
    said = told(replace(request(inputs=inputs), online=True))
    assert [line.partition(":")[0] for line in said] == ([source] if words else []) and words in "".join(said)


@pytest.mark.parametrize(
    ("inputs", "subject"),
    [
        ({**SOURCES, "cluster_pod_network_manifests": ["https://mirror.example.org/podnet.yaml"]}, "cluster_pod_network_manifests"),
        ({"cluster_calico_manifest": "https://mirror.example.org/calico.yaml"}, "cluster_calico_manifest"),
        ({"cluster_calico_version": "3.33.99"}, "cluster_calico_version"),
    ],
)
def test_urls_are_tried_before_a_cluster_is_made(monkeypatch: pytest.MonkeyPatch, inputs: dict[str, Any], subject: str) -> None:
    asked_for: list[str] = []

    def download(url: str, timeout: float) -> str:
        assert timeout <= 10
        asked_for.append(url)
        raise manifest_source.Unreadable(f"{url} answered 404 Not Found: write another")

    monkeypatch.setattr(manifest_source, "download", download)
    (said,) = told(replace(request(inputs=inputs), online=True))
    assert said.startswith(f"{subject}: https://") and "answered 404" in said
    # Nobody is asked again, or without having been told to.
    assert told(replace(request(inputs=inputs, found=living(), cluster=CLUSTER), online=True)) == told(request(inputs=inputs)) == [] and len(asked_for) == 1


@pytest.mark.parametrize(
    "inputs",
    [
        {"cluster_drain_timeout": "soon"},
        {"cluster_endpoint_address": "10.96.0.1"},
        {"cluster_calico_encapsulation": "ipip", "cluster_calico_backend": "vxlan"},
        {**SOURCES, "cluster_pod_network_manifests": ["https://mirror.example.org/podnet.yaml", "/nowhere/podnet.yaml"]},
    ],
)
def test_nothing_is_downloaded_for_an_inventory_that_is_refused(monkeypatch: pytest.MonkeyPatch, inputs: dict[str, Any]) -> None:
    monkeypatch.setattr(manifest_source, "download", lambda url, timeout: pytest.fail(url))
    monkeypatch.setattr(package_repository, "read", pytest.fail)
    assert told(replace(request(inputs=inputs), online=True)) == told(request(inputs=inputs)) != []


@pytest.fixture(name="repositories", autouse=True)
def fixture_repositories(monkeypatch: pytest.MonkeyPatch) -> dict[str, bytes | None]:
    """What repositories of packages answer, by URL; nobody answers for others."""
    answers: dict[str, bytes | None] = {}

    def read(url: str) -> bytes | None:
        if url not in answers:
            raise package_repository.NoAnswer
        return answers[url]

    monkeypatch.setattr(package_repository, "read", read)
    monkeypatch.setattr(manifest_source, "download", lambda _url, timeout: CALICO)
    return answers


PACKAGES = "".join(f"Package: {name}\nVersion: {version}-1.1\n\n" for name in ("kubeadm", "kubelet") for version in ("1.37.2", "1.37.10"))
UPSTREAM = "https://pkgs.k8s.io/core:/stable:/v1.37/deb"
DOCKER = "https://download.docker.com/linux/debian/dists/bookworm/stable/binary-amd64"


@pytest.mark.parametrize(
    ("inputs", "answers", "said"),
    [
        ({}, {f"{UPSTREAM}/Packages": PACKAGES.encode()}, []),
        (
            {"cluster_kubernetes_version": "1.37.99"},
            {f"{UPSTREAM}/Packages": PACKAGES.encode()},
            [f"cluster_kubernetes_version: is 1.37.99, which {UPSTREAM} does not have; write 1.37.10, the newest that it has"],
        ),
        (
            {"cluster_repository_url": "https://mirror.example.org/k8s"},
            {"https://mirror.example.org/k8s/deb/Packages": None, "https://mirror.example.org/k8s/deb/Packages.gz": None},
            ["cluster_repository_url: there is no kubeadm at https://mirror.example.org/k8s/deb; write the URL of the upstream repository, or of a mirror"],
        ),
        (
            {"cluster_containerd_version": "2.9.9"},
            {f"{DOCKER}/Packages": None, f"{DOCKER}/Packages.gz": gzip.compress(b"Package: containerd.io\nVersion: 2.3.7-1~debian.12~bookworm\n")},
            [f"cluster_containerd_version: is 2.9.9, which {DOCKER} does not have; write 2.3.7, the newest that it has"],
        ),
        # Whoever does not answer the controller may answer the nodes.
        ({"cluster_kubernetes_version": "1.37.99"}, {}, []),
    ],
)
def test_repositories_are_asked_for_what_a_new_cluster_is_to_have(
    repositories: dict[str, bytes | None], inputs: dict[str, Any], answers: dict[str, bytes | None], said: list[str]
) -> None:
    repositories.update(answers)
    assert told(replace(request(inputs=inputs), online=True)) == said
    # What joins later may have its packages already.
    later = {name: value for name, value in inputs.items() if name != "cluster_kubernetes_version"}
    assert told(replace(request(inputs=later, found=living("w3"), cluster=CLUSTER), online=True)) == []


def test_repositories_are_asked_for_what_an_upgrade_brings(repositories: dict[str, bytes | None]) -> None:
    repositories[f"{UPSTREAM}/Packages"] = PACKAGES.encode()
    said = told(replace(request(procedure="upgrade", inputs={"cluster_kubernetes_version": "1.37.99"}, **at("1.36.5")), online=True))
    assert said == [f"cluster_kubernetes_version: is 1.37.99, which {UPSTREAM} does not have; write 1.37.10, the newest that it has"]


def test_a_repository_of_rpm_packages() -> None:
    index = b'<package type="rpm"><name>kubeadm</name><arch>x86_64</arch>\n<version epoch="0" ver="1.37.2" rel="150500.1.1"/></package>'
    answers = {"/repodata/repomd.xml": b'<location href="repodata/0a1b-primary.xml.gz"/>', "/repodata/0a1b-primary.xml.gz": gzip.compress(index)}
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(package_repository, "read", lambda url: answers[url.removeprefix("https://m.example.org/rpm")])
        assert package_repository.versions("https://m.example.org/rpm", "rpm", "kubeadm") == ["1.37.2"]


def test_upstreams_manifest_is_that_of_the_role() -> None:
    written = yaml.safe_load((ROOT / "roles/calico/vars/main.yml").read_text(encoding="utf-8"))["__calico_upstream"]
    assert written.replace("{{ __calico_release }}", "3.33.0") == calico_manifest.UPSTREAM.format(version="3.33.0")


BUNDLE = {"cluster_install_source": "bundle", "cluster_bundle_path": "/srv/bundle"}


def test_a_bundle_of_another_version_is_not_to_blame(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cluster_bundle, "faults", lambda *_arguments, **_what: [cluster_bundle.OtherVersion("1.37.2", "1.37.9")])
    monkeypatch.setattr(cluster_bundle, "containerd_version", lambda _path: None)
    assert told(request(inputs={**BUNDLE, "cluster_kubernetes_version": "1.37.9"})) == [
        "cluster_kubernetes_version: is 1.37.9, but /srv/bundle holds Kubernetes 1.37.2; "
        "write 1.37.2, or the path of a bundle of 1.37.9 into cluster_bundle_path"
    ]


def test_a_containerd_that_the_bundle_does_not_have(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(cluster_bundle, "faults", lambda *_arguments, **_what: [])
    monkeypatch.setattr(cluster_bundle, "containerd_version", lambda _path: "2.3.7")
    assert told(request(inputs={**BUNDLE, "cluster_containerd_version": "2.3.7"})) == []
    (said,) = told(request(inputs={**BUNDLE, "cluster_containerd_version": "2.9.9"}))
    assert said.startswith("cluster_containerd_version: is 2.9.9, but /srv/bundle has containerd 2.3.7; leave it out")


CLUSTERS = "".join(f"- cluster:\n    server: https://{name}:6443\n  name: {name}\n" for name in ("a", "b"))


@pytest.mark.parametrize(
    ("text", "words"), [("", ""), (CLUSTERS.partition("- cluster:\n    server: https://b")[0], "for https://a:6443"), (CLUSTERS, "has several clusters")]
)
def test_a_kubeconfig_is_not_written_over_others(tmp_path: Path, text: str, words: str) -> None:
    """The file that kubectl reads by default may hold the access to many clusters."""
    (tmp_path / "config").write_text(text, encoding="utf-8")
    said = told(request(inputs={"cluster_fetch_kubeconfig_to": str(tmp_path / "config")}))
    assert [words in line for line in said] == ([True] if words else [])
    assert told(request(inputs={"cluster_fetch_kubeconfig_to": str(tmp_path / "new" / "directory" / "config")})) == []


FLANNEL = """
apiVersion: v1
kind: ConfigMap
metadata: {name: kube-flannel-cfg, namespace: kube-flannel}
data: {net-conf.json: '{"Network": "10.244.0.0/16", "Backend": {"Type": "vxlan"}}'}
"""


@pytest.mark.parametrize(("network", "is_right"), [("10.244.0.0/16", True), ("10.42.0.0/16", False)])
def test_flannel_is_told_the_pod_network_too(tmp_path: Path, network: str, is_right: bool) -> None:
    (tmp_path / "kube-flannel.yml").write_text(FLANNEL, encoding="utf-8")
    inputs = {"cluster_pod_network": "manifests", "cluster_pod_network_manifests": [str(tmp_path / "kube-flannel.yml")], "cluster_pod_subnets": [network]}
    said = told(request(inputs=inputs))
    assert ["is for the pod network 10.244.0.0/16, and cluster_pod_subnets is 10.42.0.0/16" in line for line in said] == ([] if is_right else [True])


def test_an_address_that_a_member_does_not_have_is_told_once() -> None:
    (said,) = told(request(found=living(), cluster=CLUSTER, hosts={"w1": {"cluster_node_address": "198.18.64.99"}}))
    assert "is on none of its networks; write one of 198.18.64.21" in said


def test_there_is_no_upgrade_to_an_older_version() -> None:
    (said,) = told(request(found=living(), cluster=CLUSTER, inputs={"cluster_kubernetes_version": "1.37.1"}))
    assert said == "cluster_kubernetes_version: is 1.37.1, but the cluster has 1.37.2; write the cluster's value"


@pytest.mark.parametrize("procedure", ["site", "reboot", "upgrade"])
def test_hosts_are_chosen_by_an_option(procedure: str) -> None:
    """Kubespray's users write -e node=w1; here that would reboot all."""
    state = at("1.36.5") if procedure == "upgrade" else {"found": living(), "cluster": CLUSTER}
    (said,) = told(request(procedure=procedure, said=["node"], **state))
    assert said.startswith("-e node: does not select hosts; write --limit")


def test_calico_that_is_not_tested_with_this_kubernetes_is_a_warning() -> None:
    (said,) = told(request(inputs={"cluster_calico_version": "3.30.4"}))
    assert said.startswith("Calico 3.30.4 is not tested by its makers with Kubernetes 1.37; 3.33 is")
    assert told(request(inputs={"cluster_calico_manifest": "https://mirror.example.org/calico/v3.30.4/calico.yaml"})) == [said]


# What is right, and looks as if it were not.


def test_a_file_that_the_run_writes_need_not_be_there() -> None:
    inputs = {"cluster_kubeadm_config": {"apiServer": {"extraArgs": [OIDC]}}, "cluster_files": [{"path": OIDC["value"], "content": "a"}]}
    assert told(request(inputs=inputs, found={"cp2": node("cp2", absent_files=[OIDC["value"]])})) == []


def test_another_tools_variables_may_be_there() -> None:
    """Where the input is set as well, and where there is a cluster already."""
    foreign = {"kubernetes_version": "cluster_kubernetes_version"}
    for version in ("1.37.2", "v1.37.2"):
        assert told(asked(unread=foreign, inputs={"cluster_kubernetes_version": "1.37.2", "kubernetes_version": version})) == []
    assert told(asked(unread=foreign, found=living(), cluster=CLUSTER)) == []


@pytest.mark.parametrize("there", [{}, {"found": living(), "cluster": CLUSTER}], ids=["new", "living"])
def test_what_another_tools_variables_say_beside_an_input(there: dict[str, Any]) -> None:
    inputs = {"cluster_kubernetes_version": "1.37.2", "kube_version": "1.36.5"}
    (said,) = told(asked(unread={"kube_version": "cluster_kubernetes_version"}, inputs=inputs, **there))
    assert said.startswith("kube_version: differs from cluster_kubernetes_version, and is ignored.")


@pytest.mark.parametrize(
    "written",
    [
        *(f"cluster_snapshot_schedule: '{text}'" for text in ("Daily", "Mon..Fri 03:00", "*:0/15", "*-*-* 00/6:00:00", "Sat,Sun *-*-1..7 4:00 Europe/Berlin")),
        "cluster_kubelet_config: {clusterDNS: [169.254.20.10], cpuManagerPolicy: static, reservedSystemCPUs: '0'}",
        "cluster_kubeadm_node_config: {nodeRegistration: {kubeletExtraArgs: [{name: node-labels, value: 'node.kubernetes.io/a=b,example.org/b'}]}}",
        "cluster_kubeadm_config: {scheduler: {extraArgs: [{name: v, value: '2'}]}}",
        "cluster_kubeadm_config: {apiServer: {extraArgs: [{name: authentication-token-webhook-config-file, value: /etc/ssl/certs/webhook.yaml}]}}",
        "{cluster_audit_log: true, cluster_kubeadm_config: {apiServer: {extraArgs: [{name: audit-log-path, value: /var/log/audit}]}}}",
        "cluster_node_labels: {node-role.kubernetes.io/gpu: '', example.org/a_b.C: a_b.C}",
        "cluster_node_taints: ['example.org/gpu:PreferNoSchedule', 'gpu=:PreferNoSchedule']",
        "{cluster_firewall: ufw, cluster_firewall_ports: [{port: 30000-32767/udp}, {port: 9100/tcp, from: [pods, 192.0.2.0/24, '2001:db8::1']}]}",
        "cluster_statistics_address: 0.0.0.0",
        "cluster_statistics_address: 127.0.0.1",
        "cluster_sysctls: {net/ipv4/conf/all/rp_filter: 0, vm.max_map_count: 262144, net.ipv4.ip_forward: 1, kernel.core_pattern: '|/bin/false'}",
        "cluster_kernel_modules: [overlay, br_netfilter, ip_vs, nf-conntrack]",
        "cluster_ignore_preflight_errors: [swap, NumCPU, Port-10250, FileContent--proc-sys-net-ipv4-ip_forward]",
        "cluster_image_repository: registry.example.org:5000/kubernetes/upstream",
        "cluster_repository_url: https://mirror.example.org/kubernetes-1.37",
        "cluster_repository_url: 'https://mirrors.aliyun.com/kubernetes-new/core/stable/v{minor}'",
        "cluster_extra_sans: ['*.example.org', 2001:db8::1, k8s]",
        "cluster_kubelet_config: {clusterDomain: cluster.local, cgroupDriver: systemd}",
        "cluster_kube_proxy_config: {clusterCIDR: 10.0.0.0/8, mode: nftables}",
        "cluster_repository_url: https://mirror.example.org/repository-1.4/kubernetes",
        "cluster_pod_subnets: [100.64.0.0/16]",
        "cluster_endpoint_name: k8s",
        "cluster_kernel_modules: [overlay]",
        "{cluster_kubelet_config: {protectKernelDefaults: true}, cluster_sysctls: {vm.overcommit_memory: 1, kernel.panic: 10, kernel.panic_on_oops: 1}}",
        "cluster_kubelet_config: {kubeReserved: {cpu: 100m, memory: 100Mi, pid: '1000'}, evictionHard: {memory.available: 5%, nodefs.inodesFree: '5000'}}",
        "cluster_kube_proxy_config: {nodePortAddresses: [primary, 198.18.64.0/24, '2001:db8::/64']}",
        "cluster_kubelet_config: {featureGates: {OpenAPIEnums: false, AllAlpha: false}, maxPods: 10}",
        "{cluster_kubernetes_version: 1.35.4, cluster_calico_version: 3.31.2, cluster_kubelet_config: {featureGates: {LongGone: true}}}",
        "cluster_kubeadm_config: {apiServer: {extraArgs: [{name: authorization-mode, value: 'Node,RBAC,Webhook'}, {name: v, value: '2'}]}}",
        "cluster_kubeadm_config: {apiServer: {extraArgs: [{name: enable-admission-plugins, value: 'NodeRestriction,EventRateLimit'}]}}",
        "cluster_kubeadm_config: {apiServer: {extraArgs: [{name: service-node-port-range, value: 31000-32000}]}}",
        "cluster_kubeadm_config: {controllerManager: {extraArgs: [{name: node-cidr-mask-size, value: '25'}]}}",
        'cluster_sysctls: {net.ipv4.ip_local_port_range: "1024\\t65535", net.ipv4.tcp_congestion_control: bbr, kernel.watchdog_cpumask: 0-3}',
        "cluster_kube_proxy_config: {metricsBindAddress: '0.0.0.0:10249', healthzBindAddress: '[::]:10256', iptables: {minSyncPeriod: 10s, syncPeriod: 0s}}",
        "cluster_kubelet_config: {allowedUnsafeSysctls: ['net.core.*', kernel.msgmax], cpuCFSQuotaPeriod: 100ms, enforceNodeAllocatable: [pods]}",
        "cluster_kubeadm_config: {apiServer: {extraArgs: [{name: service-account-issuer, value: a}, {name: service-account-issuer, value: b}]}}",
        "cluster_kubeadm_config: {scheduler: {extraArgs: [{name: leader-elect-lease-duration, value: 30s}, {name: bind-address, value: 0.0.0.0}]}}",
        "{cluster_pod_network: none, cluster_kubeadm_config: {proxy: {disabled: true}}}",
        "cluster_registry_mirrors: [{registry: 'r.example.org:5000', endpoints: [{url: 'https://[2001:db8::1]:5000'}], server: 'https://a.example.org'}]",
        'cluster_registry_mirrors: [{registry: a.io, endpoints: [{url: "https://b/v2", username: _json_key, password: "{\\n}"}]}]',
        "{cluster_http_proxy: 'http://u:p%23%5E!$w@[2001:db8::1]:3128/', cluster_no_proxy: [.a.org, '*.b.org', c, 192.0.2.7/24, '2001:db8::1']}",
        'cluster_encryption_keys: [{name: a, secret: "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=\\n"}]',
        "cluster_node_taints: ['node.cilium.io/agent-not-ready=true:NoExecute']",
        "cluster_snapshot_schedule: 'Thursday,Saturday *-02~01 02:00 UTC'",
        "{cluster_pod_network: none, cluster_kubelet_config: {nodeLeaseDurationSeconds: 20, healthzBindAddress: 0.0.0.0}, "
        "cluster_kubeadm_config: {controllerManager: {extraArgs: [{name: node-monitor-grace-period, value: 16s}, "
        "{name: leader-elect-lease-duration, value: 15000ms}]}}}",
        "cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: listen-metrics-urls, value: 'http://0.0.0.0:2381'}, {name: log-level, value: warn}]}}}",
        "cluster_kubeadm_config: {apiServer: {extraArgs: [{name: kubelet-preferred-address-types, value: 'InternalIP,Hostname'}]}}",
        "{cluster_kubernetes_version: 1.36.5, "
        "cluster_kubeadm_config: {etcd: {local: {extraArgs: [{name: experimental-compact-hash-check-time, value: 1m}]}}}}",
        "cluster_kube_proxy_config: {mode: nftables, nftables: {masqueradeAll: true}}",
        "cluster_sysctls: {kernel.sem: 250 32000 100 128, net.ipv4.ip_local_reserved_ports: '8080,9148-9150', kernel.printk_devkmsg: 'on'}",
    ],
)
def test_what_is_right_is_accepted(written: str) -> None:
    assert told(request(inputs=yaml.safe_load(written))) == []


@pytest.mark.parametrize(("status", "said"), [(0, ""), (1, "featureGates: Invalid value: Nope is not a valid feature name.")])
def test_kubeadm_itself_reads_what_it_will_get(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, status: int, said: str) -> None:
    """Its words are those of kubeadm 1.37.2."""
    monkeypatch.setattr(cluster_bundle, "faults", lambda *_arguments, **_what: [])
    (tmp_path / "bin").mkdir()
    program = tmp_path / "bin" / "kubeadm"
    words = f"error: {said}\nTo see the stack trace of this error execute with --v=5 or higher"
    program.write_text(f"#!/bin/sh\ncat > {tmp_path}/read\necho '{words}' >&2\nexit {status}\n", encoding="utf-8")
    program.chmod(0o755)
    found = told(request(inputs={"cluster_install_source": "bundle", "cluster_bundle_path": str(tmp_path)}))
    assert [said in line for line in found] == ([True] if status else [])
    kinds = [document["kind"] for document in yaml.safe_load_all((tmp_path / "read").read_text(encoding="utf-8"))]
    assert kinds == ["ClusterConfiguration", "InitConfiguration", "KubeletConfiguration", "KubeProxyConfiguration"]
