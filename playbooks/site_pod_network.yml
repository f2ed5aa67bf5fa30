---
# A building block of site.yml and restore.yml, to be imported and not run by itself.
# Installs the pod network from the primary, which is one of control_planes. cluster_pod_network chooses a file in tasks/pod_network/:
#
#   calico.yml      role calico
#   manifests.yml   role manifests
#   chart.yml       the Helm chart of Cilium or Flannel
#   none.yml        nothing
- name: Install the pod network
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._planned_hosts('primary') }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Install the pod network and what it needs
      block:
        - name: Install the charts that the pod network needs
          ansible.builtin.import_tasks: tasks/charts/releases.yml
          vars:
            charts_stage: apply
            charts_parts: [early]

        # The next step would wait in vain for a Node that the controller has deleted.
        - name: Wait for a cloud controller manager that does not depend on this run's pod network
          ansible.builtin.import_tasks: tasks/site/cloud_controller.yml
          when: plan.cloud_controller.after | default('') == 'early_charts'

        - name: Install the pod network
          ansible.builtin.include_tasks: tasks/pod_network/{{ plan.charts.pod_network | ternary('chart', plan.inputs.pod_network) }}.yml
      always:
        # After a failure too, whose cause it may name.
        - name: Wait for the cloud controller manager
          ansible.builtin.import_tasks: tasks/site/cloud_controller.yml
          when: plan.cloud_controller is defined and __site_cloud | default({}) is not failed
