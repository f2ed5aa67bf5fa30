---
__kubelet_certificates_programs: /usr/local/libexec/quorum-kubeadm
__kubelet_certificates_unit: quorum-kubelet-certificates.service
__kubelet_certificates_modules: "{{ __kubelet_certificates_programs }}/kubelet-certificates"
# Releases before 0.20.0 installed it.
__kubelet_certificates_old_module: "{{ __kubelet_certificates_programs }}/certificates.py"
__kubelet_certificates_files:
  - path: "{{ __kubelet_certificates_programs }}/kubelet_certificates.py"
    content: "{{ lookup('ansible.builtin.file', 'kubelet_certificates.py', rstrip=false) }}"
  - path: "/etc/systemd/system/{{ __kubelet_certificates_unit }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'kubelet-certificates.service.j2') }}"
