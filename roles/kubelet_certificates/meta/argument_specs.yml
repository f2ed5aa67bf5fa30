---
argument_specs:
  main:
    short_description: Approve requests for kubelet serving certificates
    description:
      - >-
        Runs a service on a control plane that approves the serving certificate requests of kubelets with C(serverTLSBootstrap), if the names and addresses in a
        request match the Node. It keeps running without Ansible, since kubelets renew these certificates within a year.
      - The service may approve only these requests. One control plane with it is enough, and several do not conflict.
    options:
      kubelet_certificates_state:
        description: Whether the approver runs. V(absent) removes it from the host, and its service account from the cluster.
        type: str
        choices: [present, absent]
        default: present
      kubelet_certificates_kubeconfig:
        description: Path of an admin kubeconfig on the host, used to create the approver's service account.
        type: path
        default: /etc/kubernetes/admin.conf
