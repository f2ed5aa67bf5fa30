---
minor_changes:
  - >-
    manual - the pages are about half as long, and arranged around ``apply``, ``status``, ``undelete``, ``repair`` and ``restore``. Many were merged, so
    links to them may have to change. The runbook links of the alerts are the same.
  - manual - the search takes questions in plain words, and knows terms such as master, floating IP and Docker.
  - Messages advise ``apply`` in more places, and name ``retired-cas.crt`` if ``restore`` takes an archive from before a CA rotation for another cluster's.
