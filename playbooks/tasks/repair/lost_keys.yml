---
- name: Give the API servers the key back
  when: "'deletes' not in step"
  block:
    - name: Read the key from an archive
      ansible.builtin.import_tasks: archive.yml
      vars:
        __archive_wanted: "{{ step.archive }}"

    - name: Read the key from a control plane's keyring
      quorum.kubeadm._encryption_keys:
        state: offered
      loop: "{{ step.keepers }}"
      loop_control:
        loop_var: __keys_holder
      delegate_to: "{{ __keys_holder | default(inventory_hostname) }}"
      no_log: true
      register: __repair_keys_offered

    - name: Add the key, and wait until the objects can be read
      quorum.kubeadm._repair_cluster:
        repair_encryption:
          state: readable
          groups: "{{ step.groups }}"
          secrets: "{{ cluster_encryption_keys | default([], true) | to_json | b64encode }}"
          keyrings: "{{ __repair_keys_offered.results | default([]) | selectattr('offer', 'defined') | map(attribute='offer') | list }}"
          offer: "{{ __repair_archived.offer | default(omit) }}"
      register: __repair_keys_added

- name: Check that no API server has the key
  quorum.kubeadm._repair_cluster:
    repair_encryption:
      state: unreadable
      groups: "{{ step.groups }}"
  when: "'deletes' in step"

- name: Copy the objects, and delete them from etcd
  quorum.kubeadm._repair_cluster:
    repair_encryption:
      state: deleted
      groups: "{{ step.groups }}"
  when: inventory_hostname == step.deletes | default('')
  register: __repair_objects_deleted
