---
- name: Configure | Write containerd's configuration
  quorum.kubeadm.config_files:
    files: "{{ __containerd_configuration }}"
    restart_units: [containerd.service]
  check_mode: "{{ __containerd_defers | ternary(true, omit) }}"
  register: containerd_configured
