---
# A building block of site.yml and restore.yml, to be imported and not run by itself.
# Runs the role kubeadm_init on the primary. In a new cluster, that is the first host of control_planes. In an existing one, it is a control plane that
# serves, and the role only provides the kubeconfigs.
- name: Initialise or check the cluster
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._hosts_in_scope('initialise') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  tasks:
    - name: Check that no host has failed
      ansible.builtin.import_tasks: tasks/nodes/none_failed.yml

    - name: Start the members of the dedicated etcd
      ansible.builtin.include_tasks: tasks/etcd/members.yml
      when: plan.restore is none and plan.etcd.joining | length > 0

    - name: Initialise the first control plane
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubeadm_init
        # The plan has checked what the role is given.
        rolespec_validate: false
      vars:
        kubeadm_init_cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
        kubeadm_init_configuration: "{{ node.init_configuration }}"
        kubeadm_init_kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
        kubeadm_init_kube_proxy_configuration: "{{ plan.kubeadm.kube_proxy_configuration }}"
        kubeadm_init_fetch_kubeconfig_to: "{{ plan.inputs.fetch_kubeconfig_to }}"
        kubeadm_init_fetch_kubeconfig_server: "{{ plan.fetch_kubeconfig_server }}"
        kubeadm_init_keep_kubeconfig: "{{ plan.inputs.kubeadm_defaults and not plan.initialise }}"
        # Those who join get them with their credentials.
        kubeadm_init_upload_certificates: false
        kubeadm_init_authorities: "{{ query('quorum.kubeadm._own_authorities') if plan.initialise and plan.restore is none else [] }}"
        kubeadm_init_reset: "{{ node.reset }}"
      # A check of a restore has left what is there as it is.
      when: inventory_hostname == plan.primary and not (ansible_check_mode and plan.restore is not none)

    # Before the pod network, whose pods need the Service `kubernetes`.
    - name: Set how pods reach DNS and the API
      ansible.builtin.import_tasks: tasks/dns_and_api/apply.yml
      vars:
        dns_and_api: "{{ plan | quorum.kubeadm._dns_and_api_work(living.cluster | default({}, true), 'build') }}"
      when: inventory_hostname == plan.primary and dns_and_api | length > 0 and not (ansible_check_mode and (plan.initialise or plan.restore is not none))

- name: Configure the first control plane
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._hosts_in_scope('new_primary') }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Acquire the Lease of the new cluster
      quorum.kubeadm._procedure_lease:
        state: borrowed
        run: "{{ plan.lease.run }}"
        procedure: site
        until_exit: true
      when: plan.restore is none and not ansible_check_mode

    # Should this run fail, the node is no longer new to the next one.
    - name: Set the labels and taints of the primary
      ansible.builtin.import_tasks: tasks/site/marks.yml
      when: plan.restore is none

    # Without a certificate a kubelet shows no logs, which say why a pod network does not come up.
    - name: Set up approval of kubelet serving certificates
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubelet_certificates
        rolespec_validate: false
      when: plan.kubelet_certificates.requested
