# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The flags of the API server, the controller manager, the scheduler, the kubelet and etcd, to find slips.

They are what `--help` prints of Kubernetes 1.37.2, those that the sources of 1.35.4, 1.36.5 and 1.37.2 define besides, and etcd 3.7.0's (embed/config.go).
"""

from __future__ import annotations

# What only one of them takes, by the sources of 1.37.2.
OF_API_SERVER = (
    "admission-control admission-control-config-file advertise-address aggregator-reject-forwarding-redirect allow-privileged api-audiences apiserver-count "
    "audit-log-batch-buffer-size audit-log-batch-max-size audit-log-batch-max-wait audit-log-batch-throttle-burst audit-log-batch-throttle-enable "
    "audit-log-batch-throttle-qps audit-log-compress audit-log-format audit-log-maxage audit-log-maxbackup audit-log-maxsize audit-log-mode audit-log-path "
    "audit-log-truncate-enabled audit-log-truncate-max-batch-size audit-log-truncate-max-event-size audit-log-version audit-policy-file "
    "audit-webhook-batch-buffer-size audit-webhook-batch-initial-backoff audit-webhook-batch-max-size audit-webhook-batch-max-wait "
    "audit-webhook-batch-throttle-burst audit-webhook-batch-throttle-enable audit-webhook-batch-throttle-qps audit-webhook-config-file "
    "audit-webhook-initial-backoff audit-webhook-mode audit-webhook-truncate-enabled audit-webhook-truncate-max-batch-size "
    "audit-webhook-truncate-max-event-size audit-webhook-version authentication-config authentication-token-webhook-config-file "
    "authentication-token-webhook-version authorization-config authorization-policy-file authorization-webhook-config-file authorization-webhook-version "
    "coordinated-leadership-lease-duration coordinated-leadership-renew-deadline coordinated-leadership-retry-period cors-allowed-origins "
    "default-not-ready-toleration-seconds default-unreachable-toleration-seconds default-watch-cache-size delete-collection-workers disable-admission-plugins "
    "egress-selector-config-file emulation-forward-compatible enable-admission-plugins enable-aggregator-routing enable-bootstrap-token-auth "
    "enable-logs-handler encryption-provider-config encryption-provider-config-automatic-reload endpoint-reconciler-type etcd-cafile etcd-certfile "
    "etcd-compaction-interval etcd-count-metric-poll-period etcd-db-metric-poll-interval etcd-healthcheck-timeout etcd-keyfile etcd-prefix "
    "etcd-readycheck-timeout etcd-servers etcd-servers-overrides event-ttl external-hostname goaway-chance kubelet-certificate-authority "
    "kubelet-client-certificate kubelet-client-key kubelet-port kubelet-preferred-address-types kubelet-read-only-port kubelet-timeout "
    "kubernetes-service-node-port lease-reuse-duration-seconds livez-grace-period max-connection-bytes-per-sec max-mutating-requests-inflight "
    "max-requests-inflight min-request-timeout oidc-ca-file oidc-client-id oidc-groups-claim oidc-groups-prefix oidc-issuer-url oidc-required-claim "
    "oidc-signing-algs oidc-username-claim oidc-username-prefix peer-advertise-ip peer-advertise-port peer-ca-file proxy-client-cert-file "
    "proxy-client-key-file request-timeout runtime-config runtime-config-emulation-forward-compatible service-account-extend-token-expiration "
    "service-account-issuer service-account-jwks-uri service-account-key-file service-account-lookup service-account-max-token-expiration "
    "service-account-signing-endpoint service-account-signing-key-file service-node-port-range shutdown-delay-duration shutdown-send-retry-after "
    "shutdown-watch-termination-grace-period storage-backend storage-initialization-timeout storage-media-type strict-transport-security-directives "
    "token-auth-file watch-cache watch-cache-sizes"
).split()
OF_CONTROLLER_MANAGER = (
    "allocate-node-cidrs attach-detach-reconcile-sync-period cidr-allocator-type cluster-cidr cluster-name cluster-signing-cert-file cluster-signing-duration "
    "cluster-signing-key-file cluster-signing-kube-apiserver-client-cert-file cluster-signing-kube-apiserver-client-key-file "
    "cluster-signing-kubelet-client-cert-file cluster-signing-kubelet-client-key-file cluster-signing-kubelet-serving-cert-file "
    "cluster-signing-kubelet-serving-key-file cluster-signing-legacy-unknown-cert-file cluster-signing-legacy-unknown-key-file concurrent-cron-job-syncs "
    "concurrent-daemonset-syncs concurrent-deployment-syncs concurrent-device-taint-eviction-syncs concurrent-disruption-syncs concurrent-endpoint-syncs "
    "concurrent-ephemeralvolume-syncs concurrent-gc-syncs concurrent-horizontal-pod-autoscaler-syncs concurrent-job-syncs concurrent-namespace-syncs "
    "concurrent-node-lifecycle-syncs concurrent-node-status-updates concurrent-node-syncs concurrent-rc-syncs concurrent-replicaset-syncs "
    "concurrent-resource-quota-syncs concurrent-resourceclaim-syncs concurrent-service-endpoint-syncs concurrent-service-syncs "
    "concurrent-serviceaccount-token-syncs concurrent-statefulset-syncs concurrent-ttl-after-finished-syncs "
    "concurrent-validating-admission-policy-status-syncs configure-cloud-routes controllers disable-attach-detach-reconcile-sync "
    "disable-force-detach-on-timeout enable-dynamic-provisioning enable-hostpath-provisioner enable-leader-migration endpoint-updates-batch-period "
    "endpointslice-updates-batch-period flex-volume-plugin-dir horizontal-pod-autoscaler-cpu-initialization-period "
    "horizontal-pod-autoscaler-downscale-stabilization horizontal-pod-autoscaler-initial-readiness-delay horizontal-pod-autoscaler-sync-period "
    "horizontal-pod-autoscaler-tolerance large-cluster-size-threshold leader-migration-config legacy-service-account-token-clean-up-period "
    "max-endpoints-per-slice mirroring-concurrent-service-endpoint-syncs mirroring-endpointslice-updates-batch-period mirroring-max-endpoints-per-subset "
    "namespace-sync-period node-cidr-mask-size node-cidr-mask-size-ipv4 node-cidr-mask-size-ipv6 node-eviction-rate node-monitor-grace-period "
    "node-monitor-period node-startup-grace-period node-sync-period pv-recycler-increment-timeout-nfs pv-recycler-minimum-timeout-hostpath "
    "pv-recycler-minimum-timeout-nfs pv-recycler-pod-template-filepath-hostpath pv-recycler-pod-template-filepath-nfs pv-recycler-timeout-increment-hostpath "
    "pvclaimbinder-sync-period resource-quota-sync-period root-ca-file route-reconciliation-period secondary-node-eviction-rate "
    "service-account-private-key-file terminated-pod-gc-threshold unhealthy-zone-threshold use-service-account-credentials"
).split()
OF_KUBELET = (
    "address allowed-unsafe-sysctls authentication-token-webhook bootstrap-kubeconfig cgroup-driver cgroup-root cgroups-per-qos cluster-dns cluster-domain "
    "config-dir container-log-max-files container-log-max-size container-runtime-endpoint cpu-cfs-quota cpu-cfs-quota-period cpu-manager-policy "
    "cpu-manager-policy-options cpu-manager-reconcile-period enable-controller-attach-detach enable-debugging-handlers enable-server enforce-node-allocatable "
    "event-burst event-qps eviction-hard eviction-max-pod-grace-period eviction-minimum-reclaim eviction-pressure-transition-period eviction-soft "
    "eviction-soft-grace-period exit-on-lock-contention experimental-allocatable-ignore-eviction experimental-mounter-path fail-cgroupv1 fail-swap-on "
    "file-check-frequency hairpin-mode healthz-bind-address healthz-port hostname-override http-check-frequency image-credential-provider-bin-dir "
    "image-credential-provider-config image-gc-high-threshold image-gc-low-threshold image-service-endpoint kernel-memcg-notification kube-reserved "
    "kube-reserved-cgroup kubelet-cgroups local-storage-capacity-isolation lock-file make-iptables-util-chains manifest-url manifest-url-header max-open-files "
    "max-pods maximum-dead-containers maximum-dead-containers-per-container memory-manager-policy minimum-container-ttl-duration minimum-image-ttl-duration "
    "node-ip node-labels node-status-max-images node-status-update-frequency oom-score-adj pod-cidr pod-manifest-path pod-max-pids pods-per-core port "
    "protect-kernel-defaults provider-id qos-reserved read-only-port register-node register-with-taints registry-burst registry-qps reserved-cpus "
    "reserved-memory resolv-conf root-dir rotate-certificates rotate-server-certificates runonce runtime-cgroups runtime-request-timeout seccomp-default "
    "serialize-image-pulls streaming-connection-idle-timeout sync-frequency system-cgroups system-reserved system-reserved-cgroup topology-manager-policy "
    "topology-manager-policy-options topology-manager-scope volume-plugin-dir volume-stats-agg-period"
).split()
OF_ETCD = (
    "advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention auto-tls backend-batch-interval backend-batch-limit "
    "backend-bbolt-freelist-type bcrypt-cost bootstrap-defrag-threshold-megabytes cert-file cipher-suites client-cert-allowed-hostname client-cert-auth "
    "client-cert-file client-crl-file client-key-file compact-hash-check-time compaction-batch-limit compaction-sleep-interval config-file corrupt-check-time "
    "cors data-dir discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints discovery-fallback discovery-insecure-skip-tls-verify "
    "discovery-insecure-transport discovery-keepalive-time discovery-keepalive-timeout discovery-key discovery-password discovery-request-timeout "
    "discovery-srv discovery-srv-name discovery-token discovery-user distributed-tracing-address distributed-tracing-instance-id "
    "distributed-tracing-sampling-rate distributed-tracing-service-name downgrade-check-time election-timeout enable-distributed-tracing enable-grpc-gateway "
    "enable-log-rotation enable-pprof force-new-cluster grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval "
    "host-whitelist initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token initial-election-tick-advance key-file "
    "listen-client-http-urls listen-client-urls listen-metrics-urls listen-peer-urls log-format log-level log-outputs log-rotation-config-json "
    "max-concurrent-streams max-learners max-request-bytes max-snapshots max-txn-ops max-wals memory-mlock peer-auto-tls peer-cert-allowed-cn "
    "peer-cert-allowed-hostname peer-cert-file peer-client-cert-auth peer-client-cert-file peer-client-key-file peer-crl-file peer-key-file "
    "peer-skip-client-san-verification peer-trusted-ca-file pre-vote quota-backend-bytes raft-read-timeout raft-write-timeout self-signed-cert-validity "
    "snapshot-catchup-entries snapshot-count socket-reuse-address socket-reuse-port strict-reconfig-check tls-max-version trusted-ca-file unsafe-no-fsync "
    "v2-deprecation wal-dir warning-apply-duration warning-unary-request-duration watch-progress-notify-interval"
).split()
# What several take, and what is no longer there in the newest of these versions.
OF_SEVERAL = (
    "allow-metric-labels allow-metric-labels-manifest allow-untagged-cloud anonymous-auth authentication-kubeconfig authentication-skip-lookup "
    "authentication-token-webhook-cache-ttl authentication-tolerate-lookup-failure authorization-always-allow-paths authorization-kubeconfig "
    "authorization-mode authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl bind-address cert-dir client-ca-file "
    "cloud-config cloud-provider config contention-profiling controller-shutdown-timeout controller-start-interval debug-socket-path disable-http2-serving "
    "disabled-metrics emulated-version enable-garbage-collector enable-priority-and-fairness external-cloud-volume-plugin feature-gates housekeeping-interval "
    "http2-max-streams-per-connection kube-api-burst kube-api-content-type kube-api-qps kubeconfig leader-elect leader-elect-lease-duration "
    "leader-elect-renew-deadline leader-elect-resource-lock leader-elect-resource-name leader-elect-resource-namespace leader-elect-retry-period "
    "log-flush-frequency log-json-info-buffer-size log-json-split-stream log-text-info-buffer-size log-text-split-stream logging-format master metrics "
    "min-compatibility-version min-resync-period permit-address-sharing permit-port-sharing pod-max-in-unschedulable-pods-duration profiling "
    "requestheader-allowed-names requestheader-client-ca-file requestheader-extra-headers-prefix requestheader-group-headers requestheader-uid-headers "
    "requestheader-username-headers secure-port service-cluster-ip-range show-hidden-metrics-for-version tls-cert-file tls-cipher-suites "
    "tls-curve-preferences tls-min-version tls-private-key-file tls-sni-cert-key tracing-config-file vmodule webhook-bind-address webhook-cert-dir "
    "webhook-disable-http2-serving webhook-secure-port webhook-tls-cert-file webhook-tls-cipher-suites webhook-tls-curve-preferences webhook-tls-min-version "
    "webhook-tls-private-key-file webhook-tls-sni-cert-key write-config-to"
).split()
FLAGS = (*OF_API_SERVER, *OF_CONTROLLER_MANAGER, *OF_KUBELET, *OF_ETCD, *OF_SEVERAL)

# Those of them whose values are no texts, by the Go functions that define them.
SWITCHES = (
    "aggregator-reject-forwarding-redirect allocate-node-cidrs allow-privileged allow-untagged-cloud anonymous-auth audit-log-compress "
    "authentication-skip-lookup authentication-token-webhook authentication-tolerate-lookup-failure auto-tls cgroups-per-qos client-cert-auth "
    "configure-cloud-routes contention-profiling cpu-cfs-quota disable-attach-detach-reconcile-sync disable-force-detach-on-timeout disable-http2-serving "
    "emulation-forward-compatible enable-aggregator-routing enable-bootstrap-token-auth enable-controller-attach-detach enable-debugging-handlers "
    "enable-dynamic-provisioning enable-garbage-collector enable-hostpath-provisioner enable-leader-migration enable-logs-handler enable-pprof "
    "enable-priority-and-fairness enable-server encryption-provider-config-automatic-reload exit-on-lock-contention experimental-allocatable-ignore-eviction "
    "fail-cgroupv1 fail-swap-on force-new-cluster initial-election-tick-advance kernel-memcg-notification leader-elect local-storage-capacity-isolation "
    "log-json-split-stream log-text-split-stream make-iptables-util-chains peer-auto-tls peer-client-cert-auth permit-address-sharing permit-port-sharing "
    "pre-vote profiling protect-kernel-defaults register-node rotate-certificates rotate-server-certificates runonce "
    "runtime-config-emulation-forward-compatible seccomp-default serialize-image-pulls service-account-extend-token-expiration service-account-lookup "
    "shutdown-send-retry-after strict-reconfig-check unsafe-no-fsync use-service-account-credentials watch-cache webhook-disable-http2-serving"
).split()
NUMBERS = (
    "apiserver-count audit-log-maxage audit-log-maxbackup audit-log-maxsize concurrent-cron-job-syncs concurrent-daemonset-syncs concurrent-deployment-syncs "
    "concurrent-device-taint-eviction-syncs concurrent-disruption-syncs concurrent-endpoint-syncs concurrent-ephemeralvolume-syncs concurrent-gc-syncs "
    "concurrent-horizontal-pod-autoscaler-syncs concurrent-job-syncs concurrent-namespace-syncs concurrent-node-lifecycle-syncs "
    "concurrent-node-status-updates concurrent-node-syncs concurrent-replicaset-syncs concurrent-resource-quota-syncs concurrent-resourceclaim-syncs "
    "concurrent-service-endpoint-syncs concurrent-service-syncs concurrent-serviceaccount-token-syncs concurrent-statefulset-syncs "
    "concurrent-ttl-after-finished-syncs concurrent-validating-admission-policy-status-syncs container-log-max-files default-not-ready-toleration-seconds "
    "default-unreachable-toleration-seconds default-watch-cache-size delete-collection-workers event-burst event-qps eviction-max-pod-grace-period "
    "healthz-port heartbeat-interval http2-max-streams-per-connection image-gc-high-threshold image-gc-low-threshold kube-api-burst kubelet-port "
    "kubelet-read-only-port kubernetes-service-node-port large-cluster-size-threshold lease-reuse-duration-seconds max-concurrent-streams "
    "max-connection-bytes-per-sec max-endpoints-per-slice max-mutating-requests-inflight max-open-files max-pods max-request-bytes max-requests-inflight "
    "max-snapshots max-txn-ops max-wals maximum-dead-containers maximum-dead-containers-per-container min-request-timeout "
    "mirroring-concurrent-service-endpoint-syncs mirroring-max-endpoints-per-subset node-cidr-mask-size node-cidr-mask-size-ipv4 node-cidr-mask-size-ipv6 "
    "node-status-max-images oom-score-adj pod-max-pids pods-per-core port pv-recycler-increment-timeout-nfs pv-recycler-minimum-timeout-hostpath "
    "pv-recycler-minimum-timeout-nfs pv-recycler-timeout-increment-hostpath quota-backend-bytes read-only-port registry-burst registry-qps secure-port "
    "snapshot-catchup-entries snapshot-count terminated-pod-gc-threshold webhook-secure-port"
).split()
DURATIONS = (
    "attach-detach-reconcile-sync-period audit-webhook-batch-initial-backoff audit-webhook-initial-backoff authentication-token-webhook-cache-ttl "
    "authorization-webhook-cache-authorized-ttl authorization-webhook-cache-unauthorized-ttl backend-batch-interval cluster-signing-duration "
    "controller-shutdown-timeout controller-start-interval coordinated-leadership-lease-duration coordinated-leadership-renew-deadline "
    "coordinated-leadership-retry-period cpu-cfs-quota-period cpu-manager-reconcile-period endpoint-updates-batch-period endpointslice-updates-batch-period "
    "etcd-compaction-interval etcd-count-metric-poll-period etcd-db-metric-poll-interval etcd-healthcheck-timeout etcd-readycheck-timeout event-ttl "
    "eviction-pressure-transition-period file-check-frequency grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout "
    "horizontal-pod-autoscaler-cpu-initialization-period horizontal-pod-autoscaler-downscale-stabilization horizontal-pod-autoscaler-initial-readiness-delay "
    "horizontal-pod-autoscaler-sync-period http-check-frequency kubelet-timeout leader-elect-lease-duration leader-elect-renew-deadline "
    "leader-elect-retry-period legacy-service-account-token-clean-up-period livez-grace-period min-resync-period minimum-container-ttl-duration "
    "minimum-image-ttl-duration mirroring-endpointslice-updates-batch-period namespace-sync-period node-monitor-grace-period node-monitor-period "
    "node-startup-grace-period node-status-update-frequency node-sync-period pod-max-in-unschedulable-pods-duration pvclaimbinder-sync-period request-timeout "
    "resource-quota-sync-period route-reconciliation-period runtime-request-timeout service-account-max-token-expiration shutdown-delay-duration "
    "shutdown-watch-termination-grace-period storage-initialization-timeout streaming-connection-idle-timeout sync-frequency volume-stats-agg-period "
    "warning-apply-duration warning-unary-request-duration watch-progress-notify-interval"
).split()
# AllOrderedPlugins in pkg/kubeapiserver/options/plugins.go.
ADMISSION_PLUGINS = (
    "AlwaysAdmit AlwaysDeny AlwaysPullImages CertificateApproval CertificateSigning CertificateSubjectRestriction ClusterTrustBundleAttest "
    "DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds DenyServiceExternalIPs EventRateLimit ExtendedResourceToleration ImagePolicyWebhook "
    "LimitPodHardAntiAffinityTopology LimitRanger MutatingAdmissionPolicy MutatingAdmissionWebhook NamespaceAutoProvision NamespaceExists NamespaceLifecycle "
    "NodeDeclaredFeatureValidator NodeRestriction OwnerReferencesPermissionEnforcement PersistentVolumeClaimResize PodGroupProtection PodNodeSelector "
    "PodResizeValidator PodSecurity PodTolerationRestriction PodTopologyLabels Priority ResourceQuota RuntimeClass ServiceAccount "
    "StorageObjectInUseProtection TaintNodesByCondition ValidatingAdmissionPolicy ValidatingAdmissionWebhook"
).split()
# CipherSuites and InsecureCipherSuites of Go's crypto/tls, and the older names that k8s.io/component-base takes (cli/flag/ciphersuites_flag.go).
CIPHER_SUITES = (
    "TLS_AES_128_GCM_SHA256 TLS_AES_256_GCM_SHA384 TLS_CHACHA20_POLY1305_SHA256 TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256 "
    "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256 TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384 "
    "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305 TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256 TLS_ECDHE_ECDSA_WITH_RC4_128_SHA "
    "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256 TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 "
    "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384 TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305 "
    "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256 TLS_ECDHE_RSA_WITH_RC4_128_SHA TLS_RSA_WITH_3DES_EDE_CBC_SHA TLS_RSA_WITH_AES_128_CBC_SHA "
    "TLS_RSA_WITH_AES_128_CBC_SHA256 TLS_RSA_WITH_AES_128_GCM_SHA256 TLS_RSA_WITH_AES_256_CBC_SHA TLS_RSA_WITH_AES_256_GCM_SHA384 TLS_RSA_WITH_RC4_128_SHA"
).split()
