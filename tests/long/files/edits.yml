---
# The modules with which site applies a release and a manifest.
- name: Apply objects that the owner may have edited
  hosts: control_planes[0]
  gather_facts: false
  tasks:
    - name: Apply the release
      quorum.kubeadm.helm_releases:
        releases:
          - name: sample
            namespace: "{{ chart_namespace | default('kube-system') }}"
            chart: "{{ playbook_dir }}/chart"
            values: "{{ chart_values }}"
        kubernetes_version: "{{ cluster_kubernetes_version }}"
        bundle: "{{ bundle }}"
        discard_edits: "{{ discard | default(omit) }}"
      when: chart_values is defined

    - name: Apply the manifest
      quorum.kubeadm.apply_manifests:
        definitions: "{{ definitions }}"
        edits: "{{ edits | default(omit) }}"
      when: definitions is defined
