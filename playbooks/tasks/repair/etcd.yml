---
- name: Repair etcd
  quorum.kubeadm._repair_host:
    etcd_repair:
      remedy: "{{ step.options.remedy }}"
      peers: "{{ step.options.peers | default(omit) }}"
      damaged: "{{ step.options.damaged | default(omit) }}"
      disarm: "{{ step.options.disarm | default(omit) }}"
      cluster: "{{ step.options.cluster | default(omit) }}"
      gone: "{{ step.options.gone | default(omit) }}"
      quota: "{{ step.options.quota | default(omit) }}"
  when: inventory_hostname == step.host
  register: __repair_etcd

- name: Start the API servers that waited for etcd
  quorum.kubeadm._repair_host:
    etcd_repair:
      remedy: "{{ step.then }}"
  throttle: 1
  when: inventory_hostname in step.clients
  register: __repair_etcd_clients
