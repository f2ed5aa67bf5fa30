---
# A building block of procedures, to be imported and not run by itself: quorum.kubeadm.kubeconfig.
# Before end.yml in a procedure that renews the administrator's certificate: updates the controller's copy of the kubeconfig.
- name: Copy the admin kubeconfig to the controller
  hosts: "{{ everybody | default(['control_planes']) | quorum.kubeadm._unless_skipped(hostvars | default({})) }}"
  gather_facts: false
  ignore_unreachable: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Update the local kubeconfig
      # Not run_once, with which a host that does not answer would end the whole run here, and well.
      when: plan.inputs.fetch_kubeconfig_to | length > 0 and inventory_hostname == ansible_play_hosts | first
      block:
        - name: Fetch the admin kubeconfig
          quorum.kubeadm.fetch_kubeconfig:
            dest: "{{ plan.inputs.fetch_kubeconfig_to }}"
            server: "{{ plan.fetch_kubeconfig_server }}"
          delegate_to: "{{ plan.primary }}"
      rescue:
        # The last play has to be reached, whatever has happened: it lets go of the Lease.
        - name: Warn that the local kubeconfig is outdated
          ansible.builtin.debug:
            msg: "{{ plan.inputs.fetch_kubeconfig_to }} was not updated; the next run of quorum.kubeadm.apply updates it: {{ ansible_failed_result.msg }}"
