---
- name: Scrape from inside and outside the networks
  hosts: first
  gather_facts: false
  tasks:
    - name: Scrape from the second machine
      ansible.builtin.uri:
        url: http://198.18.73.11:{{ item.port }}/metrics
        return_content: true
      delegate_to: "{{ groups.second | first }}"
      loop:
        - {port: 16446, line: quorum_api_server_ready 1}
        - {port: 2381, line: etcd_server_has_leader 1}
      register: scraped
      until: item.line in scraped.content | default('')
      retries: 10

    - name: Check that another machine gets no answer
      ansible.builtin.uri:
        url: http://198.18.73.11:{{ item }}/metrics
        status_code: [-1]
      loop: [16446, 2381]

    - name: Remove the exporter
      ansible.builtin.include_role:
        name: quorum.kubeadm.metrics

    - name: Check that the port is closed
      ansible.builtin.wait_for:
        host: 198.18.73.11
        port: 2381
        state: stopped
        timeout: 5
