---
- name: Open the archive
  quorum.kubeadm._repair_round:
    step: archive
    path: "{{ __archive_wanted.path }}"
    files: "{{ __archive_wanted.files }}"
    cas: "{{ __archive_wanted.cas }}"
    identity: "{{ __archive_wanted.identity }}"
  when: __archive_wanted | length > 0
  # An uploaded archive is decrypted as a whole, into a temporary file.
  throttle: 1
  no_log: true
  register: __repair_archived
