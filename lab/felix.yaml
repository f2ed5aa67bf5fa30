---
# Settings of Calico for the lab's containers. In upstream's manifest, calico-node takes environment variables from this optional ConfigMap.
apiVersion: v1
kind: ConfigMap
metadata:
  name: kubernetes-services-endpoint
  namespace: kube-system
data:
  # Without these two, Felix uses eBPF even with its iptables data plane. The first exists only as a variable, in this spelling.
  FELIX_DebugSkipCTLBCleanup: "true"
  FELIX_XDPENABLED: "false"
  FELIX_USAGEREPORTINGENABLED: "false"
