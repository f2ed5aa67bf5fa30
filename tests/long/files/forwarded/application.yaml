---
# Serves the files of its container to the Traefik on its own node, so that a download depends on one worker only.
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: files, namespace: served-pods}
spec:
  selector: {matchLabels: {app: files}}
  template:
    metadata: {labels: {app: files}}
    spec:
      automountServiceAccountToken: false
      containers: [{name: files, image: $agnhost, imagePullPolicy: Never, args: [test-webserver]}]
---
apiVersion: v1
kind: Service
metadata: {name: files, namespace: served-pods, annotations: {traefik.ingress.kubernetes.io/service.nativelb: "true"}}
spec: {internalTrafficPolicy: Local, selector: {app: files}, ports: [{port: 80}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: served, namespace: served-pods}
spec:
  rules:
    - http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: served, port: {number: 80}}}}
          - {path: /etc/hostname, pathType: Exact, backend: {service: {name: files, port: {number: 80}}}}
          - {path: /agnhost, pathType: Exact, backend: {service: {name: files, port: {number: 80}}}}
