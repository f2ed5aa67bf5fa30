---
- name: Present | Validate the role's variables
  ansible.builtin.assert:
    that:
      - snapshot_uploads_destination is match('s3://|/')
      - snapshot_uploads_recipients | length > 0 and snapshot_uploads_recipients | reject('match', 'age1') | length == 0
      - snapshot_uploads_keep | int >= 0
    fail_msg: >-
      snapshot_uploads_destination must be s3://BUCKET/PREFIX or an absolute path, snapshot_uploads_recipients a list of public age keys, and
      snapshot_uploads_keep 0 or more.
    quiet: true

- name: Present | Validate the calendar expression
  ansible.builtin.command:
    argv: [systemd-analyze, calendar, "{{ snapshot_uploads_schedule }}"]
  changed_when: false
  check_mode: false

- name: Present | Install age and rclone
  quorum.kubeadm._host_packages:
    packages: "{{ __snapshot_uploads_packages }}"
    system: "{{ snapshot_uploads_node.system | default({}) }}"
    bundle: "{{ snapshot_uploads_bundle_path }}"
  # Neither missing packages nor storage that is down must stop a restore, or the replacement of a control plane. The last task warns of both.
  failed_when: false
  when: __snapshot_uploads_packages | length > 0

- name: Present | Install the uploader and its systemd units
  quorum.kubeadm.config_files:
    files: "{{ query('quorum.kubeadm._host_program', '_backup.uploads.uploader', __snapshot_uploads_program) + __snapshot_uploads_files }}"
    run_units: ["{{ __snapshot_uploads_timer }}"]
  register: __snapshot_uploads_written

- name: Present | Test the destination
  ansible.builtin.command:
    argv: [timeout, --verbose, --signal=KILL, "150", "{{ __snapshot_uploads_program }}", test]
  changed_when: false
  failed_when: false
  when: (__snapshot_uploads_written is changed or __snapshot_uploads_packages | length > 0) and not ansible_check_mode
  register: __snapshot_uploads_tested

- name: Present | Warn that uploads will fail
  ansible.builtin.debug:
    msg: "Warning: {{ inventory_hostname }} cannot use the destination of archives, so its uploads will fail: {{ __snapshot_uploads_tested.stderr }}"
  when: __snapshot_uploads_tested.rc | default(0) != 0
