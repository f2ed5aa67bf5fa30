---
__orderly_shutdown_unit: quorum-shutdown.service
__orderly_shutdown_program: /usr/local/libexec/quorum-kubeadm/shutdown/quorum-shutdown
__orderly_shutdown_files:
  - path: "/etc/systemd/system/{{ __orderly_shutdown_unit }}"
    content: "{{ lookup('quorum.kubeadm.role_template', 'shutdown.service.j2') }}"
