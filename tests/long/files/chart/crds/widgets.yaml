---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: widgets.lab.test
spec:
  group: lab.test
  scope: Namespaced
  names: {kind: Widget, plural: widgets, shortNames: [first]}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
