---
- name: Update the host
  when: plan.words.reboot_update | default(false) | bool
  vars:
    reboot_facts: "{{ found.node }}"
    reboot_updates_downloaded: true
  block:
    - name: Install the updates
      ansible.builtin.include_role:
        name: quorum.kubeadm.reboot
        tasks_from: updates
        rolespec_validate: false
      vars:
        __reboot_downloads: false

    # The updates may have taken minutes.
    - name: Check again that the cluster tolerates the loss of the host
      quorum.kubeadm._visit:
        maintenance_gate:
          node: "{{ visit.name }}"
          absent: "{{ plan.left_behind.nodes }}"
          timeout: 300
      delegate_to: "{{ plan.etcd.serving[inventory_hostname] | default(visit.serving) }}"
      when: visit.control_plane or inventory_hostname in plan.etcd_hosts
      register: __visit_still_spare

    - name: Check again that the endpoint tolerates the loss of the proxy
      ansible.builtin.include_tasks: ../maintenance/proxy_gate.yml
      when: "'standbys' in visit"

- name: Reboot the host
  ansible.builtin.include_role:
    name: quorum.kubeadm.reboot
    rolespec_validate: false
  vars:
    reboot_facts: "{{ found.node }}"
    reboot_always: "{{ plan.words.reboot_all | default(false) | bool }}"
    reboot_updates: false
