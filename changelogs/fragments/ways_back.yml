---
minor_changes:
  - A control plane that has joined gets ``cluster_files`` by ``reconfigure``, which has a way back. ``site`` lists them.
  - kubeadm_upload - a kube-proxy that does not run with new settings gets the old ones back, before a further node is touched.
  - kubeadm_images - pulls the images of etcd and CoreDNS that ``cluster_configuration`` names.
security_fixes:
  - kubelet_certificates - a worker got a certificate for a name of the API server if it asked for it in capitals or by a wildcard.
bugfixes:
  - A reconfiguration that failed could put back the files that a killed one had kept before an upgrade.
  - A reconfiguration refuses a tag of etcd that cannot run with the cluster's data.
  - An upgrade over several minors names at its beginning the APIs in use that its last version does not have.
  - reboot - a machine was rebooted while it installed updates, if the connection broke.
  - A restore with ``--limit`` could leave the old cluster running beside the new one.
  - A restore overwrote the files of control planes before it kept what they had.
  - drill - a request in flight when a fault was mended made all the time since the fault count as an outage.
  - >-
    A restore from the archive of another cluster advised only to reset the workers. It now says first to name the right snapshot.
  - >-
    Behind a load balancer, procedures counted requests as lost that reached an API server which had announced its shutdown and still served.
