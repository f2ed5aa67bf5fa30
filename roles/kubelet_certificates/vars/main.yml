---
__kubelet_certificates_programs: /usr/local/libexec/quorum-kubeadm
__kubelet_certificates_unit: quorum-kubelet-certificates.service
__kubelet_certificates_files:
  # Modules use the same file; it needs nothing but Python.
  - path: "{{ __kubelet_certificates_programs }}/certificates.py"
    content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/_pki/certificates.py', rstrip=false) }}"
  - path: "{{ __kubelet_certificates_programs }}/kubelet_certificates.py"
    content: "{{ lookup('ansible.builtin.file', 'kubelet_certificates.py', rstrip=false) }}"
  - path: "/etc/systemd/system/{{ __kubelet_certificates_unit }}"
    content: "{{ lookup('quorum.kubeadm.role_template', 'kubelet-certificates.service.j2') }}"
