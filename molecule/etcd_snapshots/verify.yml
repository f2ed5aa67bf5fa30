---
- name: Verify the snapshots
  hosts: first:second
  gather_facts: false
  tasks:
    # As the timer does, on both at the same time; the third makes the first superfluous.
    - name: Take three
      ansible.builtin.command:
        argv: [systemctl, start, quorum-etcd-snapshots.service]
      changed_when: true
      loop: [1, 2, 3]
      loop_control:
        # Their names have seconds.
        pause: 1

    - name: Find them
      ansible.builtin.find:
        paths: /var/lib/quorum.kubeadm/snapshots
        patterns: timer-*.db
      register: snapshots

    - name: Read what Prometheus reads
      ansible.builtin.slurp:
        src: /var/lib/quorum.kubeadm/metrics/etcd_snapshots.prom
      register: metrics

    - name: Read the journal
      # No module reads it.
      ansible.builtin.command:
        argv: [journalctl, --unit=quorum-etcd-snapshots, --output=cat, --identifier=python3]
      changed_when: false
      register: journal

    - name: See what the host tells of them
      quorum.kubeadm.node_info:
      register: found

    - name: Check what is kept, who can read it, and what is said
      ansible.builtin.assert:
        that:
          - snapshots.files | length == 2
          - snapshots.files | map(attribute='mode') | unique == ['0600']
          - journal.stdout_lines | select('match', said) | length == 3
          - journal.stdout_lines | reject('match', said) | map('regex_search', 'proven') | list == ['proven']
          - found.node.snapshots.proofs.proven is defined
          - found.node.snapshots.scheduled and not found.node.snapshots.failed and found.node.snapshots.last is not none
      vars:
        said: "/var/lib/quorum.kubeadm/snapshots/timer-[0-9TZ]+.db: [0-9.]+ MiB in [0-9.]+ s$"

    - name: Check that they took turns
      ansible.builtin.assert:
        that: ends[0] <= ends[1] - took[1] or ends[1] <= ends[0] - took[0]
      vars:
        texts: "{{ groups['first'] + groups['second'] | map('extract', hostvars, ['metrics', 'content']) | map('b64decode') }}"
        ends: "{{ texts | map('regex_search', '(?m)(?<=timestamp_seconds )[0-9.]+$') | map('float') }}"
        took: "{{ texts | map('regex_search', '(?m)(?<=duration_seconds )[0-9.]+$') | map('float') }}"
      run_once: true

    - name: Take no more
      ansible.builtin.include_role:
        name: quorum.kubeadm.etcd_snapshots

    - name: Look for the timer
      quorum.kubeadm.node_info:
      register: found

    - name: Check that it is gone, and the snapshots are not
      ansible.builtin.assert:
        that: not found.node.snapshots.scheduled and found.node.snapshots.last is not none
