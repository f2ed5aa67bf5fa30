---
# Replace these machines with yours, preferably in a copy of this directory. The host names become the names of the nodes.
control_planes:
  hosts:
    cp1: {ansible_host: 192.0.2.11}
    cp2: {ansible_host: 192.0.2.12}
    cp3: {ansible_host: 192.0.2.13}
workers:
  hosts:
    w1: {ansible_host: 192.0.2.21}
    w2: {ansible_host: 192.0.2.22}
    w3: {ansible_host: 192.0.2.23}
# Empty: HAProxy and keepalived run on the control planes. Otherwise they run on these hosts, which are nodes only if they are also listed above.
proxies:
  hosts:
    # lb1: {ansible_host: 192.0.2.31}
    # lb2: {ansible_host: 192.0.2.32}
