---
# One listener fails its health check and goes on answering, while a host that reaches it and another backend watches.
- name: Notice | Measure how long the load balancer takes to notice a failure
  run_once: true # noqa: run-once[task]
  vars:
    # Pairs of a host and its probe. Not every host of the play runs this role.
    __results: "{{ ansible_play_hosts | map('extract', hostvars, '__balancer_test_probed') | map('default', {}) }}"
    __probes: "{{ ansible_play_hosts | zip(__results | map(attribute='probe', default={})) | selectattr('1') }}"
    __target: "{{ balancer_test_backends | last }}"
    # Hosts that are no backends come first: they see the most.
    __watchers: "{{ __probes | rejectattr('1.host', 'eq', __target.name) | selectattr('1.reached.1', 'defined') | sort(attribute='1.host') }}"
    __failing: "{{ __probes | selectattr('1.host', 'eq', __target.name) | map('first') }}"
    __reached: "{{ __watchers[0][1].reached | map(attribute='name') if __watchers else [] }}"
  when: __target.name in __reached and __failing | length > 0
  block:
    - name: Notice | Let one listener fail its health check
      quorum.kubeadm._balancer_listener:
        state: unhealthy
        # A load balancer that uses all targets while none is healthy may not have checked yet.
        wait: "{{ [35, balancer_test_wait | int] | min if balancer_test_check in ['auto', 'reporter'] else 0 }}"
      delegate_to: "{{ __failing | first | default(inventory_hostname) }}"
      register: __balancer_test_failing
      changed_when: false

    - name: Notice | Wait until the load balancer has left it
      quorum.kubeadm._visit:
        balancer_watch:
          state: left
          name: "{{ __target.name }}"
          address: "{{ __target.address }}"
          backend_port: "{{ balancer_test_backend_port }}"
          own_address: "{{ balancer_test_backends | selectattr('name', 'eq', __watchers[0][1].host) | map(attribute='address') | join }}"
          host: "{{ balancer_test_name }}"
          addresses: "{{ __watchers[0][1].addresses }}"
          port: "{{ balancer_test_port }}"
          since: "{{ __balancer_test_failing.since }}"
          wait: "{{ balancer_test_wait }}"
      delegate_to: "{{ __watchers | map('first') | first | default(inventory_hostname) }}"
      when: __balancer_test_failing.checked | default(false)
      register: __balancer_test_noticed
      # The verdict says so.
      failed_when: false
