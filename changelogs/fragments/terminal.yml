---
minor_changes:
  - terminal callback - a phase that neither changed anything nor failed prints no line.
  - site - the summary lists what the run has corrected, or in check mode would correct. The JSON result has it as ``corrections``.
bugfixes:
  - site, upgrade, restore - a refused input stops the plan before it downloads a manifest, the index of a repository or an archive.
  - terminal callback - a warning about the cluster, such as one about admission, no longer begins with the name of a control plane.
