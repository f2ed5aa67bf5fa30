---
bugfixes:
  - With ansible-core 2.22, the report and the result file showed ``$REDACTED$`` instead of each URL of ``cluster_measure_urls`` that has no login or query.
