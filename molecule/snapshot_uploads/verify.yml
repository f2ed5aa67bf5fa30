---
- name: Upload an archive and open it by hand
  hosts: first
  gather_facts: false
  tasks:
    - name: Upload
      ansible.builtin.systemd_service:
        name: quorum-snapshot-uploads.service
        state: started

    - name: Check that the archive is complete and has the CA's key
      ansible.builtin.shell:
        cmd: |
          set -eo pipefail
          cd "$(mktemp -d)"
          age --decrypt --identity /root/backup.key "/dev/shm/the archives"/*.tar.age | tar -x
          sha256sum --check SHA256SUMS
          cmp files/etc/kubernetes/pki/ca.key /etc/kubernetes/pki/ca.key
          rm -r "$PWD"
        executable: /bin/bash
      changed_when: false

    - name: Remove the uploader
      ansible.builtin.include_role:
        name: quorum.kubeadm.snapshot_uploads

    - name: Check that the archive stays and the settings are gone
      ansible.builtin.find:
        paths: [/dev/shm/the archives, /var/lib/quorum-kubeadm]
        patterns: ["*.tar.age", settings.json]
        recurse: true
      register: left
      failed_when: left.files | map(attribute='path') | map('dirname') != ['/dev/shm/the archives']
