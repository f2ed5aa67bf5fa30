---
- name: Install | Install the packages
  quorum.kubeadm.host_packages:
    packages: "{{ node_packages }}"
    package_format: "{{ node_facts.system.packages | default('') }}"
