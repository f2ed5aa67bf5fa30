---
- name: Create the cluster CA
  ansible.builtin.import_tasks: authority.yml

- name: Set up the API server health reporters
  ansible.builtin.include_role:
    name: quorum.kubeadm.health_reporter
    # As for the roles that prepare the nodes: the plan has checked it.
    rolespec_validate: false
  vars:
    __address: "{{ plan.nodes[inventory_hostname].address }}"
    __is_bound: "{{ {'name': 'bind-address', 'value': __address} in plan.kubeadm.cluster_configuration.apiServer.extraArgs | default([]) }}"
    # GCP addresses its checks to the load balancer's own address. The reporter asks the API server at the address at which it listens itself.
    health_reporter_address: "{{ ('::' if ':' in __address else '0.0.0.0') if plan.endpoint.balanced and not __is_bound else __address }}"
    health_reporter_port: "{{ plan.proxy_ports.etcd }}"
    health_reporter_ca_certificate: "{{ plan.ca_certificate or hostvars[plan.primary].kubeadm_init_authority.ca_certificate }}"
    health_reporter_check_interval: "{{ 100 if plan.endpoint.balanced else plan.proxy_timings.check_interval }}"
    # Unlike HAProxy, a load balancer may have nowhere to go when all servers are slow. The API server gives its etcd as long.
    health_reporter_check_timeout: "{{ 2000 if plan.endpoint.balanced else plan.proxy_timings.check_timeout }}"
    health_reporter_check_certificate: "{{ cluster_proxy_check_certificate | default('', true) }}"
  when: inventory_hostname in plan.reporters

- name: Install and configure HAProxy
  ansible.builtin.include_role:
    name: quorum.kubeadm.haproxy
    # As for the roles that prepare the nodes: the plan has checked it.
    rolespec_validate: false
  vars:
    __proxy: "{{ plan.proxies[inventory_hostname] }}"
    haproxy_address: "{{ __proxy.listen_address }}"
    haproxy_port: "{{ plan.endpoint.port }}"
    # Those of an old endpoint stay until change_endpoint removes them.
    __haproxy_kept_binds: "{{ further_binds | default(__proxy.further_binds) }}"
    haproxy_backends: "{{ plan.backends }}"
    haproxy_ca_certificate: "{{ plan.ca_certificate or hostvars[plan.primary].kubeadm_init_authority.ca_certificate }}"
    haproxy_maxconn: "{{ plan.inputs.proxy_maxconn }}"
    haproxy_check_interval: "{{ plan.proxy_timings.check_interval }}"
    haproxy_check_timeout: "{{ plan.proxy_timings.check_timeout }}"
    haproxy_dead_interval: "{{ plan.proxy_timings.dead_interval }}"
    haproxy_dead_timeout: "{{ plan.proxy_timings.dead_timeout }}"
    haproxy_dead_fall: "{{ plan.proxy_timings.dead_fall }}"
    haproxy_connect_timeout: "{{ plan.proxy_timings.connect_timeout }}"
    # Like the password, past the plan, which holds no secret.
    haproxy_check_certificate: "{{ cluster_proxy_check_certificate | default('', true) }}"
    haproxy_statistics_address: "{{ __proxy.statistics_address }}"
    haproxy_statistics_port: "{{ plan.proxy_ports.statistics }}"
    haproxy_statistics_user: "{{ plan.inputs.statistics_user }}"
    haproxy_statistics_password: "{{ cluster_statistics_password | default('', true) }}"
    haproxy_statistics_certificate: "{{ cluster_statistics_certificate | default('', true) }}"
    haproxy_health_port: "{{ plan.proxy_ports.etcd }}"
    haproxy_monitor_port: "{{ plan.proxy_ports.monitor }}"
    haproxy_state_file: "{{ plan.vrrp.state_file }}"
    haproxy_virtual_address: "{{ plan.endpoint.floating | ternary(plan.inputs.endpoint_address, '') }}"
    haproxy_bundle_path: "{{ __proxy.bundle_path }}"
    haproxy_node: "{{ found.node }}"
  when: inventory_hostname in plan.proxies
