---
- name: Release the lock
  quorum.kubeadm._repair_host:
    repair_lock:
      state: free
      run: "{{ __round.lock.run }}"
      dead: "{{ __round.lock.dead }}"
      lease: "{{ item == __round.lock.lease }}"
  delegate_to: "{{ item }}"
  loop: "{{ __round.lock.hosts[inventory_hostname] | default([]) }}"
