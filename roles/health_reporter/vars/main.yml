---
__health_reporter_programs: /usr/local/libexec/quorum-kubeadm
# Plain HTTP, for this host alone (listen-metrics-urls in cmd/kubeadm/app/phases/etcd/local.go).
__health_reporter_etcd_metrics_port: 2381
# Shorter than the interval of the checks, so that each check arrives just after a round and is answered by the next one; and than their timeout.
__health_reporter_interval: "{{ [([100, health_reporter_check_interval | int, health_reporter_check_timeout | int] | min) - 3, 1] | max }}"
__health_reporter_unit: quorum-api-health.service
__health_reporter_ca_file: /var/lib/quorum-kubeadm/api-health/ca.crt
__health_reporter_certificate_file: /var/lib/quorum-kubeadm/api-health/client.pem

# The unit's first line names the role haproxy. Other bytes would restart the reporters of every cluster.
__health_reporter_files:
  - path: "{{ __health_reporter_ca_file }}"
    content: "{{ health_reporter_ca_certificate }}"
  - path: "{{ __health_reporter_certificate_file }}"
    secret_content: "{{ health_reporter_check_certificate }}"
    mode: "0600"
    hidden: (?s).+
  - path: "{{ __health_reporter_programs }}/api-health"
    content: "#!/usr/bin/python3\n{{ lookup('ansible.builtin.file', 'api_health.py', rstrip=false) }}"
    mode: "0755"
  - path: "/etc/systemd/system/{{ __health_reporter_unit }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'api-health.service.j2') }}"
