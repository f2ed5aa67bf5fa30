---
# On the primary control plane. `rotation_expired` says that the cluster's CA had expired, so that pods cannot work until they are restarted.
- name: Find what the restart will interrupt
  quorum.kubeadm.pod_restart: &restart
    pods: "{{ __rotation_dependents.pods }}"
    timeout: "{{ plan.inputs.drain_timeout }}"
    job_timeout: "{{ plan.inputs.drain_job_timeout }}"
    replace_first: "{{ plan.replacement.first }}"
    fall_back: "{{ plan.replacement.fall_back }}"
    evict_unmanaged: "{{ plan.words.evict_unmanaged_pods | default(false, true) | bool }}"
    fail_jobs: "{{ plan.words.fail_jobs | default(false, true) | bool }}"
    ignore_admission: "{{ plan.words.ignore_admission | default(false, true) | bool }}"
    broken: "{{ rotation_expired | default(false) }}"
  check_mode: true
  changed_when: false
  when: not ansible_check_mode
  register: __rotation_predicted

- name: Announce the restart
  ansible.builtin.debug:
    msg: "{{ __rotation_predicted.report }}"
  when: __rotation_predicted.report | default([]) | length > 0

- name: Restart the pods that may use the old CA or an old token
  quorum.kubeadm.pod_restart: *restart
  register: __rotation_restarted
