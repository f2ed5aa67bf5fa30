---
# Settings that only containers need. Do not copy them for real machines.
cluster_kernel_modules: []
cluster_swap: keep
cluster_cgroup_driver: cgroupfs
cluster_restrict_oom_score_adj: true
# The hard limit on open files is 1024 in these containers.
cluster_proxy_maxconn: 400
cluster_forwarded_max_connections: 400
cluster_ignore_preflight_errors: [SystemVerification, Swap, FileContent--proc-sys-net-bridge-bridge-nf-call-iptables]
cluster_kubelet_config:
  failCgroupV1: false
  failSwapOn: false
  localStorageCapacityIsolation: false
  resolvConf: /etc/resolv.pods.conf
  evictionHard: {imagefs.available: 0%, nodefs.available: 0%, nodefs.inodesFree: 0%, imagefs.inodesFree: 0%}
cluster_kube_proxy_config:
  conntrack: {maxPerCore: 0}
