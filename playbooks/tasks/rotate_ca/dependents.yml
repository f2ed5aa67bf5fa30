---
- name: Find the dependents
  ansible.builtin.import_tasks: find_dependents.yml

- name: Restart the pods on request
  when: rotation.restarts_pods
  block:
    - name: Restart the pods
      ansible.builtin.import_tasks: restart_pods.yml
      vars:
        rotation_expired: "{{ rotation.step in ['revive', 'catch_up'] }}"
      delegate_to: "{{ plan.primary }}"
      run_once: true

    # Not imported: a task that is skipped replaces its earlier result.
    - name: Find the dependents that are left
      ansible.builtin.include_tasks: find_dependents.yml

- name: Report the dependents
  run_once: true
  vars:
    __files: |-
      {% for host in ansible_play_hosts if hostvars[host]['__rotation_host'].kubeconfigs | default([]) %}
      {{ host }}: replace or remove {{ hostvars[host]['__rotation_host'].kubeconfigs | join(', ') }}
      {% endfor %}
    __left: "{{ __rotation_dependents.report + (__files | default('', true)).splitlines() }}"
    __nothing: Found no pod, object or kubeconfig file that depends on the old CAs or keys. Clients outside the cluster were not checked.
  block:
    - name: List what depends on the old CAs and keys
      ansible.builtin.debug:
        msg: "{{ __rotation_restarted.report | default([]) + (__left or [__nothing]) }}"

    - name: Check that nothing depends on the old CAs and keys
      ansible.builtin.assert:
        that: __left | length == 0
        fail_msg: >-
          The old CAs and keys were not removed, because the pods, objects or files listed above may stop working without them.
          Update them, and run the same command again. To continue regardless, add -e ignore_dependents=yes.
        quiet: true
      when: rotation.refuses_dependents and not (ansible_check_mode and rotation.restarts_pods)
