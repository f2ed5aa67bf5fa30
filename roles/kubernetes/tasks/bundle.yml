---
- name: Bundle | Install the binaries and the kubelet's systemd unit
  quorum.kubeadm.bundle_files:
    path: "{{ kubernetes_bundle_path }}"
    files: "{{ __kubernetes_bundle_files }}"
    texts: "{{ __kubernetes_texts_with_unit }}"
    run_units: "{{ __kubernetes_run_units }}"
    # kubeadm starts it when it has configured it; before that it could only fail again and again.
    boot_units: "{{ __kubernetes_boot_units }}"
  register: __kubernetes_installed
