---
- name: Verify
  hosts: all
  gather_facts: false
  tasks:
    - name: Imitate a worker with a damaged certificate, during a rotation
      quorum.kubeadm.config_files:
        files:
          - {path: /etc/kubernetes/pki/rotation/record.json, content: ""}
          - {path: /etc/kubernetes/kubelet.conf, content: ""}
          - {path: /var/lib/kubelet/config.yaml, content: "healthzPort: 0\n"}
          - {path: /var/lib/kubelet/pki/kubelet.crt, content: damaged}
          - path: /etc/systemd/system/kubelet.service
            content: |
              [Service]
              WorkingDirectory=/var/lib/kubelet/pki
              ExecStartPre=sh -c 'test -e kubelet.crt || openssl req -x509 -nodes -subj /CN=w1 -days 365 -keyout kubelet.key -out kubelet.crt'
              ExecStart=sleep infinity

    - name: Wait until the timer reports the rotation
      quorum.kubeadm.node_info:
      register: found
      until: "'being rotated' in found.node.renewal.problem"
      retries: 15

    - name: End the rotation
      ansible.builtin.file:
        path: /etc/kubernetes/pki/rotation
        state: absent

    - name: Kill the run that waits for the kubelet # noqa: command-instead-of-module
      ansible.builtin.command: systemctl kill --kill-who=main --signal=KILL quorum-renewal.service
      changed_when: true
      register: killed
      until: killed is success
      retries: 15

    - name: Wait until the timer reports the kill
      quorum.kubeadm.node_info:
      register: found
      until: "'interrupted (signal)' in found.node.renewal.problem"
      retries: 5

    - name: Start the kubelet
      ansible.builtin.systemd_service:
        name: kubelet
        state: started
        daemon_reload: true

    - name: Wait until the certificate is renewed
      quorum.kubeadm.node_info:
      register: found
      until: not found.node.renewal.problem and found.node.certificates | selectattr('not_after') | length == 1
      retries: 15

    - name: Stop the timer
      ansible.builtin.systemd_service:
        name: quorum-renewal.timer
        state: stopped

    - name: Check that this is reported
      quorum.kubeadm.node_info:
      register: found
      failed_when: "'timer is stopped' not in found.node.renewal.problem"

    - name: Switch the renewal off
      ansible.builtin.include_role:
        name: quorum.kubeadm.renewal_timer
      vars:
        renewal_timer_schedule: ""

    - name: Check that the timer is gone
      quorum.kubeadm.node_info:
      register: found
      failed_when: found.node.renewal.installed
