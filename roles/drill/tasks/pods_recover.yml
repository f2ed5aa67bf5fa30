---
- name: Pods | Wait until applications have recovered
  quorum.kubeadm._drill_host:
    drill_pod_probe:
      state: settled
      seconds: "{{ __drill_lead + __drill_longest_hold }}"
  delegate_to: "{{ __drill_scene.pods.host }}"
  become: true

- name: Pods | Bring the machine back
  quorum.kubeadm._drill_host:
    drill_fault:
      state: ended
      early: true
      hold: "{{ __drill_hold }}"
      quiet: "{{ drill_quiet }}"
      directory: "{{ __drill_where_directory }}"
  delegate_to: localhost
  become: false
  vars:
    # Connection variables may use it, and the implicit localhost has none.
    inventory_dir: "{{ hostvars[inventory_hostname].inventory_dir }}"  # noqa: var-naming[read-only]
  when: not __drill_own_means
