---
# Puts the configuration that guides hand around on the proxies of the demo's cluster, to be drilled beside ours (docs/reference/failover.md).
# `ansible-playbook site.yml -i inventories/lab` puts ours back.
- name: Look at the hosts and plan
  ansible.builtin.import_playbook: ../playbooks/look.yml
  vars:
    procedure: guide

- name: Configure HAProxy and keepalived as guides do
  hosts: control_planes:workers:proxies
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
    proxy: "{{ plan.proxies[inventory_hostname] }}"
  tasks:
    - name: Take away what is ours
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - /etc/systemd/system/haproxy.service.d/quorum-kubeadm.conf
        - /etc/systemd/system/keepalived.service.d/quorum-kubeadm.conf

    - name: Write what guides write
      ansible.builtin.template:
        src: guide/{{ item }}.j2
        dest: /etc/{{ item | splitext | first }}/{{ item }}
        mode: "0644"
      loop: [haproxy.cfg, keepalived.conf]

    - name: Stop the watcher and the health reporter
      ansible.builtin.systemd_service:
        name: "{{ item }}"
        state: stopped
        daemon_reload: true
      loop: [quorum-proxy-state.service, quorum-api-health.service]

    - name: Start again with that
      ansible.builtin.systemd_service:
        name: "{{ item }}.service"
        state: restarted
      loop: [haproxy, keepalived]
