---
argument_specs:
  main:
    short_description: Set the name of the control plane endpoint in /etc/hosts
    description:
      - Makes the name of the cluster's endpoint resolve to one address on this host, replacing any earlier entry.
    author: Quorum contributors
    options:
      endpoint_name:
        description: The name, as in kubeadm's C(controlPlaneEndpoint).
        type: str
        required: true
      endpoint_address:
        description: The IP address to which the name resolves. Empty removes the role's entry, so that DNS resolves the name.
        type: str
        default: ""
