---
minor_changes:
  - bundle_files - the new option ``files[].shared`` marks files of which other programs install their own builds.
bugfixes:
  - With Calico and a bundle, ``site`` replaced the CNI plugins that Calico installs and restarted the kubelet, on every node where Calico's pod had started
    since the last run. Another build of a CNI plugin is now replaced only together with the Kubernetes programs.
  - remove_node, reset - unmount what is mounted in a directory before they remove it. With Calico, they failed at ``/run/calico/cgroup``.
