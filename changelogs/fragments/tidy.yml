---
minor_changes:
  - reboot role - the new variable ``reboot_facts`` takes the result of ``node_info``, so that the role need not gather it again.
  - upgrade - with APT, ``cri-tools`` is downloaded before the first node is drained.
  - verify - warns if the package lists on a host have a newer HAProxy, keepalived or containerd, and says how to install it.
  - The refusal of a duration such as ``15m`` states the unit and the number to write. That of a list separated by spaces advises commas or a YAML list.
bugfixes:
  - A procedure that fails before it reaches a node that an earlier run left cordoned names that node, and says how to return it to service.
  - kubernetes role - only a ``cri-tools`` that no repository has is tolerated, with a warning. Any other error of its installation was ignored too.
  - No manifest or package index is downloaded for a run that is refused already.
