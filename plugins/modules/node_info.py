#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell what a node is by itself."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_info
short_description: Gather facts about a node
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Reads in one call what installing, initialising and joining need to know about a host. That is its operating system, addresses, listening ports, installed
    versions, and its role in a cluster, which is identified by its CA.
  - kubeadm keeps running when the controller or its connection is lost. The node's state is determined after it has exited.
  - Requires C(become), to read keys and the sockets of other processes.
extends_documentation_fragment: quorum.kubeadm.attributes.reads
options:
  containerd_candidate:
    description: Whether to ask the package manager which version of containerd the distribution offers.
    type: bool
    default: false
  resolve:
    description: A name, the endpoint's, whose addresses on this host are to be told.
    type: str
  ask_dns:
    description: Whether to ask DNS for it where C(/etc/hosts) does not know it; an answer is waited for two seconds a server.
    type: bool
    default: true
  sysctls:
    description: Kernel parameters of which is to be told whether the kernel has none of that name.
    type: list
    elements: str
    default: []
  files:
    description: Files of which is to be told whether they are missing.
    type: list
    elements: path
    default: []
    version_added: 0.2.0
  pending_updates:
    description: Whether to look for updates of the exempt daemons in the package lists that are on the host.
    type: bool
    default: false
    version_added: 0.4.0
  reboot_hint:
    description: Whether to ask C(needs-restarting) or RPM if a reboot is required, and to count outdated daemons. C(/run/reboot-required) always counts.
    type: bool
    default: false
  upgrade:
    description: Whether to tell what an upgrade has to know as well; on a control plane its API server is asked for its metrics.
    type: bool
    default: false
  patience:
    description: For how many seconds a kubeadm is waited for that an earlier run has left at work here.
    type: float
    default: 0
  kernel_modules:
    description: Kernel modules of which is to be told whether the host lacks them.
    type: list
    elements: str
    default: []
  unused_address:
    description: An address that the cluster is going to take; the host asks its segment whether somebody has it.
    type: str
  unused_second_address:
    description: Another such address.
    type: str
    version_added: 0.11.0
  unused_addresses:
    description: Any number of further such addresses.
    type: list
    elements: str
    default: []
    version_added: 0.21.0
  snapshot:
    description: A file on this host, of which to tell whether a cluster can be restored from it.
    type: path
  endpoint_use:
    description: Whether to read how the host uses and serves the control plane endpoint, for a change of it.
    type: bool
    default: false
    version_added: 0.4.0
  thorough:
    description: Whether RV(node.damage) includes the evidence that is slow to gather.
    type: bool
    default: false
    version_added: 0.17.0
  glance:
    description:
      - Whether to report the node as it is now, without waiting for an election of etcd, a starting API server or kubeadm.
      - RV(node.damage) then has the stopped daemons also without O(thorough).
    type: bool
    default: false
    version_added: 0.25.0
  stored_secrets:
    description: Whether to ask etcd if it has a Secret that is not encrypted.
    type: bool
    default: false
    version_added: 0.25.0
  etcd_revision:
    description: Whether to read the revision of etcd's data.
    type: bool
    default: false
    version_added: 0.2.0
"""

EXAMPLES = r"""
- name: Read what the node is
  quorum.kubeadm.node_info:
  register: node_info

- name: Refuse a node of another cluster
  ansible.builtin.assert:
    that: node_info.node.ca_hash in [none, expected_ca_hash]
"""

RETURN = r"""
node:
  description: What the node is.
  returned: success
  type: dict
  contains:
    system:
      description:
        - The operating system - C(id), C(version_id) and C(codename) of C(/etc/os-release), its C(name), how its C(packages) are made,
          V(deb), V(rpm) or empty where that is not known, and the C(architecture).
      type: dict
      sample: {id: debian, version_id: "12", codename: bookworm, name: Debian GNU/Linux 12 (bookworm), packages: deb, architecture: x86_64}
    hostname:
      description: The host's name.
      type: str
    kernel:
      description: The kernel's release.
      type: str
    memory_available_mb:
      description: The memory that is available for new work, in MiB.
      type: int
    memory_mb:
      description: The memory in MiB.
      type: int
    swap:
      description: Whether swap is on.
      type: bool
    python:
      description: The version of the Python that ran this module.
      type: str
    interfaces:
      description: The network interfaces with their MTU and their addresses, those of the link alone and temporary ones aside.
      type: list
      elements: dict
      sample: [{name: eth0, mtu: 1500, addresses: [{address: 192.0.2.11, prefix: 24}]}]
    routes:
      description: The routes of the main table, those of pods' interfaces aside; C(gateway) is empty for the host's own segments.
      type: list
      elements: dict
      sample: [{network: 0.0.0.0/0, interface: eth0, gateway: 192.0.2.1}]
    clock:
      description: The host's clock, seconds since 1970.
      type: float
    condition:
      description:
        - What can keep the host from becoming a node.
        - C(processors); C(systemd), whether it runs; C(cgroup_v2), whether control groups are of version 2 alone; C(machine_id) and C(product_uuid), the
          latter empty in a container; C(boot_id) and C(pid_namespace), by which a controller recognises the host that it runs on.
        - C(names), those that the host has for itself; C(hosts_file_problem), why C(/etc/hosts) cannot be written, or None; C(read_only), the directories
          that cannot; C(missing_modules), those of O(kernel_modules) that its kernel lacks; C(missing_programs), such as C(iptables) and C(crictl).
        - C(barred), what a container keeps from a kubelet, which does not start without it.
        - C(firewall), V(firewalld), V(ufw) or V(nftables) where one of them refuses what nobody has allowed; C(nameservers), those that the cluster's DNS
          would ask, null of a container.
        - C(space), what is free where a node's images, programs and data lie; C(few_inodes), where the file system can hold next to no more files.
        - C(leftovers), what is in directories that are empty on a new machine - C(cni), the configurations of pod networks, C(static_pods), and C(etcd).
      type: dict
      sample:
        processors: 4
        systemd: true
        cgroup_v2: true
        names: [cp1, cp1.example.org]
        hosts_file_problem: null
        read_only: []
        space: [{path: /var/lib/containerd, device: 64769, size_mb: 40960, free_mb: 20480}]
        few_inodes: []
        missing_modules: []
        missing_programs: [crictl]
        barred: []
        firewall: ""
        nameservers: [192.0.2.53]
        machine_id: 2b6b5c1d0a5f4e0f9f0a7c3e5d1b8a90
        product_uuid: ""
        boot_id: 6b1e0c4e-2f6d-4a53-9d0e-4f3c5a1f7a52
        pid_namespace: "4026531836"
        leftovers: {cni: [], static_pods: [], etcd: []}
        duplicate_manifests: [[kube-scheduler.yaml, kube-scheduler.yaml.bak]]
    taken_by:
      description: The hardware address of the neighbour that has O(unused_address), or None.
      type: str
      sample: "02:42:c6:12:40:63"
    second_taken_by:
      description: The same for O(unused_second_address).
      returned: with that option
      type: str
      version_added: 0.11.0
    addresses_taken_by:
      description: The same for each of O(unused_addresses).
      returned: with that option
      type: dict
      version_added: 0.21.0
    default_address:
      description: The address from which the default route is used, or None.
      type: str
    default_interface:
      description: The interface that holds it, or None.
      type: str
    network_driver:
      description: The kernel's driver of that interface, or None where it has none of its own.
      type: str
      sample: vmxnet3
    node_ip:
      description: The address with which the node joined, from the flags of its kubelet or API server, or None.
      type: str
    listening:
      description: Every TCP port that is listened on, with the name of the C(process), None where the kernel itself listens.
      type: list
      elements: dict
      sample: [{port: 6443, address: "::", process: kube-apiserver}]
    containerd:
      description: >-
        The C(version) of containerd that is installed, the Debian C(package) that it is from, that of a C(docker) which runs on it, and the distribution's
        C(candidate) when that was asked for, each None without. The C(registries) that the module M(quorum.kubeadm.containerd_registries) has described.
        Its C(configuration) has the C(text) of config.toml without credentials, whether that is C(unedited), containerd's C(defaults), the number of
        C(shims) that run, and the C(root) in use.
        Whether its configuration C(imports) what others write, or is to; and whether it is C(proxied), told of an HTTP proxy, or was once.
        C(foreign_crictl_config), whether somebody else wrote C(/etc/crictl.yaml).
      type: dict
      sample: {version: 2.3.7, package: containerd.io, docker: null, candidate: null, registries: [registry.k8s.io], imports: true, proxied: false}
    cri_socket:
      description: The socket of the container runtime that the kubelet uses; without a kubelet, that of the host's only runtime. Otherwise None.
      type: str
      sample: unix:///run/containerd/containerd.sock
      version_added: 0.4.0
    programs:
      description: The paths of C(kubelet), C(kubeadm) and C(kubectl), each None if it is not installed.
      type: dict
      sample: {kubelet: /usr/bin/kubelet, kubeadm: /usr/bin/kubeadm, kubectl: null}
      version_added: 0.4.0
    certificates_dir:
      description: The directory of kubeadm's certificates. The default one also where that is a link to it.
      type: str
      sample: /etc/kubernetes/pki
      version_added: 0.4.0
    kubelet:
      description: >-
        The C(version) of the kubelet that is installed, the path of its systemd C(unit), and the C(config) file that it runs with, each None without.
        C(managed), whether this collection wrote the unit; C(packaged), whether a package may have brought one;
        C(has_node_ip), whether kubeadm gives it C(--node-ip).
      type: dict
    kubeadm:
      description: The C(version) of kubeadm that is installed, or None, and the Debian C(package) that it is from, or None.
      type: dict
    images:
      description: The images of kubeadm's static pods, as the manifests on this node name them; none on others than control planes.
      type: dict
      sample: {etcd: "registry.k8s.io/etcd:3.7.0-0", kube-apiserver: "registry.k8s.io/kube-apiserver:v1.37.2"}
    trial:
      description: The components that M(quorum.kubeadm.control_plane_trial) has put on trial.
      type: dict
      sample: {kube-apiserver: {old: 1.36.5, new: 1.37.2, healthy: true}}
      version_added: 0.18.0
    state:
      description:
        - C(clean), C(control_plane) and C(worker) are what they say.
        - C(initialising) has a CA, or what an unfinished C(kubeadm init) left.
        - C(half_joined) has what an unfinished C(kubeadm join) left.
        - A node whose work was marked as unfinished, but that its cluster has as a finished member and that serves, is what it became.
      type: str
    busy:
      description: >-
        The processes of a kubeadm, and of the module around it, that an earlier run has left at work here and that did not end within O(patience). Nothing else
        that is told is certain then.
      type: list
      elements: str
      sample: []
    cloud_init_running:
      description: Whether systemd is running a stage of cloud-init, or has yet to start one in this boot.
      returned: when that is so
      type: bool
      version_added: 0.22.0
    unfinished:
      description: >-
        Whether a C(kubeadm init) or C(kubeadm join) on this node still counts as unfinished. Of a complete node it was killed after it had done its work;
        C(quorum.kubeadm.site) notes that.
      type: bool
    certificates:
      description:
        - The certificates that kubeadm, its kubeconfig files and the kubelet have here, and those of the CAs. C(name) is kubeadm's, or
          C(kubelet-client) and C(kubelet-server); C(not_before) and C(not_after) are in UTC, None where C(path) holds none that can be read; C(names) are those
          of subjectAltName.
      type: list
      elements: dict
      sample:
        - name: apiserver
          path: /etc/kubernetes/pki/apiserver.crt
          not_before: "2026-11-28T16:12:52Z"
          not_after: "2027-11-28T16:17:52Z"
          names: [cp1, kubernetes, 192.0.2.11]
    given_certificates:
      description:
        - As RV(node.certificates), those that only the owner can replace. C(name) is that of a CA with C(-issuer) for the first of its issuers to expire, or
          the API server's flag that names the file, such as C(etcd-certfile).
      returned: if there are any
      type: list
      elements: dict
      version_added: 0.25.0
    kubelet_elsewhere:
      description: >-
        The API server of another control plane that a run has left the kubelet of this one with when it was killed, and the kubelet's own after it.
        Empty where the kubelet talks to its own.
      type: list
      elements: str
      sample: []
    kubelet_serving:
      description:
        - The certificate of the kubelet's port - whether it is C(requested) from the cluster, and not signed by the kubelet itself; whether the API server of
          this host has it C(required) that the cluster's CA has signed those of kubelets; and the state of the C(approver), the unit of the role
          P(quorum.kubeadm.kubelet_certificates#role), empty where there is none.
      type: dict
      sample: {requested: true, required: true, approver: active}
    reporter_asked:
      description: Whether something checks the host's health reporter at intervals.
      returned: if it is true
      type: bool
      version_added: 0.25.0
    orderly_shutdown:
      description: Whether the service of the role P(quorum.kubeadm.orderly_shutdown#role) is installed.
      type: bool
      version_added: 0.21.0
    heartbeats:
      description:
        - The C(budget) for a lost node that the kubelet is set up for, or 0, and the duration of its C(lease), in seconds.
        - Its C(nodeStatusUpdateFrequency) in seconds, as C(timeout), because that also limits a heartbeat's request.
        - On a control plane, the C(flags) that decide when a node is lost and its pods are evicted.
      type: dict
      version_added: 0.21.0
    reserved:
      description: C(systemReserved) and C(kubeReserved) of the kubelet's configuration, where it has them.
      type: dict
      version_added: 0.21.0
    lacks_reconciler:
      description: Whether its API server does not list itself in the Service C(kubernetes).
      type: bool
    has_ca_key:
      description: Whether it has the key of the cluster CA.
      type: bool
    token_issuers:
      description: The issuers whose service account tokens its API server accepts. It signs as the first.
      type: list
      elements: str
      version_added: 0.20.0
    outdated_components:
      description: >-
        The components of a control plane that began before a file was last written that their flags name, such as a renewed certificate;
        M(quorum.kubeadm.static_pods) starts them anew.
      type: list
      elements: str
      sample: []
    encryption:
      description:
        - How a control plane encrypts what it writes to etcd, without secrets. C(flag) is the file that its API server's flag names, None without.
          C(layout) has the providers of each resource as the collection has written them; None without that file, and empty where
          somebody else has written it.
        - C(own_layout) has the same of another file, if the flag names one.
        - C(keyring) has the name and the mark of each key that the collection keeps here.
        - C(has_plain_secret), with O(stored_secrets), says whether etcd has a Secret that is not encrypted; None if etcd did not answer.
      type: dict
      sample:
        flag: /etc/kubernetes/api-server/encryption.json
        layout: {secrets: [{kind: secretbox, name: "2026", mark: 7c2e91ab}, {kind: identity, name: "", mark: ""}]}
    patches:
      description: The names of the patches for kubeadm that the role P(quorum.kubeadm.kubeadm_patches#role) has written here.
      type: list
      elements: str
      sample: [kube-apiserver+merge.yaml]
    absent_sysctls:
      description: Those of O(sysctls) that the kernel does not have, when some are given.
      type: list
      elements: str
      sample: []
    absent_files:
      description: Those of O(files) that are not here, when some are given.
      type: list
      elements: str
      sample: []
    authorities:
      description: >-
        The public files of the CAs and the service-account key, as PEM: what is C(trusted) for each, the C(chain) that pods get, the C(retired) CAs, and
        the C(rotation) that is in progress.
      type: dict
      version_added: 0.19.0
    rotation:
      description: >-
        The stage of a rotation that the host has C(reached), the authorities for which it is C(keyless),
        and its C(own_flags) that name other files of them than kubeadm's.
      type: dict
      version_added: 0.19.0
    ca_hash:
      description: The pin of the cluster's CA, or None.
      type: str
    ca_certificate:
      description: The certificate of the cluster's CA, PEM, or None.
      type: str
    endpoint:
      description: The cluster's endpoint as this node's kubeconfig files have it, a URL, or None.
      type: str
      sample: https://api.example.com:16443
    node_name:
      description: The name under which the kubelet speaks to the cluster, or None.
      type: str
    api_ready:
      description: Whether this node's own API server says it is ready, within two seconds; false on others than control planes, complete or being restored.
      type: bool
    api_problem:
      description: Why a control plane's API server is not ready, or None.
      type: str
    package_proxy:
      description: Whether the module M(quorum.kubeadm.package_proxy) has told the package manager of an HTTP proxy.
      type: bool
    packages_interrupted:
      description: Whether dpkg is at work, or was killed, as M(quorum.kubeadm.interrupted_packages) mends it.
      type: bool
    firewall:
      description: The firewalls in which M(quorum.kubeadm.host_firewall) has rules here.
      type: list
      elements: str
      sample: [nftables]
    own_proxies:
      description: The units that the roles P(quorum.kubeadm.haproxy#role) and P(quorum.kubeadm.keepalived#role) have configured here.
      type: list
      elements: str
      sample: [haproxy.service, keepalived.service]
    foreign_proxy:
      description: The admin C(socket) of an HAProxy that someone else has configured here, and the C(servers) that can be drained in it.
      returned: if it answers
      type: dict
      sample: {socket: /run/haproxy/admin.sock, servers: ["192.0.2.11:6443", "192.0.2.12:6443"]}
      version_added: 0.25.0
    proxy_authorities:
      description: The CAs of the API servers that the HAProxy of P(quorum.kubeadm.haproxy#role) trusts, PEM.
      returned: if there are any
      type: str
    expiring_keys:
      description: The keys of the repositories of Kubernetes and containerd that have expired, or will within 30 days.
      type: list
      elements: dict
      sample: [{repository: kubernetes, expires: "2026-12-29", expired: false}]
    exempt_daemons:
      description: The daemons that the collection has exempted from automatic restarts.
      type: list
      elements: str
      sample: [containerd, kubelet]
    pending_updates:
      description: The newer versions of the packages of containerd, HAProxy and keepalived, where those daemons are exempt.
      returned: with O(pending_updates)
      type: dict
      sample: {haproxy: 2.6.12-1+deb12u3}
    outdated_daemons:
      description: The units of containerd, the kubelet and this collection's daemons that run with a replaced program or library, with the names of those.
      type: dict
      sample: {haproxy.service: [libcrypto.so.3, libssl.so.3]}
    reboot_required:
      description: Whether the host asks for a reboot by C(/run/reboot-required); with O(reboot_hint) also by an RPM package, or by an outdated daemon.
      type: bool
    resolved:
      description:
        - What O(resolve) means here, None when no name was given.
        - C(addresses) are what programs get, C(hosts_file) what C(/etc/hosts) says alone, and C(stale_copies) the pods on the host's network
          that have an older copy of that file, with the template that cloud-init makes it from at every boot, if that says something else.
        - C(managed) is whether C(/etc/hosts) has a line that the collection wrote for this name of the endpoint.
      type: dict
      sample: {addresses: [192.0.2.10], hosts_file: [192.0.2.10], managed: true, stale_copies: []}
    forwarder:
      description: >-
        The C(addresses), C(max_connections) and C(ports) in the configuration of the HAProxy that forwards ports to applications. C(running) has the status
        of its servers by port and name, or is None if it does not answer. C(own_addresses) are those that keepalived moves only for it.
      returned: if its configuration or its unit exists
      type: dict
      version_added: 0.21.0
    forwarder_rules:
      description: Whether the kernel has the packet rules of the forwarded ports.
      returned: with C(forwarder)
      type: bool
      version_added: 0.22.0
    exposes_metrics:
      description: Whether the service of the role P(quorum.kubeadm.metrics#role) is installed.
      type: bool
      version_added: 0.12.0
    renewal:
      description: Whether the timer of the role P(quorum.kubeadm.renewal_timer#role) is C(installed), its C(problem) if any, and its kubeadm C(configuration).
      type: dict
      version_added: 0.19.0
    uploads:
      description:
        - Whether the timer of the role P(quorum.kubeadm.snapshot_uploads#role) is C(installed) and C(scheduled), and which of its C(programs) the host has.
        - When the C(last) archive was taken, its C(url), when the next one is C(due), and the C(problem) of the last attempt.
      type: dict
      version_added: 0.12.0
    snapshots:
      description:
        - What is known of the snapshots of etcd that the role P(quorum.kubeadm.etcd_snapshots#role) lets this host take - whether they are C(scheduled),
          when the
          C(last) was complete, and whether the last attempt has C(failed). C(room_for_days) is there if the disk has no room for a week of them.
      type: dict
      sample: {scheduled: true, last: "2026-11-28T17:00:04Z", failed: false}
    snapshot:
      description:
        - Whether a cluster can be restored from the file O(snapshot), None when no file was given. C(problem) says why not, C(taken) when it was written,
          C(revision) that of etcd in a snapshot, and C(ca_hash) and C(ca_certificate) are of the cluster whose keys this host has.
      type: dict
      sample:
        {path: /var/lib/etcd/member/snap/db, problem: null, taken: "2026-11-28T17:00:04Z", revision: null, ca_hash: "sha256:7c2e…", ca_certificate: "…"}
    etcd:
      description: >-
        The C(ca_hash) of etcd's CA and whether the host C(has_ca_key); whether it is a C(dedicated) etcd host, and then the C(name) and C(address) of its
        member, which are None until it has a manifest.
      type: dict
      version_added: 0.6.0
    key_histories:
      description: >-
        For the host's certificates, and then for those that restores have set aside, the hashes of the C(signing) authorities, and the C(certificates) of
        current and retired CAs.
      returned: with O(etcd_revision)
      type: list
      elements: dict
      version_added: 0.19.0
    restorable:
      description: >-
        The C(ca_hash), C(ca_certificate) and C(etcd_ca_hash) of the cluster whose keys the host has, also in the staging directory of a restore; None if it
        lacks a key. Only with O(etcd_revision).
      type: dict
      version_added: 0.6.0
    etcd_revision:
      description: >-
        The revision of the last change in the data of etcd on this host, whether it runs or not; None where there are none, or without O(etcd_revision).
      type: int
    etcd_database:
      description: The path of the database of this host's etcd member, by its manifest.
      returned: with O(etcd_revision)
      type: str
      version_added: 0.20.0
    unfinished_restore:
      description: The record of a restore, until it has ended.
      returned: when there is one
      type: dict
      version_added: 0.20.0
    address_movers:
      description: >-
        The owner's static pods and keepalived service that may move a virtual IP. Each has a C(manifest), empty for the service, and the C(addresses) and
        names in its configuration. Static pods that an interrupted restore or join has set aside are included.
      returned: when there are any
      type: list
      elements: dict
      version_added: 0.20.0
    restoring:
      description: Whether this control plane begins with a snapshot, by a restore that has not come to its end.
      type: bool
    has_old_endpoint:
      description: Whether a change of the endpoint has begun on this host, and has not removed the old endpoint yet.
      returned: when that is so
      type: bool
      version_added: 0.4.0
    old_endpoint:
      description: The C(ports) of the old and the new endpoint, the C(binds) on which the collection's HAProxy serves the API, and whether C(keepalived) runs.
      returned: with RV(node.has_old_endpoint)
      type: dict
      version_added: 0.20.0
    damage:
      description: Evidence for the playbook C(quorum.kubeadm.repair), by subject. Its content is internal, and may change in any release.
      type: dict
      version_added: 0.17.0
    endpoint_use:
      description:
        - The servers of the host's C(kubeconfigs) and their C(addresses), the collection's C(own_entries) in C(/etc/hosts), what O(resolve) is
          C(resolved_by_others) to, its HAProxy and keepalived as C(daemons), and the C(record) of a change that has begun.
        - On a control plane also the API server's shutdown C(flags), why kubeadm C(cannot_sign) its certificate, and the C(references) to an endpoint in
          ConfigMaps and pods.
      returned: when O(endpoint_use=true)
      type: dict
      version_added: 0.4.0
    upgrade:
      description:
        - What an upgrade has to know, None when O(upgrade=false).
        - C(etcd_mb) that etcd's data takes, and C(deprecated_apis) that somebody has asked this node's API
          server for since it was started, each a list of group, version, resource and the release that removes it. C(metrics_problem) says why
          they are not known.
        - C(kubelet_flags), the names of the running kubelet's flags that an upgrade leaves as they are.
        - C(referring_pods), the manifests of static pods that refer to API objects; and C(selinux), whether that is enabled.
        - C(previous), for each version that this control plane was upgraded to, the one before; and C(snapshots), the paths of those that upgrades took first.
      type: dict
      sample:
        etcd_mb: 133
        deprecated_apis: [[flowcontrol.apiserver.k8s.io, v1beta3, flowschemas, "1.32"]]
        metrics_problem: null
        kubelet_flags: [config, kubeconfig]
"""

import ipaddress
import os
import platform
import re
import socket
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Iterable

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import BEGUN, data_revision, find, read_record, restore_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import read_scheduled
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import DIRECTORY as SNAPSHOTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_retention import shortened_reach
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.status import read_uploads
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import NAME_LENGTH, Process, all_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable, text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import read_authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificates import CertificateError
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import read_serving
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import read_certificates, read_given
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal.status import read_renewal
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.rotation.progress import read_progress
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.stored_objects import has_plain_secret
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.address_movers import read_movers
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.facts import read_endpoint_use, read_old_endpoint
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.foreign_proxy import read_foreign_proxy
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarder_facts import read_forwarder
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarder_rules import has_rules
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.health_requests import is_reporter_asked
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_etcd_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import firewall, hosts_file, machine, node_settings
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.host_pods import stale_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_change import template_edit
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine_condition import read_condition
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.neighbour import who_has
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_interfaces import is_pod_interface
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import metrics, wait_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import wait_for_earlier
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_server import left_elsewhere
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.membership import actual_membership
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_ip import read_node_ip
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import ENDPOINT_RECORD, own_proxies
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    API_SERVER_MANIFEST,
    PATCHES,
    UNFINISHED_MARK,
    ApiServer,
    certificates_dir,
    read_api_server,
    read_images,
    token_issuers,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.settings_files import METRICS_UNIT
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import STARTING, is_starting, outdated, why_unhealthy
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import read_heartbeats
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.reconciler import lacks_reconciler
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.reserved import read_reserved
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.readers import read_damage
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import daemons, package_proxy, registries, repository_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.containerd_facts import read_configuration
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import read_cri_socket, read_kubelet_setup, read_programs
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.interrupted_packages import is_interrupted
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.reboot_hint import reboot_required
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.upgrade_facts import read_upgrade_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade.upgrade_trial import read_trial

ROOT = Path("/")
# A process that is just being started again has another socket by the time that processes are read.
LOOKS = 3
VERSIONS = {
    "containerd": ["containerd", "--version"],
    "kubelet": ["kubelet", "--version"],
    "kubeadm": ["kubeadm", "version", "--output", "short"],
}
# /readyz is "etcd failed" for a moment whenever etcd elects a leader: no reason to call a server dead, or to plan without it. On a machine that is busy
# with its first pods, elections have taken that long. The first to ask meanwhile is not answered at all: the API server asks etcd for two seconds, and then
# says that it failed (newETCD3Check in staging/src/k8s.io/apiserver/pkg/storage/storagebackend/factory/etcd3.go). Seconds.
MOMENT = 2.0
ELECTION = 10.0

# The owner of the endpoint's line, as the role endpoint writes it.
ENDPOINT = "endpoint"

# Within that, a neighbour on the same segment has answered. Seconds.
NEIGHBOUR_ANSWER = 0.05


def process_name(process: Process) -> str:
    """Return a process's name, whole where the kernel keeps its first 15 letters alone."""
    name = process.name()
    program = os.path.basename(process.program()) if len(name) == NAME_LENGTH else name
    return program if program.startswith(name) else name


def processes(inodes: Iterable[str], root: Path = ROOT) -> dict[str, str]:
    """Return the names of the processes that hold the sockets with these inodes."""
    wanted = {f"socket:[{inode}]": inode for inode in inodes}
    found: dict[str, str] = {}
    for process in all_processes(root / "proc"):
        if len(found) == len(wanted):
            break
        found.update({wanted[file]: name for file in process.open_files() if file in wanted and (name := process_name(process))})
    return found


def listening(root: Path = ROOT) -> list[dict[str, Any]]:
    """Return who listens."""
    sockets: list[machine.Socket] = []
    names: dict[str, str] = {}
    for _look in range(LOOKS):
        sockets = [one for table in ("tcp", "tcp6") for one in machine.parse_listeners(text_if_readable(root / "proc/net" / table))]
        names.update(processes({one["inode"] for one in sockets} - set(names), root))
        if all(one["inode"] in names for one in sockets):
            break
    return sorted(
        ({"port": one["port"], "address": one["address"], "process": names.get(one["inode"])} for one in sockets),
        key=lambda one: (one["port"], one["address"]),
    )


def debian_package(program: str, *names: str, root: Path = ROOT) -> str | None:
    """Return which of these Debian packages a program is installed from."""
    lists = {name: text_if_readable(root / f"var/lib/dpkg/info/{name}.list") for name in names}
    return next((name for name, files in lists.items() if f"bin/{program}\n" in files), None)


def imports_others(root: Path = ROOT) -> bool:
    """Return whether containerd is to read what others write into conf.d.

    One that an earlier release has configured goes on without until there is something to read: it would be restarted for nothing.
    """
    configuration = text_if_readable(root / "etc/containerd/config.toml")
    without = configuration.startswith(node_settings.HEADER) and "\nimports = " not in configuration
    return not without or any((root / "etc/containerd/conf.d").glob("*.toml"))


def has_foreign_crictl_config(root: Path = ROOT) -> bool:
    """Return whether /etc/crictl.yaml has settings that the role containerd did not write."""
    text = text_if_readable(root / "etc/crictl.yaml")
    return bool(text.strip()) and not text.startswith(node_settings.HEADER)


def candidate(runner: Runner, root: Path = ROOT) -> str | None:
    """Return the version of containerd that the distribution offers."""
    if (root / "usr/bin/apt-cache").exists():
        return machine.parse_candidate(runner(["apt-cache", "policy", "containerd"]).stdout)
    # Quiet and from the cache: EL has no containerd of its own, and a repository that does not answer is not this module's business.
    found = runner(["dnf", "--quiet", "--cacheonly", "repoquery", "--latest-limit=1", "--queryformat=%{version}", "containerd"])
    return machine.parse_version(found.stdout) if found.rc == 0 else None


def from_dns(name: str) -> list[str]:
    """Return the addresses that DNS knows; none too when it does not answer."""
    # resolv.conf(5): by default glibc waits twice five seconds for each server.
    os.environ["RES_OPTIONS"] = "timeout:2 attempts:1"
    try:
        return list(dict.fromkeys(str(entry[4][0]) for entry in socket.getaddrinfo(name, None, type=socket.SOCK_STREAM)))
    except OSError:
        return []


def resolved(name: str, ask_dns: bool, root: Path = ROOT) -> dict[str, Any]:
    """Return what a name means on this host."""
    hosts = text_if_readable(root / "etc/hosts")
    known = hosts_file.addresses(hosts, name)
    template = template_edit(hosts, ENDPOINT, root)
    return {
        "addresses": known or (from_dns(name) if ask_dns else []),
        "hosts_file": known,
        "managed": any(hosts_file.addresses(line, name) for line in hosts_file.owned(hosts, ENDPOINT)),
        "stale_copies": [*([template.path] if template else []), *(copy.pod for copy in stale_copies(hosts, ENDPOINT, root))],
    }


def network_driver(interface: str | None, root: Path = ROOT) -> str | None:
    """Return the name of the driver of an interface's device; a virtual interface has no device."""
    driver = root / "sys/class/net" / (interface or "") / "device/driver"
    return driver.resolve().name if interface and driver.exists() else None


def taken_by(address: str, interfaces: Iterable[machine.Interface], root: Path = ROOT) -> str | None:
    """Return who has an address on one of the segments that it belongs to."""
    wanted = ipaddress.ip_address(address)
    for interface in interfaces:
        own = [ipaddress.ip_interface(f"{one['address']}/{one['prefix']}") for one in interface["addresses"]]
        if any(wanted in one.network for one in own) and wanted not in [one.ip for one in own]:
            return who_has(wanted, interface["name"], NEIGHBOUR_ANSWER, root)
    return None


def cloud_init_running(runner: Runner, root: Path = ROOT) -> bool:
    """Ask systemd and not cloud-init, whose status stays "running" after a stage was killed, or was started by hand."""
    if not (root / "run/cloud-init").is_dir():
        return False
    jobs = runner(["systemctl", "list-jobs", "--no-legend", "--full"]).stdout
    return re.search(r"\scloud-(init[\w-]*|config|final)\.service\s+start\s", jobs) is not None


def patches(root: Path = ROOT) -> list[str]:
    """Return the names of the patches on this node. Those that are not wanted are deleted, so only plain files count."""
    directory = root / PATCHES
    files = (entry for entry in directory.glob("[!.]*") if entry.is_file() and not entry.is_symlink())
    return sorted(entry.name for entry in files)


def why_not_ready(root: Path, server: ApiServer) -> str | None:
    """Return why this node's API server is not ready, None when it is, after the time that may pass until it is."""
    problem = wait_ready(root, server, MOMENT)
    if problem and re.search(r" answers \d+: .*\betcd|timed out", problem):
        problem = wait_ready(root, server, ELECTION)
    # The kubelet may just have restarted it. One that lacks etcd is not waited for.
    for _attempt in attempts(Deadline(STARTING), 0.0):
        if not problem or not is_starting("kube-apiserver", root) or why_unhealthy("etcd", root):
            break
        problem = wait_ready(root, server, MOMENT)
    return problem


def why_not_serving(root: Path, server: ApiServer, member: dict[str, Any], glance: bool = False) -> str | None:
    """Like why_not_ready, given the evidence about the etcd member beside the API server."""
    if member.get("empty"):
        return "it serves an empty cluster, because its etcd member has lost its data: run quorum.kubeadm.repair"
    if not member.get("answers") and (member.get("torn") or member.get("logged")):
        # No election will help.
        return wait_ready(root, server, 0)
    return wait_ready(root, server, MOMENT) if glance else why_not_ready(root, server)


def node(
    containerd_candidate: bool,
    runner: Runner = run,
    root: Path = ROOT,
    resolve: str | None = None,
    ask_dns: bool = True,
    sysctls: Iterable[str] = (),
    files: Iterable[str] = (),
    reboot_hint: bool = False,
    upgrade: bool = False,
    patience: float = 0.0,
    kernel_modules: Iterable[str] = (),
    unused_address: str | None = None,
    snapshot: str | None = None,
    etcd_revision: bool = False,
    pending_updates: bool = False,
    endpoint_use: bool = False,
    unused_second_address: str | None = None,
    thorough: bool = False,
    unused_addresses: Iterable[str] = (),
    stored_secrets: bool = False,
    glance: bool = False,
) -> dict[str, Any]:
    """Read the node."""
    # First, so that all else is read after cloud-init has finished.
    is_booting = cloud_init_running(runner, root)
    busy = wait_for_earlier(root, 0.0 if glance else patience)
    membership = actual_membership(root)
    with ThreadPoolExecutor() as side_by_side:
        addresses = side_by_side.submit(runner, ["ip", "-json", "address"])
        versions = {name: side_by_side.submit(machine.installed_version, runner, command) for name, command in VERSIONS.items()}
        offered = side_by_side.submit(candidate, runner, root) if containerd_candidate else None
        meant = side_by_side.submit(resolved, resolve, ask_dns, root) if resolve else None
        replaced = side_by_side.submit(daemons.outdated_daemons, own_proxies(root), runner, root)
        updates = side_by_side.submit(daemons.pending_updates, daemons.exempt(root), runner, root) if pending_updates else None
        keys = side_by_side.submit(repository_keys.expiring, time.time(), runner, root)
        reboot = side_by_side.submit(reboot_required, runner, reboot_hint, root)
        condition = side_by_side.submit(read_condition, kernel_modules, socket.gethostname(), runner, root)
        taken = side_by_side.submit(lambda: taken_by(unused_address, machine.parse_addresses(addresses.result().stdout), root)) if unused_address else None
        damage = side_by_side.submit(read_damage, root, thorough, ["activity"]) if glance else side_by_side.submit(read_damage, root, thorough)
        sockets = listening(root)
        restoring = (root / BEGUN.lstrip("/")).is_dir() and (root / UNFINISHED_MARK).exists()
        # A restored cluster has its clients as soon as its API server is ready, whatever kubeadm has left undone.
        may_serve = membership["state"] == "control_plane" or (restoring and membership["state"] == "initialising")
        server = read_api_server(root) if may_serve else None
        problem = why_not_serving(root, server, damage.result().get("etcd") or {}, glance) if server else None
        serves = server is not None and problem is None
        facts = read_upgrade_facts(root, (lambda: metrics(root, server)) if server and serves else None) if upgrade else None
    if addresses.result().rc != 0:
        raise Refused(f"`ip -json address` failed: {addresses.result().stderr.strip()}. Install iproute2 (Debian, Ubuntu) or iproute (EL)")
    interfaces = machine.parse_addresses(addresses.result().stdout)
    outward = machine.stable_address(interfaces, machine.outward_address())
    routes = machine.parse_routes(text_if_readable(root / "proc/net/route"), text_if_readable(root / "proc/net/ipv6_route"))
    default_interface = machine.interface_of(interfaces, outward)
    kernel = os.uname()
    encryption, snapshots = encryption_at_rest.read(root), read_scheduled(runner, root)
    if stored_secrets and serves and encryption["flag"] == encryption_at_rest.FILE:
        encryption["has_plain_secret"] = has_plain_secret(root)
    if (days := shortened_reach(root / SNAPSHOTS, "timer-")) is not None:
        snapshots["room_for_days"] = days
    return {
        "system": machine.parse_os_release(text_if_readable(root / "etc/os-release"), kernel.machine),
        "hostname": socket.gethostname(),
        "kernel": kernel.release,
        "memory_mb": machine.parse_memory_mb(text_if_readable(root / "proc/meminfo")),
        "memory_available_mb": machine.parse_memory_mb(text_if_readable(root / "proc/meminfo"), "MemAvailable"),
        "swap": machine.has_swap(text_if_readable(root / "proc/swaps")),
        "python": platform.python_version(),
        "interfaces": interfaces,
        "routes": [route for route in routes if not is_pod_interface(route["interface"])],
        "clock": time.time(),
        "condition": condition.result(),
        "taken_by": taken.result() if taken else None,
        **({"second_taken_by": taken_by(unused_second_address, interfaces, root)} if unused_second_address else {}),
        **({"addresses_taken_by": {one: taken_by(one, interfaces, root) for one in unused_addresses}} if unused_addresses else {}),
        "default_address": outward,
        "default_interface": default_interface,
        "node_ip": read_node_ip(root),
        "network_driver": network_driver(default_interface, root),
        "listening": sockets,
        "containerd": {
            "version": versions["containerd"].result(),
            "package": debian_package("containerd", "containerd.io", "containerd", root=root),
            "docker": debian_package("dockerd", "docker-ce", "docker.io", root=root),
            "candidate": offered.result() if offered else None,
            "registries": registries.described(root),
            "imports": imports_others(root),
            "configuration": read_configuration(runner, root),
            "foreign_crictl_config": has_foreign_crictl_config(root),
            "proxied": (root / "etc/containerd/proxy.env").exists(),
        },
        "cri_socket": read_cri_socket(root),
        "programs": read_programs(root),
        "certificates_dir": f"/{certificates_dir(root)}",
        "kubelet": {"version": versions["kubelet"].result(), **read_kubelet_setup(root)},
        "kubeadm": {"version": versions["kubeadm"].result(), "package": debian_package("kubeadm", "kubeadm", root=root)},
        "images": read_images(root),
        "trial": read_trial(root),
        **membership,
        "busy": busy,
        **({"cloud_init_running": True} if is_booting else {}),
        **({"absent_sysctls": node_settings.absent_sysctls(sysctls, root)} if sysctls else {}),
        **({"absent_files": [path for path in files if not (root / path.lstrip("/")).exists()]} if files else {}),
        "unfinished": (root / UNFINISHED_MARK).exists(),
        "patches": patches(root),
        "authorities": read_authorities(root),
        "rotation": read_progress(root),
        "certificates": read_certificates(root),
        **({"given_certificates": given} if (given := read_given(root)) else {}),
        "kubelet_elsewhere": left_elsewhere(root),
        "kubelet_serving": read_serving(runner, root),
        "outdated_components": outdated(root),
        "token_issuers": token_issuers(text_of(root / API_SERVER_MANIFEST)),
        "heartbeats": read_heartbeats(root),
        "reserved": read_reserved(root),
        "lacks_reconciler": lacks_reconciler(root),
        "has_ca_key": (root / certificates_dir(root) / "ca.key").exists(),
        "encryption": encryption,
        "api_ready": serves,
        "api_problem": problem,
        "package_proxy": package_proxy.is_configured(root),
        "packages_interrupted": is_interrupted(root),
        "firewall": firewall.left(root),
        "own_proxies": own_proxies(root),
        **({"foreign_proxy": foreign} if (foreign := read_foreign_proxy(root)) else {}),
        **({"reporter_asked": True} if is_reporter_asked(root) else {}),
        **({"proxy_authorities": trusted} if (trusted := text_if_readable(root / "etc/haproxy/kubernetes-ca.crt")) else {}),
        **({"forwarder": forwarder, "forwarder_rules": has_rules(runner)} if (forwarder := read_forwarder(root)) else {}),
        "expiring_keys": keys.result(),
        "exempt_daemons": daemons.exempt(root),
        **({"pending_updates": updates.result()} if updates else {}),
        "outdated_daemons": replaced.result(),
        # Nothing else restarts them.
        "reboot_required": reboot.result() or (reboot_hint and bool(replaced.result())),
        "resolved": meant.result() if meant else None,
        "snapshots": snapshots,
        "renewal": read_renewal(runner, root),
        "uploads": read_uploads(runner, root, thorough),
        "orderly_shutdown": (root / "etc/systemd/system/quorum-shutdown.service").exists(),
        "exposes_metrics": (root / METRICS_UNIT.lstrip("/")).exists(),
        "snapshot": find(root, snapshot) if snapshot else None,
        "etcd": read_etcd_facts(root),
        "etcd_revision": data_revision(root) if etcd_revision else None,
        **(restore_facts(root) if etcd_revision else {}),
        **({"address_movers": movers} if (movers := read_movers(runner, root)) else {}),
        "restoring": restoring,
        **({"unfinished_restore": record} if (record := read_record(root)) else {}),
        "upgrade": facts,
        "damage": damage.result(),
        **({"has_old_endpoint": True, "old_endpoint": read_old_endpoint(runner, root)} if (root / ENDPOINT_RECORD).exists() else {}),
        **({"endpoint_use": read_endpoint_use(resolve, serves, runner, from_dns, root)} if endpoint_use else {}),
    }


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "containerd_candidate": {"type": "bool", "default": False},
            "resolve": {"type": "str"},
            "ask_dns": {"type": "bool", "default": True},
            "sysctls": {"type": "list", "elements": "str", "default": []},
            "files": {"type": "list", "elements": "path", "default": []},
            "pending_updates": {"type": "bool", "default": False},
            "reboot_hint": {"type": "bool", "default": False},
            "upgrade": {"type": "bool", "default": False},
            "patience": {"type": "float", "default": 0},
            "kernel_modules": {"type": "list", "elements": "str", "default": []},
            "unused_address": {"type": "str"},
            "unused_second_address": {"type": "str"},
            "unused_addresses": {"type": "list", "elements": "str", "default": []},
            "snapshot": {"type": "path"},
            "endpoint_use": {"type": "bool", "default": False},
            "thorough": {"type": "bool", "default": False},
            "glance": {"type": "bool", "default": False},
            "stored_secrets": {"type": "bool", "default": False},
            "etcd_revision": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    if os.geteuid() != 0:
        module.fail_json(msg="node_info reads keys and the sockets of other processes, which requires root: set `become: true` on the play")
    try:
        read_node = node(**module.params)
        module.exit_json(changed=False, node=read_node)
    except (CertificateError, Refused, ValueError) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
