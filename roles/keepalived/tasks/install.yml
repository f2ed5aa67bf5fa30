---
- name: Install | Install keepalived
  quorum.kubeadm.host_packages:
    packages: [keepalived]
    package_format: "{{ keepalived_node.system.packages | default('') }}"
