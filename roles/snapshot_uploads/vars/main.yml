---
__snapshot_uploads_timer: quorum-snapshot-uploads.timer
__snapshot_uploads_service: quorum-snapshot-uploads.service
__snapshot_uploads_program: /usr/local/libexec/quorum-kubeadm/snapshot-uploads/quorum-upload
__snapshot_uploads_directory: /var/lib/quorum-kubeadm/snapshot-uploads
__snapshot_uploads_needed: "{{ ['age'] + (snapshot_uploads_destination is match('s3://')) | ternary(['rclone'], []) }}"
__snapshot_uploads_packages: "{{ __snapshot_uploads_needed | reject('in', snapshot_uploads_node.uploads.programs | default([])) }}"
__snapshot_uploads_settings:
  destination: "{{ snapshot_uploads_destination }}"
  recipients: "{{ snapshot_uploads_recipients }}"
  keep: "{{ snapshot_uploads_keep | int }}"
  days: "{{ snapshot_uploads_days | int }}"
  s3: "{{ snapshot_uploads_s3 | combine({'env_auth': snapshot_uploads_s3.env_auth | default(false, true) | bool}) }}"
  proxy: "{{ snapshot_uploads_proxy }}"
__snapshot_uploads_files:
  - path: "{{ __snapshot_uploads_directory }}/settings.json"
    secret_content: "{{ __snapshot_uploads_settings | to_nice_json }}\n"
    mode: "0600"
    hidden: '(?i)(?<=key_id": ).*|(?<=_key": ).*|(?<=_proxy": ).*'
  - path: "/etc/systemd/system/{{ __snapshot_uploads_service }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'snapshot-uploads.service.j2') }}"
  - path: "/etc/systemd/system/{{ __snapshot_uploads_timer }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'snapshot-uploads.timer.j2') }}"
