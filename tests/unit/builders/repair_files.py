# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of repair files."""

from __future__ import annotations

import functools
import re
import shutil

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import key_pairs
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import read_authorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_render
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import kubeadm
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import membership
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_CERTIFICATE, PKI
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files import reader, remedy
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.files import diagnose

from builders.needs import BUNDLE, need

CLUSTER = {"controlPlaneEndpoint": "api.lab.test:6443", "encryptionAlgorithm": "ECDSA-P256", "apiServer": {"certSANs": ["inventory.test"]}}
ADDRESSES = {"cp1": "192.0.2.1", "cp2": "192.0.2.2", "cp3": "192.0.2.3", "w1": "192.0.2.4"}
CONFIG, KUBELET_CONF, SCHEDULER = "var/lib/kubelet/config.yaml", "etc/kubernetes/kubelet.conf", "etc/kubernetes/manifests/kube-scheduler.yaml"


@functools.cache
def version():
    return run([str(BUNDLE / "bin/kubeadm"), "version", "--output=short"]).stdout.strip()[1:]


def run_in(directory):
    def runner(argv, stdin=None):
        if "version" in argv[1]:
            return Result(0, f"v{version()}", "")
        return run([str(BUNDLE / "bin" / argv[0]), *argv[1:]], stdin, extra_environment={kubeadm_render.DIRECTORY: directory})

    return runner


def host(root, **cluster):
    init = {"localAPIEndpoint": {"advertiseAddress": ADDRESSES[root.name]}, "nodeRegistration": {"name": root.name, "criSocket": f"unix://{root}/cri"}}
    return remedy.Host(kubeadm_render.Described({**CLUSTER, **cluster}, init, {}, {}, [], root.name != "w1"), run_in(""), root, run_in)


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def edit(path, old, new):
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new, 1))


@pytest.fixture(name="built", scope="module")
def fixture_built(tmp_path_factory):
    need("bundle", "root")
    root = tmp_path_factory.mktemp("built") / "cp1"
    # The other control planes are copies of this one.
    etcd = {"local": {"serverCertSANs": list(ADDRESSES.values()), "peerCertSANs": list(ADDRESSES.values())}}
    described = host(root, certificatesDir=str(root / PKI), apiServer={"certSANs": ["hand.test"]}, etcd=etcd).described
    documents = kubeadm_render.documents(described, version(), None)
    kubeadm(run_in(""), ["init", "phase", "certs", "all"], documents)
    kubeadm(run_in(""), ["init", "phase", "kubeconfig", "all", f"--kubeconfig-dir={root}/etc/kubernetes"], documents)
    rendered = host(root).rendered()
    for path, text in rendered.items():
        write(root / path, text)
    embedded = (root / KUBELET_CONF).read_text()
    for path in (KUBELET_CERTIFICATE, KUBELET_CERTIFICATE.replace("current", "2026")):
        write(root / path, "".join(map(key_pairs.decoded, re.findall(r"client-\w+-data: (.*)", embedded))))
    write(root / KUBELET_CONF, re.sub(r"(client-\w+)-data: .*", rf"\1: /{KUBELET_CERTIFICATE}", embedded))
    (root / "var/lib/etcd/member").mkdir(parents=True)
    return root, rendered


@pytest.fixture(name="make")
def fixture_make(built, tmp_path, monkeypatch):
    """Makes hosts from that control plane. No API server knows them, and kubeadm's rendering is reused."""

    def rendered(name):
        return {path: text.replace(ADDRESSES["cp1"], ADDRESSES[name]).replace("=cp1", f"={name}") for path, text in built[1].items()}

    def make(name):
        root = tmp_path / name
        if name == "w1":
            shutil.copytree(built[0] / "var/lib/kubelet", root / "var/lib/kubelet")
            for path in (KUBELET_CONF, f"{PKI}/ca.crt"):
                write(root / path, (built[0] / path).read_text())
        else:
            shutil.copytree(built[0], root)
            for path, text in rendered(name).items():
                write(root / path, text)
        return root

    monkeypatch.setattr(kubeadm_render, "render", lambda described, *_rest: rendered(described.init["nodeRegistration"]["name"]))
    monkeypatch.setattr(remedy, "get_once", lambda *_arguments: Answer(404, "{}"))
    monkeypatch.setattr(membership, "read_own_node", lambda *_arguments: None)
    return make


def problems(root, thorough=False):
    return {fault["path"][1:]: fault["problem"] for fault in reader.read(root, thorough)["faults"]}


def causes(*roots, etcd=True):
    machines = {one.name: Machine(one.name, one.name, ADDRESSES[one.name], one.name != "w1", etcd=etcd and one.name != "w1") for one in roots}
    return list(diagnose(Facts(machines, {root.name: found(root) for root in roots})))


def found(root):
    return {"api_ready": True, "authorities": read_authorities(root), "damage": {"files": reader.read(root, False)}}


def repair(root, *peers):
    work = causes(root, *peers)[0].step.arguments[root.name]
    done = remedy.Remedy(host(root), work["etcd"], [remedy.offer(host(root.with_name(one["host"])), one) for one in work["peers"]], work["names"])
    done.run()
    assert not done.faults()
    return done
