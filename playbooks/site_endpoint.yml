---
# A building block of site.yml and restore.yml, to be imported and not run by itself.
# Sets up the address at which clients reach the API servers. cluster_endpoint_type chooses a file in tasks/endpoint/:
#
#   vip.yml             roles haproxy and keepalived on the group proxies, or on control_planes without it; the endpoint's name resolves to the VIP
#   load_balancer.yml   neither role; the name resolves to the load balancer on workers, and to the host itself on control planes
#   node_local.yml      role haproxy on every node; the name resolves to the node itself
#   external.yml        neither role; the name is left to DNS
#   none.yml            no endpoint; clients use the only control plane
#
# These files share tasks/endpoint/proxies.yml, which runs the role haproxy, and name.yml, which writes /etc/hosts with the role endpoint.
# For HAProxy's health checks, proxies.yml first creates the cluster CA (a part of kubeadm_init) and runs the role health_reporter on each control plane.
# vip.yml also runs the role port_forwarder, for cluster_forwarded_ports.
# A load balancer is not set up here: site_prepare.yml has tested it. It may ask the same health reporters.
- name: Set up the control plane endpoint
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._hosts_in_scope('endpoint') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Set up the endpoint
      ansible.builtin.include_tasks: tasks/endpoint/{{ plan.inputs.endpoint_type }}.yml

# Above all for a restore, which would stop the other control planes although the primary has not read the snapshot.
- name: Check that every host is prepared
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  tasks:
    - name: Check that no host has failed
      ansible.builtin.import_tasks: tasks/nodes/none_failed.yml
