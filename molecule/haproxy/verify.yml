---
- name: Before there is an API server
  hosts: proxy
  gather_facts: false
  tasks:
    - name: Look at the proxy
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == -1 and look.proxy.haproxy.backends | selectattr('up') | length == 0
      retries: 10
      delay: 1

    - name: Require that it runs and says that it has none
      ansible.builtin.assert:
        that:
          - look.proxy.haproxy.active
          - look.proxy.haproxy.backends | map(attribute='name') == ['api', 'closed', 'nobody']
          - look.proxy.haproxy.backends[:2] | map(attribute='check_status') == ['L4CON', 'L4CON']
          # Nobody has this address: the check times out, or the kernel has just given up asking for it and refuses at once.
          - look.proxy.haproxy.backends[2].check_status in ['L4TOUT', 'L4CON']

    - name: Ask its pages with and without the login
      ansible.builtin.uri:
        url: "http://{{ item.where }}"
        url_username: "{{ item.password is defined | ternary('admin', omit) }}"
        url_password: "{{ item.password | default(omit) }}"
        force_basic_auth: true
        status_code: "{{ item.answer }}"
        return_content: true
      loop:
        - {where: "127.0.0.1:16444/", answer: 503}
        - {where: "198.18.66.11:1080/", answer: 401}
        - {where: "198.18.66.11:1080/metrics", answer: 401}
        - {where: "198.18.66.11:1080/", answer: 401, password: wrong}
        - {where: "198.18.66.11:1080/", answer: 200, password: "{{ haproxy_statistics_password }}"}
        - {where: "198.18.66.11:1080/metrics", answer: 200, password: "{{ haproxy_statistics_password }}"}
        # Not listening there: the address is the management network's alone.
        - {where: "127.0.0.1:1080/", answer: -1}
      loop_control:
        label: "{{ item.where }} {{ item.answer }}"
      register: pages
      no_log: true

    - name: Require metrics of the servers
      ansible.builtin.assert:
        that: >-
          pages.results[5].content is search('haproxy_server_status\{proxy="api_servers",server="api",state="UP"\} 0')
        quiet: true

    - name: Read the configuration's permissions
      ansible.builtin.stat:
        path: /etc/haproxy/haproxy.cfg
      register: configuration

    - name: Require that nobody else can read the password
      ansible.builtin.assert:
        that: configuration.stat.mode == '0600' and configuration.stat.pw_name == 'root'

- name: Start the API server
  hosts: api
  gather_facts: false
  tasks:
    - name: Start the API server
      ansible.builtin.systemd_service:
        name: kube-apiserver.service
        state: started
        daemon_reload: true

- name: With an API server
  hosts: proxy
  gather_facts: false
  tasks:
    - name: Wait until the proxy serves
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == 0 and look.proxy.haproxy.backends | selectattr('up') | map(attribute='name') == ['api']
      retries: 60
      delay: 1

    - name: Ask the API server through the proxy
      quorum.kubeadm.tls_probe:
        host: 198.18.66.11
        port: 16443
        server_name: "{{ item }}"
        ca_certificate: "{{ haproxy_ca_certificate }}"
      loop: [kubernetes, 198.18.66.12, api.example.org]
      register: answers

    - name: Require its answer, and its own certificate
      ansible.builtin.assert:
        that:
          - answers.results | map(attribute='status') == [200, 200, 200]
          - answers.results | map(attribute='verified') == [true, true, false]
          - answers.results[2].error is search('not for api.example.org but for .*kubernetes')

    - name: Kill HAProxy
      # There is no module that sends a signal to a service.
      ansible.builtin.command:
        argv: [systemctl, kill, --signal=KILL, haproxy.service]
      changed_when: true

    - name: Wait until it serves again
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == 0 and (look.proxy.haproxy.backends | selectattr('up') | length) == 1
      retries: 15
      delay: 1

    - name: Stop HAProxy
      ansible.builtin.systemd_service:
        name: haproxy.service
        state: stopped

    - name: Look at the stopped proxy
      quorum.kubeadm.proxy_info:
      register: look

    - name: Require that it is worth nothing
      ansible.builtin.assert:
        that: look.proxy.worth == -254 and not look.proxy.haproxy.active and look.proxy.haproxy.backends | length == 0

    - name: Start HAProxy
      ansible.builtin.systemd_service:
        name: haproxy.service
        state: started

    - name: Wait until it serves again
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == 0
      retries: 15
      delay: 1

    - name: Make this host the active router
      # keepalived's work, without keepalived: when it lets go is up to this test.
      ansible.builtin.command:
        argv: [ip, address, add, 198.18.66.10/24, dev, eth0]
      changed_when: true

    - name: Stop HAProxy, and do not wait for it
      # The module would wait.
      ansible.builtin.command:
        argv: [systemctl, stop, --no-block, haproxy.service]
      changed_when: true

    - name: Wait until the host has the address twice, to lose none of it
      # facts would name it, but not where it is.
      ansible.builtin.command:
        argv: [ip, -oneline, address, show, dev, lo, to, 198.18.66.10]
      changed_when: false
      register: second
      until: second.stdout | length > 0
      # Five seconds after it began to stop it would wait no longer.
      retries: 4
      delay: 1

    - name: Take the address that keepalived would take
      # As above.
      ansible.builtin.command:
        argv: [ip, address, del, 198.18.66.10/24, dev, eth0]
      changed_when: true

    - name: Wait until HAProxy has stopped
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == -254 and not look.proxy.haproxy.active
      retries: 10
      delay: 1

    - name: Look for the address
      # As above.
      ansible.builtin.command:
        argv: [ip, -oneline, address, show, to, 198.18.66.10]
      changed_when: false
      register: second

    - name: Require that nothing of it is left
      ansible.builtin.assert:
        that: second.stdout | length == 0

    - name: Start HAProxy again
      ansible.builtin.systemd_service:
        name: haproxy.service
        state: started

    - name: Wait until it serves once more
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == 0
      retries: 15
      delay: 1

    - name: Take etcd away from the API server
      ansible.builtin.systemd_service:
        name: etcd.service
        state: stopped
      delegate_to: quorum-haproxy-api

    - name: Wait until the proxy has found out
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.haproxy.backends[0].check_status.startswith('L7') and not look.proxy.haproxy.backends[0].up
      retries: 20
      delay: 1

    - name: Ask through the proxy for what needs no etcd
      quorum.kubeadm.tls_probe:
        host: 198.18.66.11
        port: 16443
        server_name: kubernetes
        path: "/readyz?exclude=etcd&exclude=etcd-readiness"
        ca_certificate: "{{ haproxy_ca_certificate }}"
      register: answer

    - name: Require that nobody is cut off, and that the address would stay
      ansible.builtin.assert:
        that: answer.status == 200 and look.proxy.worth == 0

    - name: Give etcd back
      ansible.builtin.systemd_service:
        name: etcd.service
        state: started
      delegate_to: quorum-haproxy-api

    - name: Wait until the server is back
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.haproxy.backends[0].up
      retries: 20
      delay: 1

    - name: Tell the API server to stop
      ansible.builtin.systemd_service:
        name: kube-apiserver.service
        state: stopped
        no_block: true
      delegate_to: quorum-haproxy-api

    - name: Require that it gets no new connections, and is not dead
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.haproxy.backends[0].check_status == 'L7STS' and not look.proxy.haproxy.backends[0].up and look.proxy.worth == 0
      retries: 20
      delay: 0

    - name: Let the API server answer nobody whom it does not know
      quorum.kubeadm.config_files:
        files:
          - path: /etc/systemd/system/kube-apiserver.service.d/anonymous.conf
            content: |
              [Service]
              Environment=MORE=--anonymous-auth=false
      delegate_to: quorum-haproxy-api

    - name: Start it
      ansible.builtin.systemd_service:
        name: kube-apiserver.service
        state: started
        daemon_reload: true
      delegate_to: quorum-haproxy-api

    - name: Require that the proxy does not use it
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.haproxy.backends[0].check_status == 'L7STS' and look.proxy.worth == -1
      retries: 20
      delay: 1

    - name: Take a client certificate that it knows
      ansible.builtin.slurp:
        src: /etc/kubernetes/pki/apiserver-kubelet-client.{{ item }}
      delegate_to: quorum-haproxy-api
      loop: [crt, key]
      register: client
      no_log: true

    - name: Configure it
      ansible.builtin.include_role:
        name: quorum.kubeadm.haproxy
      vars:
        haproxy_check_certificate: "{{ client.results[0].content | b64decode }}{{ client.results[1].content | b64decode }}"
        haproxy_statistics_certificate: "{{ haproxy_check_certificate }}"

    - name: Wait until the proxy serves again
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == 0 and look.proxy.haproxy.backends[0].up
      retries: 15
      delay: 1

    - name: Ask its statistics page over TLS
      ansible.builtin.uri:
        url: https://198.18.66.11:1080/
        url_username: admin
        url_password: "{{ haproxy_statistics_password }}"
        force_basic_auth: true
        # The certificate is a client's.
        validate_certs: false
      no_log: true

    - name: Read the key's permissions
      ansible.builtin.stat:
        path: /etc/haproxy/kubernetes-check.pem
      register: key

    - name: Require that nobody else can read the key
      ansible.builtin.assert:
        that: key.stat.mode == '0600' and key.stat.pw_name == 'root'

    - name: Let the API server answer everybody again
      quorum.kubeadm.config_files:
        files:
          - path: /etc/systemd/system/kube-apiserver.service.d/anonymous.conf
            content: ""
      delegate_to: quorum-haproxy-api

    - name: Restart it
      ansible.builtin.systemd_service:
        name: kube-apiserver.service
        state: restarted
        daemon_reload: true
      delegate_to: quorum-haproxy-api

    - name: Wait until the proxy serves again
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == 0 and look.proxy.haproxy.backends[0].up
      retries: 30
      delay: 1

    - name: Let the API server hang
      # As above.
      ansible.builtin.command:
        argv: [systemctl, kill, --signal=STOP, kube-apiserver.service]
      changed_when: true
      delegate_to: quorum-haproxy-api

    - name: Wait until the proxy has found out that it is more than slow
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == -1
      retries: 15
      delay: 1

    - name: Let the API server go on
      # As above.
      ansible.builtin.command:
        argv: [systemctl, kill, --signal=CONT, kube-apiserver.service]
      changed_when: true
      delegate_to: quorum-haproxy-api

    - name: Wait until the proxy serves again
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == 0
      retries: 15
      delay: 1

    - name: Configure another CA
      ansible.builtin.include_role:
        name: quorum.kubeadm.haproxy
      vars:
        haproxy_ca_certificate: "{{ lookup('ansible.builtin.file', lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/another-ca.crt', rstrip=false) }}"

    - name: Wait until the server is no longer trusted
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.haproxy.backends[0].check_status == 'L6RSP' and look.proxy.worth == -1
      retries: 10
      delay: 1

- name: Ask the health reporter beside the API server before there is one
  hosts: proxy
  gather_facts: false
  tasks:
    - name: Configure HAProxy
      ansible.builtin.include_role:
        name: quorum.kubeadm.haproxy
      vars:
        haproxy_backends: [{name: api, address: 198.18.66.12}]
        haproxy_health_port: 16445

    - name: Wait until the proxy misses the reporter
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.worth == -1 and look.proxy.haproxy.backends[0].check_status == 'L4CON'
      retries: 15
      delay: 1

    - name: Ask the API server through the proxy
      quorum.kubeadm.tls_probe:
        host: 198.18.66.11
        port: 16443
        server_name: kubernetes
        ca_certificate: "{{ haproxy_ca_certificate }}"
      register: answer

    - name: Require that it is used nevertheless
      ansible.builtin.assert:
        that: answer.status == 200 and not look.proxy.haproxy.backends[0].up

- name: Report the health of the API server
  hosts: api
  gather_facts: false
  tasks:
    - name: Configure a proxy beside the API server, by the older name of haproxy_health_address
      ansible.builtin.include_role:
        name: quorum.kubeadm.haproxy
      vars:
        haproxy_backends: [{name: api, address: 198.18.66.12}]
        haproxy_ca_certificate: "{{ hostvars['quorum-haproxy-proxy'].haproxy_ca_certificate }}"
        haproxy_maxconn: 400
        haproxy_etcd_address: 198.18.66.12

- name: The etcd beside the API server lives and dies
  hosts: proxy
  gather_facts: false
  tasks:
    - name: Wait until the server is ready with its etcd
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.haproxy.backends[0].up and look.proxy.worth == 0
      retries: 15
      delay: 1

    - name: Let etcd hang
      # There is no module that sends a signal to a service.
      ansible.builtin.command:
        argv: [systemctl, kill, --signal=STOP, etcd.service]
      changed_when: true
      delegate_to: quorum-haproxy-api

    - name: Require that the proxy heard of it before the API server itself can know, which takes two seconds
      quorum.kubeadm.proxy_info:
      register: look
      until: not look.proxy.haproxy.backends[0].up and look.proxy.haproxy.backends[0].check_status == 'L7STS'
      retries: 2
      delay: 0

    - name: Wait until the reporter says that etcd has stopped
      ansible.builtin.uri:
        url: http://198.18.66.12:16445/
        status_code: 410
      register: report
      until: report.status == 410
      retries: 5
      delay: 1

    - name: Let etcd go on
      # As above.
      ansible.builtin.command:
        argv: [systemctl, kill, --signal=CONT, etcd.service]
      changed_when: true
      delegate_to: quorum-haproxy-api

    - name: Wait until the server is back
      quorum.kubeadm.proxy_info:
      register: look
      until: look.proxy.haproxy.backends[0].up
      retries: 20
      delay: 1
