---
# Fetches everything that the inventory needs into cluster_bundle_path, and contacts no host: docs/install/offline.md.
- name: Make the bundle
  hosts: "{{ lookup('quorum.kubeadm._cluster_hosts') }}"
  gather_facts: false
  tasks:
    - name: Fetch what the bundle lacks
      quorum.kubeadm._export:
        step: bundle
      run_once: true
