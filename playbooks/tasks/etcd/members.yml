---
# Dedicated etcd hosts become voters, one at a time, before the first control plane starts.
- name: Create the cluster CA
  # First, since that resets a control plane which has the CA of another cluster.
  ansible.builtin.include_role:
    name: quorum.kubeadm.kubeadm_init
    tasks_from: certificate_authority
  vars:
    kubeadm_init_cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    kubeadm_init_configuration: "{{ node.init_configuration }}"
    kubeadm_init_authorities: "{{ query('quorum.kubeadm._own_authorities') }}"
    kubeadm_init_reset: "{{ node.reset }}"
  when: plan.initialise and plan.restore is none and inventory_hostname == plan.primary and kubeadm_init_authority is not defined

- name: Create or read etcd's CA
  quorum.kubeadm._authority_keys:
    step: etcd
    cluster_configuration: "{{ (plan.initialise and plan.restore is none) | ternary(plan.kubeadm.cluster_configuration, omit) }}"
    staged: "{{ plan.initialise and plan.restore is not none }}"
  delegate_to: "{{ plan.etcd.authority }}"
  run_once: true
  register: etcd_ca

# All before the first new one: etcd adds no member while another is down.
- name: Remove the members of the machines that are replaced
  quorum.kubeadm.etcd_member:
    name: "{{ plan.etcd_hosts[item].name }}"
    address: "{{ plan.etcd_hosts[item].address }}"
  loop: "{{ plan.etcd.joining | selectattr('replaces') | map(attribute='host') }}"
  delegate_to: "{{ plan.etcd.serving[item] | default(inventory_hostname) }}"
  run_once: true

- name: Install etcd's CA
  quorum.kubeadm._authority_keys:
    step: etcd
    authority: "{{ etcd_ca.authority }}"
  when: inventory_hostname in plan.etcd.joining | map(attribute='host') and not ansible_check_mode

- name: Start one member at a time
  ansible.builtin.include_tasks: member.yml
  loop: "{{ plan.etcd.joining }}"
  loop_control:
    loop_var: member
    label: "{{ member.host }}"
