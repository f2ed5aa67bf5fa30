---
minor_changes:
  - >-
    The report of a rolling procedure tells a slow cluster from a failing endpoint. Its clients also send control requests directly to the API servers, and
    a request that was only late while those were slow too is shown apart, and no longer counted in ``lost`` and ``lost_twice``.
  - The report also counts failed writes and connections that were still open when their API server began to stop, and names the failed checks of ``/readyz``.
bugfixes:
  - The clients of procedures and of the drill could not start, or did not check for lost writes, if the cluster needed more than two seconds for a request.
  - One late answer of etcd no longer fails the move of its leadership, or makes a plan or ``verify`` call a member unhealthy.
  - "``verify`` warns, and no longer fails, if HAProxy passes an API server over only because its health checks are late."
