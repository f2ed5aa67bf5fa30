# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters that a person has built with plain commands. Nothing of the collection is used, only the bundle's programs and images."""

from __future__ import annotations

import re
import shutil
from types import SimpleNamespace

import jinja2
import yaml

from . import client
from .commands import ROOT, STATE, report
from .inventory import CONTAINERS, LAB
from .machines import CONTROL_PLANES, CP1, W1, W2, docker
from .waiting import in_parallel, wait_for

ALONE, SINGLE, GUIDED = "alone", "single", "guided"
NODES = {ALONE: (CP1,), SINGLE: (CP1, W1, W2), GUIDED: (*CONTROL_PLANES, W1)}
RENAMED = "worker-two"
VIP, PORT = "198.18.64.10", 8443
ENCRYPTION_FILE, ENCRYPTION_KEY = "/etc/kubernetes/enc/enc.yaml", "bm90IGEgc2VjcmV0OiB0aGUgbGFiIGlzIG9ubHkgaGU="
SECRET = "written before the adoption"
# No name of this domain resolves, and API servers start without their issuer.
OIDC_FLAGS = ("--oidc-issuer-url=https://issuer.invalid", "--oidc-client-id=kubernetes")
MAX_PODS = 77

IGNORED = f"--ignore-preflight-errors={','.join(CONTAINERS['cluster_ignore_preflight_errors'])}"
# What only the lab knows, and no node can tell: where new nodes get their programs, and what a container cannot do.
LAB_INPUTS = {
    "cluster_install_source": "bundle",
    "cluster_bundle_path": f"{STATE}/bundles/{{version}}",
    **{
        name: CONTAINERS[name]
        for name in ("cluster_kernel_modules", "cluster_restrict_oom_score_adj", "cluster_proxy_maxconn", "cluster_ignore_preflight_errors")
    },
}

INSTALL = r"""
mkdir -p /opt/cni /etc/containerd /etc/systemd/system/kubelet.service.d
mv /usr/local/bin/cni /opt/cni/bin
echo 'net.ipv4.ip_forward = 1' > /etc/sysctl.d/k8s.conf
sysctl --quiet --load /etc/sysctl.d/k8s.conf

pause=$(kubeadm config images list --kubernetes-version "$1" | grep /pause:)
containerd config default | sed -E "s/(restrict_oom_score_adj =) false/\1 true/; s|(sandbox =) .*|\1 '$pause'|" > /etc/containerd/config.toml
cat > /etc/systemd/system/containerd.service <<'END'
[Service]
ExecStart=/usr/local/bin/containerd
Type=notify
Delegate=yes
KillMode=process
Restart=always
[Install]
WantedBy=multi-user.target
END
cat > /etc/systemd/system/kubelet.service <<'END'
[Service]
ExecStart=/usr/local/bin/kubelet
Restart=always
RestartSec=10
[Install]
WantedBy=multi-user.target
END
cat > /etc/systemd/system/kubelet.service.d/10-kubeadm.conf <<'END'
[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
ExecStart=
ExecStart=/usr/local/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS
END
systemctl daemon-reload
systemctl enable --quiet kubelet
systemctl enable --quiet --now containerd

for image in /var/tmp/images/*.tar; do
    ctr --namespace k8s.io images import --local "$image" > /dev/null
done
rm -r /var/tmp/images
"""


def bundle(version):
    return (STATE / "bundles" / version).resolve()


def install(machine, version):
    """Programs in /usr/local/bin and containerd's default configuration, as the guides for systems without packages have them."""
    machine.install("iptables")
    docker("cp", f"{bundle(version)}/bin/.", f"{machine.container}:/usr/local/bin/")
    machine.run("mkdir", "/var/tmp/images")
    for image in bundle(version).glob("images/*.tar"):
        if machine in CONTROL_PLANES or not re.match("etcd|kube-(apiserver|controller-manager|scheduler)", image.name):
            docker("cp", image, f"{machine.container}:/var/tmp/images/")
    machine.shell(INSTALL, version, seconds=600)


def initialise(version, **fields):
    """`fields` are those of the ClusterConfiguration."""
    cluster = {"kubernetesVersion": f"v{version}", "networking": {"podSubnet": "10.244.0.0/16"}, **fields}
    kubelet = {"cgroupDriver": CONTAINERS["cluster_cgroup_driver"], **CONTAINERS["cluster_kubelet_config"]}
    documents = [
        {"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "ClusterConfiguration", **cluster},
        {"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration", **kubelet},
        {"apiVersion": "kubeproxy.config.k8s.io/v1alpha1", "kind": "KubeProxyConfiguration", **CONTAINERS["cluster_kube_proxy_config"]},
    ]
    CP1.write("/root/kubeadm.yaml", yaml.safe_dump_all(documents))
    CP1.run("kubeadm", "init", "--config=/root/kubeadm.yaml", IGNORED, seconds=400)
    client.kubectl("apply", "--filename=-", stdin=(bundle(version) / "manifests/podnet.yaml").read_text())


def join(machine, *words):
    machine.run(*CP1.run("kubeadm", "token", "create", "--print-join-command").split(), IGNORED, *words, seconds=400)


def build_single(version):
    """One control plane without an endpoint, two workers, and a workload."""
    initialise(version)
    # Without --node-ip, the kubelet looks its name up. If DNS times out, it registers too late for its CSINode, and is NotReady for two minutes.
    W2.shell('echo "$1 $2" >> /etc/hosts', W2.address, RENAMED)
    in_parallel(lambda arguments: join(*arguments), [(W1,), (W2, f"--node-name={RENAMED}")])
    client.run_served_pods()


def serve_endpoint(machine):
    """With the configurations of lab/guide."""
    plan = {"endpoint": {"port": PORT}, "vrrp": {"router_id": 51}, "inputs": {"endpoint_address": VIP}}
    backends = [SimpleNamespace(name=one.name, address=one.address, port=6443) for one in CONTROL_PLANES]
    peers = [one.address for one in CONTROL_PLANES if one != machine]
    proxy = {"owns_first": machine == CP1, "interface": "eth0", "address": machine.address, "peers": peers}
    templates = jinja2.Environment(loader=jinja2.FileSystemLoader(ROOT / "lab/guide"), trim_blocks=True, keep_trailing_newline=True)
    templates.filters["ternary"] = lambda condition, one, other: one if condition else other
    machine.install("haproxy", "keepalived")
    for path in ("/etc/haproxy/haproxy.cfg", "/etc/keepalived/keepalived.conf"):
        machine.write(path, templates.get_template(f"{path.rpartition('/')[2]}.j2").render(plan={**plan, "backends": backends}, proxy=proxy))
    machine.run("systemctl", "enable", "haproxy", "keepalived")
    machine.run("systemctl", "restart", "haproxy", "keepalived")


def add_oidc_flags(machine):
    manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
    flags = "".join(f"    - {flag}\n" for flag in OIDC_FLAGS)
    machine.write("/etc/kubernetes/edited", machine.read(manifest).replace("    - kube-apiserver\n", f"    - kube-apiserver\n{flags}"))
    machine.run("mv", "/etc/kubernetes/edited", manifest)
    wait_for(f"the new API server of {machine}", lambda: OIDC_FLAGS[0] in "".join(machine.running("kube-apiserver")), seconds=180)
    wait_for(f"/readyz of {machine}", lambda: client.kubectl_at(machine, "get", "--raw=/readyz"), seconds=180)


def build_guided(version):
    """Three control planes behind a guide's keepalived and HAProxy, with encryption at rest, and with flags and a kubelet field that no ConfigMap has."""
    providers = [{"aescbc": {"keys": [{"name": "key1", "secret": ENCRYPTION_KEY}]}}, {"identity": {}}]
    encryption = {
        "apiVersion": "apiserver.config.k8s.io/v1",
        "kind": "EncryptionConfiguration",
        "resources": [{"resources": ["secrets"], "providers": providers}],
    }
    in_parallel(serve_endpoint, CONTROL_PLANES)
    for machine in CONTROL_PLANES:
        machine.write(ENCRYPTION_FILE, yaml.safe_dump(encryption))
    directory = ENCRYPTION_FILE.rpartition("/")[0]
    volume = {"name": "enc", "hostPath": directory, "mountPath": directory, "readOnly": True, "pathType": "DirectoryOrCreate"}
    initialise(
        version,
        controlPlaneEndpoint=f"{VIP}:{PORT}",
        apiServer={"extraArgs": [{"name": "encryption-provider-config", "value": ENCRYPTION_FILE}], "extraVolumes": [volume]},
    )
    key = CP1.run("kubeadm", "init", "phase", "upload-certs", "--upload-certs", "--config=/root/kubeadm.yaml").split()[-1]
    join(W1)
    for machine in CONTROL_PLANES[1:]:
        join(machine, "--control-plane", f"--certificate-key={key}")
    client.kubectl("create", "secret", "generic", "kept", f"--from-literal=text={SECRET}")
    W1.shell('echo "maxPods: $1" >> /var/lib/kubelet/config.yaml; systemctl restart kubelet', MAX_PODS)
    # No client uses the cluster yet.
    in_parallel(add_oidc_flags, CONTROL_PLANES)


def build(kind, version):
    """On the new machines of NODES."""
    report(f"building the cluster {kind} by hand")
    in_parallel(lambda machine: install(machine, version), NODES[kind])
    {ALONE: initialise, SINGLE: build_single, GUIDED: build_guided}[kind](version)
    # Right after `kubeadm init`, its pods do not exist yet.
    client.kubectl("rollout", "status", "deployment/coredns", "--namespace=kube-system", "--timeout=240s", "--request-timeout=0", seconds=300)
    client.wait_for_pods()


ETCD = r"""
mkdir -p /etc/etcd /var/tmp/etcd && cd /var/tmp/etcd && tar -xf ../etcd.tar
for layer in blobs/sha256/*; do tar -C / -xf "$layer" usr/local/bin/etcd 2> /dev/null || true; done
cd /etc/etcd
key="-newkey rsa:2048 -nodes -days 2"
openssl req -x509 $key -subj /CN=etcd-ca -keyout ca.key -out ca.crt
for name in server client; do
    openssl req -x509 $key -subj "/CN=$name" -CA ca.crt -CAkey ca.key -keyout $name.key -out $name.crt \
        -addext basicConstraints=CA:FALSE -addext "subjectAltName=IP:$1" -addext extendedKeyUsage=serverAuth,clientAuth
done
systemd-run --unit=etcd --service-type=notify /usr/local/bin/etcd --name=theirs --data-dir=/var/lib/etcd --client-cert-auth \
    --listen-client-urls="https://$1:2379" --advertise-client-urls="https://$1:2379" \
    --trusted-ca-file=/etc/etcd/ca.crt --cert-file=/etc/etcd/server.crt --key-file=/etc/etcd/server.key
"""


def serve_etcd(machine, version):
    """An etcd as a service, with a CA of its own. Returns the files that its operator gives to a client."""
    docker("cp", "--follow-link", bundle(version) / "images/etcd.tar", f"{machine.container}:/var/tmp/etcd.tar")
    machine.install("openssl")
    machine.shell(ETCD, machine.address, seconds=120)
    return {name: machine.read(f"/etc/etcd/{name}") for name in ("ca.crt", "client.crt", "client.key")}


def start_adopt(cluster, directory, *words, first=CP1):
    """As its owner would: with one control plane, and the options of SSH."""
    ssh = ("--user=deploy", f"--private-key={STATE}/ssh/id_ed25519", f"--ssh-common-args=-o UserKnownHostsFile={STATE}/ssh/known_hosts")
    return cluster.start_command(
        "adopt", "ansible-playbook", "quorum.kubeadm.adopt", "-i", f"{first.ansible_host},", *ssh, "-e", f"adopt_to={directory}", *words
    )


def adopt(cluster, *words, first=CP1):
    """Replace the test's inventory by the one that adopt writes, and add the lab's own files."""
    inventory = cluster.inventory
    shutil.rmtree(inventory.path, ignore_errors=True)
    run = start_adopt(cluster, inventory.path, *words, first=first).succeeds()
    inventory.write("group_vars/all/lab.yml", LAB_INPUTS)
    inventory.describe({})
    for name in ("drill.yml", "reboot.yml"):
        (inventory.path / "group_vars/all" / name).write_text((LAB / "group_vars/all" / name).read_text().replace("{{ inventory_dir }}/../..", str(ROOT)))
    return run
