---
# What one point in the state file weighs: -1 puts a host below all healthy ones, -2 and less make it give the address up at once.
__keepalived_weight: 127

__keepalived_files:
  - path: /etc/systemd/system/keepalived.service.d/quorum-kubeadm.conf
    content: "{{ lookup('quorum.kubeadm._role_template', 'keepalived.service.conf.j2') }}"
  - path: /etc/keepalived/keepalived.conf
    content: "{{ lookup('quorum.kubeadm._role_template', 'keepalived.conf.j2') }}"
    validate: [keepalived, -t, -f, "%s"]
