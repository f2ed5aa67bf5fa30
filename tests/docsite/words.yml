---
# What operators call things, for static/search.js. The search finds other endings of a word by itself.
# A query that has the key also finds the manual's word.
synonyms:
  master: control plane
  masters: control plane
  controlplane: control plane
  apiserver: API server
  minion: worker
  k8s: Kubernetes
  kube: Kubernetes
  floating: virtual
  vip: virtual IP
  docker: containerd
  cert: certificate
  certs: certificate
  tls: certificate
  ssl: certificate
  lb: load balancer
  loadbalancer: load balancer
  box: machine
  vm: machine
  vms: machine
  server: node
  servers: node
  ram: memory
  repo: repository
  config: settings
  configure: settings
  dead: lost
  died: lost
  crashed: lost
  broken: damaged
  corrupt: damaged
  corrupted: damaged
  shutdown: shut down
  rollback: roll back
  backup: archive
  password: login
  credentials: login
# The words that a page is about, besides those of its title.
keywords:
  install/demo: quick start quickstart trial laptop local sandbox playground evaluate test Docker tutorial
  install/requirements: >-
    prerequisites hardware sizing size big large minimum CPU cores memory disk supported operating system OS distribution Ubuntu Debian RHEL Rocky Alma CentOS
    versions firewall ports open swap cgroup kernel SELinux arm64 Python
  install/first-cluster: >-
    install create new first set setup deploy bootstrap getting started quickstart HA high availability bare metal premises hosts.ini Galaxy sudo
    example minimal sample inventory masters VIP
  install/endpoints: floating VIP HA high availability keepalived HAProxy kube-vip API address DNS name
  install/load-balancer: external existing own cloud F5 NLB ELB Azure GCP Hetzner OpenStack health check hairpin
  install/aws: Amazon EC2 VPC Terraform OpenTofu cloud
  install/cloud-machines: SSH jump host ProxyJump autoscaling
  install/offline: airgap airgapped air-gapped disconnected isolated no without internet access bundle download images packages
  install/production: go live ready readiness best practices recommendations
  operations/adopt: import take over takeover migrate manage running already built hand kubeadm Kubespray brownfield
  operations/apply: edit update modify reconfigure site dry run preview check diff plan idempotent
  operations/nodes: >-
    worker master control plane join scale grow shrink expand new more delete decommission retire swap rebuild reinstall dead lost failed hardware maintenance
    suspend resume cordon drain temporarily reset destroy uninstall tear teardown wipe
  operations/upgrade: update bump newer new version minor patch release rollback downgrade revert undo failed stuck trial
  operations/change-endpoint: move migrate switch new floating VIP address DNS name hostname single master convert HA highly available
  operations/playbooks: AWX Tower AAP CI pipeline JSON interrupted killed resume lock Lease verify list commands
  operations/reboot: restart rolling OS kernel security patch patching CVE apt dnf yum packages unattended kured
  operations/certificates: expired expiry expiration x509 renewal rotate valid year SAN kubelet
  operations/rotate-ca: root CA leaked stolen compromised revoke replace expired admin.conf service account key
  operations/kubeconfig: access kubectl colleague developer team teammate admin read-only RBAC permissions login grant revoke admin.conf
  operations/power-off: shutdown power off outage stop turn whole entire data center datacenter move cold boot
  operations/maintenance: zero downtime drain parallel batch waves faster report
  operations/applications: PodDisruptionBudget PDB drain stuck hangs blocked evict eviction pods single replica workloads downtime Kyverno Gatekeeper
  operations/gates: script custom before after each node pause wait schedule Ceph Rook Longhorn database
  operations/status: healthy overview state summary working OK cron
  operations/monitoring: metrics dashboard alerting Alertmanager scrape exporter observability
  operations/alerts: runbook firing alarm pager Prometheus
  operations/proxies: VIP VRRP failover move switch holder holds owner unreachable responding ping route split brain duplicate stats
  operations/drill: chaos simulate failure HA resilience verify exercise Sonobuoy e2e
  operations/emergencies: >-
    outage incident
    kubectl connection refused connect unreachable timeout hangs responding API server NotReady not ready CrashLoopBackOff unavailable unable DNS
  operations/repair: >-
    fix diagnose heal damaged crash kubelet start missing manifest Terminating stuck Multi-Attach disk full clock skew NTP IP changed renumber DNS resolve
  operations/etcd: quorum lost member leader unhealthy database space exceeded full NOSPACE quota size defrag compact etcdctl
  operations/troubleshooting: debug error fails failed problem logs collect diagnostics bundle bug report timeout join image pull ImagePullBackOff
  operations/backup: backup snapshot schedule automatic hourly retention S3 MinIO bucket NFS offsite remote copy save Velero
  operations/undelete: undelete accidentally mistake undo restore bring get back removed Deployment Secret ConfigMap PVC resource
  operations/restore: disaster recovery DR recover rebuild etcd snapshot all masters control planes lost gone controller laptop
  configuration/inventory: example sample hosts groups variables group_vars host_vars hosts.ini interface NIC China
  configuration/kubernetes: API server kubelet scheduler kube-proxy extra args arguments options feature gates maxPods max pods kubeadm settings patches change
  configuration/manual-changes: hand edit edited overwritten reverted undone keep
  configuration/containerd: registry mirror own pull images cache Hub rate limit Harbor Nexus Artifactory login insecure container runtime CRI GPU NVIDIA
  configuration/http-proxy: corporate company outbound behind HTTPS http_proxy https_proxy no_proxy Squid
  configuration/firewall: ports open allow block iptables nftables firewalld ufw rules
  configuration/pod-network: plugin networking overlay VXLAN BGP MTU CIDR subnet range NetworkPolicy eBPF choose
  configuration/ipv6: dualstack IPv4 families
  configuration/charts: addons install persistent volumes PV PVC StorageClass CSI Longhorn kubectl top metrics HPA
  configuration/forwarded-ports: publish outside external traffic website app service HTTP HTTPS 80 443 nginx Traefik MetalLB NodePort LoadBalancer
  configuration/cloud-controller: CCM provider ID vSphere OpenStack uninitialized
  configuration/node-loss: worker down dies lost pods reschedule move faster slow five minutes eviction timeout toleration graceful reserved
  configuration/external-etcd: dedicated separate own hosts unstacked topology
  configuration/security: harden secure SSO single sign-on login LDAP Active Directory Keycloak Dex Okta Entra authentication auditing compliance
  configuration/encryption: encrypt Secrets KMS Vault key rotate etcd
  configuration/own-ca: custom corporate company internal intermediate root CA PKI bring
  reference/inputs: all list variables options parameters settings defaults reference
  reference/playbook-variables: extra vars command line options
  reference/tested: support matrix supported compatibility
  reference/failover: how long fast seconds time outage downtime
  reference/performance: how long fast slow speed duration time takes benchmark scale
  reference/stored-files: paths directories location stored
  reference/cis-benchmark: kube-bench compliance
  reference/comparison: versus vs difference alternatives k3s RKE2 Talos
  design/architecture: overview internals concepts
  development/extending: contribute contributing
