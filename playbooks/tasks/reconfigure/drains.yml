---
# In a file of its own, since a skipped task would replace the plan too.
- name: Plan the run with its drains
  quorum.kubeadm._plan:
    step: make
    procedure: reconfigure
    found_elsewhere: "{{ elsewhere.results }}"
    cluster: "{{ living.cluster }}"
    online: true
    drained: "{{ changes.drained }}"
    # Unlike the first plan's, this play has no hosts that are only proxies.
    run_hosts: >-
      {{ ansible_play_hosts_all + groups.proxies | default([]) | map('extract', hostvars)
         | selectattr('found', 'defined') | map(attribute='inventory_hostname') | list }}
  run_once: true
  register: planned
