---
- name: Deb | Add the package repository
  quorum.kubeadm.apt_source:
    name: containerd
    uri: "{{ __containerd_url }}"
    suite: "{{ __containerd_node.system.codename }}"
    components: [stable]
    key_url: "{{ __containerd_key_url }}"
    # What is installed needs no network.
    packages: "{{ [] if __containerd_stays else [__containerd_package ~ (containerd_version and '=' ~ containerd_version ~ '*')] }}"
  register: __containerd_repository
  when: containerd_source == 'repository'

- name: Deb | Install and hold containerd
  when:
    # In check mode the package manager does not learn what a new repository has.
    - __containerd_repository.known | default(true) or not ansible_check_mode
    # What somebody has installed without a package is nothing to hold.
    - __containerd_package is truthy
  block:
    - name: Deb | Install containerd
      quorum.kubeadm._apt_packages:
        packages: ["{{ __containerd_deb }}"]
        or_newest: "{{ __containerd_preferred | length > 0 }}"
        download_only: "{{ __containerd_downloads }}"
      when: not __containerd_stays
      register: __containerd_installed

    # Apart from the installation, whose change restarts containerd.
    - name: Deb | Hold containerd
      quorum.kubeadm._apt_packages:
        packages: ["{{ __containerd_package }}"]
        hold: true
      when: not __containerd_downloads
      register: __containerd_held
