---
# With `step` start: starts the measuring client, and gives the certificates a `lifetime` that a plan would refuse. With stop: reports what the client saw.
- name: Measure
  ansible.builtin.import_playbook: measure.yml

- name: Shorten the life of certificates
  hosts: "{{ (step | default('') == 'start') | ternary('control_planes:workers', []) }}"
  gather_facts: false
  vars:
    # The schedule is shortened too. Otherwise, shortly before midnight, several hosts would wait for it and then all be late.
    renewal_timer_schedule: minutely
    renewal_timer_cluster_configuration: {certificateValidityPeriod: "{{ lifetime }}s"}
  roles: [quorum.kubeadm.renewal_timer]
  tasks:
    - name: Issue the first ones
      quorum.kubeadm.kubeadm_certificates:
        renew: all
        cluster_configuration: "{{ renewal_timer_cluster_configuration }}"
