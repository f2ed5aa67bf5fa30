---
release_summary: Fixes for clusters with Calico.
