---
# The controller manager and the scheduler serve their metrics only to clients with this permission.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ServiceAccount
    metadata:
      name: quorum-metrics
      namespace: kube-system
    automountServiceAccountToken: false
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: quorum:metrics
    rules:
      - nonResourceURLs: [/metrics]
        verbs: [get]
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata:
      name: quorum:metrics
    roleRef:
      apiGroup: rbac.authorization.k8s.io
      kind: ClusterRole
      name: quorum:metrics
    subjects:
      - kind: ServiceAccount
        name: quorum-metrics
        namespace: kube-system
  - apiVersion: v1
    kind: Secret
    type: kubernetes.io/service-account-token
    metadata:
      name: quorum-metrics
      namespace: kube-system
      annotations:
        kubernetes.io/service-account.name: quorum-metrics
