---
- name: Follow the API server
  hosts: api
  gather_facts: false
  tasks:
    - name: Require a failure while it does not run
      ansible.builtin.uri:
        url: http://198.18.66.12:16445/
        status_code: [503]

    - name: Start the API server
      ansible.builtin.systemd_service:
        name: kube-apiserver.service
        state: started
        daemon_reload: true

    - name: Wait for a success
      ansible.builtin.uri:
        url: http://198.18.66.12:16445/
      register: answer
      until: answer.status == 200
      retries: 60
      delay: 1

    - name: Stop the API server
      ansible.builtin.systemd_service:
        name: kube-apiserver.service
        state: stopped

    - name: Wait for a failure
      ansible.builtin.uri:
        url: http://198.18.66.12:16445/
        status_code: [503]
      register: answer
      until: answer.status == 503
      retries: 10
      delay: 1
