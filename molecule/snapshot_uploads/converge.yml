---
- name: Upload archives to a directory
  hosts: first
  gather_facts: false
  pre_tasks:
    - name: Read the public key
      ansible.builtin.command: age-keygen -y /root/backup.key
      changed_when: false
      check_mode: false
      register: public
  roles:
    - role: quorum.kubeadm.snapshot_uploads
      vars:
        snapshot_uploads_destination: /dev/shm/the archives
        snapshot_uploads_recipients: ["{{ public.stdout }}"]
        # The scenario starts the service itself.
        snapshot_uploads_schedule: yearly
