---
minor_changes:
  - lab - ``make conformance`` runs Kubernetes' conformance suite on the demo's cluster, also without access to an image registry.
