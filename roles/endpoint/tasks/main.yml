---
- name: Set the endpoint's name in /etc/hosts
  quorum.kubeadm.hosts_entries:
    owner: endpoint
    entries: "{{ [{'name': endpoint_name, 'address': endpoint_address}] if endpoint_address | length > 0 else [] }}"
    # It would lead to the machine itself and no longer to the endpoint.
    refuse_own_names: true
