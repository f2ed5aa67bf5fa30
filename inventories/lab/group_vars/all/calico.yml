---
# For `cluster_pod_network: calico`: a directory in which lab/setup links lab/felix.yaml and the bundle's manifest.
lab_calico: "{{ lab_state }}/calico"
cluster_calico_manifest: "{{ lab_calico if cluster_pod_network == 'calico' and (lab_calico ~ '/2-calico.yaml') is file else '' }}"
