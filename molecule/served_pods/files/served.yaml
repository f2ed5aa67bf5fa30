---
# Two pods behind a Service on a port of every node, one of which has to be there always: what an application that was made to be moved looks like.
# They serve on for some seconds after they were told to end, until every node's kube-proxy knows that they do.
apiVersion: v1
kind: Namespace
metadata:
  name: served-pods
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: served
  namespace: served-pods
spec:
  replicas: 2
  selector:
    matchLabels: {app: served}
  template:
    metadata:
      labels: {app: served}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 15
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: served}
      containers:
        - name: served
          image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
          imagePullPolicy: IfNotPresent
          args: [netexec, --http-port=8080, --udp-port=-1]
          ports:
            - containerPort: 8080
          # Not /healthz, which waits for the UDP server that is not asked for.
          readinessProbe:
            httpGet: {path: /hostname, port: 8080}
            periodSeconds: 1
            timeoutSeconds: 5
          lifecycle:
            preStop:
              sleep: {seconds: 8}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: served
  namespace: served-pods
spec:
  minAvailable: 1
  selector:
    matchLabels: {app: served}
---
apiVersion: v1
kind: Service
metadata:
  name: served
  namespace: served-pods
spec:
  type: NodePort
  selector: {app: served}
  ports:
    - port: 80
      targetPort: 8080
      nodePort: 30088
