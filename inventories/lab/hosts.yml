---
# Six local containers with systemd and SSH, created by `make demo`.
control_planes:
  hosts:
    cp1: {ansible_host: 198.18.64.11}
    cp2: {ansible_host: 198.18.64.12}
    cp3: {ansible_host: 198.18.64.13}
workers:
  hosts:
    w1: {ansible_host: 198.18.64.21}
    w2: {ansible_host: 198.18.64.22}
    w3: {ansible_host: 198.18.64.23}
# HAProxy and keepalived run on the control planes.
proxies:
