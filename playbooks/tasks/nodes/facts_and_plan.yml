---
# The tasks of look.yml, which a repair repeats after each remedy.
- name: Gather facts and plan
  vars:
    __look_groups: >-
      {{ ['control_planes', 'proxies']
         + (cluster_etcd_topology | default('') is string and cluster_etcd_topology | default('') | trim | lower == 'dedicated') | ternary(['etcd'], []) }}
  block:
    - name: Gather facts about the hosts
      quorum.kubeadm._plan:
        step: look
      # An inventory may have a group etcd that is not ours to connect to.
      when: "'etcd' not in group_names or __look_host.is_ours"
      vars:
        # Within a mapping, it is evaluated only where it is needed.
        __look_host:
          is_ours: "{{ group_names | intersect(__look_groups + ['workers']) | length > 0 }}"
      register: found

    - name: Gather facts about control planes and proxies outside --limit
      quorum.kubeadm._plan:
        step: look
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
        timeout: "{{ __look_api_timeout | default(240) }}"
        etcd_timeout: "{{ __look_etcd_timeout | default(omit) }}"
        drain_facts: "{{ found.drains }}"
        drained_nodes: "{{ ansible_play_hosts | quorum.kubeadm._node_names(hostvars, elsewhere.results) if found.drains else [] }}"
        obstacles_only: true
        pod_demands: "{{ found.demands | default(false) }}"
        cloud: "{{ ansible_play_hosts | map('extract', hostvars) | selectattr('found.cloud', 'defined') | list | length > 0 }}"
        port_claims: >-
          {{ {'ports': found.claimed_ports,
              'nodes': groups.proxies | default(groups.control_planes, true) | quorum.kubeadm._node_names(hostvars, elsewhere.results)}
             if found.claimed_ports is defined else omit }}
        feature_use: "{{ found.node.upgrade | default(none) is not none }}"
      delegate_to: "{{ serving | first | default(inventory_hostname) }}"
      run_once: true
      when: serving | length > 0
      vars:
        serving: "{{ ansible_play_hosts | quorum.kubeadm._serving(hostvars, elsewhere=elsewhere.results) }}"
      register: living

    - name: Plan the run
      quorum.kubeadm._plan:
        step: make
        procedure: "{{ procedure }}"
        found_elsewhere: "{{ elsewhere.results }}"
        cluster: "{{ living.cluster | default(omit) }}"
        online: true
        must_pass: "{{ __plan_must_pass | default(true) }}"
        may_wait: "{{ __plan_may_wait | default(false) }}"
      run_once: true
      register: planned
