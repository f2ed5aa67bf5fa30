---
bugfixes:
  - Forwarded ports - the health check in the manual's example is now an Ingress. If you copied the example, replace its ``ingressRoute`` with the new
    ``extraObjects``, or a rebooted worker can answer 404 for a second.
