---
- name: Round | Select the hosts
  ansible.builtin.include_tasks: scene.yml

- name: Round | Prepare the view from a pod
  ansible.builtin.include_tasks: pods_before.yml
  when: __drill_scene.pods | length > 0

- name: Round | Inject the fault, revert it and measure
  block:
    - name: Round | Start measuring keepalived's stalls
      quorum.kubeadm._drill_host:
        drill_stalls:
          seconds: "{{ __drill_longest_round }}"
      delegate_to: "{{ __drill_scene.active_router }}"
      become: true
      when: __drill_scene.address_stays

    - name: Round | Start the probes
      quorum.kubeadm._drill_probe:
        address: "{{ __drill_endpoints[(__drill_scene.probes.index(item) + drill_repeat | int - 1) % __drill_endpoints | length] }}"
        port: "{{ drill_endpoint_port }}"
        server_name: "{{ drill_endpoint_name }}"
        ca_certificate: "{{ drill_ca_certificate }}"
        token: "{{ __drill_access.token }}"
        object: "{{ item | lower | regex_replace('[_:]+', '-') }}"
        hosts: "{{ __drill_addresses }}"
        readyz: "{{ __drill_scene.readyz }}"
        rate: "{{ drill_rate }}"
        forwarded: "{{ __drill_forwarded if drill_forwarded_ports else omit }}"
        seconds: "{{ __drill_longest_round }}"
      delegate_to: "{{ item }}"
      become: true
      loop: "{{ __drill_scene.probes }}"

    - name: Round | Start measuring from a pod
      quorum.kubeadm._drill_host:
        drill_pod_probe:
          client: "{{ __drill_placed.client }}"
          ca_certificate: "{{ drill_ca_certificate }}"
          token: "{{ __drill_access.token }}"
          namespace: "{{ __drill_access.namespace }}"
          object: "{{ __drill_scene.pods.host | lower | regex_replace('[_:]+', '-') }}"
          seconds: "{{ __drill_longest_round }}"
      delegate_to: "{{ __drill_scene.pods.host | default(inventory_hostname) }}"
      become: true
      when: __drill_scene.pods | length > 0 and __drill_placed.client is defined
      register: __drill_pod_started
      failed_when: __drill_scene.pods.required and __drill_pod_started is not changed

    - name: Round | Start the load
      quorum.kubeadm._drill_host:
        drill_load:
          address: "{{ drill_endpoint_address }}"
          port: "{{ drill_endpoint_port }}"
          server_name: "{{ drill_endpoint_name }}"
          ca_certificate: "{{ drill_ca_certificate }}"
          token: "{{ __drill_access.token }}"
          namespace: "{{ __drill_access.namespace }}"
          labels: "{{ drill_labels }}"
          api_servers: "{{ dict(__drill_control_planes | zip(__drill_control_planes | map('extract', drill_nodes, 'address'))) }}"
          lists: "{{ __drill_scene.load.lists }}"
          direct_lists: "{{ __drill_scene.load.direct_lists }}"
          seconds: "{{ drill_lead + __drill_hold + 60 }}"
      delegate_to: "{{ __drill_scene.probes | first }}"
      become: true
      when: __drill_scene.load | length > 0

    - name: Round | Inject the fault
      quorum.kubeadm._drill_host:
        drill_fault:
          fault: "{{ drill_fault }}"
          interface: "{{ drill_proxies[__drill_scene.target].interface | default(drill_nodes[__drill_scene.target].interface) | default(omit) }}"
          break_command: "{{ __drill_scene.break_command }}"
          mend_command: "{{ __drill_scene.mend_command }}"
          lead: "{{ __drill_lead }}"
          hold: "{{ __drill_longest_hold }}"
          quiet: "{{ drill_quiet }}"
          returns_first: "{{ __drill_returns or __drill_lasts }}"
          directory: "{{ __drill_where_directory }}"
      delegate_to: "{{ item }}"
      become: "{{ __drill_own_means }}"
      loop: "{{ __drill_where }}"
      vars: &directory
        # Connection variables may use it, and the implicit localhost has none. The target keeps its own.
        inventory_dir: "{{ hostvars[hostvars[inventory_hostname].__drill_set.scene.target].inventory_dir }}"  # noqa: var-naming[read-only]
      register: __drill_broken

    - name: Round | Keep the machine away until applications have recovered
      ansible.builtin.include_tasks: pods_recover.yml
      when: __drill_lasts

    - name: Round | Wait until the target host is reachable
      ansible.builtin.wait_for_connection:
        delay: "{{ __drill_leaves | ternary((drill_lead + __drill_hold + 1) | int, 0) }}"
        timeout: "{{ drill_recovery | int + (__drill_longest_hold | int if __drill_lasts and __drill_leaves else 0) }}"
      delegate_to: "{{ __drill_scene.target }}"
      when: __drill_scene.loses_host

    - name: Round | Wait until the fault is reverted
      quorum.kubeadm._drill_host:
        drill_fault:
          state: ended
          early: "{{ __drill_lasts }}"
          lead: "{{ drill_lead }}"
          hold: "{{ __drill_hold }}"
          quiet: "{{ drill_quiet }}"
          directory: "{{ __drill_where_directory }}"
      delegate_to: "{{ item }}"
      become: "{{ __drill_own_means }}"
      loop: "{{ __drill_where }}"
      vars: *directory  # noqa: var-naming[read-only]
      when: __drill_returns

    - name: Round | Wait until the cluster is healthy
      ansible.builtin.include_tasks: well.yml
  rescue:
    - name: Round | Record the failure
      ansible.builtin.set_fact:
        __drill_problem: "{{ ansible_failed_task.name }}: {{ ansible_failed_result.msg }}"
  always:
    - name: Round | Revert the fault if it is still active
      quorum.kubeadm._drill_host:
        drill_fault:
          state: absent
          directory: "{{ __drill_where_directory }}"
      delegate_to: "{{ item }}"
      become: "{{ __drill_own_means }}"
      loop: "{{ __drill_where }}"
      vars: *directory  # noqa: var-naming[read-only]
      register: __drill_mended

    - name: Round | Stop the load
      quorum.kubeadm._drill_host:
        drill_load:
          state: absent
      delegate_to: "{{ __drill_scene.probes | first }}"
      become: true
      when: __drill_scene.load | length > 0
      register: __drill_loaded

    - name: Round | Finish the view from a pod
      ansible.builtin.include_tasks: pods_after.yml
      when: __drill_scene.pods | length > 0

    - name: Round | Stop the probes
      quorum.kubeadm._drill_probe:
        state: absent
        tail: "{{ drill_tail }}"
      delegate_to: "{{ item }}"
      become: true
      loop: "{{ __drill_scene.probes }}"
      register: __drill_measured

    - name: Round | Stop measuring keepalived's stalls
      quorum.kubeadm._drill_host:
        drill_stalls:
          state: absent
      delegate_to: "{{ __drill_scene.active_router }}"
      become: true
      when: __drill_scene.address_stays
      register: __drill_stalls

    - name: Round | Wait until the alerts have cleared
      ansible.builtin.import_tasks: alerts.yml
      vars:
        __drill_past_events: "{{ __drill_events }}"
      when: __drill_problem is not defined

    - name: Round | Save the measurements
      quorum.kubeadm._drill_round:
        step: record
        path: "{{ __drill_directory.path }}/{{ drill_fault }}-{{ '%02d' | format(drill_repeat | int) }}.json"
        fault: "{{ drill_fault }}"
        repeat: "{{ drill_repeat }}"
        scene: "{{ __drill_scene }}"
        events: "{{ __drill_events }}"
        alerts: "{{ __drill_alerts.alerts | default(omit) }}"
        measured: "{{ __drill_measured.results }}"
        load: "{{ __drill_loaded.records | default([]) }}"
        stalls: "{{ __drill_stalls.records | default([]) }}"
        pods: "{{ [__drill_placed, __drill_pod_started | default({}), __drill_pod_measured, __drill_alarms] if __drill_scene.pods else [] }}"
        problem: "{{ __drill_problem | default(__drill_alerts.problem) | default('') }}"

- name: Round | Fail if the cluster did not recover
  ansible.builtin.fail:
    msg: "{{ __drill_problem }}"
  when: __drill_problem is defined
