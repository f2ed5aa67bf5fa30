---
- name: Install | Install the packages
  quorum.kubeadm._host_packages:
    packages: "{{ node_packages }}"
    system: "{{ node_facts.system | default({}) }}"
    bundle: "{{ node_bundle_path }}"
