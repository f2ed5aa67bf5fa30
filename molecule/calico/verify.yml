---
- name: Verify what the API server has
  hosts: first
  gather_facts: false
  vars:
    manifest: "{{ lookup('quorum.kubeadm.manifest_documents', playbook_dir ~ '/files/calico.yaml') }}"
    registry: registry.k8s.io/e2e-test-images
  tasks:
    # No module of Ansible's reads objects without a Python client on the node.
    - name: Read Calico's objects
      ansible.builtin.command:
        argv:
          - kubectl
          - --kubeconfig=/etc/kubernetes/admin.conf
          - --namespace=kube-system
          - get
          - --output=json
          - configmap/calico-config
          - daemonset/calico-node
          - deployment/calico-kube-controllers
      changed_when: false
      register: read

    - name: Check that the edit is in them
      ansible.builtin.assert:
        that:
          - config.data.calico_backend == 'vxlan'
          - variables.CALICO_IPV4POOL_CIDR == '10.244.0.0/16'
          - variables.CALICO_IPV4POOL_IPIP == 'Never'
          - variables.CALICO_IPV4POOL_VXLAN == 'CrossSubnet'
          - variables.IP_AUTODETECTION_METHOD == 'kubernetes-internal-ip'
          - container.livenessProbe.exec.command == ['/agnhost', 'connect', '--timeout=2s', '127.0.0.1:9199']
          - container.readinessProbe.exec.command == ['/agnhost', 'connect', '--timeout=2s', '127.0.0.1:9199']
          - container.image == registry ~ '/agnhost:2.66.1'
          - daemon.status.numberAvailable == daemon.status.desiredNumberScheduled
      vars:
        objects: "{{ read.stdout | from_json }}"
        config: "{{ objects['items'][0] }}"
        daemon: "{{ objects['items'][1] }}"
        container: "{{ daemon.spec.template.spec.containers[0] }}"
        variables: "{{ container.env | selectattr('value', 'defined') | items2dict(key_name='name') }}"

    - name: Ask what another encapsulation would change
      quorum.kubeadm.apply_manifests:
        definitions: >-
          {{ manifest | quorum.kubeadm.calico_manifest(pod_subnets=['10.244.0.0/16'], encapsulation='vxlan', image_registry=registry,
                                                       address_detection='kubernetes-internal-ip') }}
      check_mode: true
      register: asked

    - name: Check that it would change the daemon alone
      ansible.builtin.assert:
        that: asked.objects | rejectattr('result', 'equalto', 'unchanged') | map(attribute='name') | list == ['calico-node']

    - name: Edit a manifest that lacks a field
      block:
        - name: Ask for an edit that must fail
          quorum.kubeadm.apply_manifests:
            definitions: "{{ manifest | rejectattr('kind', 'equalto', 'ConfigMap') | quorum.kubeadm.calico_manifest }}"
          check_mode: true
          register: refused

        - name: Fail, since it was made
          ansible.builtin.fail:
            msg: A manifest without the ConfigMap calico-config was edited
      rescue:
        - name: Check that the error names the object
          ansible.builtin.assert:
            that: refused.msg is search('The manifest has no ConfigMap kube-system/calico-config')
