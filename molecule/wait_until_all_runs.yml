---
# A machine that comes back at once was never missed: its node is Ready all the time, while its pods start again.
# One that was missed turns Ready before they run.
- name: Wait until everything runs again
  quorum.kubeadm.wait_for_cluster:
    nodes: "{{ groups['control_planes'] + groups['workers'] }}"
    workloads:
      - {kind: Deployment, namespace: kube-system, name: coredns}
      - {kind: DaemonSet, namespace: kube-system, name: kube-proxy}
      - {kind: DaemonSet, namespace: kube-system, name: "{{ 'calico-node' if cluster_pod_network == 'calico' else 'podnet' }}"}
  run_once: true
