---
# Brings a namespace or single objects back from a backup into the running cluster: docs/operations/undelete.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: undelete
    # Workers have no part in it. The lookup checks the inventory and the command line, and completes Ansible's settings.
    everybody: &without_workers >-
      {{ groups.control_planes + groups.etcd | default([]) if lookup('quorum.kubeadm._cluster_hosts') and groups.control_planes | default([])
         else lookup('quorum.kubeadm._cluster_hosts') }}

- name: Undelete
  hosts: *without_workers
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    serving: "{{ ansible_play_hosts | quorum.kubeadm._serving(hostvars) | first | default(plan.primary) }}"
  tasks:
    - name: Resolve the kinds
      quorum.kubeadm._undelete:
        identify:
          objects: "{{ plan.undelete.objects }}"
          namespace: "{{ plan.undelete.namespace }}"
      delegate_to: "{{ serving }}"
      run_once: true
      register: __undelete_target

    - name: Search the snapshots
      quorum.kubeadm._undelete:
        search:
          wanted: "{{ __undelete_target.wanted }}"
          cluster: "{{ __undelete_target.cluster }}"
          host: "{{ inventory_hostname }}"
      when: inventory_hostname in plan.undelete.searched
      # The last task names a host that has no result.
      ignore_unreachable: true
      register: __undelete_search

    - name: Undelete from the newest backup
      run_once: true
      block:
        - name: Choose the newest snapshot
          ansible.builtin.set_fact:
            __undelete_snapshot: "{{ plan.undelete.snapshot or ([{}] + with_objects | sort(attribute='taken')) | last }}"
          vars:
            with_objects: "{{ ansible_play_hosts | map('extract', hostvars, '__undelete_search') | selectattr('taken', 'defined') }}"

        - name: Take the objects out of the snapshot
          quorum.kubeadm._undelete:
            search:
              wanted: "{{ __undelete_target.wanted }}"
              path: "{{ __undelete_snapshot.path }}"
          delegate_to: "{{ __undelete_snapshot.host | default(serving) }}"
          when: __undelete_snapshot | length > 0
          no_log: true
          # The next task says why, which no_log would hide.
          failed_when: false
          register: __undelete_selected

        - name: Compare the backup with the cluster, and create what is missing
          quorum.kubeadm._undelete:
          delegate_to: "{{ serving }}"
