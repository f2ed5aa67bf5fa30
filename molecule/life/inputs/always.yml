---
cluster_endpoint_address: 198.18.78.10
cluster_endpoint_second_address: fd00:198:18:78::10
cluster_pod_subnets: [10.244.0.0/16, "fd00:10:244::/56"]
cluster_service_subnets: [10.96.0.0/12, "fd00:10:96::/112"]
# The clients of procedures ask the pods of ../served_pods too.
measured_service_port: 30088
