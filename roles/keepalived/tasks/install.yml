---
- name: Install | Install keepalived
  quorum.kubeadm._host_packages:
    packages: [keepalived]
    system: "{{ keepalived_node.system | default({}) }}"
    bundle: "{{ keepalived_bundle_path }}"
