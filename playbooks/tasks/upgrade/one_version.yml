---
# Also for `rollback`. A plan with the key `trial` only changes the control planes' static pods.
- name: Check that no setting is lost
  ansible.builtin.import_playbook: ../drift/preserve.yml
  vars:
    preserved_before: upgrade

- name: Start the procedure
  ansible.builtin.import_playbook: ../../begin.yml
  vars:
    procedure: upgrade
    written_objects: >-
      {{ ['static-pods'] + ([] if 'trial' in planned.plan else ['kubeadm-config', 'kubelet-config', 'bootstrap-token', 'coredns', 'kube-proxy']) }}

- name: Prepare the control planes
  hosts: "{{ groups['visited_control_planes' ~ round | default('')] | default([]) }}"
  gather_facts: false
  # Images are unpacked beside API servers and etcd, which all at once would make wait for their disks.
  serial: 1
  ignore_unreachable: true
  vars: &prepared
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  tasks: &preparation
    - name: Install the new kubeadm and its images
      ansible.builtin.include_tasks: ../maintenance/preparation.yml
      vars:
        work: ../{{ 'trial' if 'trial' in plan else 'upgrade' }}/prepare.yml

- name: Prepare the workers
  hosts: "{{ groups['visited_workers' ~ round | default('')] | default([]) }}"
  gather_facts: false
  # Unpacking takes CPU time from applications, and from the control planes where machines share a host. All at once, requests time out.
  serial: 25%
  ignore_unreachable: true
  vars: *prepared
  tasks: *preparation

# All members, before kubeadm brings the next minor version of etcd to the first one.
- name: Raise etcd, one member at a time
  hosts: "{{ groups['visited_control_planes' ~ round | default('')] | default([]) }}"
  gather_facts: false
  serial: 1
  ignore_unreachable: true
  vars: *prepared
  tasks:
    - name: Apply the rules before the member
      ansible.builtin.import_tasks: ../maintenance/before_wave.yml
      vars:
        wave_hosts: ["{{ inventory_hostname }}"]
      when: plan.upgrade.etcd is not none and inventory_hostname in plan.upgrade.etcd.images

    - name: Work on the etcd member
      ansible.builtin.include_tasks: ../maintenance/visit.yml
      vars:
        procedure: upgrade
        work: ../upgrade/etcd.yml
        visit_keeps_pods: true
        visit_keeps_probes: true
      when:
        - plan.upgrade.etcd is not none and inventory_hostname in plan.upgrade.etcd.images
        - walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0

    - name: Apply the rules after the member
      ansible.builtin.import_tasks: ../maintenance/after_wave.yml
      vars:
        wave_hosts: ["{{ inventory_hostname }}"]
        wave_completes: false
      when: plan.upgrade.etcd is not none and inventory_hostname in plan.upgrade.etcd.images

- name: Upgrade one node at a time
  ansible.builtin.import_playbook: ../../visits.yml
  vars:
    procedure: upgrade
    work: ../{{ 'trial' if 'trial' in plan else 'upgrade' }}/work.yml
    etcd_work: ../upgrade/etcd_host.yml
    visit_keeps_probes: true
    # A node on which nothing was done, or that is again what it was, goes back into service with the kubelet that it has.
    node_maintenance_version: "{{ (visit_stage == 'work' and visit_failed is not defined and 'trial' not in plan) | ternary(node.version, '') }}"

- name: Unpin superseded images
  hosts: "{{ everybody if everybody is defined else hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  ignore_unreachable: true
  vars: *prepared
  tasks:
    - name: Give every node the new CoreDNS
      ansible.builtin.include_tasks: node_dns.yml
      vars:
        dns_and_api: "{{ plan | quorum.kubeadm._dns_and_api_work(living.cluster | default({}, true), 'update_dns') }}"
      when: inventory_hostname == (walk.visits.nodes + ansible_play_hosts) | first and dns_and_api | length > 0

    - name: Unpin the images that nothing uses
      ansible.builtin.include_tasks: unpin.yml
      when:
        - plan.inputs.install_source == 'bundle' and plan.todo | length > 0 and 'trial' not in plan and not ansible_check_mode
        - walk.visits.nodes | default([]) | quorum.kubeadm._failed_visits(hostvars) | length == 0

- name: Copy the admin kubeconfig to the controller
  ansible.builtin.import_playbook: ../../kubeconfig.yml

- name: Finish the procedure
  ansible.builtin.import_playbook: ../../end.yml
  vars:
    procedure: upgrade

- name: Check for another version in the upgrade path
  hosts: "{{ everybody if everybody is defined else hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  tasks:
    - name: Print the next steps
      quorum.kubeadm._plan:
        step: summary
        plan: "{{ planned.plan }}"
      when: planned.plan.closing | length > 0 and not hostvars.localhost.__progress.is_clean | default(false)
      run_once: true

    - name: Queue the hosts for the next version
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: upgraded_further{{ next_round | default('') }}
      # A run that has changed nothing would plan the same version again: in check mode, or where --limit excludes the nodes that come next.
      loop: "{{ (plan.upgrade.further | length > 0 and plan.todo | length > 0 and not ansible_check_mode) | ternary(ansible_play_hosts_all, []) }}"
      vars:
        plan: "{{ planned.plan }}"
      # Nor after stop_after or stop_before.
      when: not hostvars.localhost.__progress.is_clean | default(false)
      changed_when: false
      run_once: true
