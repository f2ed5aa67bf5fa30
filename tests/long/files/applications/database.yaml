---
apiVersion: v1
kind: Namespace
metadata: {name: database}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: database}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
---
# Replication is asynchronous, as by default: only an orderly switchover keeps every committed row.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: postgres, namespace: database}
spec:
  instances: 3
  imageName: quorum.test/postgresql:MAJOR
  imagePullPolicy: Never
  storage: {storageClass: database, size: 1Gi}
  affinity: {podAntiAffinityType: required}
  probes:
    startup: {periodSeconds: 2}
  postgresql:
    pg_hba: [host app app all trust]
  managed:
    services:
      additional:
        - selectorType: rw
          serviceTemplate:
            metadata: {name: postgres-rw-outside}
            spec: {type: NodePort, ports: [{name: postgres, protocol: TCP, port: 5432, targetPort: 5432, nodePort: 30032}]}
