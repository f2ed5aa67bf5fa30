---
# One part at a time, in the controller's memory only.
- name: Read a part of the archive
  quorum.kubeadm._file_part:
    path: "{{ __visit_packed.path }}"
    number: "{{ __part }}"
  no_log: true
  register: __visit_part

- name: Write that part
  quorum.kubeadm._file_part:
    path: "{{ __visit_packed.path }}"
    number: "{{ __part }}"
    content: "{{ __visit_part.content }}"
  delegate_to: "{{ plan.primary }}"
  no_log: true
  register: __visit_part_written

# Every later task would get it among the host's variables.
- name: Forget that part
  ansible.builtin.set_fact:
    __visit_part: {}
