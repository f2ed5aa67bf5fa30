---
- name: Verify the cluster
  hosts: first
  gather_facts: false
  tasks:
    - name: Gather facts about the cluster
      quorum.kubeadm.cluster_info:
      register: living
      # Without node addresses, the worker's kubelet first tries to resolve its name, and registers after kubeadm has ended.
      until: living.cluster.nodes | length == 3
      retries: 30
      delay: 2

    - name: Check the nodes, and the defaults of release 0.1.0
      ansible.builtin.assert:
        that:
          - nodes.keys() | sort == ['release-cp1', 'release-cp2', 'renamed-w1']
          - living.cluster.nodes | selectattr('control_plane') | map(attribute='addresses') | flatten == ['198.18.84.11', '198.18.84.12']
          - nodes['renamed-w1'].labels['example.org/release'] == 'first'
          - living.cluster.etcd_members | length == 2
          - living.cluster.bootstrap_tokens == []
          - living.cluster.version == '1.37.2'
          - living.cluster.endpoint == 'api.lab.test:6443'
          - living.cluster.pod_subnets == ['10.244.0.0/16']
          - living.cluster.service_subnets == ['10.96.0.0/12']
          - api_server.certSANs == ['api.lab.test']
          - api_server.extraArgs | selectattr('name', 'eq', 'shutdown-delay-duration') | map(attribute='value') | list == ['5s']
      vars:
        nodes: "{{ dict(living.cluster.nodes | map(attribute='name') | zip(living.cluster.nodes)) }}"
        api_server: "{{ (living.cluster.documents.cluster | from_yaml).apiServer }}"

- name: Verify the nodes
  hosts: first:second:worker
  gather_facts: false
  tasks:
    - name: Run a third-party module that imports the paths of release 0.1.0
      third_party_info:
      register: third_party

    - name: Gather facts with an option of release 0.1.0
      quorum.kubeadm.node_info:
        ports: [6443]
      register: found

    - name: Check what both found
      ansible.builtin.assert:
        that:
          - third_party.state == ('worker' if 'worker' in group_names else 'control_plane')
          - third_party.member and not third_party.unfinished
          - third_party.version == 'v1.37.2'
          - third_party.ca_hash == found.node.ca_hash
          - found.node.api_ready == ('worker' not in group_names)
