---
# A proxy that is no node has nothing to drain but the virtual IP.
- name: Check that the endpoint tolerates the loss of the proxy
  ansible.builtin.import_tasks: proxy_gate.yml

- name: Move the virtual IP to another host
  quorum.kubeadm._proxy_traffic:
    address_handover:
      address: "{{ visit.address }}"
      state: away
  register: __visit_handed_over

- name: Run the procedure's tasks on the proxy
  ansible.builtin.include_tasks: "{{ work }}"

- name: Allow the proxy to hold the virtual IP
  quorum.kubeadm._proxy_traffic:
    address_handover:
      address: "{{ visit.address }}"
      state: present
  register: __visit_rejoined

- name: Wait until the proxy serves
  quorum.kubeadm.proxy_info:
  register: __visit_proxy
  until: __visit_proxy.proxy.keepalived.active | default(false) and __visit_proxy.proxy.worth in [0, 1]
  retries: 60
  delay: 2
  when: not ansible_check_mode
