---
- name: Prepare somebody else's load balancer
  hosts: balancers
  gather_facts: false
  tasks:
    - name: Balance
      ansible.builtin.include_tasks: ../../lab/balancer/install.yml
      vars:
        lab_balancer:
          address: 198.18.77.10
          port: 6443
          # LAB_HAIRPIN=false shows what a cluster without the stages of `load_balancer` has to live with: docs/design/load-balancers.md.
          hairpin: "{{ lookup('env', 'LAB_HAIRPIN', default='true') | bool }}"
          backends:
            - {name: ext-cp1, address: 198.18.77.11, port: 6443}
            - {name: ext-cp2, address: 198.18.77.12, port: 6443}
            - {name: ext-cp3, address: 198.18.77.13, port: 6443}

- name: Prepare somebody else's name
  hosts: control_planes:workers
  gather_facts: false
  tasks:
    - name: Know the load balancer by its name
      # In the place of DNS, which the lab has none of. The cluster must leave this line alone.
      ansible.builtin.lineinfile:
        path: /etc/hosts
        line: 198.18.77.10 api.lab.test
        # Docker mounts the file.
        unsafe_writes: true
