---
# The report says what is missing, and fails if the view was required.
- name: Pods | Stop measuring from a pod
  quorum.kubeadm._drill_host:
    drill_pod_probe:
      state: absent
  delegate_to: "{{ __drill_scene.pods.host }}"
  become: true
  register: __drill_pod_measured
  failed_when: false

- name: Pods | Look for false alarms
  quorum.kubeadm._drill_cluster:
    drill_pods:
      state: checked
      baseline: "{{ __drill_placed.baseline }}"
      timeout: 60
  delegate_to: "{{ __drill_control_planes | first }}"
  become: true
  when: __drill_placed.baseline is defined and __drill_problem is not defined
  register: __drill_alarms
  failed_when: false

- name: Pods | Leave the pods out of later rounds if they did not work
  ansible.builtin.set_fact:
    __drill_without_pods: true
  when: __drill_pod_started | default({}) is not changed
