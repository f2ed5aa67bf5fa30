---
minor_changes:
  - reboot role - the new variable ``reboot_facts`` takes the result of ``node_info``, so that the role need not gather it again.
  - upgrade - with APT, ``cri-tools`` is downloaded before the first node is drained.
bugfixes:
  - kubernetes role - only a ``cri-tools`` that no repository has is tolerated, with a warning. Any other error of its installation was ignored too.
  - No manifest or package index is downloaded for a run that is refused already.
