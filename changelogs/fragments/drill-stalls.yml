---
minor_changes:
  - >-
    drill - if the virtual IP moves during a fault that must not move it, the report says whether the active router was paused, or its keepalived waited
    for a processor or was blocked, and quotes its log. The fault still fails.
