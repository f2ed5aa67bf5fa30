---
argument_specs:
  enter:
    short_description: Take a node out of service for maintenance
    description:
      - >-
        Checks that the cluster tolerates the loss of the node, optionally drains it, and then moves its traffic away. Its static pods and its kubelet keep
        running.
      - Runs on the node. Fails if the cluster needs the node, or if a pod cannot be evicted. Never forces an eviction.
    author: Quorum contributors
    options: &options
      node_maintenance_node:
        description: The node's name in the cluster.
        type: str
        required: true
      node_maintenance_control_plane:
        description: Whether it is a control plane.
        type: bool
        required: true
      node_maintenance_serving:
        description: The inventory name of a control plane whose API server answers during the maintenance. The node itself if it is the only control plane.
        type: str
        required: true
      node_maintenance_absent:
        description: The names of nodes that are known to be down. They need not be ready, but etcd must keep its quorum without them.
        type: list
        elements: str
        default: []
      node_maintenance_drain:
        description: Whether the node is cordoned and drained.
        type: bool
        default: true
      node_maintenance_evict_unmanaged:
        description: Whether pods without a controller are evicted too. Nothing recreates them.
        type: bool
        default: false
      node_maintenance_ignore_missing_images:
        type: bool
        default: false
        description: Whether pods are evicted without first pulling their images on other nodes.
      node_maintenance_fail_jobs:
        description: Whether a pod is evicted although its Job then fails for good.
        type: bool
        default: false
        version_added: 0.25.0
      node_maintenance_ignore_admission:
        description: Whether pods are evicted although dry runs show that they cannot be replaced.
        type: bool
        default: false
      node_maintenance_replace_first:
        description: Whether a Deployment of one replica gets its replacement before its pod is evicted, if its strategy and volumes allow that.
        type: bool
        default: false
        version_added: 0.16.0
      node_maintenance_fall_back:
        description: Whether a replacement comes first only where that is safe, and its old pod is evicted after half of the drain's timeout at the latest.
        type: bool
        default: false
        version_added: 0.25.0
      node_maintenance_leave_balancers:
        description: Whether a drained node also leaves the load balancers of Services.
        type: bool
        default: false
        version_added: 0.21.0
      node_maintenance_wave:
        description: The names of the nodes that are drained at the same time. Their drains share what each workload tolerates.
        type: list
        elements: str
        default: []
        version_added: 0.16.0
      node_maintenance_interrupted:
        description: Workloads, such as C(Deployment default/shop), whose last ready pod is evicted even if no other becomes ready.
        type: list
        elements: str
        default: []
        version_added: 0.16.0
      node_maintenance_job_timeout:
        description: Seconds that running pods of Jobs get to finish before they are evicted.
        type: int
        default: 60
        version_added: 0.16.0
      node_maintenance_drain_timeout:
        description: Timeout in seconds for a drain in which no pod can leave, and again for the evicted pods and the node's DaemonSet pods to be ready.
        type: int
        default: 600
      node_maintenance_timeout:
        description: Timeout in seconds for each of the other steps.
        type: int
        default: 300
      node_maintenance_run:
        description: An identifier of the run, stored in the node's annotations during the maintenance.
        type: str
        default: by hand
      node_maintenance_proxies:
        description: The hosts with an HAProxy in front of the API servers, by their names in the inventory.
        type: list
        elements: str
        default: []
      node_maintenance_proxy_sockets:
        description: By host, the admin socket of an HAProxy that the role P(quorum.kubeadm.haproxy#role) has not configured.
        type: dict
        default: {}
      node_maintenance_backend:
        description: The name of the node's API server in HAProxy, or its address and port. By default, the node's name.
        type: str
        default: ""
      node_maintenance_patience:
        description: Seconds to wait for connections to the API server to end before HAProxy closes them.
        type: int
        default: 3
      node_maintenance_api_balancer:
        description: >-
          A load balancer that asks the control plane's health reporter: its C(host) and C(port), the seconds to C(wait) for it, the node's C(address), and
          the C(watcher), another host that connects through it, with C(watcher_address) if that is a control plane. Empty for none.
        type: dict
        default: {}
        version_added: 0.22.0
      node_maintenance_forwarders:
        description: The hosts that forward ports to the node with the role P(quorum.kubeadm.port_forwarder#role), by their names in the inventory.
        type: list
        elements: str
        default: []
        version_added: 0.21.0
      node_maintenance_forwarded_patience:
        description: Seconds to wait for forwarded connections to the node to end before HAProxy closes them.
        type: int
        default: 30
        version_added: 0.21.0
      node_maintenance_address:
        description: The virtual IP, if the node runs keepalived of the role P(quorum.kubeadm.keepalived#role) and can hold it. Empty for none.
        type: str
        default: ""
      node_maintenance_later:
        description: The names of the control planes whose maintenance follows. etcd's leadership moves to another member if possible.
        type: list
        elements: str
        default: []
      node_maintenance_compare_answers:
        description: Whether a control plane only returns to service if its API server answers administrators, kubelets and pods as before.
        type: bool
        default: false
        version_added: 0.20.0
  leave:
    short_description: Return a node to service after maintenance
    description:
      - Waits until the node is ready, restores its traffic, uncordons it, and waits until the evicted pods run again on any node.
      - Runs on the node, with the same variables as the entry point C(enter). Also works without a preceding C(enter), such as after an interrupted run.
    author: Quorum contributors
    options:
      <<: *options
      node_maintenance_version:
        description: The version that its kubelet has to report. Empty for any.
        type: str
        default: ""
