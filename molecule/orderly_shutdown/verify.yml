---
- name: Verify
  hosts: all
  gather_facts: false
  tasks:
    - name: Run the program on a host that is no node
      ansible.builtin.command: /usr/local/libexec/quorum-kubeadm/shutdown/quorum-shutdown start
      changed_when: false

    - name: Check that the unit is active, so that a shutdown stops it
      ansible.builtin.systemd_service:
        name: quorum-shutdown.service
        state: started
        enabled: true
      register: unit
      failed_when: unit is changed or unit is failed

    - name: Check that a container's scope stops after it
      ansible.builtin.command: systemd-run --scope --unit={{ item }}-0a1b systemctl show --property=Before {{ item }}-0a1b.scope
      loop: [cri-containerd, crio]
      register: scope
      changed_when: false
      failed_when: "'quorum-shutdown.service' not in scope.stdout"

    - name: Remove the service
      ansible.builtin.include_role:
        name: quorum.kubeadm.orderly_shutdown
      vars:
        orderly_shutdown_enabled: false

    - name: Check that nothing is left
      ansible.builtin.find:
        paths: [/etc/systemd, /usr/local/libexec]
        patterns: quorum-shutdown*
        file_type: any
        recurse: true
      register: left
      failed_when: left.matched > 0
