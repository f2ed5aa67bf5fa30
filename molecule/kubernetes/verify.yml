---
- name: Verify Kubernetes
  hosts: quorum-kubernetes-bundle,quorum-kubernetes-packages
  gather_facts: false
  tasks:
    - name: Read what is installed
      quorum.kubeadm.node_info:
      register: found

    - name: Ask systemd for the kubelet
      ansible.builtin.systemd_service:
        name: kubelet.service
      register: kubelet

    - name: Find the exact version, started at boot with what kubeadm will write
      ansible.builtin.assert:
        that:
          - found.node.kubelet.version == '1.37.2'
          - found.node.kubeadm.version == '1.37.2'
          - kubelet.status.UnitFileState == 'enabled'
          - "'$KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS' in kubelet.status.ExecStart"
          # What an API server is told when the machine shuts down, where there is to be one.
          - ('api-server-leaves' in kubelet.status.ExecStopPost | default('')) == (inventory_hostname == 'quorum-kubernetes-packages')

    - name: Ask a network plugin for its version
      ansible.builtin.command: /opt/cni/bin/bridge
      environment: {CNI_COMMAND: VERSION}
      register: plugin
      changed_when: false

    - name: Find the network plugins
      ansible.builtin.assert:
        that: (plugin.stdout | from_json).supportedVersions | length > 0

    - name: Find that crictl is installed
      ansible.builtin.assert:
        that: "'crictl' not in found.node.condition.missing_programs"

- name: Verify what only a bundle brings
  hosts: quorum-kubernetes-bundle
  gather_facts: false
  tasks:
    - name: Ask containerd with crictl
      ansible.builtin.command: crictl ps --all
      register: listed
      changed_when: false
      failed_when: listed.rc != 0 or listed.stderr | length > 0

    - name: List the images
      ansible.builtin.command: ctr -n k8s.io images ls -q
      register: images
      changed_when: false

    - name: Find a worker's images, and no control plane's
      ansible.builtin.assert:
        that:
          - images.stdout_lines is superset(wanted)
          - images.stdout_lines | select('match', 'registry.k8s.io/(kube-apiserver|kube-controller-manager|kube-scheduler|etcd):') | length == 0
      vars:
        wanted: [registry.k8s.io/kube-proxy:v1.37.2, registry.k8s.io/pause:3.10.2, registry.k8s.io/coredns/coredns:v1.14.6]

    - name: Run a container of a loaded image
      ansible.builtin.command: ctr -n k8s.io run --rm --cgroup /smoke registry.k8s.io/e2e-test-images/agnhost:2.66.1 smoke /agnhost help
      changed_when: false

    - name: Damage a binary
      # Not lineinfile, which reads the file as UTF-8 in ansible-core 2.22.
      ansible.builtin.command: truncate --size=+5 /usr/bin/kubectl
      changed_when: true

    - name: Put back what is damaged, and nothing else
      quorum.kubeadm.bundle_files:
        path: "{{ kubernetes_bundle_path }}"
        files: [{src: bin/kubectl, dest: /usr/bin/}, {src: bin/kubeadm, dest: /usr/bin/}]
      register: repaired

    - name: See that only the damaged binary was installed
      ansible.builtin.assert:
        that: repaired.installed == ['/usr/bin/kubectl']

    - name: Ask for the same version as packages, of which there are none here
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubernetes
      vars:
        kubernetes_source: packages

- name: Verify what only packages bring
  hosts: quorum-kubernetes-packages
  gather_facts: false
  tasks:
    - name: Ask what an update of the system would do
      ansible.builtin.apt:
        upgrade: dist
      check_mode: true
      register: upgrade

    - name: Ask for the newest version in the repository
      ansible.builtin.command: apt-cache policy kubelet
      register: policy
      changed_when: false

    - name: Find the packages held although newer ones are there
      ansible.builtin.assert:
        that:
          - "'Candidate: 1.37.29-1.1' in policy.stdout"
          - upgrade.stdout is not search('Inst kube')
          - upgrade.stdout is search('kubeadm kubectl kubelet')

- name: Verify that a member of a cluster keeps its version
  hosts: quorum-kubernetes-packages
  gather_facts: false
  tasks:
    - name: Ask for another version on a worker
      block:
        - name: Ask for another version
          ansible.builtin.include_role:
            name: quorum.kubeadm.kubernetes
          vars:
            kubernetes_version: 1.37.29
            kubernetes_node: "{{ found.node | combine({'state': 'worker'}) }}"

        - name: Notice that it was not refused
          ansible.builtin.fail:
            msg: Another version was installed on a worker.
      rescue:
        - name: Find the reason
          ansible.builtin.assert:
            that:
              - ansible_failed_result.msg is search('is part of a cluster and has kubelet 1.37.2, but kubernetes_version is 1.37.29')
              - ansible_failed_result.msg is search('quorum.kubeadm.upgrade')

- name: Verify that a member gets another version where that is allowed
  hosts: quorum-kubernetes-packages
  gather_facts: false
  tasks:
    - name: Ask for the newer version on a worker
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubernetes
      vars:
        kubernetes_version: 1.37.29
        kubernetes_allow_version_change: true
        kubernetes_node: "{{ found.node | combine({'state': 'worker'}) }}"

    - name: List what is installed and held
      ansible.builtin.command: dpkg-query --show --showformat '${Package} ${Version} ${db:Status-Want}\n' kubeadm kubectl kubelet
      register: packages
      changed_when: false

    - name: Find all three in that version, and held
      ansible.builtin.assert:
        that: packages.stdout_lines == ['kubeadm 1.37.29-1.1 hold', 'kubectl 1.37.29-1.1 hold', 'kubelet 1.37.29-1.1 hold']

# With the repository gone for good: a second run, and a machine that has the packages in apt's cache, as one that takes a lost node's place.
- name: Go back to the first version, and keep its packages
  hosts: quorum-kubernetes-packages
  gather_facts: false
  tasks:
    - name: Install it
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubernetes

    - name: Fetch its packages
      # The module apt installs what it fetches.
      ansible.builtin.command:
        argv: [apt-get, install, --yes, --reinstall, --download-only, --allow-change-held-packages, kubeadm, kubectl, kubelet]
      changed_when: true

- name: Take the repository away
  hosts: quorum-kubernetes-repository
  gather_facts: false
  tasks:
    - name: Stop the server
      ansible.builtin.systemd_service:
        name: repository.service
        state: stopped

- name: Verify that nobody misses the repository
  hosts: quorum-kubernetes-packages
  gather_facts: false
  tasks:
    - name: Run the role where everything is installed
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubernetes

    - name: Take the programs away
      ansible.builtin.apt:
        name: [kubeadm, kubectl, kubelet]
        state: absent
        allow_change_held_packages: true

    - name: Run the role where the packages are in the cache alone
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubernetes

    - name: Ask for the version
      ansible.builtin.command: kubelet --version
      register: version
      changed_when: false

    - name: Find it installed
      ansible.builtin.assert:
        that: version.stdout == 'Kubernetes v1.37.2'
