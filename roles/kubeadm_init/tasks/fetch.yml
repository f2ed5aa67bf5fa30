---
- name: Fetch | Copy the kubeconfig to the controller
  quorum.kubeadm.fetch_kubeconfig:
    dest: "{{ kubeadm_init_fetch_kubeconfig_to }}"
    server: "{{ kubeadm_init_fetch_kubeconfig_server }}"
  register: __kubeadm_init_fetched

# Plays for release 0.1.0, which give no ClusterConfiguration, can read this variable. Other plays keep the key out of their variables.
- name: Fetch | Read the kubeconfig
  ansible.builtin.slurp:
    src: /etc/kubernetes/admin.conf
  no_log: true
  when: kubeadm_init_cluster_configuration | length == 0
  register: kubeadm_init_admin
