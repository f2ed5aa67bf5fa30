---
security_fixes:
  - >-
    The login in a URL is no longer in refusals, download errors, the plan, ``--diff``, the hosts' journals, or files of APT and DNF that everybody can read.
    The next ``site`` moves it out of those files. Change a password that an earlier release has had in a URL, because old journals and logs still have it.
  - >-
    ``bundle`` gave a login of ``cluster_registry_mirrors`` to other paths of the same host, and sent it over ``http://``. A download's login now also
    stays on its server after a redirect to another port or to plain HTTP.
  - The manual's example names version 0.0.12 of AWS's cloud controller chart. The role of 0.0.10 may create a token for any service account.
breaking_changes:
  - >-
    ``bundle`` uses the login and the client certificate of an endpoint in ``cluster_registry_mirrors`` only for that endpoint's path, and over HTTP only if
    the endpoint has ``http://``. If a mirror or ``bundle_push`` has relied on the login of another path, write the login into the mirror's URL, add an
    endpoint for the path, or run ``skopeo login``.
  - >-
    A URL whose login has ``/``, ``?``, ``#`` or ``@`` without percent-encoding is refused. So is one with a port or a login and, in its path, an ``@`` before
    something that looks like a host name. Write that ``@`` as ``%40``.
bugfixes:
  - >-
    On Debian 13, renewing Kubernetes' key made APT refuse the repository of a minor version that upstream no longer signs. The key file now keeps the
    earlier copies behind the extended one. Where ``apt-get update`` already reports "No binding signature", the next ``upgrade`` repairs the file; or append
    the repository's own ``Release.key`` to ``/etc/apt/keyrings/kubernetes.asc``.
  - >-
    ``bundle`` no longer deletes what another inventory with the same ``cluster_bundle_path`` needs, and refuses to replace it. Each directory records its
    inventories in ``inventories.json``, from their first run with this release on.
  - A login in ``cluster_helm_url`` now works on the control planes.
  - With the distribution's ``docker.io`` and containerd 1.7, the advice of each refusal led to the other one. Each way that is advised is now complete.
