---
apiVersion: v1
kind: PersistentVolume
metadata: {name: database-NODE}
spec:
  storageClassName: database
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /var/lib/database}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [NODE]}]
