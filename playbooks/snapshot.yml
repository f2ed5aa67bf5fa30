---
# Writes an archive on the controller that the cluster can be restored from: docs/operations/backup.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: snapshot

- name: Take a snapshot
  hosts: control_planes
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
    # Not the leader of etcd, where another one serves.
    source: "{{ plan.order.control_planes | quorum.kubeadm._serving(hostvars) | first }}"
  tasks:
    - name: Take a snapshot and archive it
      delegate_to: "{{ source }}"
      run_once: true
      block:
        - name: Take an etcd snapshot and prove it
          quorum.kubeadm.etcd_snapshot:
            name: archive
            keep: 1
            trial: true
            prove: true
          register: snapshot

        - name: Write the archive on the controller
          quorum.kubeadm._export:
            step: snapshot
            snapshot: "{{ snapshot }}"
            cluster: "{{ living.cluster }}"
            host: "{{ source }}"
            ca_hash: "{{ hostvars[source].found.node.ca_hash }}"
            directory: "{{ plan.inputs.snapshot_directory }}"
            keep: "{{ plan.retention.archives }}"
            encrypt: "{{ plan.encrypts_archive }}"
      always:
        - name: Remove the snapshot from the control plane
          ansible.builtin.file:
            path: "{{ snapshot.path }}"
            state: absent
          when: snapshot.path is defined

    - name: Record the archive on the control planes, for verify
      ansible.builtin.copy:
        dest: /var/lib/quorum.kubeadm/archived.json
        content: "{{ {'taken': snapshot.taken} | to_json }}"
        mode: "0644"
      when: plan.records_archive and snapshot.taken is defined and found.node.api_ready | default(false) and not ansible_check_mode
      # The archive is good all the same.
      failed_when: false
      ignore_unreachable: true
      register: __snapshot_recorded

    - name: Warn that the archive is not recorded
      ansible.builtin.debug:
        msg: "Warning: the archive is written, but {{ inventory_hostname }} has no record of it, so verify may not count it: {{ __snapshot_recorded.msg }}"
      when: __snapshot_recorded.msg is defined
