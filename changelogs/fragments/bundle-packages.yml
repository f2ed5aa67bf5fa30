---
minor_changes:
  - A bundle can contain the distribution's packages with their dependencies (``cluster_bundle_systems``), so that hosts need no repository.
  - With ``cluster_firewall`` set to ``nftables``, a host that cannot get that package is named before any change.
