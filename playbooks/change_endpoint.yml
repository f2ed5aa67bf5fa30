---
# Moves an existing cluster to the endpoint that the inventory describes: docs/operations/change-endpoint.md. A check run ends after the plan.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: change_endpoint

- name: Test the network for the new endpoint
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups | quorum.kubeadm._unless_skipped(hostvars | default({})) }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Check the pod network's chart
      ansible.builtin.import_tasks: tasks/charts/releases.yml
      vars:
        charts_stage: check
        charts_parts: [pod_network]
      when: plan.todo | length > 0 and plan.change_endpoint.pod_network_follows
      run_once: true

    - name: Check that pods will still reach the API
      ansible.builtin.import_tasks: tasks/dns_and_api/check.yml
      vars:
        dns_and_api: "{{ plan | quorum.kubeadm._dns_and_api_work(living.cluster, 'move_api') }}"
      when: plan.todo | length > 0

    - name: Test the network
      ansible.builtin.include_tasks: tasks/change_endpoint/network.yml
      when: plan.todo | length > 0

- name: Start the procedure
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: change_endpoint
    probed: "{{ planned.plan.change_endpoint.probed.first }}"
    written_objects: [endpoint]
    round: _endpoint

- name: Record the old endpoint
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: record, title: Record the old endpoint}

- name: Add the new name to the certificates
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: certificates, title: Add the new name to the certificates}

# Another keepalived does not take part in our election. Its standbys would take the address when its holder stops.
- name: Stop the old endpoint's standbys
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: standbys, title: Stop the old endpoint's standbys}

- name: Set up the new endpoint
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: serve, title: Set up the new endpoint}

- name: Replace the old endpoint's active proxy
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: hand_over, title: Replace the old endpoint's active proxy}

- name: Reach the new endpoint from every node
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: reach, title: Reach the new endpoint from every node}

- name: Update the cluster's ConfigMaps
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: config_maps, title: Update the cluster's ConfigMaps}

- name: Move one node at a time to the new endpoint
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: change_endpoint
    work: ../change_endpoint/work.yml
    round: _endpoint
    probed: "{{ planned.plan.change_endpoint.probed.then }}"
  when: not ansible_check_mode

- name: Restart kube-proxy
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: kube_proxy, title: Restart kube-proxy}

- name: Check that the old endpoint is unused
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: unused, title: Check that the old endpoint is unused}

- name: Remove the old endpoint
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: retire, title: Remove the old endpoint}

- name: Remove the record of the old endpoint
  ansible.builtin.import_playbook: tasks/change_endpoint/stage.yml
  vars: {stage: forget, title: Remove the record of the old endpoint}

- name: Copy the admin kubeconfig to the controller
  ansible.builtin.import_playbook: kubeconfig.yml

- name: Finish the procedure
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: change_endpoint
  when: not ansible_check_mode

- name: Print the next steps
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups | quorum.kubeadm._unless_skipped(hostvars | default({})) }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
    away: "{{ hostvars[plan.primary].api_server_away | default(0) }}"
    downtime: "{{ (away > 0 and plan.backends | length == 1) | ternary(['Downtime: the only API server was away for ' ~ away ~ ' seconds.'], []) }}"
  tasks:
    - name: Print the next steps
      quorum.kubeadm._plan:
        step: summary
        plan: "{{ plan | combine({'closing': plan.closing + downtime}) }}"
      run_once: true
      when: walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0
