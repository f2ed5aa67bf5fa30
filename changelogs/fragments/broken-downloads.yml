---
bugfixes:
  - A download of a manifest, a repository's index or its key no longer ends in a Python traceback if the answer is cut off or damaged.
  - Your own line for the endpoint's name in ``/etc/hosts`` may have its IPv6 address in upper case also for ``change_endpoint`` and ``adopt``.
