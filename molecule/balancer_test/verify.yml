---
- name: A run that is killed leaves its listeners
  hosts: backends
  gather_facts: false
  tasks:
    - name: Leave a listener
      quorum.kubeadm._balancer_listener:
        name: left
      register: left

- name: A correct load balancer, whose backends do not reach themselves
  ansible.builtin.import_playbook: case.yml
  vars:
    balancer: {}
    works: true
    lines:
      - "✓ b1 (198.18.74.11:6443): reached from b2, b3, quorum-balancer-o1; hairpin no; health checks from 198.18.74.10 (TCP)"
      - "✓ b2 (198.18.74.12:6443): reached from b1, b3, quorum-balancer-o1; hairpin no; health checks from 198.18.74.10 (TCP)"
      - "✓ b3 (198.18.74.13:6443): reached from b1, b2, quorum-balancer-o1; hairpin no; health checks from 198.18.74.10 (TCP)"

- name: The listeners that were left are gone
  hosts: backends
  gather_facts: false
  tasks:
    - name: Look for the process
      ansible.builtin.stat:
        path: /proc/{{ left.pid }}
      register: process

    - name: Require that it is gone
      ansible.builtin.assert:
        that: not process.stat.exists

- name: A load balancer whose backends reach themselves
  ansible.builtin.import_playbook: case.yml
  vars:
    balancer: {hairpin: true}
    works: true
    lines:
      - "✓ b1 (198.18.74.11:6443): reached from b2, b3, quorum-balancer-o1; hairpin yes; health checks from 198.18.74.10 (TCP)"
      - "✓ b2 (198.18.74.12:6443): reached from b1, b3, quorum-balancer-o1; hairpin yes; health checks from 198.18.74.10 (TCP)"
      - "✓ b3 (198.18.74.13:6443): reached from b1, b2, quorum-balancer-o1; hairpin yes; health checks from 198.18.74.10 (TCP)"

- name: A load balancer that listens at another port
  ansible.builtin.import_playbook: case.yml
  vars:
    balancer: {port: 6444}
    works: false
    lines:
      - "✗ b1 (198.18.74.11:6443): not reached from b2, b3, quorum-balancer-o1; health checks from 198.18.74.10 (TCP)"
      - "✗ b2 (198.18.74.12:6443): not reached from b1, b3, quorum-balancer-o1; health checks from 198.18.74.10 (TCP)"
      - "✗ b3 (198.18.74.13:6443): not reached from b1, b2, quorum-balancer-o1; health checks from 198.18.74.10 (TCP)"
    likeliest: >-
      listener port: connections to port 6443 are refused: the load balancer has no listener there, because health checks arrive at b1, b2, b3

- name: A load balancer that lacks a backend
  ansible.builtin.import_playbook: case.yml
  vars:
    balancer: {backends: "{{ hostvars['quorum-balancer'].members[:2] }}"}
    works: false
    lines:
      - "✓ b1 (198.18.74.11:6443): reached from b2, b3, quorum-balancer-o1; hairpin no; health checks from 198.18.74.10 (TCP)"
      - "✓ b2 (198.18.74.12:6443): reached from b1, b3, quorum-balancer-o1; hairpin no; health checks from 198.18.74.10 (TCP)"
      - "✗ b3 (198.18.74.13:6443): not reached from b1, b2, quorum-balancer-o1; no health check arrived"
    likeliest: "target group: no health check arrived at b3: not in the target group, or in it with a port other than 6443"

- name: A load balancer that leads to something else
  ansible.builtin.import_playbook: case.yml
  vars:
    # SSH, which is there anyway.
    balancer: {backends: [{name: b1, address: 198.18.74.11, port: 22}], hairpin: true}
    works: false
    lines:
      - "✗ b1 (198.18.74.11:6443): not reached from b2, b3, quorum-balancer-o1; no health check arrived"
      - "✗ b2 (198.18.74.12:6443): not reached from b1, b3, quorum-balancer-o1; no health check arrived"
      - "✗ b3 (198.18.74.13:6443): not reached from b1, b2, quorum-balancer-o1; no health check arrived"
      - "✗ Nothing else answers at api.example.org (198.18.74.10:6443): a server without TLS, seen by b1, b2, b3, quorum-balancer-o1"
    likeliest: "listener port: port 6443 leads to something other than port 6443 of the backends"

- name: Such a load balancer stops the run
  hosts: backends:observers
  gather_facts: false
  tasks:
    - name: Test the load balancer
      block:
        - name: Test the load balancer
          ansible.builtin.include_role:
            name: quorum.kubeadm.balancer_test
          vars:
            balancer_test_wait: 0
            balancer_test_subject: cluster_endpoint_address and cluster_endpoint_port

        - name: Note that the run went on
          ansible.builtin.fail:
            msg: it went on
      rescue:
        - name: Require that it was stopped, and by what
          ansible.builtin.assert:
            that: "'forwards to something else. Check cluster_endpoint_address and cluster_endpoint_port' in ansible_failed_result.msg"
          run_once: true
