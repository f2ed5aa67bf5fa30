---
bugfixes:
  - drill - the outage of a Service is no longer prolonged by a late request that reuses the source port of an unanswered one.
