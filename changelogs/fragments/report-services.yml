---
minor_changes:
  - The report of a rolling procedure, and its JSON, name each Service that was without a ready endpoint, when and for how long. The row of such a visit begins
    with ``!``. While they run, the measuring clients have a ClusterRole to list and watch EndpointSlices.
  - Rolling procedures measure the URLs in ``cluster_measure_urls`` as they do the API.
