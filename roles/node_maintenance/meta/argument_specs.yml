---
argument_specs:
  enter:
    short_description: Take a node out of service before it is worked on
    description:
      - Requires that the cluster goes on without the node, moves its pods away if so wanted, and then its traffic. Its static pods and its kubelet run on.
      - Runs on the node. Fails where the cluster cannot do without it, and where a pod does not leave; nothing is ever forced.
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
        description: >-
          A control plane whose API server answers while the node is worked on, by its name in the inventory. The node itself where it is the only one.
        type: str
        required: true
      node_maintenance_absent:
        description: The names of nodes that are known to be down. They need not be ready, but etcd must keep its quorum without them.
        type: list
        elements: str
        default: []
      node_maintenance_drain:
        description: Whether its pods are moved away and kept away meanwhile.
        type: bool
        default: true
      node_maintenance_evict_unmanaged:
        description: Whether pods without a controller are evicted too. Nothing recreates them.
        type: bool
        default: false
      node_maintenance_drain_timeout:
        description: Seconds within which its pods have to be gone, and afterwards have to run again.
        type: int
        default: 600
      node_maintenance_timeout:
        description: Seconds within which everything else has to be as it should, each.
        type: int
        default: 300
      node_maintenance_run:
        description: A name for who does so; it stands in the node's annotations while it is worked on.
        type: str
        default: by hand
      node_maintenance_proxies:
        description: The hosts with an HAProxy of the role P(quorum.kubeadm.haproxy#role), by their names in the inventory.
        type: list
        elements: str
        default: []
      node_maintenance_backend:
        description: The name that the node's API server has there. Not given, that of the node.
        type: str
        default: ""
      node_maintenance_patience:
        description: Seconds for which connections to its API server may end by themselves before HAProxy shuts them.
        type: int
        default: 3
      node_maintenance_address:
        description: The virtual IP, where the node runs keepalived of the role P(quorum.kubeadm.keepalived#role) and may have it. Empty for none.
        type: str
        default: ""
      node_maintenance_later:
        description: The names of control planes that are worked on after this one. etcd's leadership rather moves to another.
        type: list
        elements: str
        default: []
  leave:
    short_description: Put a node back into service after it was worked on
    description:
      - Waits until the node serves again, gives it its traffic, lets pods back, and waits until those that were evicted run again, there or elsewhere.
      - Runs on the node, with the same inputs as the entry point C(enter). Also where nobody has entered, as after a run that was killed.
    author: Quorum contributors
    options:
      <<: *options
      node_maintenance_version:
        description: The version that its kubelet has to report. Empty for any.
        type: str
        default: ""
