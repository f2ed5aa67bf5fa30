---
# One node gets new certificates, and its components use them.
- name: Renew the node's certificates
  quorum.kubeadm.kubeadm_certificates:
    renew: "{{ plan.words.renew_all | default(false) | bool | ternary('all', 'due') }}"
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
  register: renewed

- name: Restart the control plane components
  quorum.kubeadm.static_pods:
  when: plan.nodes[inventory_hostname].control_plane
  register: restarted

# Where a play ignores hosts that do not answer, a connection that broke would let the next node begin while components are restarted here.
- name: Require that all of it was seen to end
  ansible.builtin.assert:
    that:
      - renewed is not unreachable
      - restarted is not unreachable
    fail_msg: "The connection to {{ inventory_hostname }} broke while its certificates were renewed; run again."
    quiet: true
