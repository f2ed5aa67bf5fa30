---
# A kubelet of another version restarts the static pods, and so loses its API server for longer than a short budget for a lost node allows. It cannot use
# another one meanwhile, which may be older than itself. The unit ends by itself, also if this run is killed.
- name: Renew the node's Lease through the endpoint while its kubelet runs
  ansible.builtin.command:
    argv:
      - systemd-run
      - --collect
      - --description=Heartbeats during an upgrade
      - --property=SuccessExitStatus=124
      - --setenv=NODE={{ visit.name }}
      - --setenv=NO_PROXY=*
      - timeout
      - "90"
      - sh
      - -c
      - "{{ __renewals }}"
    expand_argument_vars: false
  vars:
    __renewals: >-
      while sleep 2; do systemctl is-active --quiet kubelet &&
      kubectl --kubeconfig=/etc/kubernetes/admin.conf --cache-dir=/root/.kube/cache --request-timeout=2s --namespace=kube-node-lease
      patch lease "$NODE" --patch="spec: {renewTime: '$(date --utc +%FT%T.%6NZ)'}"; done
  changed_when: true
  register: __visit_heartbeats
