---
minor_changes:
  - Every plan names copies among a member's static pod manifests, such as ``kube-scheduler.yaml.bak``. ``upgrade`` and ``reconfigure`` refuse a node whose
    kubelet runs a copy in place of kubeadm's file.
  - Inventory files that Ansible misreads because of a byte-order mark or UTF-16 are named. Manifests, kubeadm patches, ``.helmignore`` and age identities
    are read in these encodings, and the CA of a mirror, chart or bucket may have the mark.
bugfixes:
  - Flannel no longer takes the virtual IP as the tunnel address of a node with DHCP, and needs no IPv6 default route in a dual-stack cluster. The next
    ``site`` restarts its pods. If you set ``flannel.args``, add the flags in ``docs/configuration/pod-network.md``.
  - adopt - ``cluster_calico_image_registry`` was too short or missing. In an inventory that ``adopt`` has written, check that it has all of calico-node's image
    before ``/node:``.
  - If the repository of an unmaintained minor version has an expired key, the same key is taken from a later version's. An installed key is no longer replaced
    by a copy that expires sooner.
  - Archives can be uploaded to and restored from a bucket whose default encryption is KMS.
  - The login of a chart on Docker Hub is used.
  - The example of AWS's cloud controller manager has the instance tag, the tolerations and the image version that it needs.
  - The plan reports an unreachable host also under a strategy that replaces module execution, such as Mitogen.
  - terminal callback - a warning no longer repeats the name of its host.
