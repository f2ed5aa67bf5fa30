---
- name: Prepare a cluster
  ansible.builtin.import_playbook: ../control_plane_join/prepare.yml

- name: Prepare a key and the storage
  hosts: first
  gather_facts: false
  tasks:
    - name: Install age
      quorum.kubeadm._host_packages:
        packages: [age]

    - name: Generate a key
      ansible.builtin.command:
        cmd: age-keygen -o /root/backup.key
        creates: /root/backup.key

    # A container has no further disk, and the uploader refuses a tmpfs.
    - name: Mount another file system
      ansible.builtin.shell:
        cmd: |
          set -e
          mkdir /dev/shm/lower /dev/shm/upper /dev/shm/work "/dev/shm/the archives"
          mount --types=overlay --options=lowerdir=/dev/shm/lower,upperdir=/dev/shm/upper,workdir=/dev/shm/work storage "/dev/shm/the archives"
        creates: /dev/shm/the archives
