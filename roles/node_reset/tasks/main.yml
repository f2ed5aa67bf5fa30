---
- name: Reset the host
  quorum.kubeadm.node_reset:
    pod_subnets: "{{ node_reset_pod_subnets }}"
    files: "{{ node_reset_files }}"
    handed_over: "{{ __node_reset_handed_over | default(omit) }}"
  register: node_reset_done

- name: Uninstall the software
  ansible.builtin.include_tasks: packages.yml
  when: node_reset_packages
