---
- name: Verify the cluster that was built
  ansible.builtin.import_playbook: ../../playbooks/verify.yml

- name: Expect no drift
  ansible.builtin.import_playbook: ../expect_no_drift.yml

- name: Run something that others use
  hosts: life-cp1
  gather_facts: false
  tasks:
    - name: Run pods behind a Service
      ansible.builtin.include_tasks: ../served_pods/run_served_pods.yml

    - name: Wait until they serve
      quorum.kubeadm.wait_for_cluster:
        workloads: [{kind: Deployment, namespace: served-pods, name: served}]

    - name: Create the directory of a local volume
      ansible.builtin.file:
        path: /var/lib/ledger
        state: directory
        mode: "0700"
      delegate_to: life-w2

    - name: Add a webhook, a policy and a database on that volume
      ansible.builtin.command:
        argv: [bash, -c, "{{ lookup('ansible.builtin.file', '../in_use/files/apply.sh') }}", apply.sh, life-w2]
        stdin: "{{ lookup('ansible.builtin.file', '../in_use/files/objects.yaml') }}"
        expand_argument_vars: false
      changed_when: true

    - name: Give CoreDNS more memory by hand
      ansible.builtin.command:
        argv: [kubectl, --kubeconfig=/etc/kubernetes/admin.conf, --namespace=kube-system, set, resources, deployment/coredns, --limits=memory=512Mi]
      changed_when: true

    - name: Annotate CoreDNS's Service by hand
      ansible.builtin.command:
        argv: [kubectl, --kubeconfig=/etc/kubernetes/admin.conf, --namespace=kube-system, annotate, service/kube-dns, team=platform]
      changed_when: true

- name: Upgrade by a minor, while others use it
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Upgrade
      ansible.builtin.include_tasks: run_playbook.yml
      vars:
        playbook: upgrade.yml
        age: upgraded
        expect:
          - output is search(' [0-9]{3,} reads, (none|[1-8]) failed(, [0-9]+ late)?;')
          - output is search('Clients moved off each API server')
          - output is not search('connections were still open')
          - output is not search('were not read back')
          - output is search('; [0-9]{2,} writes, .* No acknowledged write was lost')
          - output is search('Test Service. [0-9]{3,} requests, [a-z0-9]+ failed[,.]')
          - output is not search('The API server says')

- name: Look at what it is now
  hosts: life-cp1
  gather_facts: false
  tasks:
    - name: Ask the cluster
      quorum.kubeadm.cluster_info:
      register: living

    - name: Check versions, members and that no node is left cordoned
      ansible.builtin.assert:
        that:
          - living.cluster.version == '1.37.2'
          - living.cluster.nodes | map(attribute='version') | unique == ['1.37.2']
          - living.cluster.nodes | selectattr('unschedulable') | length == 0
          - living.cluster.etcd_members | map(attribute='version') | unique == ['3.7.0']
          - living.cluster.etcd_members | rejectattr('learner') | selectattr('healthy') | length == 3

    - name: Check that the webhook and the database run again
      ansible.builtin.command:
        argv: [kubectl, --kubeconfig=/etc/kubernetes/admin.conf, rollout, status, --timeout=300s, "--namespace={{ item.key }}", "{{ item.value }}"]
      loop: "{{ {'guard': 'deployment/guard', 'default': 'statefulset/ledger'} | dict2items }}"
      changed_when: false

    - name: Check that CoreDNS has kept its memory
      ansible.builtin.command:
        argv: [kubectl, --kubeconfig=/etc/kubernetes/admin.conf, --namespace=kube-system, get, deployment/coredns, "--output=jsonpath={..limits.memory}"]
      register: limit
      changed_when: false
      failed_when: limit.stdout != '512Mi'

    - name: Check that its Service has kept the annotation
      ansible.builtin.command:
        argv: [kubectl, --kubeconfig=/etc/kubernetes/admin.conf, --namespace=kube-system, get, service/kube-dns, "--output=jsonpath={..annotations.team}"]
      register: annotation
      changed_when: false
      failed_when: annotation.stdout != 'platform'

- name: Reconfigure it
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Say what would change
      ansible.builtin.include_tasks: run_playbook.yml
      vars:
        playbook: reconfigure.yml
        age: reconfigured
        words: [--check, --diff]
        expect:
          - output is search('\+ *- --event-ttl=2h')

    - name: Reconfigure
      ansible.builtin.include_tasks: run_playbook.yml
      vars:
        playbook: reconfigure.yml
        age: reconfigured
        expect:
          - output is search(' [0-9]{3,} reads, (none|[1-8]) failed(, [0-9]+ late)?;')
          - output is search('Clients moved off each API server')
          - output is not search('connections were still open')
          - output is not search('were not read back')
          - output is search('; [0-9]{2,} writes, .* No acknowledged write was lost')
          - output is search('Test Service. [0-9]{3,} requests, [a-z0-9]+ failed[,.]')

- name: Look at every API server
  hosts: control_planes
  gather_facts: false
  tasks:
    - name: Read the certificate that it serves
      # community.crypto's get_certificate needs a Python library on the node.
      ansible.builtin.command:
        argv: [openssl, s_client, -brief, -connect, "{{ ansible_host }}:6443", -verify_hostname, life.lab.test, -CAfile, /etc/kubernetes/pki/ca.crt]
        stdin: ""
      changed_when: false
      register: served

    - name: Check that the new name is in it
      ansible.builtin.assert:
        that: "'Verification: OK' in served.stderr"

- name: Lose the machine that holds the virtual IP
  hosts: control_planes
  gather_facts: false
  tasks:
    - name: See who holds the virtual IP
      quorum.kubeadm.proxy_info:
        address: "{{ cluster_endpoint_address }}"
      register: before

    - name: Power the active router off
      community.docker.docker_container:
        name: "{{ inventory_hostname }}"
        state: stopped
        force_kill: true
        comparisons: {"*": ignore}
      when: before.proxy.holds_vip
      delegate_to: localhost

    - name: Ask for the nodes through the virtual IP
      # root's kubeconfig names the endpoint, so the answer comes through the address that moved.
      ansible.builtin.command:
        argv: [kubectl, --kubeconfig, /root/.kube/config, get, nodes, --request-timeout=10s]
      changed_when: false
      when: not before.proxy.holds_vip
      register: nodes
      until: nodes is success
      retries: 30
      delay: 1

    - name: Check that the answer names every node
      ansible.builtin.assert:
        that: nodes.stdout_lines | length == 6
      when: not before.proxy.holds_vip

    - name: Power it on again
      community.docker.docker_container:
        name: "{{ inventory_hostname }}"
        state: started
        comparisons: {"*": ignore}
      when: before.proxy.holds_vip
      delegate_to: localhost

    - name: Wait for SSH
      ansible.builtin.wait_for_connection:
        timeout: 300

    - name: Wait until its proxy sees every API server
      quorum.kubeadm.proxy_info:
        address: "{{ cluster_endpoint_address }}"
      register: after
      until: after.proxy.haproxy.backends | selectattr('up') | length == 3
      retries: 300
      delay: 1

    - name: Wait until everything runs again
      ansible.builtin.include_tasks: ../wait_until_all_runs.yml

- name: Drill the endpoint
  hosts: localhost
  gather_facts: false
  vars:
    drilled: "{{ lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/drill"
  tasks:
    # That it breaks, mends, measures and reports; how long things take on a busy machine is no test.
    - name: Break it
      ansible.builtin.include_tasks: run_playbook.yml
      vars:
        playbook: drill.yml
        age: reconfigured
        words:
          - --extra-vars=drill_confirm=yes
          - '--extra-vars={"drill_repeats": 1, "drill_faults": ["haproxy_killed", "etcd_leader_frozen"], "drill_write_budget": 60}'
          - --extra-vars=cluster_failover_budget=60
          - --extra-vars=drill_output={{ drilled }}
        expect: [true]

    - name: Find the report
      ansible.builtin.find:
        paths: "{{ drilled }}"
        patterns: drill.json
        recurse: true
      register: reports

    - name: Require what was measured
      ansible.builtin.assert:
        that:
          - report.faults | map(attribute='fault') == ['haproxy_killed', 'etcd_leader_frozen']
          - report.faults | map(attribute='rounds') == [1, 1]
          - report.faults | map(attribute='lost_writes') == [0, 0]
          # Its address went to another proxy.
          - report.faults[0].moves >= 1
      vars:
        report: "{{ lookup('ansible.builtin.file', (reports.files | sort(attribute='mtime') | last).path) | from_json }}"

- name: Look at what is left
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Verify the cluster, which is as it is described
      ansible.builtin.include_tasks: run_playbook.yml
      vars:
        playbook: verify.yml
        age: reconfigured
        expect:
          - output is not search('✗')
          - output is search('✓ Pods reach pods on other nodes')
          - output is search('✓ No admission webhook is down')
          - output is search('✓ Pods and Services have both IP families')
          - output is search('198.18.78.10 and fd00:198:18:78::10 are on')

    - name: Run site.yml, which finds nothing to do
      ansible.builtin.include_tasks: run_playbook.yml
      vars:
        playbook: site.yml
        age: reconfigured
        expect:
          - output is not search('changed=[1-9]')
          - output is search('changed=0')
