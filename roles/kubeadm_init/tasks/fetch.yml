---
- name: Fetch | Copy the kubeconfig to the controller
  quorum.kubeadm.fetch_kubeconfig:
    dest: "{{ kubeadm_init_fetch_kubeconfig_to }}"
    server: "{{ kubeadm_init_fetch_kubeconfig_server }}"
  register: __kubeadm_init_fetched
