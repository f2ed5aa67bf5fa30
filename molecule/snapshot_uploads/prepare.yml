---
- name: Prepare a cluster
  ansible.builtin.import_playbook: ../control_plane_join/prepare.yml

- name: Prepare a key and the storage
  hosts: first
  gather_facts: false
  tasks:
    - name: Install age
      quorum.kubeadm.host_packages:
        packages: [age]

    - name: Generate a key
      ansible.builtin.command:
        cmd: age-keygen -o /root/backup.key
        creates: /root/backup.key

    - name: Create a directory on another file system
      ansible.builtin.file:
        path: /dev/shm/the archives
        state: directory
        mode: "0700"
