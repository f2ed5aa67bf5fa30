---
# Each control plane renews its own client certificate for a dedicated etcd, and can give the CA to a new member or a snapshot archive.
- name: Read etcd's CA
  quorum.kubeadm._authority_keys:
    step: etcd
  delegate_to: "{{ plan.etcd.authority }}"
  run_once: true
  register: etcd_ca

- name: Install etcd's CA
  quorum.kubeadm._authority_keys:
    step: etcd
    authority: "{{ etcd_ca.authority }}"
  when: inventory_hostname in plan.etcd.needing_authority
