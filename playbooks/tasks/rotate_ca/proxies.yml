---
# `rotation_sides`: which CAs HAProxy trusts, of old and new.
- name: Update the CAs of HAProxy and the health reporters
  ansible.builtin.include_tasks:
    file: ../endpoint/proxies.yml
    apply:
      throttle: 1
  vars:
    __record: "{{ rotation.missed.values() | first | default(__rotation_keys.record) }}"
    plan: "{{ planned.plan | combine({'ca_certificate': rotation_sides | map('extract', __record, 'cluster') | sort | join}) }}"
    rotation: "{{ planned.plan.rotate_ca }}"
  when: inventory_hostname in planned.plan.rotate_ca.proxied
