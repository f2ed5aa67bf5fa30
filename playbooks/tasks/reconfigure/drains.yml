---
# In a file of its own, since a skipped task would replace the plan too.
- name: Plan the run with its drains
  quorum.kubeadm.cluster_plan:
    procedure: reconfigure
    found_elsewhere: "{{ elsewhere.results }}"
    cluster: "{{ living.cluster }}"
    online: true
    drained: "{{ changes.drained }}"
  run_once: true
  register: planned
