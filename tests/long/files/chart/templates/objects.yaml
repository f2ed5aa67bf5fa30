---
apiVersion: v1
kind: Secret
metadata:
  name: "{{ .Release.Name }}"
data:
  # Another one whenever the chart is rendered.
  tls.key: '{{ (genCA "sample" 1).Key | b64enc }}'
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "{{ .Release.Name }}"
data:
  greeting: "{{ .Values.greeting }}"
  database: "user:{{ .Values.login }}@db"
