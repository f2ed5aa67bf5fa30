---
# What the plays of site.yml do on each host, for _host_differences. A host on which none of it would change anything takes no part in those plays.
- name: Configure network access
  ansible.builtin.import_tasks: access.yml
  when: ways | length > 0 or inventory_hostname in plan.package_managers

- name: Prepare the node
  when: node is defined
  block:
    - name: Prepare the operating system and containerd
      ansible.builtin.import_tasks: prepare.yml

    - name: Install Kubernetes and its files
      ansible.builtin.import_tasks: install.yml

    - name: Detect drift in kubeadm's files
      ansible.builtin.import_tasks: ../drift/files.yml
      # A restore writes them anew.
      when: plan.restore is none

- name: Set up the endpoint
  ansible.builtin.include_tasks: ../endpoint/{{ plan.inputs.endpoint_type }}.yml
  when: inventory_hostname in plan.unnamed or inventory_hostname in plan.proxies or inventory_hostname in plan.reporters
