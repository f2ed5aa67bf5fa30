---
minor_changes:
  - bundles - one bundle can hold several versions and architectures. Charts of repositories and manifests of URLs come from it, and what it lacks is named
    before any change. Bundles of earlier releases work as before.
bugfixes:
  - bundles - images are pinned, so that the kubelet's garbage collection does not delete what cannot be pulled again. On an existing cluster, the next
    ``site`` pins them without a restart. ``upgrade`` unpins those that are superseded.
  - bundles - a host is refused before any change if the bundle's programs are for another architecture.
