---
# Empty where nobody has asked: what is configured already needs no package manager.
__haproxy_packages: "{{ haproxy_node.system.packages | default('') }}"

__haproxy_programs: /usr/local/libexec/quorum-kubeadm
__haproxy_socket: /var/lib/haproxy/stats
__haproxy_ca_file: /etc/haproxy/kubernetes-ca.crt
__haproxy_state_unit: quorum-proxy-state.service
# How long a proxy must have had a healthy API server before the address may come back to it; the address is well where it is until then.
__haproxy_settling_seconds: 2
__haproxy_slow_start_seconds: 5
# Each server is asked three questions. What a server says of etcd is at most a second old, and only a probe of etcd that took two seconds makes
# it say no (newETCD3Check in k8s.io/apiserver): an election of etcd ends sooner and is not noticed.
__haproxy_tiers:
  - name: api_servers
    description: Ready now, with etcd. New connections go here.
    comment: Which servers are ready at once? To pass one over costs nothing, so one late answer is enough.
    uri: /readyz
    report: /
    interval: "{{ haproxy_check_interval }}"
    fast_interval: 25
    timeout: "{{ haproxy_check_timeout }}"
    fall: 1
  - name: usable_api_servers
    description: Usable, though slow or about to stop. New connections go here while no server is ready; those of a server that has stopped are shut.
    comment: >-
      Which are usable at all, be they slow or about to stop? They do when none is ready at once. The watcher examines the others, and
      shuts the connections of one that has stopped, for whoever holds a watch there would wait for ever.
    uri: /readyz?exclude=shutdown
    report: /usable
    interval: "{{ haproxy_dead_interval }}"
    fast_interval: 25
    timeout: "{{ haproxy_dead_timeout }}"
    fall: "{{ haproxy_dead_fall }}"
  - name: living_api_servers
    description: Alive, etcd aside. New connections go here while no server is usable.
    comment: Which are there? Without etcd's quorum none is usable, and all of them still answer what they have in their caches.
    uri: /readyz?exclude=shutdown&exclude=etcd&exclude=etcd-readiness
    report: /living
    interval: "{{ [1000, haproxy_dead_interval] | max }}"
    fast_interval: 200
    timeout: 500
    fall: 2
# The only check that reaches an API server where its host reports on it. It is rare, since every node may be a proxy.
__haproxy_path_check:
  uri: "{{ __haproxy_tiers[-1].uri }}"
  interval: "{{ 300 * haproxy_check_interval | int }}"
  down_interval: "{{ [1000, 10 * haproxy_check_interval | int] | max }}"
  timeout: 5000
__haproxy_check_certificate_file: /etc/haproxy/kubernetes-check.pem
__haproxy_check: >-
  check check-ssl check-sni kubernetes verify required ca-file {{ __haproxy_ca_file }} verifyhost kubernetes
  {{- ' crt ' ~ __haproxy_check_certificate_file if haproxy_check_certificate | length > 0 else '' }}
__haproxy_statistics_certificate_file: /etc/haproxy/kubernetes-statistics.pem
__haproxy_statistics_tls: >-
  {{ ' ssl crt ' ~ __haproxy_statistics_certificate_file ~ ' ssl-min-ver TLSv1.2' if haproxy_statistics_certificate | length > 0 else '' }}

__haproxy_health_address: "{{ haproxy_health_address or haproxy_etcd_address }}"
__haproxy_health_port: "{{ haproxy_health_port | int or (haproxy_etcd_port | int if __haproxy_health_address else 0) }}"
# How much longer than the API server a reporter may take: a check waits for its next round.
__haproxy_health_wait: 100

__haproxy_files:
  - path: "{{ __haproxy_ca_file }}"
    content: "{{ haproxy_ca_certificate | quorum.kubeadm._trust_anchors }}"
  - path: "{{ __haproxy_programs }}/proxy-reload"
    content: "{{ lookup('ansible.builtin.file', 'proxy-reload', rstrip=false) }}"
    mode: "0755"
  - path: "{{ __haproxy_programs }}/proxy-state"
    # ansible-test takes no first line like this in a collection's file, and EL has no plain python, which it would take.
    content: "#!/usr/bin/python3\n{{ lookup('ansible.builtin.file', 'proxy_state.py', rstrip=false) }}"
    mode: "0755"
  - path: "/etc/systemd/system/{{ __haproxy_state_unit }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'proxy-state.service.j2') }}"
  - path: /etc/systemd/system/haproxy.service.d/quorum-kubeadm.conf
    content: "{{ lookup('quorum.kubeadm._role_template', 'haproxy.service.conf.j2') }}"
  - path: /etc/haproxy/haproxy.cfg
    secret_content: "{{ lookup('quorum.kubeadm._role_template', 'haproxy.cfg.j2') }}"
    # HAProxy reads it as root, and nobody else needs the password in it.
    mode: "0600"
    hidden: (?<=insecure-password ).*
    validate: [haproxy, -c, -f, "%s"]

__haproxy_state_files:
  - path: "{{ __haproxy_programs }}/proxy-leaves"
    content: "{{ lookup('ansible.builtin.file', 'proxy-leaves', rstrip=false) }}"
    mode: "0755"

__haproxy_key_files:
  - path: "{{ __haproxy_check_certificate_file }}"
    secret_content: "{{ haproxy_check_certificate }}"
    mode: "0600"
    hidden: (?s).+
  - path: "{{ __haproxy_statistics_certificate_file }}"
    secret_content: "{{ haproxy_statistics_certificate }}"
    mode: "0600"
    hidden: (?s).+
