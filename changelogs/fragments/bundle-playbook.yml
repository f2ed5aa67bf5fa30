---
minor_changes:
  - The new playbook ``bundle`` fetches the programs, images, manifests and charts of an inventory for amd64 and arm64, without root, Docker or access to the
    hosts, and can push the images to a registry. See ``cluster_bundle_architectures``, ``cluster_bundle_images`` and ``cluster_bundle_mirrors``.
  - The lab's ``make_bundle.py`` downloads with that playbook, and needs ansible-core and skopeo instead of Docker.
