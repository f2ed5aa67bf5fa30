---
argument_specs:
  main:
    short_description: Report the health of a control plane to load balancers
    version_added: 0.25.0
    description:
      - Runs C(quorum-api-health.service), which checks the API server and the etcd member of its host and serves the result over plain HTTP.
    author: Quorum contributors
    options:
      health_reporter_address:
        description: The address at which the reporter listens, and at which it checks the API server.
        type: str
        required: true
      health_reporter_ca_certificate:
        description: The cluster's CA certificate, PEM. An API server whose certificate it has not signed is reported as down.
        type: str
        required: true
      health_reporter_port:
        description: The port at which the reporter listens.
        type: int
        default: 16445
      health_reporter_api_port:
        description: The port of the API server.
        type: int
        default: 6443
      health_reporter_check_interval:
        description: Milliseconds between two checks by a proxy. The reporter checks slightly more often, and at least ten times a second.
        type: int
        default: 100
      health_reporter_check_timeout:
        description: Milliseconds within which the API server and etcd must answer to count as ready.
        type: int
        default: 120
      health_reporter_check_certificate:
        description: A client certificate that the cluster's CA has signed, and its key, PEM, if anonymous users may not read C(/readyz).
        type: str
        default: ""
        no_log: true
