---
- name: Install | Install HAProxy
  quorum.kubeadm._host_packages:
    packages: [haproxy]
    system: "{{ haproxy_node.system | default({}) }}"
    bundle: "{{ haproxy_bundle_path }}"
