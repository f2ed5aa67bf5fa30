---
- name: Test the ports between the hosts
  quorum.kubeadm.closed_ports:
    places: "{{ plan.places[inventory_hostname] }}"
    on_failure: report
  when: answers and plan.places[inventory_hostname] | length > 0
  register: ports
