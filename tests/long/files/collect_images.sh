#!/bin/bash
# Let the kubelet delete every image that it may, until the image $1 is gone. No pod runs meanwhile, so no image is in use. The kubelet's service stays stopped.
set -euo pipefail

systemctl stop kubelet
crictl --timeout=60s rmp --all --force
# Under disk pressure it collects at once; by its thresholds only every five minutes. This one has no API server and no static pods.
cat > /run/collect.yaml <<'END'
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
evictionHard: {imagefs.available: 99.9%, nodefs.available: 99.9%}
imageMinimumGCAge: 1ms
enableServer: false
authentication: {webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
END
kubelet --config=/run/collect.yaml --root-dir=/var/lib/collect --cert-dir=/var/lib/collect/pki > /run/collect.log 2>&1 &
trap 'kill $!; wait' EXIT
for _ in $(seq 120); do
    # It logs the second line when it has deleted all that it can.
    if sed -n '/Removing image to free bytes/,$p' /run/collect.log | grep 'must evict pod' && ! crictl inspecti "$1" > /dev/null 2>&1; then exit 0; fi
    sleep 1
done
tail -20 /run/collect.log >&2
exit 1
