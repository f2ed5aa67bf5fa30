---
- name: Serve the packages as upstream does
  ansible.builtin.import_playbook: ../package_repository/serve.yml
  vars:
    repository_server: quorum-kubernetes-repository
    repository_of: kubernetes

- name: Name the repository as upstream's guide does, before the role comes
  hosts: quorum-kubernetes-packages
  gather_facts: false
  tasks:
    - name: Trust its key
      ansible.builtin.get_url:
        url: http://198.18.71.13/core:/stable:/v1.37/deb/Release.key
        dest: /etc/apt/keyrings/kubernetes-apt-keyring.asc
        mode: "0644"

    - name: Name it
      ansible.builtin.copy:
        content: "deb [signed-by=/etc/apt/keyrings/kubernetes-apt-keyring.asc] http://198.18.71.13/core:/stable:/v1.37/deb/ /\n"
        dest: /etc/apt/sources.list.d/kubernetes.list
        mode: "0644"

- name: Leave the nodes no other packages
  hosts: quorum-kubernetes-packages
  gather_facts: false
  tasks:
    - name: Install iptables, on which the kubelet's package depends
      quorum.kubeadm._apt_packages:
        packages: [iptables]

    - name: Forget the distribution's archive, which a lab's nodes need not reach
      ansible.builtin.copy:
        content: ""
        dest: /etc/apt/sources.list
        mode: "0644"

- name: Run containerd, which takes the images
  hosts: quorum-kubernetes-bundle
  gather_facts: false
  roles:
    - role: quorum.kubeadm.containerd
