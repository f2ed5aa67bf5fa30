---
# What an operator types, and the pages that answer it. One of them must be among the first three results: see check_site.py.
certificate expired: [operations/certificates, operations/emergencies]
etcd no space: [operations/etcd]
add node: [operations/nodes]
restore backup: [operations/backup]
upgrade kubernetes: [operations/upgrade]
node not ready: [operations/emergencies]
shut down cluster: [operations/power-off]
kubeconfig for a user: [operations/kubeconfig]
which ports to open: [install/requirements, configuration/firewall]
air gapped install: [install/offline]
