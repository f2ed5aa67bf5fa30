---
__containerd_keeps: "{{ containerd_keep and __containerd_present | length > 0 }}"
__containerd_defers: "{{ containerd_defer_restart and __containerd_keeps }}"
# A package that is installed stays, unless another exact version is wanted: Docker may run on it, and one of another name would take its place.
__containerd_is_wanted: "{{ __containerd_present | length > 0 and containerd_version in ['', __containerd_present] }}"
__containerd_stays: "{{ __containerd_keeps or (containerd_source != 'bundle' and __containerd_is_wanted) }}"
__containerd_preferred: "{{ containerd_preferred_version if containerd_source == 'repository' and not (containerd_version or __containerd_present) else '' }}"
__containerd_asked: "{{ containerd_version or __containerd_preferred }}"
__containerd_version: "{{ __containerd_present if __containerd_stays else __containerd_asked }}"
# containerd 2 reads both; 1.x, which a distribution may have, only version 2.
__containerd_usual_version: "{{ 2 if containerd_source == 'distribution' or __containerd_version is match('1\\.') else 3 }}"
# Of the template, which is the same for versions after 3.
__containerd_config_version: "{{ [containerd_config.version | default(__containerd_usual_version) | int, 3] | min }}"
# containerd 1 does not start with the configuration that the new one gets, and containerd 2 does with the old one.
__containerd_outgrows_configuration: "{{ __containerd_present is match('1\\.') and __containerd_config_version | int == 3 }}"

__containerd_template: "{{ lookup('quorum.kubeadm._role_template', 'config_v' ~ __containerd_config_version ~ '.toml.j2') }}"
__containerd_files:
  - path: /etc/containerd/config.toml
    content: "{{ __containerd_template | quorum.kubeadm.containerd_config(containerd_config, __containerd_node.containerd.configuration | default({})) }}"
    # Logins in the file that is replaced.
    hidden: (?i)(password|auth|token|secret|authorization)["']?\s*=.*
__containerd_crictl:
  - path: /etc/crictl.yaml
    content: "{{ lookup('quorum.kubeadm._role_template', 'crictl.yaml.j2') }}"

__containerd_proxy:
  - path: /etc/containerd/proxy.env
    secret_content: "{{ lookup('quorum.kubeadm._role_template', 'proxy.env.j2') }}"
    mode: "0600"
    hidden: (?<=://)[^/@\s]+(?=@)
  - path: /etc/systemd/system/containerd.service.d/quorum-kubeadm.conf
    # Not Environment=, which systemd shows to every user.
    content: |
      # Managed by quorum.kubeadm: changes are lost at its next run.
      [Service]
      EnvironmentFile=-/etc/containerd/proxy.env

# A proxy that is there no more leaves its files: by their time a run that follows a killed one knows of the restart that is due.
__containerd_is_proxied: "{{ __containerd_node.containerd.proxied or (containerd_http_proxy ~ containerd_https_proxy) | length > 0 }}"
__containerd_configuration: >-
  {{ __containerd_files
     + ([] if __containerd_node.containerd.foreign_crictl_config | default(false) else __containerd_crictl)
     + (__containerd_proxy if __containerd_is_proxied else []) }}

__containerd_unit:
  - path: /etc/systemd/system/containerd.service
    content: "{{ lookup('quorum.kubeadm._role_template', 'containerd.service.j2') }}"

# The entry point prepare installs nothing.
__containerd_downloads: false
# Until a package manager has been asked.
__containerd_installed: {}
__containerd_node: "{{ containerd_node | default(__containerd_found.node, true) }}"
__containerd_offered: "{{ (containerd_source == 'repository') | ternary('containerd.io', 'containerd') }}"
__containerd_package: "{{ __containerd_node.containerd.package if __containerd_stays else __containerd_offered }}"
# Docker's version goes on with a hyphen, a distribution's may with a tilde or a plus sign.
__containerd_deb: "{{ __containerd_package }}{{ (__containerd_asked | length > 0) | ternary('=' ~ __containerd_asked ~ '[-~+]*', '') }}"
__containerd_is_listed: "{{ __containerd_preferred in __containerd_listed.results | default([]) | map(attribute='version') }}"
__containerd_rpm_version: "{{ __containerd_preferred if __containerd_is_listed else containerd_version }}"
# Every system of the EL family finds its packages under CentOS' name.
__containerd_distribution: "{{ (__containerd_node.system.packages == 'deb') | ternary(__containerd_node.system.id, 'centos') }}"
__containerd_url: "{{ containerd_repository_url }}/{{ __containerd_distribution }}"
__containerd_access: "{{ __containerd_url | quorum.kubeadm._split_login }}"
__containerd_key_url: "{{ containerd_repository_key_url | default(__containerd_url ~ '/gpg', true) }}"
__containerd_present: "{{ __containerd_node.containerd.version | default('', true) }}"
__containerd_programs:
  - {src: bin/containerd, dest: /usr/local/bin/}
  - {src: bin/containerd-shim-runc-v2, dest: /usr/local/bin/}
  - {src: bin/ctr, dest: /usr/local/bin/}
  - {src: bin/runc, dest: /usr/local/bin/}
