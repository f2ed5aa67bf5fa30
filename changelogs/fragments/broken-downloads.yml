---
bugfixes:
  - A download of a manifest, a repository's index or its key no longer ends in a Python traceback if the answer is cut off or damaged.
  - A manifest's URL may have spaces and letters outside ASCII. A malformed URL of a manifest or a repository no longer ends in a traceback.
  - Your own line for the endpoint's name in ``/etc/hosts`` may have its IPv6 address in any spelling, also for ``change_endpoint`` and ``adopt``.
  - remove_node - a control plane that maps the endpoint's name to itself twice in ``/etc/hosts`` is no longer taken for the endpoint.
