---
# Traefik with the settings of docs/configuration/forwarded-ports.md, without its chart. harness/forwarded.py fills in the variables.
apiVersion: v1
kind: Namespace
metadata: {name: traefik}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: lab-traefik}
rules:
  - {apiGroups: [""], resources: [nodes, secrets, services], verbs: [get, list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
  - {apiGroups: [networking.k8s.io], resources: [ingressclasses, ingresses], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: lab-traefik}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: lab-traefik}
subjects: [{kind: ServiceAccount, name: default, namespace: traefik}]
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: traefik, namespace: traefik}
spec:
  selector: {matchLabels: {app: traefik}}
  template:
    metadata: {labels: {app: traefik}}
    spec:
      containers:
        - name: traefik
          image: $image
          imagePullPolicy: Never
          args:
            - --global.checkNewVersion=false
            - --global.sendAnonymousUsage=false
            - --providers.kubernetesIngress
            - --ping
            - --entryPoints.web.address=:8000
            - --entryPoints.web.proxyProtocol.trustedIPs=$proxies
            - --entryPoints.web.transport.lifeCycle.requestAcceptGraceTimeout=5s
            - --entryPoints.websecure.address=:8443
            - --entryPoints.websecure.http.tls
            - --entryPoints.websecure.proxyProtocol.trustedIPs=$proxies
            - --entryPoints.websecure.transport.lifeCycle.requestAcceptGraceTimeout=5s
          readinessProbe: {httpGet: {path: /ping, port: 8080}, initialDelaySeconds: 2, timeoutSeconds: 5}
---
apiVersion: v1
kind: Service
metadata: {name: traefik, namespace: traefik}
spec:
  type: NodePort
  externalTrafficPolicy: Local
  selector: {app: traefik}
  ports: [{name: web, port: 8000, nodePort: 30080}, {name: websecure, port: 8443, nodePort: 30443}]
---
apiVersion: v1
kind: Service
metadata: {name: ping, namespace: traefik, annotations: {traefik.ingress.kubernetes.io/service.nativelb: "true"}}
spec: {selector: {app: traefik}, internalTrafficPolicy: Local, ports: [{port: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: ping, namespace: traefik}
spec:
  rules:
    - host: localhost
      http: {paths: [{path: /ping, pathType: Exact, backend: {service: {name: ping, port: {number: 8080}}}}]}
