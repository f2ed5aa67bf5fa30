---
# One node leaves the cluster. On a dead machine there is nothing to be done. A node that an earlier run has left out of service, and that stays, is only
# put back.
- name: Remove the node from the cluster
  when: not visit.returns
  vars:
    leaving: "{{ plan.leaving[inventory_hostname] }}"
  block:
    # Before anything irreversible: the node can still take its pods back.
    - name: Wait until the evicted pods run on other nodes
      quorum.kubeadm.node_drain:
        node: "{{ visit.name }}"
        state: moved
        wave: "{{ plan.leaving | map('extract', plan.visits, 'name') }}"
        timeout: "{{ plan.inputs.drain_timeout }}"
      delegate_to: "{{ visit.serving }}"
      when: visit.enters
      register: __visit_moved

    - name: Take the remaining pods out of their Services
      quorum.kubeadm._node_removal:
        node_withdrawal: {}
      when: visit.enters
      register: __visit_withdrawn

    - name: Move the virtual IP to another host
      quorum.kubeadm._proxy_traffic:
        address_handover:
          address: "{{ visit.address }}"
          state: away
      # Whoever was taken out of service has done so.
      when: visit.address | length > 0 and not visit.enters and not leaving.dead
      register: __visit_handed_over

    # While its etcd still has the others: the cluster hears that it goes, and clients go elsewhere.
    - name: Shut down the API server gracefully
      quorum.kubeadm.node_reset:
        state: stopped
      when: visit.control_plane and not leaving.dead
      register: __visit_stopped

    - name: Move the leadership away from a dedicated etcd host
      quorum.kubeadm.etcd_leader:
        away_from: "{{ visit.name }}"
      delegate_to: "{{ plan.etcd.serving[inventory_hostname] | default(visit.serving) }}"
      when: inventory_hostname in plan.etcd.serving
      register: __visit_leader

    # kubeadm itself would only warn when that fails, and then delete the member's data.
    - name: Remove the etcd member
      quorum.kubeadm.etcd_member:
        name: "{{ visit.name }}"
        address: "{{ leaving.address }}"
        living: "{{ not leaving.dead }}"
      delegate_to: "{{ plan.etcd.serving[inventory_hostname] | default(visit.serving) }}"
      when: (visit.control_plane and plan.etcd.stacked) or inventory_hostname in plan.etcd.serving
      register: __visit_taken_out

    - name: Reset the host
      ansible.builtin.include_tasks: ../nodes/reset.yml
      when: not leaving.dead

    - name: Delete the Node object
      quorum.kubeadm._node_object:
        lost_node:
          name: "{{ visit.name }}"
          # Of a machine that was cleaned, nobody has to wait until the cluster has noticed.
          address: "{{ leaving.dead | ternary('', leaving.address) }}"
      delegate_to: "{{ visit.serving }}"
      register: __visit_forgotten

    # Last: if this fails, the cluster is whole without the node.
    - name: Move the cluster's secrets off the machine
      ansible.builtin.include_tasks: leftovers.yml
      when: not leaving.dead
