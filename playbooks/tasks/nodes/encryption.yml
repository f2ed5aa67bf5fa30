---
# Gives a control plane the providers of `layout`. The secrets go past the plan, from the control planes that have them and from the inventory.
- name: Read or generate the encryption keys
  quorum.kubeadm._encryption_keys:
    state: offered
    layout: "{{ (__keys_holder == plan.primary) | ternary(layout, {}) }}"
  loop: "{{ plan.encryption.holders }}"
  loop_control:
    loop_var: __keys_holder
  delegate_to: "{{ __keys_holder }}"
  # sshd allows ten sessions on a connection.
  throttle: 5
  no_log: true
  register: __visit_keys_offered

- name: Write the encryption configuration
  quorum.kubeadm._encryption_keys:
    state: written
    layout: "{{ layout }}"
    offers: "{{ __visit_keys_offered.results | selectattr('offer', 'defined') | map(attribute='offer') | list }}"
    secrets: "{{ cluster_encryption_keys | default([], true) | to_json | b64encode }}"
  register: __visit_keys_written
