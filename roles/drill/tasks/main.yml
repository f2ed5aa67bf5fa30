---
- name: Check that the drill is confirmed
  ansible.builtin.assert:
    that: drill_confirm | bool
    fail_msg: >-
      A drill is disruptive: it kills, freezes and disconnects the machines of this cluster, one at a time. To confirm, pass -e drill_confirm=yes.
    quiet: true

- name: Check that keepalived and HAProxy are systemd services
  quorum.kubeadm.proxy_info:
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ drill_proxies.keys() if drill_foreign_proxies else [] }}"
  register: __drill_services

- name: Refuse other proxies than systemd services
  ansible.builtin.fail:
    msg: >-
      {{ item.item }} does not run both haproxy.service and keepalived.service. Start them; the drill cannot stop and start static pods or other services.
  loop: "{{ __drill_services.results | default([]) }}"
  loop_control:
    label: "{{ item.item }}"
  when: not (item.proxy.haproxy.active and item.proxy.keepalived.active)

- name: Check that the cluster is healthy
  ansible.builtin.include_tasks: well.yml
  vars:
    drill_recovery: 15

- name: Check that exactly one host has the virtual IP
  ansible.builtin.include_tasks: scene.yml
  vars:
    drill_fault: "{{ __drill_rounds[0][1] }}"
    drill_repeat: 1

- name: Read the failure detection timings
  quorum.kubeadm.drill_timings:
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ drill_proxies.keys() | list | union(__drill_control_planes) }}"
  register: __drill_configured

- name: Run the drill
  when: not ansible_check_mode
  block:
    - name: Create the output directory
      ansible.builtin.file:
        path: "{{ drill_output }}/{{ now(fmt='%Y-%m-%dT%H%M%S') }}/rounds"
        state: directory
        mode: "0755"
      delegate_to: localhost
      become: false
      register: __drill_directory

    - name: Create credentials for the probes
      quorum.kubeadm.drill_access:
        seconds: "{{ [86400, 600 + __drill_rounds | length * (drill_recovery + drill_hold + (900 if drill_prometheus else 60))] | min | int }}"
      delegate_to: "{{ __drill_control_planes | first }}"
      become: true
      no_log: true
      register: __drill_access

    - name: Inject one fault at a time
      ansible.builtin.include_tasks: round.yml
      loop: "{{ __drill_rounds }}"
      loop_control:
        loop_var: __drill_round
        label: "{{ __drill_round[1] }} {{ __drill_round[0] }}"
      vars:
        drill_fault: "{{ __drill_round[1] }}"
        drill_repeat: "{{ __drill_round[0] }}"

    - name: Check again that exactly one host has the virtual IP
      ansible.builtin.include_tasks: scene.yml
      vars:
        drill_fault: "{{ __drill_rounds[0][1] }}"
        drill_repeat: 1
  always:
    - name: Revoke the probes' credentials
      quorum.kubeadm.drill_access:
        state: absent
        # The namespace also holds the 1,500 ConfigMaps of the overload faults, which Kubernetes deletes one by one.
        timeout: 600
      delegate_to: "{{ __drill_control_planes | first }}"
      become: true

    - name: Write the report
      quorum.kubeadm.drill_report:
        directory: "{{ __drill_directory.path | dirname }}"
        configured: "{{ __drill_configured.results }}"
        timings: "{{ drill_timings }}"
        budget: "{{ drill_budget }}"
        write_budget: "{{ drill_write_budget }}"
        cluster: "{{ drill_endpoint_name }}:{{ drill_endpoint_port }}"
      when: __drill_directory.path is defined
