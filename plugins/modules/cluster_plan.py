#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin cluster_plan, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_plan
short_description: Validate the inputs of a cluster and plan the steps for each host
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Reads the C(cluster_*) variables of all hosts of the cluster, including those outside C(--limit), applies the defaults, and combines them with the facts
    gathered from the hosts. C(docs/reference/inputs.md) lists the variables.
  - Fails with one message that lists every problem, each with the variable or host, what is wrong, and how to correct it.
  - The primary is a control plane that already serves the cluster. Only if there is none does the first control plane of the inventory initialise the
    cluster.
  - Prints a short summary of what the hosts will do.
  - Runs on the controller, connects to no host, and changes nothing.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  procedure:
    description:
      - The procedure to plan, named after its playbook; V(guide) belongs to the lab.
      - It determines the checks, whether an unreachable host stops the run, and which C(-e) variables are accepted.
    type: str
    choices:
      - site
      - verify
      - drill
      - reboot
      - etcd_defragment
      - upgrade
      - reconfigure
      - change_endpoint
      - rotate_encryption_key
      - renew_certificates
      - remove_node
      - reset
      - snapshot
      - restore
      - repair
      - guide
      - monitoring
      - support_archive
      - bundle
      - rollback
      - rotate_ca
    default: site
  control_planes:
    description: The hosts of the inventory that are to be control planes. When not given, the group of that name.
    type: list
    elements: str
  workers:
    description: The hosts that are to be workers. When not given, the group of that name.
    type: list
    elements: str
  proxies:
    description: The hosts that serve a virtual IP. When not given, the group of that name; when empty, the control planes do.
    type: list
    elements: str
  run_hosts:
    description:
      - The hosts that this run is for. Each must have been found, and only they get a step to take.
      - When not given, O(procedure) decides; for V(site) they are all hosts of the play.
    type: list
    elements: str
  facts_variable:
    description: The variable in which each host has the registered result of M(quorum.kubeadm.cluster_host_info).
    type: str
    default: found
  found_elsewhere:
    description:
      - Results of M(quorum.kubeadm.cluster_host_info) run in a loop by delegation, for hosts outside C(--limit).
        The C(item) of each is the host, its C(node) what was found; without C(node) the host did not answer, and C(problem) says why.
    type: list
    elements: dict
    default: []
  cluster:
    description: The C(cluster) that M(quorum.kubeadm.cluster_info) returned, if there is one.
    type: dict
  online:
    description: Whether to read the manifests behind URLs before a cluster is made, so that it is known whether the controller can have them.
    type: bool
    default: false
  must_pass:
    description: Whether a refusal fails the task. Otherwise it is returned in place of the plan.
    type: bool
    default: true
    version_added: 0.17.0
  drained:
    description: The hosts that C(reconfigure) has to drain, as M(quorum.kubeadm.cluster_reconfiguration) has found them after a first plan.
    type: list
    elements: str
    version_added: 0.25.0
seealso:
  - module: quorum.kubeadm.cluster_host_info
  - module: quorum.kubeadm.cluster_info
"""

EXAMPLES = r"""
- name: Plan the cluster by what cluster_host_info has found
  quorum.kubeadm.cluster_plan:
    procedure: site
  run_once: true
  register: planned
"""

RETURN = r"""
refusal:
  description: The problems that prevent a plan.
  returned: if there are any, and O(must_pass=false)
  type: list
  elements: str
  version_added: 0.17.0
options:
  description: The C(--limit) and C(-e) options that a repetition of the run needs. A value that may be secret is replaced by dots.
  returned: if the procedure takes the Lease
  type: str
  version_added: 0.17.0
rules:
  description: The names of the gates, the paths of the hooks, and where the run stops; for M(quorum.kubeadm.wave_check).
  returned: if a rolling procedure has any of them
  type: dict
  version_added: 0.16.0
plan:
  description: >-
    The inputs as they were read, and what follows from them and from what was found. It holds no secret but the environment variables of kubeadm's documents,
    and is not shown where there are any.
  returned: success
  type: dict
  contains:
    inputs:
      description:
        - The inputs of the whole cluster by their names in C(docs/reference/inputs.md) without C(cluster_), with their defaults, and with C(~) in paths
          of the controller resolved; secrets are left out. Without an endpoint, C(endpoint_name) is the address of the control plane.
      type: dict
    endpoint:
      description:
        - What follows from the type of the endpoint, C(port), C(host_port), the name and the port, C(balanced), whether an
          external load balancer serves it, C(floating), whether one of the proxies has that address at
          a time, and C(mover), what moves it between them, V(keepalived) or nothing.
        - With health reporters behind a load balancer, C(balancer) has its C(host), C(port) and C(wait), and C(observed) unless it is declared to ask them.
      type: dict
    balancer:
      description:
        - How that load balancer is tested, C(test) (V(fail), V(warn) or V(skip)), C(listen) (whether nothing serves yet), C(needs_hairpin),
          C(subject), the inputs to name when it fails,
          C(addresses) where it is, and the C(backends) it has to reach.
      type: dict
    primary:
      description: The control plane that initialises the cluster or lets others join it.
      type: str
    initialise:
      description: Whether the primary has to initialise the cluster.
      type: bool
    ca_certificate:
      description: The certificate of the existing cluster's CA, empty when there is no cluster.
      type: str
    stale_members:
      description: C(name) and C(address) of new machines in the place of control planes that died; etcd has to forget those first.
      type: list
      elements: dict
    stale_nodes:
      description: C(name) and C(address) of machines that have to join, by names of nodes which the cluster has to forget first.
      type: list
      elements: dict
    reset:
      description: The hosts whose unfinished C(kubeadm init) or C(kubeadm join) has to be cleaned first.
      type: list
      elements: str
    joining:
      description: The hosts that have to join; C(joining_control_planes) and C(joining_workers) are its two parts.
      type: list
      elements: str
    joining_control_planes:
      description: The control planes that have to join.
      type: list
      elements: str
    joining_workers:
      description: The workers that have to join.
      type: list
      elements: str
    registering:
      description: >-
        The hosts that belong to the cluster and on which something is left to do for that. It has lost them, since somebody has deleted their Nodes, or
        their C(kubeadm join) was killed when it had done its work.
      type: list
      elements: str
    marked:
      description: The hosts whose nodes are new in the cluster and get labels or taints.
      type: list
      elements: str
    present:
      description: The nodes of this run that belong to the cluster already, by their names in it.
      type: list
      elements: str
    awaited:
      description: All nodes of this run, by their names in the cluster.
      type: list
      elements: str
    order:
      description: >-
        All nodes in the order in which they are visited by a procedure that works on one after the other, C(control_planes) with etcd's leader second to
        last and the active router last, and C(workers). Dedicated C(etcd) hosts, if there are any, come before them.
      type: dict
      sample: {control_planes: [cp1, cp3, cp2], workers: [w1, w2, w3]}
    visits:
      description: >-
        By host what the role P(quorum.kubeadm.node_maintenance#role) is told of it, C(name), C(control_plane), C(serving), a control plane that answers
        meanwhile, C(proxies), the hosts whose HAProxy sends it no connections, C(address), the virtual IP where it may have it and another host takes it,
        and C(later), the names of the control planes that are visited after it; and whether it C(enters), which is in service before, and C(returns) into it.
      type: dict
    leaving:
      description: >-
        By name the nodes that are taken out of the cluster, of which the plan tells no more, since it is that of the cluster without them - whether the machine
        is C(dead), as it has to be where it does not answer, the C(addresses) at which it would, and the C(address) by which the cluster knows it, empty where
        another machine has that by now.
      type: dict
      sample: {cp3: {dead: false, addresses: [192.0.2.13], address: 192.0.2.13}}
    endpoint_changes:
      description: Whether the endpoint is served otherwise without these nodes.
      type: bool
    firewall_changes:
      description: Whether the firewall rules of the other hosts are written again without these nodes.
      type: bool
      version_added: 0.5.0
    todo:
      description: >-
        The hosts of this run on which such a procedure has something to do, and those that an earlier run entered and did not leave. None where the
        procedure finds out later.
      type: list
      elements: str
    compared:
      description: The members whose files are compared with the cluster's ConfigMaps before an upgrade, or before a control plane joins.
      type: list
      elements: str
    expired:
      description: >-
        The hosts of this run that have left the cluster because their certificates have expired, C(control_planes) and C(workers). None of them serves
        anybody.
      type: dict
      sample: {control_planes: [], workers: [w2]}
    notes:
      description: What sets hosts apart when they are visited, in words for the user.
      type: dict
      sample: {cp2: holds the virtual IP}
    left_behind:
      description: The nodes that are not Ready and that C(--limit) excludes, as C(hosts) of the inventory and C(nodes) of the cluster, and a C(notice) of them.
      type: dict
    vrrp_tests:
      description: The options of M(quorum.kubeadm.vrrp_probe), by proxy; empty unless keepalived is to be set up.
      type: dict
    package_managers:
      description: The hosts on which M(quorum.kubeadm.package_manager) has work, each with the daemons to exempt from automatic restarts.
      type: dict
    repository_tests:
      description: The options of M(quorum.kubeadm.repository_probe), for each host on which packages are to be installed.
      type: dict
    drains:
      description: Whether the procedure moves the pods of a node away before it works on it.
      type: bool
    replacement:
      description: >-
        C(first), whether a Deployment of one replica gets its new pod before the old one is evicted, and C(fall_back), whether that may yield to a plain
        eviction.
      type: dict
    retention:
      description: >-
        How many C(archives) the controller keeps, how many scheduled C(snapshots) each host keeps (0 to keep them by age), and how many C(uploads) the
        destination keeps (0 for all) besides one a day for C(upload_days).
      type: dict
    lease:
      description: >-
        C(run), the name of this run, by which it holds the Lease, whether an earlier run has C(left) it, and C(takes_over), the name of that run, or nothing
        where it said itself that it failed. C(waits_for), the hosts on which its processes may still be running.
      type: dict
    words:
      description: The procedure's own words that were said with C(-e), or in the inventory, with their values.
      type: dict
    revoke:
      description: Whether join credentials have to be taken back, those of this run or those that a killed one left.
      type: bool
    nodes:
      description:
        - By host, its C(inputs), as above, C(name) in the cluster, C(address), C(interface), C(control_plane), C(step) (V(none), V(init), V(join),
          V(rejoin) or V(register)), C(reset), C(endpoint_address) (what the endpoint's name resolves to on it), C(endpoint_address_joined) (the same once it
          has joined), C(hosts_entries) (C(name) and C(address) of the nodes
          that it knows by C(/etc/hosts)), C(sysctls), C(keeps_containerd), whether its containerd stays as it is, C(left_to_upgrade), whether
          Kubernetes' programs do because an upgrade is under way, their C(version), the C(bundle_path) of it, C(sandbox_image),
          C(existing_programs), whether someone else has installed those, C(existing_runtime), the CRI socket of a runtime that is left alone,
          C(runs_etcd), whether it has an etcd member, C(upgrade_configuration), what C(kubeadm upgrade) is told,
          C(marks), the labels and taints of the inventory that the node has or gets, C(patches) for kubeadm and C(files) for API servers (C(path) and
          C(content)), C(encryption), the providers that its API server begins with, C(init_configuration) and C(join_configuration), what C(kubeadm init), or
          its phases, and C(kubeadm join) are told of it.
      type: dict
    etcd_hosts:
      description: The dedicated etcd hosts, each as in RV(plan.nodes) and with a C(cluster_configuration) of its own.
      type: dict
      version_added: 0.6.0
    etcd:
      description:
        - Whether etcd is C(stacked), and whether it is C(ours) to run.
        - For a dedicated etcd, the hosts that are C(joining), in that order; by etcd host, another one that is C(serving); the host that has the
          C(authority), which is etcd's CA with its key; and the control planes C(needing_authority).
      type: dict
      version_added: 0.6.0
    proxies:
      description:
        - By host that serves the endpoint, its C(address) for VRRP, the C(listen_address) of HAProxy, the C(interface) of the virtual IP,
          the C(peers), the C(priority), C(owns_first), C(bundle_path), C(statistics_address), where its statistics page listens, and C(etcd_address),
          where it tells the others of its etcd; empty where proxies have none. C(further_binds) are the places at which it still serves an old endpoint.
      type: dict
    reporters:
      description: The control planes that report the health of their API server to HAProxy or to the load balancer.
      type: list
      elements: str
    proxy_ports:
      description: C(monitor), C(etcd) and C(statistics), where HAProxies are asked how they are, each for the etcd beside it, and for their page.
      type: dict
    forwarding:
      description: >-
        The C(addresses), C(max_connections) and C(ports) that the proxies forward. Each port has C(port), C(target_port), C(health_check), C(proxy_protocol)
        and C(backends), each with C(host), C(name) and C(address). C(updated), if any, are the proxies on which only the backends change.
      type: dict
      returned: with C(cluster_forwarded_ports)
      version_added: 0.21.0
    proxy_timings:
      description: >-
        C(check_interval), C(check_timeout), C(dead_interval), C(dead_timeout) and C(connect_timeout), in milliseconds, and C(dead_fall): how soon
        HAProxy notices that an API server is late, or dead.
      type: dict
    firewall:
      description: >-
        C(openings), by host what its firewall lets in, C(peers), the addresses by the names that openings have for them, and C(ssh_ports), by host; as the role
        P(quorum.kubeadm.firewall#role) takes them.
      type: dict
    places:
      description: >-
        By host the ports of others that M(quorum.kubeadm.closed_ports) tries from it, C(host), C(address), C(port) and C(purpose). To build, those between
        machines that join and others; to verify, all.
      type: dict
    backends:
      description: C(name), C(address) and C(port) of every API server.
      type: list
      elements: dict
    clients:
      description: >-
        The hosts that measure what a procedure costs, each with the address or the name at which it asks the endpoint. None where no node sees the endpoint
        as others do.
      type: dict
      sample: {w1: 192.0.2.10, w3: 192.0.2.10}
    vrrp:
      description: C(router_id) and C(state_file), the file by which keepalived is told how HAProxy is.
      type: dict
    containerd:
      description: C(source), C(version), empty where any will do that is there, C(preferred_version) for a first installation, and C(systemd_cgroup).
      type: dict
    http_proxy:
      description:
        - Whether an HTTP proxy is C(given), its C(exceptions), the URLs of the package C(repositories) that are added, and which of them are asked
          C(direct)ly. Not the proxy itself, whose URL may have a password in it.
      type: dict
    kubeadm:
      description:
        - What kubeadm is told of the cluster, without secrets, C(cluster_configuration), C(kubelet_configuration) and C(kube_proxy_configuration).
      type: dict
    kubelet_certificates:
      description:
        - The certificates of kubelets' ports - whether kubelets are to have them C(requested) from the cluster, whether API servers have them C(required),
          which nodes are C(missing) one, whether a C(further) step follows this run, and whether C(approver_goes), since nobody needs it afterwards.
      type: dict
    upgrade:
      description:
        - What an upgrade does next, None for other procedures - the version that is C(there), the next C(version), the C(further) ones of the path,
          C(own_etcd), whether kubeadm brings the etcd of that version, the name of the C(snapshot) of etcd, and C(nodes), by host that has something to do
          C(mode) (V(apply) or V(node)) and C(drain).
      type: dict
    change_endpoint:
      description:
        - What C(change_endpoint) does, None for other procedures - the new C(server), the hosts of each of the C(stages), the work on each of the C(hosts),
          the firewall's C(openings) for the old endpoint, the C(documents) for kubeadm-config, what is C(probed), the C(daemon_sets) to restart,
          and the C(id) of the change.
      type: dict
      version_added: 0.4.0
    restore:
      description:
        - The snapshot that the first control plane begins with, None where there is none - its C(path) on the controller, or on the control plane C(host),
          and the control planes that are C(replaced). The path is empty where that control plane serves already, and a killed run has left the end of its work.
        - etcd begins C(bump) revisions after the snapshot.
      type: dict
    encryption:
      description:
        - The steps by which encryption at rest becomes what is described, as providers of each resource without their secrets - C(readable), by control plane,
          C(written), and C(described), which is empty where nothing is to be encrypted. C(resources) are rewritten before the last step, of
          which C(retired) are not described any more. C(unused) are the files of control planes that no API server is to read any more.
      type: dict
    fetch_kubeconfig_server:
      description: The host and port that a kubeconfig on the controller has to name; empty when it is the endpoint.
      type: str
    charts:
      description: Whether any Helm release is C(managed) in this run, the C(bundle) with Helm, and the release of the C(pod_network) and its C(daemon_set).
      type: dict
      version_added: 0.11.0
    metrics:
      description: The C(networks) that may scrape metrics, and the C(addresses) on which the hosts serve them, by host.
      type: dict
      version_added: 0.12.0
    calico_manifest:
      description: Calico's manifest, the user's or the bundle's; empty when it is upstream's of the release.
      type: str
    calico_upstream:
      description: The URL of upstream's manifest of that release.
      type: str
    calico_version:
      description: The release of upstream's manifest of Calico. Empty where only the restored cluster will tell whether it has a later one than the default.
      type: str
    calico_installed:
      description: Whether the cluster has that release of Calico already, so that the manifest can be done without; of a user's own manifest, any release.
      type: bool
    protections:
      description: What protects the cluster after the run and what is off, each with C(name), C(is_on) and C(text).
      type: list
      elements: dict
    warnings:
      description: What is allowed and yet worth knowing.
      type: list
      elements: str
    summary:
      description: The lines that are printed; none where no host gets a step.
      type: list
      elements: str
    closing:
      description: The lines that M(quorum.kubeadm.cluster_summary) prints when all is done; empty where it finds its own.
      type: list
      elements: str
"""
