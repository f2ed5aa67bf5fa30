---
- name: Bundle | Install containerd and runc, with their configuration
  quorum.kubeadm.bundle_files:
    path: "{{ containerd_bundle_path }}"
    files: "{{ [] if __containerd_keeps else __containerd_programs }}"
    texts: "{{ __containerd_configuration + ([] if __containerd_keeps else __containerd_unit) }}"
    run_units: [containerd.service]
  check_mode: "{{ __containerd_defers | ternary(true, omit) }}"
  register: containerd_configured
