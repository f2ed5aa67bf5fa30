---
- name: Verify what is installed
  hosts: all
  gather_facts: false
  tasks:
    - name: Read what the machine is
      quorum.kubeadm.node_info:
      register: found

    - name: Ask for containerd's plugins and configuration
      ansible.builtin.command: "{{ item }}"
      loop: [ctr plugins ls, containerd config dump]
      register: asked
      changed_when: false

    - name: Ask systemd for the services
      ansible.builtin.systemd_service:
        name: "{{ item }}"
      loop: [containerd.service, kubelet.service]
      register: services

    - name: Find the versions that were wanted, and a containerd that serves the kubelet
      ansible.builtin.assert:
        that:
          - found.node.system.packages == 'rpm'
          - (found.node.kubelet.version, found.node.kubeadm.version, found.node.containerd.version) == ('1.37.2', '1.37.2', '2.3.7')
          - asked.results[0].stdout is search('io.containerd.grpc.v1\s+cri\s+\S+\s+ok')
          - asked.results[1].stdout is search("sandbox = 'registry.k8s.io/pause:3.10.2'")
          - services.results | map(attribute='status.UnitFileState') == ['enabled', 'enabled']

- name: Verify that an update of the system passes over what is held
  hosts: all
  gather_facts: false
  tasks:
    - name: Serve the repositories again
      ansible.builtin.systemd_service:
        name: repository.service
        state: started

    - name: Install the system's updates as `reboot.yml` does
      ansible.builtin.include_role:
        name: quorum.kubeadm.reboot
      vars:
        reboot_updates: true

    - name: Update the system as people do, and ask for what dnf passes over
      ansible.builtin.command: "{{ item }}"
      loop:
        - dnf --assumeyes upgrade
        - dnf --quiet --disableexcludes=all list --upgrades
      register: updated
      changed_when: false

    - name: List the packages
      ansible.builtin.package_facts:
        manager: rpm

    - name: Find the system updated, and the rest as it was, though there is a newer version
      ansible.builtin.assert:
        that:
          - updated.results[1].stdout is search('containerd.io\S*\s+2.3.9')
          - updated.results[1].stdout is search('kubelet\S*\s+1.37.9')
          - ansible_facts.packages | community.general.json_query(versions) == ['1.37.2', '1.37.2', '1.37.2', '2.3.7', '2026a']

- name: Verify that a version that is not there is refused
  hosts: all
  gather_facts: false
  tasks:
    - name: Ask for what no repository has
      ansible.builtin.include_tasks: run_refused.yml
      loop:
        - {role: kubernetes, version: 1.37.8, said: kubelet-1.37.8}
        - {role: containerd, version: 2.3.8, said: containerd.io-2.3.8}
      loop_control:
        loop_var: refused
        label: "{{ refused.said }}"

- name: Upgrade the machine as `upgrade.yml` does a worker
  hosts: all
  gather_facts: false
  vars:
    kubernetes_version: 1.37.9
    kubernetes_node: "{{ found.node | combine({'state': 'worker'}) }}"
  tasks:
    - name: Configure a kubelet that needs no cluster
      quorum.kubeadm.config_files:
        files:
          - path: /etc/systemd/system/kubelet.service.d/90-alone.conf
            content: |
              [Service]
              ExecStart=
              ExecStart=/usr/bin/kubelet --config=/etc/kubernetes/alone.yaml
          - path: /etc/kubernetes/alone.yaml
            content: |
              apiVersion: kubelet.config.k8s.io/v1beta1
              kind: KubeletConfiguration
              authentication: {webhook: {enabled: false}}
              authorization: {mode: AlwaysAllow}
              enableServer: false
              failCgroupV1: false
              failSwapOn: false
              localStorageCapacityIsolation: false

    - name: Run it
      ansible.builtin.systemd_service:
        name: kubelet.service
        state: started
        daemon_reload: true

    - name: Bring an image
      ansible.builtin.copy:
        src: ../../lab/.state/bundle/images/pause.tar
        dest: /var/tmp/pause.tar
        mode: "0644"

    - name: Load it, and ask for the images of the new version
      ansible.builtin.command: "{{ item }}"
      loop: [ctr --namespace k8s.io images import /var/tmp/pause.tar, kubeadm config images list --kubernetes-version v1.37.9]
      register: images
      changed_when: true

    - name: Have them by name, since there is no registry
      ansible.builtin.command: ctr --namespace k8s.io images tag --force registry.k8s.io/pause:3.10.2 {{ item }}
      loop: "{{ images.results[1].stdout_lines }}"
      changed_when: true

    - name: Prepare the upgrade
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubernetes
        tasks_from: prepare

    - name: List the packages
      ansible.builtin.package_facts:
        manager: rpm

    - name: Find kubeadm new, and the rest as it was
      ansible.builtin.assert:
        that: ansible_facts.packages | community.general.json_query(versions) == ['1.37.2', '1.37.9', '1.37.2', '2.3.7', '2026a']

    - name: Install the new containerd
      ansible.builtin.include_role:
        name: quorum.kubeadm.containerd
      vars:
        containerd_version: 2.3.9

    - name: Install the new kubelet
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubernetes
      vars:
        kubernetes_allow_version_change: true

    - name: List the packages again
      ansible.builtin.package_facts:
        manager: rpm

    - name: Ask the programs that run for their versions
      ansible.builtin.command: "{{ item }}"
      loop:
        - sh -c '/proc/$(systemctl show --property=MainPID --value kubelet)/exe --version'
        - ctr version
      register: running
      changed_when: false

    - name: Find everything new, and running
      ansible.builtin.assert:
        that:
          - ansible_facts.packages | community.general.json_query(versions) == ['1.37.9', '1.37.9', '1.37.9', '2.3.9', '2026a']
          - running.results[0].stdout == 'Kubernetes v1.37.9'
          - running.results[1].stdout is search('Server:\s+Version:\s+2.3.9')

- name: Take the packages off as `reset.yml` does
  hosts: all
  gather_facts: false
  tasks:
    - name: Remove them
      ansible.builtin.include_role:
        name: quorum.kubeadm.node_reset
        tasks_from: packages
      vars:
        node_reset_done: {proxies: []}

    - name: List the packages that are left
      ansible.builtin.package_facts:
        manager: rpm

    - name: Find the system's own alone
      ansible.builtin.assert:
        that:
          - "'tzdata' in ansible_facts.packages"
          - ansible_facts.packages | select('search', 'kube|cri-tools|containerd') | length == 0

    - name: Look for files that no package removes
      ansible.builtin.stat:
        path: "{{ item }}"
      loop: [/etc/yum.repos.d/kubernetes.repo, /etc/yum.repos.d/containerd.repo, /var/lib/containerd]
      register: left
      failed_when: left.stat.exists
