---
minor_changes:
  - >-
    kubernetes - installs ``crictl``, which error messages and the manual name, from the package ``cri-tools`` or from the bundle. New bundles contain it;
    bundles without it keep working.
  - bundle_files - ``files[].optional`` skips a file that the bundle lacks.
bugfixes:
  - containerd, node_reset - an ``/etc/crictl.yaml`` that the collection did not write is neither replaced nor removed.
