---
# Takes nodes out of a living cluster, also such as are dead, and Kubernetes off their machines: docs/operations/nodes.md.
- name: Look at the hosts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: remove_node

- name: Require that those are dead that do not answer
  hosts: control_planes:workers
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    dead: "{{ plan.leaving | dict2items | selectattr('value.dead') }}"
  tasks:
    - name: Try to reach them from every other node
      quorum.kubeadm.dead_machine:
        name: "{{ item.key }}"
        addresses: "{{ item.value.addresses }}"
      loop: "{{ dead }}"
      loop_control:
        label: "{{ item.key }}"
      when: inventory_hostname in plan.nodes

    # Deletes nothing yet.
    - name: Wait until the cluster has noticed that they are gone
      quorum.kubeadm.lost_node:
        name: "{{ plan.visits[item.key].name }}"
      check_mode: true
      loop: "{{ dead }}"
      loop_control:
        label: "{{ item.key }}"
      delegate_to: "{{ plan.primary }}"
      run_once: true

- name: Begin
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: remove_node

- name: Take one node after the other out of the cluster
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: remove_node
    work: ../remove_node/work.yml

- name: Let the others forget them
  hosts: control_planes:workers:proxies
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Serve the endpoint without them
      ansible.builtin.include_tasks: tasks/remove_node/forget.yml
      # Who could not be taken out of the cluster goes on serving it.
      when: plan.endpoint_changes and walk.visits.nodes | quorum.kubeadm.failed_visits(hostvars) | length == 0

    - name: Close the firewalls to them
      ansible.builtin.include_tasks: tasks/nodes/firewall.yml
      when:
        - plan.inputs.firewall != 'none' and inventory_hostname in plan.firewall.openings
        - walk.visits.nodes | quorum.kubeadm.failed_visits(hostvars) | length == 0

- name: Bring the administrator's kubeconfig to the controller
  ansible.builtin.import_playbook: kubeconfig.yml

- name: End
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: remove_node

- name: Say what is left to do
  hosts: control_planes:workers:proxies
  gather_facts: false
  tasks:
    - name: Say what is left to do
      quorum.kubeadm.cluster_summary:
        plan: "{{ planned.plan }}"
      run_once: true
