---
# The examples of the READMEs of release 0.1.0, with inputs of that release only. Containers also need the kubelet, kube-proxy and preflight settings.
# The examples create and delete credentials in every run; `changed_when` leaves that out of the test of the roles' idempotence.
- name: Initialise the cluster
  hosts: first
  become: true
  gather_facts: false
  vars_files: [../kubeadm_init/vars.yml]
  tasks:
    - name: Create the cluster CA
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubeadm_init
        tasks_from: certificate_authority
      vars:
        kubeadm_init_kubernetes_version: 1.37.2
        kubeadm_init_endpoint: api.lab.test:6443

    - name: Initialise the first control plane
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubeadm_init
      vars:
        kubeadm_init_kubernetes_version: 1.37.2
        kubeadm_init_endpoint: api.lab.test:6443
        kubeadm_init_advertise_address: 198.18.84.11
        kubeadm_init_node_addresses: [198.18.84.11]
        kubeadm_init_cert_sans: [api.lab.test]
        kubeadm_init_kubelet_config: "{{ kubelet_config }}"
        kubeadm_init_kube_proxy_config: {conntrack: {maxPerCore: 0}}
        kubeadm_init_ignore_preflight_errors: "{{ preflight }}"

- name: Join control planes
  hosts: second
  become: true
  gather_facts: false
  vars_files: [../kubeadm_init/vars.yml]
  tasks:
    - name: Join, and leave no credentials behind
      block:
        - name: Create join credentials
          quorum.kubeadm.join_credentials:
            control_plane: true
          delegate_to: release-cp1
          run_once: true
          no_log: true
          changed_when: false
          register: minted
        - name: Join the control plane
          ansible.builtin.include_role:
            name: quorum.kubeadm.control_plane_join
          vars:
            control_plane_join_credentials: "{{ minted.credentials }}"
            control_plane_join_advertise_address: 198.18.84.12
            control_plane_join_node_addresses: [198.18.84.12]
            control_plane_join_ignore_preflight_errors: "{{ preflight }}"
      rescue:
        - name: Report the error
          ansible.builtin.fail:
            msg: "{{ ansible_failed_result.msg }}"
      always:
        - name: Delete the credentials
          quorum.kubeadm.join_credentials:
            state: absent
          delegate_to: release-cp1
          run_once: true
          changed_when: false

- name: Join workers
  hosts: worker
  become: true
  gather_facts: false
  vars_files: [../kubeadm_init/vars.yml]
  tasks:
    - name: Join, and leave no credentials behind
      block:
        - name: Create join credentials
          quorum.kubeadm.join_credentials:
          delegate_to: release-cp1
          run_once: true
          no_log: true
          changed_when: false
          register: minted
        - name: Join the worker
          ansible.builtin.include_role:
            name: quorum.kubeadm.worker_join
          vars:
            worker_join_credentials: "{{ minted.credentials }}"
            worker_join_node_name: renamed-w1
            worker_join_kubelet_extra_args: [{name: node-labels, value: example.org/release=first}]
            worker_join_ignore_preflight_errors: "{{ preflight }}"
      rescue:
        - name: Report the error
          ansible.builtin.fail:
            msg: "{{ ansible_failed_result.msg }}"
      always:
        - name: Delete the credentials
          quorum.kubeadm.join_credentials:
            state: absent
          delegate_to: release-cp1
          run_once: true
          changed_when: false
