---
# Create the network and the nodes of a lab. The demo and every Molecule scenario come through here.
#   lab_network: {name, subnet, bridge}    the bridge's name begins with "qk", which the firewall below relies on
#   lab_nodes:   [{name, address, families}]    families: ipv4 (the default), dual or ipv6; the IPv6 address of 198.18.64.11 is fd00:198:18:64::11
#                A node with `saved` is created from that image, and is not started.

- name: Keep what a broken cluster sends to private addresses inside the lab
  # A lab without kube-proxy, or with a broken one, sends Service and pod addresses untranslated to its default route.
  ansible.builtin.iptables:
    chain: DOCKER-USER
    action: insert
    in_interface: qk+
    out_interface: "!qk+"
    # iptables makes a rule of each, in one call: every scenario comes through here.
    destination: 10.0.0.0/8,100.64.0.0/10,169.254.0.0/16,172.16.0.0/12,192.168.0.0/16,198.18.0.0/15,224.0.0.0/4
    jump: DROP
    comment: quorum-lab
    # For scenarios that begin at the same time: the older iptables gives up where another one, or Docker's, is at work.
    wait: "10"
  become: true

- name: Keep the controller from asking the outside for a lab that is not there
  ansible.builtin.iptables:
    chain: OUTPUT
    action: insert
    out_interface: "!qk+"
    destination: 198.18.0.0/15
    jump: REJECT
    comment: quorum-lab
    wait: "10"
  become: true

- name: Create the network
  community.docker.docker_network:
    name: "{{ lab_network.name }}"
    driver_options:
      com.docker.network.bridge.name: "{{ lab_network.bridge }}"
    ipam_config:
      - subnet: "{{ lab_network.subnet }}"
    labels:
      quorum.lab: "{{ lab_network.name }}"

# After the network, which keeps another scenario's end from restoring them.
- name: Save the host's kernel settings, and let every node watch files
  ansible.builtin.script: kernel_settings change
  register: lab_settings
  changed_when: lab_settings.stdout != ''
  become: true

- name: Add IPv6 to the network
  ansible.builtin.include_tasks: ipv6.yml
  when: lab_nodes | map(attribute='families', default='ipv4') | reject('eq', 'ipv4') | length > 0

- name: Find the CPU controller of cgroup v1
  ansible.builtin.find:
    paths: /sys/fs/cgroup/cpu
    patterns: [cpu.rt_runtime_us, cpu.shares]
  register: lab_cpu_controller

- name: Give the nodes the CPU time that machines would have
  when: lab_cpu_controller.matched > 0
  become: true
  block:
    - name: Create the control group of all nodes
      ansible.builtin.file:
        path: /sys/fs/cgroup/cpu/docker
        state: directory
        mode: "0755"

    - name: Set its limits
      # No module writes to a control group: copy would put a new file in the place of the old.
      ansible.builtin.command:
        argv: [tee, "/sys/fs/cgroup/cpu/docker/{{ item }}"]
        stdin: "{{ limits[item] }}"
      vars:
        limits:
          # lab/image/entrypoint takes each node's part of the real-time budget.
          cpu.rt_runtime_us: "900000"
          # Linux gives every session a weight of 1024, and each of Ansible's workers is a session. By default, all six nodes together would weigh as much.
          cpu.shares: "6144"
      loop: "{{ lab_cpu_controller.files | map(attribute='path') | map('basename') }}"
      changed_when: false

- name: Start the nodes
  community.docker.docker_container:
    name: "{{ item.name }}"
    hostname: "{{ item.hostname | default(item.name) }}"
    image: "{{ item.saved | default('quorum-lab-node:' ~ lookup('ansible.builtin.env', 'LAB_SUITE') | default('bookworm', true)) }}"
    state: "{{ 'present' if item.saved is defined else 'started' }}"
    pull: never
    # A killed `make test` leaves the demo paused.
    paused: false
    env:
      LAB_FAMILIES: "{{ item.families | default('ipv4') }}"
    command_handling: correct
    # All that --privileged gives, but for SYS_RESOURCE, which some hosts cannot give.
    capabilities: [all]
    cap_drop: [SYS_RESOURCE]
    security_opts: [seccomp=unconfined, apparmor=unconfined]
    device_cgroup_rules: ["a *:* rwm"]
    cgroupns_mode: private
    stop_signal: SIGRTMIN+3
    tmpfs: [/run, /tmp]
    # containerd's overlayfs cannot lie on the image's own overlay.
    volumes: [/var]
    networks:
      - name: "{{ lab_network.name }}"
        ipv4_address: "{{ item.address }}"
    networks_cli_compatible: true
    labels:
      quorum.lab: "{{ lab_network.name }}"
    comparisons: {"*": ignore}
  loop: "{{ lab_nodes }}"
  loop_control:
    label: "{{ item.name }}"

- name: Wait for the nodes to answer
  ansible.builtin.wait_for:
    host: "{{ (item.families | default('ipv4') == 'ipv4') | ternary(item.address, 'fd00:{}:{}:{}::{}'.format(*item.address.split('.'))) }}"
    port: 22
    search_regex: OpenSSH
    timeout: 60
    msg: "{{ item.name }} ({{ item.address }}) does not answer SSH within 60 s: look at `docker logs {{ item.name }}`."
  when: item.saved is undefined
  loop: "{{ lab_nodes }}"
  loop_control:
    label: "{{ item.name }}"
