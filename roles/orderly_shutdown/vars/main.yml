---
__orderly_shutdown_unit: quorum-shutdown.service
__orderly_shutdown_program: /usr/local/libexec/quorum-kubeadm/shutdown/quorum-shutdown
__orderly_shutdown_files:
  # These apply to all scopes whose names begin so.
  - path: /etc/systemd/system/cri-containerd-.scope.d/quorum-shutdown.conf
    content: "{{ lookup('quorum.kubeadm._role_template', 'containers.conf.j2') }}"
  - path: /etc/systemd/system/crio-.scope.d/quorum-shutdown.conf
    content: "{{ lookup('quorum.kubeadm._role_template', 'containers.conf.j2') }}"
  - path: "/etc/systemd/system/{{ __orderly_shutdown_unit }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'shutdown.service.j2') }}"
