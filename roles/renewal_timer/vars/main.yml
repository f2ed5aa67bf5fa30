---
__renewal_timer_unit: quorum-renewal.timer
__renewal_timer_service: quorum-renewal.service
__renewal_timer_program: /usr/local/libexec/quorum-kubeadm/renewal/quorum-renewal
__renewal_timer_directory: /var/lib/quorum-kubeadm/renewal
__renewal_timer_validity: "{{ renewal_timer_cluster_configuration.certificateValidityPeriod | default('8760h', true) }}"
# Both in seconds.
__renewal_timer_lifetime: >-
  {{ __renewal_timer_validity | regex_findall('([0-9.]+)h') | map('float') | sum * 3600
  + __renewal_timer_validity | regex_findall('([0-9.]+)m(?!s)') | map('float') | sum * 60
  + __renewal_timer_validity | regex_findall('([0-9.]+)s') | map('float') | sum }}
__renewal_timer_interval: "{{ [3600, __renewal_timer_lifetime | float / 30] | min | int }}"
__renewal_timer_flags: "{{ renewal_timer_cluster_configuration.apiServer.extraArgs | default([], true) }}"
__renewal_timer_settings:
  schedule: "{{ renewal_timer_schedule }}"
  interval: "{{ __renewal_timer_interval | int }}"
  etcd_prefix: "{{ (['/registry'] + __renewal_timer_flags | selectattr('name', 'eq', 'etcd-prefix') | map(attribute='value') | list) | last }}"
  configuration: >-
    {{ renewal_timer_cluster_configuration | dict2items | selectattr('key', 'in', ['certificateValidityPeriod', 'encryptionAlgorithm']) | items2dict }}
__renewal_timer_files:
  - path: "{{ __renewal_timer_directory }}/settings.json"
    content: "{{ __renewal_timer_settings | combine({'balancer': renewal_timer_balancer} if renewal_timer_balancer else {}) | to_nice_json }}\n"
    # Not a task of its own, which would cost every unchanged host a round trip.
    validate: [sh, -c, 'systemd-analyze calendar "$1"', "%s", "{{ renewal_timer_schedule }}"]
  - path: "/etc/systemd/system/{{ __renewal_timer_service }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'renewal.service.j2') }}"
  - path: "/etc/systemd/system/{{ __renewal_timer_unit }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'renewal.timer.j2') }}"
