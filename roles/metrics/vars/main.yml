---
__metrics_unit: quorum-metrics.service
__metrics_program: /usr/local/libexec/quorum-kubeadm/metrics/quorum-metrics
__metrics_networks_file: /var/lib/quorum-kubeadm/metrics-networks
__metrics_files:
  - path: "{{ __metrics_networks_file }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'networks.j2') }}"
  - path: "/etc/systemd/system/{{ __metrics_unit }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'metrics.service.j2') }}"
