---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: door}
spec:
  selector: {matchLabels: {app: door}}
  template:
    metadata: {labels: {app: door}}
    spec:
      tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
      containers:
        - name: door
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          imagePullPolicy: IfNotPresent
          args: [netexec, --http-port=8080]
          readinessProbe: {httpGet: {path: /, port: 8080}, periodSeconds: 2}
---
apiVersion: v1
kind: Service
metadata: {name: door}
spec: {type: LoadBalancer, clusterIP: 10.96.0.88, externalTrafficPolicy: Local, selector: {app: door}, ports: [{port: 80, targetPort: 8080, nodePort: 30088}]}
---
# Keeps its endpoints whatever happens, which the report has to notice.
apiVersion: v1
kind: Service
metadata: {name: stubborn}
spec: {publishNotReadyAddresses: true, selector: {app: door}, ports: [{port: 8080}]}
