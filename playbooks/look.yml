---
# A building block of procedures, to be imported and not run by itself: quorum.kubeadm.look.
# Gathers facts about the hosts and the cluster, and makes the plan for `procedure` from them and the inputs. Every playbook begins with it.
- name: Gather facts and plan
  # Fails where the inventory has nobody to look at: Ansible would skip every play and end well.
  hosts: "{{ everybody if everybody is defined else lookup('quorum.kubeadm.cluster_hosts') }}"
  gather_facts: false
  vars:
    __look_groups: "{{ ['control_planes', 'proxies'] + (cluster_etcd_topology | default('') | string | trim | lower == 'dedicated') | ternary(['etcd'], []) }}"
  tasks:
    - name: Gather facts about the hosts
      quorum.kubeadm.cluster_host_info:
      # An inventory may have a group etcd that is not ours to connect to.
      when: "'etcd' not in group_names or __look_host.is_ours"
      vars:
        # Within a mapping, it is evaluated only where it is needed.
        __look_host:
          is_ours: "{{ group_names | intersect(__look_groups + ['workers']) | length > 0 }}"
      register: found

    - name: Gather facts about control planes and proxies outside --limit
      quorum.kubeadm.cluster_host_info:
      # The control planes, to find one that lets others join; the proxies and etcd hosts, to know how they reach each other.
      loop: "{{ __look_groups | select('in', groups) | map('extract', groups) | flatten | unique | difference(ansible_play_hosts_all) }}"
      delegate_to: "{{ item }}"
      run_once: true
      register: elsewhere

    - name: Gather facts about the cluster
      quorum.kubeadm.cluster_info:
        # The plan says what it means when it does not.
        must_answer: false
        local_volumes: "{{ found.volumes | default(false) }}"
        # The API server was ready a moment ago: if it does not answer now, it is restarting.
        timeout: 240
        drain_facts: "{{ found.drains }}"
        drained_nodes: "{{ ansible_play_hosts | quorum.kubeadm.node_names(hostvars, elsewhere.results) if found.drains else [] }}"
        obstacles_only: true
      delegate_to: "{{ serving | first | default(inventory_hostname) }}"
      run_once: true
      when: serving | length > 0
      vars:
        serving: "{{ ansible_play_hosts | quorum.kubeadm.serving(hostvars, elsewhere=elsewhere.results) }}"
      register: living

    - name: Plan the run
      quorum.kubeadm.cluster_plan:
        procedure: "{{ procedure }}"
        found_elsewhere: "{{ elsewhere.results }}"
        cluster: "{{ living.cluster | default(omit) }}"
        online: true
      run_once: true
      register: planned

    # Evaluated once, where the condition of the next task would cost a process for each host.
    - name: End the play if no host installs packages
      ansible.builtin.meta: end_play
      when: planned.plan.repository_tests | length == 0

    - name: Test the package repositories from the hosts that install from them
      ansible.builtin.import_tasks: tasks/nodes/repository_test.yml
