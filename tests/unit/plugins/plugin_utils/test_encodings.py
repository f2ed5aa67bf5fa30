# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Users' files as Notepad and PowerShell save them."""

import ssl

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._software import registries
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import chart_source, manifest_source
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import inventory_encoding
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup import age
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeadm_patches

from builders.ansible_programs import run_in
from builders.cluster_plan import plan
from builders.company import ROOT

PEM = "-----BEGIN CERTIFICATE-----\n"
SAVE = "; save it as UTF-8 without a byte-order mark (BOM)"
PLAY = "- hosts: \"{{ lookup('quorum.kubeadm._cluster_hosts') }}\"\n  gather_facts: false\n  tasks: [{ansible.builtin.debug: }]\n"


def saved(path, text, encoding="utf-8"):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("\ufeff" * encoding.startswith("utf") + text, encoding=encoding, newline="\r\n")
    return str(path)


def started(directory, playbook="play.yml"):
    (directory / "play.yml").write_text(PLAY)
    done = run_in(directory, "ansible-playbook", "-i", "inventory", playbook)
    return done.returncode, (done.stdout + done.stderr).replace(f"{directory}/inventory/", "")


def test_what_ansible_misreads_of_an_inventory_is_refused(tmp_path):
    marked = "begins with a byte-order mark"
    files = {
        "ansi.yml": ("workers:\n  # Büro\n  hosts: {w1: }\n", "cp1252", "is not UTF-8 text"),
        "commented": ("# lab\n[workers]\nw4\n", "utf-8", marked),
        "notepad": ("[workers]\nw2\n", "utf-8", marked),
        "powershell": ("[workers]\nw3\n", "utf-16-le", "is not UTF-8 text"),
        "group_vars/all/cluster.yml": ("cluster_name: lab\n", "utf-16-be", "is not UTF-8 text"),
        "group_vars/all/vault.yml": ("$ANSIBLE_VAULT;1.1;AES256\n3030\n", "utf-8", marked),
    }
    saved(tmp_path / "inventory/hosts.yml", "control_planes: {hosts: {cp1: }}\n")
    for name, (text, encoding, _wrong) in files.items():
        saved(tmp_path / "inventory" / name, text, encoding)
    status, output = started(tmp_path)
    assert status and [line for line in output.splitlines() if line.startswith("- ")] == [f"- {name}: {row[2]}{SAVE}" for name, row in files.items()]


def test_what_ansible_reads_well_is_accepted(tmp_path):
    saved(tmp_path / "inventory/hosts.yml", "control_planes: {hosts: {cp1: }}\nworkers: {hosts: {w1: }}\n")
    saved(tmp_path / "inventory/notes.txt", "notes", "utf-16-le")
    saved(tmp_path / "inventory/group_vars/all.yml", "cluster_name: lab\n")
    status, output = started(tmp_path)
    assert (status, output.count("Hello world!"), output.count(SAVE), output.count("Left out")) == (0, 2, 0, 0), output


def test_adopt_names_the_mark(tmp_path):
    saved(tmp_path / "inventory/hosts", "[masters]\ncp1\n")
    status, output = started(tmp_path, "quorum.kubeadm.adopt")
    assert status and "- hosts: begins with a byte-order mark" in output


def test_manifests(tmp_path):
    path = saved(tmp_path / "a.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  place: |\n    Büro\n")
    for source in (path, str(tmp_path), f"file://{path}"):
        assert [one["data"] for one in manifest_source.documents(source)] == [{"place": "Büro\n"}]


def test_patches(tmp_path):
    saved(tmp_path / "etcd.json", '{"spec": {}}\n')
    assert not list(kubeadm_patches.faults(str(tmp_path))) and kubeadm_patches.read(str(tmp_path))[0]["content"] == '{"spec": {}}\n'


def test_the_first_line_of_helmignore(tmp_path):
    for name in (".helmignore", "Chart.yaml", "passwords"):
        saved(tmp_path / name, "passwords\n")
    assert list(chart_source.files_of(tmp_path)) == [".helmignore", "Chart.yaml"]


def test_an_identity_of_age(tmp_path):
    key = "AGE-SECRET-KEY-1" + "Q" * 58
    assert age.secret_keys(DataLoader().get_text_file_contents(saved(tmp_path / "key.txt", f"{key}\n"))) == [key]


def test_the_certificates_of_a_mirror(tmp_path):
    endpoint = {"url": "https://mirror.example.org", "ca": f"\ufeff{PEM}", "client_certificate": f"\ufeff{PEM}" * 2}
    assert [file.content for file in registries.files_of({"registry": "docker.io", "endpoints": [endpoint]}, tmp_path)[:2]] == [PEM, PEM * 2]


def test_files_for_control_planes(tmp_path):
    def warnings(**file):
        return "\n".join(plan(inputs={"cluster_files": [{"path": "/etc/kubernetes/oidc/ca.pem", **file}]})["warnings"])

    for marked in ({"source": saved(tmp_path / "ca.pem", PEM)}, {"content": f"\ufeff{PEM}"}):
        with pytest.raises(Refused, match="ca.pem has a byte-order mark, and Kubernetes ignores"):
            warnings(**marked)
    assert "byte-order" not in warnings(content=PEM)
    with pytest.raises(Refused, match="ca.pem .* not UTF-8 text; .*save it as UTF-8"):
        warnings(source=saved(tmp_path / "ca.pem", PEM, "utf-16-le"))


def test_a_binary_file_beside_the_inventory_is_not_refused(tmp_path):
    (tmp_path / "ca.der").write_bytes(ssl.PEM_cert_to_DER_cert(ROOT.certificate))
    assert inventory_encoding.problems([str(tmp_path)]) == []


def test_utf16_is_refused_in_manifests_and_patches(tmp_path):
    path = saved(tmp_path / "etcd.json", '{"spec": {}}\n', "utf-16-le")
    with pytest.raises(manifest_source.ManifestError, match="etcd.json .*utf-8"):
        manifest_source.documents(path)
    ((wrong, _write),) = kubeadm_patches.faults(str(tmp_path))
    assert "etcd.json" in wrong and "utf-8" in wrong
