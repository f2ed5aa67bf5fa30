---
# One step of a reconfiguration, after a look. `everybody` are the hosts of a second step, and `round` is what sets its groups apart: see begin.yml.
- name: Compare with what is described
  hosts: "{{ everybody | default('control_planes:workers') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Look for what is not as it is described
      ansible.builtin.import_tasks: ../drift/files.yml

    - name: Look for files of control planes that are to be written
      ansible.builtin.import_tasks: ../drift/own_files.yml

    - name: Determine what is to be changed
      quorum.kubeadm.cluster_reconfiguration:
        plan: "{{ plan }}"
        cluster: "{{ living.cluster }}"
      run_once: true
      register: changes

    - name: Require that nothing is removed that stored data or logins depend on
      quorum.kubeadm.cluster_preservation:
        before: reconfigure
        plan: "{{ plan }}"
        cluster: "{{ living.cluster }}"
      run_once: true

- name: Begin
  ansible.builtin.import_playbook: ../../begin.yml
  vars:
    procedure: reconfigure
    todo: "{{ changes.todo }}"

- name: Change one node after the other
  ansible.builtin.import_playbook: ../../visits.yml
  vars:
    procedure: reconfigure
    work: ../reconfigure/work.yml
    change: "{{ changes.hosts[inventory_hostname] }}"
    files: "{{ node.files + encryption_files + own_files }}"
    # Past the plan, as above.
    encryption_files: "{{ node.encryption | quorum.kubeadm.encryption_files(cluster_encryption_keys | default([], true)) }}"
    own_files: "{{ node.control_plane | ternary(cluster_files | default([], true), []) }}"

- name: End
  ansible.builtin.import_playbook: ../../end.yml
  vars:
    procedure: reconfigure

- name: See whether there is a further step
  hosts: "{{ everybody | default('control_planes:workers:proxies') }}"
  gather_facts: false
  tasks:
    - name: Go on with it
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: reconfigured_further
      # A check run has changed nothing, and would plan the same step again.
      loop: "{{ (planned.plan.kubelet_certificates.further and not ansible_check_mode) | ternary(ansible_play_hosts_all, []) }}"
      changed_when: false
      run_once: true
