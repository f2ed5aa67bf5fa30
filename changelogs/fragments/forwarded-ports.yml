---
minor_changes:
  - The new input ``cluster_forwarded_ports`` forwards TCP ports such as 80 and 443 from the virtual IP, or from ``cluster_forwarded_addresses``, to
    applications on the nodes. A second HAProxy process serves them, with limits of its own.
  - adopt - names the ports that your own HAProxy forwards besides the API's.
  - drill - measures forwarded ports in every fault (``drill_http_ports``, ``drill_tls_ports``).
bugfixes:
  - drill - a figure just above its limit is no longer rounded down to it in messages.
