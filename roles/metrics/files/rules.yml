---
# Alert rules of quorum.kubeadm. docs/operations/alerts.md says what to do about each. Only `critical` is meant to page.
groups:
  - name: quorum.kubeadm
    interval: 10s
    rules:
      - record: cluster_member:quorum_etcd_member_healthy:max
        expr: max by (cluster, member) (quorum_etcd_member_healthy)

      # How many more of each can fail before the API is down; negative when it is.
      - record: cluster:quorum_tolerated_failures
        labels: {component: etcd}
        expr: |
          sum by (cluster) (cluster_member:quorum_etcd_member_healthy:max)
            - floor(count by (cluster) (cluster_member:quorum_etcd_member_healthy:max) / 2) - 1
          or 0 * count by (cluster) (up{job="quorum", role="control-plane"}) - 1
      - record: cluster:quorum_tolerated_failures
        labels: {component: API servers}
        expr: (sum by (cluster) (quorum_api_server_ready) or 0 * count by (cluster) (up{job="quorum", role="control-plane"})) - 1
      # Those that can hold the virtual IP.
      - record: cluster:quorum_tolerated_failures
        labels: {component: proxies}
        expr: |
          (
            sum by (cluster) (quorum_proxy_up{daemon="keepalived"} * ignoring (daemon) quorum_proxy_up{daemon="haproxy"})
            or 0 * count by (cluster) (up{job="quorum", role="proxy"})
          ) - 1
      - record: cluster:quorum_tolerated_failures
        labels: {component: proxy backends}
        expr: min by (cluster) (sum by (cluster, instance) (quorum_proxy_server_up)) - 1
      # These two exist only during an outage.
      - record: cluster:quorum_tolerated_failures
        labels: {component: endpoint}
        expr: (max by (cluster) (quorum_endpoint_up) == 0) - 1
      - record: cluster:quorum_tolerated_failures
        labels: {component: etcd alarm}
        expr: 0 - (max by (cluster) (quorum_etcd_alarm) == 1)

      # If the endpoint answers, a host that cannot be scraped may have it.
      - alert: QuorumVirtualIPMissing
        expr: |
          sum by (cluster, address) (quorum_vip_held) == 0
          unless on (cluster) (quorum_endpoint_up == 1 and on (cluster) up{job="quorum", role=~"control-plane|proxy"} == 0)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No host has the virtual IP.
          description: No proxy of the cluster {{ $labels.cluster }} has the virtual IP {{ $labels.address }}.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumvirtualipmissing

      - alert: QuorumVirtualIPDuplicated
        expr: sum by (cluster, address) (quorum_vip_held) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Several hosts have the virtual IP.
          description: The virtual IP {{ $labels.address }} is on {{ $value }} hosts, which do not receive each other's VRRP advertisements.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumvirtualipduplicated

      - alert: QuorumEndpointDown
        expr: |
          max by (cluster) (quorum_endpoint_up) == 0
          and on (cluster) quorum_api_server_ready == 1
          unless on (cluster) sum by (cluster) (quorum_vip_held) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The endpoint does not answer, although an API server is ready.
          description: No control plane of the cluster {{ $labels.cluster }} reaches an API server through the endpoint.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumendpointdown

      - alert: QuorumHostDown
        expr: up{job="quorum", role!="worker"} == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: A control plane, etcd host or proxy cannot be scraped.
          description: The host {{ $labels.node }} or its metrics exporter is down.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumhostdown

      - alert: QuorumProxyDown
        expr: quorum_proxy_up == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: HAProxy or keepalived is down.
          description: On {{ $labels.node }}, {{ $labels.daemon }} is stopped or does not answer.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumproxydown

      - alert: QuorumProxyBackendDown
        expr: count by (cluster, server) (quorum_proxy_server_up == 0)
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: Proxies have fewer API servers than the cluster.
          description: The API server on {{ $labels.server }} is not used by {{ $value }} of the proxies.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumproxybackenddown

      - alert: QuorumForwardedPortDown
        expr: quorum_forwarded_servers_up == 0 and on (cluster, instance) quorum_vip_held == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: A forwarded port has no healthy node on the proxy with the virtual IP.
          description: On {{ $labels.node }}, the forwarder is down or no node passes the check of port {{ $labels.port }}.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumforwardedportdown

      - alert: QuorumForwardedPortDown
        expr: quorum_forwarded_servers_up == 0 unless on (cluster, instance) quorum_vip_held == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: A forwarded port has no healthy node on a standby proxy.
          description: On {{ $labels.node }}, the forwarder is down or no node passes the check of port {{ $labels.port }}.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumforwardedportdown

      - alert: QuorumAPIServerNotReady
        expr: quorum_api_server_ready == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: An API server is not ready.
          description: The API server on {{ $labels.node }} fails its readiness check.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumapiservernotready

      - alert: QuorumAPIDown
        expr: cluster:quorum_tolerated_failures{component="API servers"} < 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No API server is ready.
          description: No control plane of the cluster {{ $labels.cluster }} reports a ready API server.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumapidown

      - alert: QuorumEtcdNoLeader
        expr: max by (cluster) (quorum_etcd_has_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: etcd has no leader.
          description: The cluster {{ $labels.cluster }} accepts no writes, because etcd has no leader.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumetcdnoleader

      - alert: QuorumEtcdMemberDown
        expr: cluster_member:quorum_etcd_member_healthy:max == 0 and on (cluster) quorum_etcd_has_leader == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: An etcd member is down.
          description: The etcd member {{ $labels.member }} does not answer, or is cut off from the leader.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumetcdmemberdown

      # A procedure stops one member at a time on purpose, and fails if it finds another one down.
      - alert: QuorumEtcdQuorumAtRisk
        expr: |
          cluster:quorum_tolerated_failures{component="etcd"} == 0
          and on (cluster) cluster_member:quorum_etcd_member_healthy:max == 0
          unless on (cluster) (time() - quorum_procedure_last_step_timestamp_seconds < 3600 and quorum_procedure_failed == 0)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: etcd is one failure away from losing its quorum.
          description: If the cluster {{ $labels.cluster }} loses another etcd member, it accepts no writes.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumetcdquorumatrisk

      - alert: QuorumEtcdSlowDisk
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*etcd.*"}[2m])) > 0.1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: An etcd member's disk is slow.
          description: On {{ $labels.instance }}, one in a hundred writes to etcd's log takes {{ $value | humanizeDuration }} or longer.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumetcdslowdisk

      - alert: QuorumEtcdNearQuota
        expr: etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*"} / etcd_server_quota_backend_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: etcd's database is near its quota.
          description: The database on {{ $labels.instance }} has {{ $value | humanizePercentage }} of the size at which etcd refuses writes.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumetcdnearquota

      - alert: QuorumEtcdNearQuota
        expr: etcd_mvcc_db_total_size_in_bytes{job=~".*etcd.*"} / etcd_server_quota_backend_bytes > 0.95
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: etcd's database is near its quota.
          description: The database on {{ $labels.instance }} has {{ $value | humanizePercentage }} of the size at which etcd refuses writes.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumetcdnearquota

      - alert: QuorumEtcdAlarm
        expr: max by (cluster, alarm) (quorum_etcd_alarm) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: etcd has raised an alarm.
          description: The cluster {{ $labels.cluster }} accepts no writes, because etcd has raised {{ $labels.alarm }}.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumetcdalarm

      # As in `verify`: a certificate with a short life is due only in the last part of it.
      - alert: QuorumCertificateExpiring
        expr: |
          quorum_certificate_not_after_timestamp_seconds - time()
            < clamp_max((quorum_certificate_not_after_timestamp_seconds - quorum_certificate_not_before_timestamp_seconds) / 12, 30 * 86400)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A certificate expires soon.
          description: The certificate {{ $labels.certificate }} on {{ $labels.node }} expires in {{ $value | humanizeDuration }}.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumcertificateexpiring

      - alert: QuorumCertificateExpiring
        expr: |
          quorum_certificate_not_after_timestamp_seconds - time()
            < clamp_max((quorum_certificate_not_after_timestamp_seconds - quorum_certificate_not_before_timestamp_seconds) / 50, 7 * 86400)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A certificate expires soon.
          description: The certificate {{ $labels.certificate }} on {{ $labels.node }} expires in {{ $value | humanizeDuration }}.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumcertificateexpiring

      - alert: QuorumRenewalFailed
        expr: quorum_renewal_failed == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Certificates are not being renewed.
          description: The renewal timer on {{ $labels.node }} does not run, or its last attempt failed.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumrenewalfailed

      - alert: QuorumSnapshotFailed
        expr: quorum_snapshot_failed == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: A scheduled snapshot, its proof or its upload has failed.
          description: The last {{ $labels.kind }} snapshot has failed on {{ $labels.node }}.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumsnapshotfailed

      - alert: QuorumSnapshotTooOld
        expr: time() - max by (cluster, kind) (quorum_snapshot_due_timestamp_seconds) > 3600
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: The newest snapshot is older than the schedule allows.
          description: The next {{ $labels.kind }} snapshot of the cluster {{ $labels.cluster }} was due {{ $value | humanizeDuration }} ago.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumsnapshottooold

      - alert: QuorumProcedureFailed
        expr: max by (cluster, procedure) (quorum_procedure_failed == 1 or time() - quorum_procedure_last_step_timestamp_seconds >= 3600)
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: A procedure has failed or was interrupted.
          description: The procedure {{ $labels.procedure }} has not finished, and may have left a node out of service.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorumprocedurefailed

      - alert: QuorumMetricsMissing
        expr: quorum_collector_success == 0 or up{job="quorum", role="worker"} == 0 or absent(up{job="quorum"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Metrics that other alerts depend on are missing.
          description: Metrics are missing for {{ or $labels.node "all hosts" }}{{ with $labels.collector }} (collector {{ . }}){{ end }}.
          runbook_url: https://github.com/quorum/kubeadm/blob/main/docs/operations/alerts.md#quorummetricsmissing
