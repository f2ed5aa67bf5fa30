---
# Writes the inventory that describes a running kubeadm cluster, and changes no host: docs/operations/adopt.md.
- name: Check the options
  # The controller if the inventory has no host: Ansible would skip every play and end well.
  hosts: all:localhost
  gather_facts: false
  tasks:
    - name: Check the destination and the hosts
      quorum.kubeadm._export:
        step: inventory
        stage: check
        # A collection is refused, and not expanded first.
        dest: "{{ true if adopt_to | default('') is iterable and adopt_to | default('') is not string else adopt_to | default(omit) }}"
      run_once: true

- name: Find the nodes of the cluster
  hosts: all
  gather_facts: false
  become: true
  any_errors_fatal: true
  environment: &without_cache
    # kubectl would write its cache into root's home.
    KUBECACHEDIR: /dev/null
  vars:
    __hosts_read_only: true
    serving: "{{ ansible_play_hosts | quorum.kubeadm._serving(hostvars) }}"
  tasks:
    - name: Gather facts about the hosts
      quorum.kubeadm._plan:
        step: look
      register: found

    - name: Gather facts about the cluster
      quorum.kubeadm.cluster_info:
        must_answer: false
        timeout: 60
      delegate_to: "{{ serving | first | default(inventory_hostname) }}"
      run_once: true
      when: serving | length > 0
      register: living

    - name: List the other nodes
      quorum.kubeadm._export:
        step: inventory
        stage: discover
      run_once: true
      register: discovered

    - name: Read kubeadm's defaults
      quorum.kubeadm._kubeadm_files:
        cluster_configuration: "{{ discovered.configuration }}"
        init_configuration:
          localAPIEndpoint:
            advertiseAddress: "{{ hostvars[serving | first].found.node.node_ip }}"
        shared: true
      delegate_to: "{{ serving | first }}"
      run_once: true
      register: kubeadm_defaults

    - name: Add the other nodes to the run
      ansible.builtin.import_tasks: tasks/adopt/add_hosts.yml

- name: Describe the cluster
  hosts: all
  gather_facts: false
  become: true
  any_errors_fatal: true
  environment: *without_cache
  vars:
    __hosts_read_only: true
    plan: "{{ described.plan }}"
  tasks:
    - name: Gather facts about the other nodes
      quorum.kubeadm._plan:
        step: look
      when: "'discovered_nodes' in group_names"
      register: discovered_node

    # A skipped task would overwrite what the given hosts have registered.
    - name: Keep the facts about the other nodes
      ansible.builtin.set_fact:
        found: "{{ discovered_node }}"
      when: discovered_node is not skipped
      no_log: true

    - name: Read the settings of the hosts
      quorum.kubeadm._adoption_info:
      when: &of_the_cluster found.node is defined and (found.node.state in ['control_plane', 'worker'] or found.node.own_proxies | length > 0)
      register: settings

    - name: Describe the cluster by its ConfigMaps
      quorum.kubeadm._export:
        step: inventory
        stage: draft
      run_once: true
      register: described

    - name: Find the settings that were made by hand
      ansible.builtin.import_tasks: tasks/drift/files.yml

    - name: Add the settings that were made by hand
      quorum.kubeadm._export:
        step: inventory
        stage: refine
      run_once: true
      register: described

    - name: Read the settings again, with the files that flags name
      quorum.kubeadm._adoption_info:
        files: "{{ described.files }}"
        edits: "{{ inventory_hostname == plan.primary }}"
      when: *of_the_cluster
      register: settings

    - name: Test the description against the nodes
      ansible.builtin.import_tasks: tasks/drift/files.yml

- name: Write the inventory
  # Not localhost: it has no inventory_dir, which a connection variable may use.
  hosts: all
  gather_facts: false
  tasks:
    - name: Write the inventory
      quorum.kubeadm._export:
        step: inventory
        stage: write
        dest: "{{ adopt_to }}"
      run_once: true
