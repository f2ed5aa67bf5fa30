---
bugfixes:
  - drill - the outage of a Service or of the API, as a pod sees it, is no longer prolonged by a late request that reuses the source port of an unanswered one.
