---
- name: Ask for an explicit yes
  ansible.builtin.assert:
    that: drill_confirm | bool
    fail_msg: >-
      A drill breaks things: it kills, freezes and cuts off the machines of this cluster, one at a time. If that may be, say drill_confirm=yes.
    quiet: true

- name: See that all is well
  ansible.builtin.include_tasks: well.yml
  vars:
    drill_recovery: 15

- name: See that one host has the address
  ansible.builtin.include_tasks: scene.yml
  vars:
    drill_fault: "{{ __drill_rounds[0][1] }}"
    drill_repeat: 1

- name: Read how quickly things are configured to be noticed
  quorum.kubeadm.drill_timings:
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ drill_proxies.keys() | list | union(__drill_control_planes) }}"
  register: __drill_configured

- name: Drill
  when: not ansible_check_mode
  block:
    - name: Make a directory for what is measured
      ansible.builtin.file:
        path: "{{ drill_output }}/{{ now(fmt='%Y-%m-%dT%H%M%S') }}/rounds"
        state: directory
        mode: "0755"
      delegate_to: localhost
      become: false
      register: __drill_directory

    - name: Let the probes in
      quorum.kubeadm.drill_access:
        seconds: "{{ [86400, 600 + __drill_rounds | length * (drill_recovery + drill_hold + 60)] | min | int }}"
      delegate_to: "{{ __drill_control_planes | first }}"
      become: true
      no_log: true
      register: __drill_access

    - name: Break one thing after the other
      ansible.builtin.include_tasks: round.yml
      loop: "{{ __drill_rounds }}"
      loop_control:
        loop_var: __drill_round
        label: "{{ __drill_round[1] }} {{ __drill_round[0] }}"
      vars:
        drill_fault: "{{ __drill_round[1] }}"
        drill_repeat: "{{ __drill_round[0] }}"

    - name: See that one host has the address again
      ansible.builtin.include_tasks: scene.yml
      vars:
        drill_fault: "{{ __drill_rounds[0][1] }}"
        drill_repeat: 1
  always:
    - name: Take the probes' access back
      quorum.kubeadm.drill_access:
        state: absent
      delegate_to: "{{ __drill_control_planes | first }}"
      become: true

    - name: Report
      quorum.kubeadm.drill_report:
        directory: "{{ __drill_directory.path | dirname }}"
        configured: "{{ __drill_configured.results }}"
        timings: "{{ drill_timings }}"
        budget: "{{ drill_budget }}"
        write_budget: "{{ drill_write_budget }}"
        cluster: "{{ drill_endpoint_name }}:{{ drill_endpoint_port }}"
      when: __drill_directory.path is defined
