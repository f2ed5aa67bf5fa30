---
# One step of a reconfiguration, after a look. `everybody` are the hosts of a second step, and `round` is what sets its groups apart: see begin.yml.
- name: Compare the cluster with the inventory
  hosts: "{{ everybody if everybody is defined else hostvars | default({}) | quorum.kubeadm._with_etcd_hosts('control_planes:workers') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Detect drift in kubeadm's files
      ansible.builtin.import_tasks: ../drift/files.yml

    # The visits of the first step have registered their result under this name, and the next task may be skipped.
    - name: Forget the files that were written
      ansible.builtin.set_fact:
        control_plane_files_written: {}
      when: control_plane_files_written is defined

    - name: Detect drift in the control plane files
      ansible.builtin.import_tasks: ../drift/own_files.yml

    - name: Determine the changes
      quorum.kubeadm._plan:
        step: reconfiguration
        plan: "{{ plan }}"
        cluster: "{{ living.cluster }}"
      run_once: true
      register: changes

    # Only kubeadm's own output tells which nodes these are.
    - name: Plan the drains
      ansible.builtin.include_tasks: drains.yml
      when: changes.drained | length > 0

    - name: Check that no setting is removed that stored data or authentication needs
      quorum.kubeadm._plan:
        step: preservation
        before: reconfigure
        plan: "{{ plan }}"
        cluster: "{{ living.cluster }}"
      run_once: true

    - name: Check in etcd that no object needs an encryption key that is removed
      quorum.kubeadm.stored_encryption:
        layout: "{{ __encryption.layout | default(omit) }}"
        file: "{{ __encryption.file | default(omit) }}"
      vars:
        # Past the plan, which neither holds a secret nor decrypts a file.
        __own_files: "{{ cluster_files | default([], true) }}"
        __sources: "{{ __own_files | selectattr('source', 'defined') | map(attribute='source') | list }}"
        __texts: "{{ query('ansible.builtin.file', *__sources) }}"
        __encryption: "{{ found.node.encryption | quorum.kubeadm._changed_encryption(kubeadm_files.files, __own_files, __sources | zip(__texts)) }}"
      when: kubeadm_files.files is defined and found.node.state == 'control_plane' and __encryption | length > 0

    - name: Check that pods will still reach DNS and the API
      ansible.builtin.import_tasks: ../dns_and_api/check.yml
      vars:
        dns_and_api: "{{ plan | quorum.kubeadm._dns_and_api_work(living.cluster, 'switch') }}"
      when: changes.todo | length > 0

- name: Start the procedure
  ansible.builtin.import_playbook: ../../begin.yml
  vars:
    procedure: reconfigure
    todo: "{{ changes.todo }}"
    written_objects: "{{ changes.shared }}"

- name: Prepare the Service kubernetes
  hosts: "{{ (groups['visited_control_planes' ~ round | default('')] | default([]))[:1] }}"
  gather_facts: false
  ignore_unreachable: true
  vars:
    plan: "{{ planned.plan }}"
    dns_and_api: >-
      {{ plan | quorum.kubeadm._dns_and_api_work(living.cluster, 'switch')
         | dict2items | rejectattr('key', 'in', ['dns', 'ping_budgets', 'evictions']) | items2dict }}
  tasks:
    - name: Add the endpoint before the API servers leave
      ansible.builtin.include_tasks: ../maintenance/preparation.yml
      vars:
        work: ../dns_and_api/apply.yml
      when: plan.inputs.pods_use_endpoint

- name: Reconfigure one node at a time
  ansible.builtin.import_playbook: ../../visits.yml
  vars:
    procedure: reconfigure
    work: ../reconfigure/work.yml
    etcd_work: ../reconfigure/etcd_host.yml
    visit_keeps_probes: true
    visit_keeps_pods: "{{ inventory_hostname not in changes.drained }}"
    tests_with_pod: "{{ __visit_pod_before.runs | default(false) or __visit_kept.unjudged | default(false) }}"
    change: "{{ changes.hosts[inventory_hostname] }}"
    components: "{{ change.components }}"
    files: "{{ node.files + own_files }}"
    file_paths: "{{ files | map(attribute='path') | list + node.encryption | ternary([plan.encryption.file], []) }}"
    # Past the plan, as above.
    own_files: "{{ node.control_plane | ternary(cluster_files | default([], true), []) }}"

- name: Set how pods reach DNS and the API
  hosts: "{{ (groups['visited_control_planes' ~ round | default('')] | default([]))[:1] }}"
  gather_facts: false
  ignore_unreachable: true
  vars:
    plan: "{{ planned.plan }}"
    dns_and_api: "{{ plan | quorum.kubeadm._dns_and_api_work(living.cluster, 'switch') }}"
  tasks:
    - name: Update the objects, unless a visit has failed
      ansible.builtin.include_tasks: ../maintenance/preparation.yml
      vars:
        work: ../dns_and_api/apply.yml
      when: dns_and_api | length > 0

- name: Finish the procedure
  ansible.builtin.import_playbook: ../../end.yml
  vars:
    procedure: reconfigure

- name: Check for deferred changes
  hosts: "{{ everybody if everybody is defined else hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  tasks:
    - name: Queue the hosts for the deferred changes
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: reconfigured_further
      # A check run has changed nothing, and would plan the same step again.
      loop: "{{ (further and not ansible_check_mode) | ternary(ansible_play_hosts_all, []) }}"
      vars:
        further: "{{ planned.plan.kubelet_certificates.further or planned.plan.reconfigure.further }}"
      # Nor after stop_after or stop_before.
      when: not hostvars.localhost.__progress.is_clean | default(false)
      changed_when: false
      run_once: true
