---
- name: Configure the package manager's HTTP proxy
  quorum.kubeadm.package_proxy:
    # Past the plan, which holds no secret.
    http: "{{ cluster_http_proxy | default('', true) }}"
    https: "{{ cluster_https_proxy | default('', true) }}"
    exceptions: "{{ plan.http_proxy.exceptions }}"
    repositories: "{{ plan.http_proxy.repositories }}"
  when: "'http_proxy' in ways"

- name: Prepare the package manager
  ansible.builtin.import_tasks: ../nodes/package_manager.yml

- name: Complete interrupted package installations
  quorum.kubeadm.interrupted_packages:
  when: "'packages' in ways"

# What is tried next has to pass them.
- name: Configure the firewall
  ansible.builtin.include_tasks: ../nodes/firewall.yml
  when: "'firewall' in ways"

- name: Configure the metrics exporter
  ansible.builtin.import_tasks: ../nodes/metrics.yml
  when: "'metrics' in ways"

- name: Configure the orderly shutdown
  ansible.builtin.import_tasks: ../shutdown/service.yml
