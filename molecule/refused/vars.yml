---
# is:     what is wrong
# host:   the machine
# before: commands that make it so
# after:  commands that mend it, as the refusal says where it can
# words:  further words of the user's command
# said:   a line of the refusal
states:
  - is: a stranger has the virtual IP
    host: refused-stranger
    before: [ip address add 198.18.81.10/24 dev eth0]
    after: [ip address del 198.18.81.10/24 dev eth0]
    said: "cluster_endpoint_address: 198.18.81.10 is in use: a machine outside the inventory"
  - is: a host has the virtual IP for itself
    host: refused-cp1
    before: [ip address add 198.18.81.10/24 dev eth0]
    after: [ip address del 198.18.81.10/24 dev eth0]
    said: "cluster_endpoint_address: 198.18.81.10 is on an interface of refused-cp1 already, where no HAProxy runs; remove it there"
  - is: the gateway is to be the virtual IP
    host: refused-cp1
    words: [--extra-vars=cluster_endpoint_address=198.18.81.1]
    said: "cluster_endpoint_address: 198.18.81.1 is the gateway of refused-cp1 and refused-w1; write an unused address"
  - is: an earlier cluster has left Calico's tunnel
    host: refused-w1
    before:
      - ip link add vxlan.calico up type vxlan id 4096 dstport 4789 local 198.18.81.21
      - ip address add 10.244.7.0/32 dev vxlan.calico
    after: [ip link delete vxlan.calico]
    said: "refused-w1: has the interface vxlan.calico of an earlier pod network; run `ip link delete vxlan.calico` there, or reboot it"
  - is: an earlier cluster has left its bridges
    host: refused-w1
    before: [ip link add cni0 up type bridge, ip address add 10.42.0.1/24 dev cni0, ip link add cni1 type bridge]
    after: [ip link delete cni0, ip link delete cni1]
    said: "refused-w1: has the interface cni0 and cni1 of an earlier pod network; run `ip link delete cni0; ip link delete cni1` there, or reboot it"
  - is: another network's configuration comes first
    host: refused-w1
    before: [mkdir -p /etc/cni/net.d, touch /etc/cni/net.d/05-cilium.conflist]
    after: [rm -r /etc/cni]
    words: [--extra-vars=cluster_pod_network=calico]
    said: "refused-w1: /etc/cni/net.d has 05-cilium.conflist, which containerd would use instead of Calico's"
  - is: an earlier etcd has left its data
    host: refused-cp1
    before: [mkdir -p /var/lib/etcd/member]
    after: [rm -r /var/lib/etcd]
    said: "refused-cp1: /var/lib/etcd is not empty: it has member; if the data of that earlier etcd is not needed, run `rm -r /var/lib/etcd/*` there"
  - is: an earlier cluster has left a static pod
    host: refused-w1
    before: [mkdir -p /etc/kubernetes/manifests, touch /etc/kubernetes/manifests/etcd.yaml]
    after: [rm -r /etc/kubernetes]
    said: "refused-w1: has /etc/kubernetes/manifests/etcd.yaml of an earlier cluster; run `kubeadm reset` there"
  - is: /etc is read-only
    host: refused-w1
    before: [mount --bind /etc /etc, "mount -o remount,bind,ro /etc"]
    # Something has it open for a moment.
    after: [umount --lazy /etc]
    said: "refused-w1: /etc and /etc/hosts cannot be written; see `findmnt --target` and `lsattr -d` of it there"
  - is: /etc/hosts leads nowhere
    host: refused-w1
    before: [mv /etc/hosts /root/hosts, ln -s /run/no/hosts /etc/hosts]
    after: [mv /root/hosts /etc/hosts]
    said: "refused-w1: /etc/hosts is a link to /run/no/hosts, which is not there; make it a file there"
  - is: the disk is full
    host: refused-w1
    before: [mkdir -p /var/lib/containerd, "mount -t tmpfs -o size=100m tmpfs /var/lib/containerd"]
    after: [umount /var/lib/containerd]
    said: "refused-w1: /var/lib/containerd has 100 MB left; a node takes 300 MB; make room there"
  - is: a route leads into the pods' network
    host: refused-w1
    before: [ip route add 10.244.8.0/24 via 198.18.81.1]
    after: [ip route del 10.244.8.0/24]
    said: "cluster_pod_subnets: 10.244.0.0/16 contains 10.244.8.0/24, to which refused-w1 has a route by eth0; write a network that nothing else uses"
  - is: there is no default route
    host: refused-w1
    before: [ip route del default]
    after: [ip route add default via 198.18.81.1]
    said: "refused-w1: has no default route, and none to the Services' network 10.96.0.0/12; add a default route"
  - is: the endpoint has a machine's own name
    host: refused-cp1
    before: [cp /etc/hosts /root/hosts, "sed -i '1i 127.0.1.1 refused-cp1.example.org refused-cp1' /etc/hosts"]
    after: [mv /root/hosts /etc/hosts]
    words: [--extra-vars=cluster_endpoint_name=refused-cp1.example.org]
    said: "cluster_endpoint_name: refused-cp1.example.org is a host name of refused-cp1; write a name that no host has"
  - is: a file that the API server needs is nowhere
    host: refused-cp1
    words:
      - '--extra-vars={"cluster_kubeadm_config": {"apiServer": {"extraArgs": [{"name": "authentication-config", "value": "/etc/ssl/certs/id.yaml"}]}}}'
    said: "cluster_kubeadm_config: has authentication-config in apiServer.extraArgs, and there is no /etc/ssl/certs/id.yaml on refused-cp1; put it there"
