---
major_changes:
  - >-
    haproxy - a health reporter on each control plane (C(quorum-api-health.service)) checks its API server and etcd member, and the proxies ask the reporter.
    With separate proxies or C(node_local), open 16445/tcp from the proxies to the control planes unless C(cluster_firewall) manages your firewalls; C(site)
    tests the port before it changes anything. Run C(site) without C(--limit) once.
minor_changes:
  - drill - the faults C(api_server_slow), C(api_servers_overloaded) and C(etcd_disk_slow), which run only if C(drill_faults) names them.
bugfixes:
  - >-
    haproxy - an API server that is only slow keeps its connections, and the virtual IP stays while all of them are slow. The connections of a server that
    hangs are closed within ten seconds instead of three.
