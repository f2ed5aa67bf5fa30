---
minor_changes:
  - Every playbook is faster, because modules start sooner on hosts.
  - restore - machines that match the inventory are no longer prepared again, and the first join no longer waits up to a minute for the restored control plane.
  - site and restore - a control plane joins sooner, because its kubelet is restarted once its API server is ready.
  - reconfigure, upgrade and the other rolling procedures - a visit leaves out the tasks that have nothing to do on the node.
  - upgrade - a quarter of the workers at a time get the new kubeadm and images, and a quarter of the DNS pods are replaced at a time.
  - upgrade and rollback - the virtual IP stays where it is, because each move could cost a request in flight.
  - verify - the other checks run while the namespace of the pod test is deleted.
  - pod_probe - the options ``wait`` and ``terminating`` let a playbook do other work while the namespace is deleted.
