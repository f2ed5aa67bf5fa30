---
# Only an upload shows that a destination takes archives. The control planes take turns, so one archive results.
- name: Upload the first archive
  # An upload that needs longer goes on.
  ansible.builtin.command:
    argv: [timeout, "120", systemctl, start, quorum-snapshot-uploads.service]
  vars:
    __uploads: "{{ found.node.uploads | default({}) }}"
  when:
    - plan.nodes[inventory_hostname].control_plane | default(false) and not ansible_check_mode
    # A repeated restore of the newest archive has to find the same one.
    - "'restore' not in plan.words"
    # The role has warned of a destination that it cannot list.
    - __snapshot_uploads_tested.rc | default(0) == 0
    - >-
      plan.nodes[inventory_hostname].step != 'none' or __snapshot_uploads_written | default({}) is changed
      or not __uploads.last | default(none) or __uploads.problem | length > 0
  register: __site_upload
  changed_when: __site_upload.rc == 0
  # Storage that is down must not stop the replacement of a control plane.
  failed_when: false

- name: Read why the upload has failed
  ansible.builtin.slurp:
    src: /var/lib/quorum-kubeadm/snapshot-uploads/status.json
  register: __site_upload_status
  failed_when: false
  when: __site_upload.rc | default(0) not in [0, 124]

- name: Report a missing first archive
  ansible.builtin.debug:
    msg: >-
      Warning: the upload of an archive on {{ inventory_hostname }}
      {{ 'is still running' if __site_upload.rc == 124 else 'has failed: ' ~ __upload_status.problem | default('no reason was recorded', true) }}.
      See `journalctl -u quorum-snapshot-uploads` there.
  vars:
    __upload_status: "{{ __site_upload_status.content | default('') | b64decode | default('{}', true) | from_json }}"
  when: __site_upload.rc | default(0) != 0
