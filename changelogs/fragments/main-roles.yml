---
minor_changes:
  - >-
    The health reporter and the forwarder have roles of their own, ``health_reporter`` and ``port_forwarder``. The role ``haproxy`` passes its variables on
    to them, and the files on the hosts are the same.
  - calico role - ``calico_wait=false`` leaves out the wait, and ``calico_result.workloads`` lists what to wait for.
bugfixes:
  - The playbook ``snapshot`` warns if it cannot record its archive on a control plane.
