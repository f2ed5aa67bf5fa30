---
minor_changes:
  - The plan judges topology spread constraints. It lists the pods that they keep Pending, and refuses a run whose drain a budget would then stop.
  - upgrade - the budgets of KubeVirt, and of operators with a webhook for evictions such as Strimzi, no longer need ``upgrade_despite_budgets``.
  - bundle - a warning lists images that arguments, environment variables, ConfigMaps and custom resources name and the bundle lacks.
  - bundle - a login of ``docker login`` is used when a registry denies access or limits the rate. Each manifest is requested from Docker Hub only once.
  - The error for an image that ``cluster_image_repository`` lacks has advice, also for the path of CoreDNS behind a proxy.
bugfixes:
  - adopt, monitoring, drill and gates - connection variables may use ``inventory_dir``.
  - bundle - the first push to a Quay repository that does not exist yet is no longer refused.
  - site - the test of package repositories follows their redirects.
