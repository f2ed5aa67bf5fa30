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
  quorum.kubeadm._drill_info:
    drill_timings: {}
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ drill_proxies.keys() | list | union(__drill_control_planes) }}"
  register: __drill_configured

- name: Run the drill
  when: not ansible_check_mode
  block:
    - name: Create credentials for the probes
      quorum.kubeadm._drill_access:
        fallback: true
        existing_namespace: "{{ drill_namespace }}"
        labels: "{{ drill_labels }}"
        seconds: "{{ [86400, 600 + __drill_rounds | length * (drill_recovery + drill_hold + 900)] | min | int }}"
      delegate_to: "{{ __drill_control_planes | first }}"
      become: true
      no_log: true
      register: __drill_access
      # no_log would hide the reason.
      failed_when: false

    - name: Fail if the probes have no credentials
      ansible.builtin.fail:
        msg: "No fault was injected, because the probes could not run: {{ __drill_access.msg }}"
      when: __drill_access.token is not defined

    - name: Create the output directory
      ansible.builtin.file:
        path: "{{ drill_output }}/{{ now(fmt='%Y-%m-%dT%H%M%S') }}/rounds"
        state: directory
        mode: "0755"
      delegate_to: localhost
      vars:
        # Connection variables may use it, and the implicit localhost has none.
        inventory_dir: "{{ hostvars[inventory_hostname].inventory_dir }}"  # noqa: var-naming[read-only]
      become: false
      register: __drill_directory

    - name: Inject one fault at a time
      ansible.builtin.include_tasks:
        file: round.yml
        apply:
          module_defaults:
            quorum.kubeadm._drill_probe:
              namespace: "{{ __drill_access.namespace }}"
              labels: "{{ drill_labels }}"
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
    - name: Clean up, and report even if that fails
      block:
        - name: Delete the drill's pods
          quorum.kubeadm._drill_cluster:
            drill_pods:
              state: absent
              namespace: "{{ __drill_access.namespace }}"
              timeout: 60
          delegate_to: "{{ __drill_control_planes | first }}"
          become: true
          when: __drill_placed is defined

        - name: Revoke the probes' credentials
          quorum.kubeadm._drill_access:
            state: absent
            existing_namespace: "{{ drill_namespace }}"
            # The namespace also holds the 1,500 ConfigMaps of the overload faults, which Kubernetes deletes one by one.
            timeout: 600
          delegate_to: "{{ __drill_control_planes | first }}"
          become: true
      always:
        - name: Write the report
          quorum.kubeadm._drill_round:
            step: report
            directory: "{{ __drill_directory.path | dirname }}"
            configured: "{{ __drill_configured.results }}"
            timings: "{{ drill_timings }}"
            budget: "{{ drill_budget }}"
            write_budget: "{{ drill_write_budget }}"
            node_loss_budget: "{{ drill_node_loss_budget }}"
            pod_limits: "{{ drill_pod_limits }}"
            cluster: "{{ drill_endpoint_name }}:{{ drill_endpoint_port }}"
          when: __drill_directory.path is defined
