# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What leaves the clone: the tarball holds the files of tests/tarball.txt and nothing of a user's."""

from __future__ import annotations

import hashlib
import json
import os
import re
import runpy
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).parents[2]
SHIPPED = (ROOT / "tests" / "tarball.txt").read_text(encoding="utf-8").splitlines()
SECRET = "nobody else may read this"
# What people have in a clone: copies of the inventories, variables beside the playbooks, kubeconfigs, keys, passwords, tools of their own.
USERS = [
    ".env",
    ".vault_pass",
    ".venv/pyvenv.cfg",
    "admin.conf",
    "ansible.log",
    "bundle/bundle.json",
    "ca.key",
    "certs/ca.key",
    "cluster.yml",
    "credentials.yml",
    "dist/notes.txt",
    "docker/config.json",
    "dockerconfig.json",
    "documents/hosts.yml",
    "domain.key",
    "downloads/admin.conf",
    "env/bin/activate",
    "group_vars/all/vault.yml",
    "host_vars/cp1.yml",
    "hosts.yml",
    "inventories/aws/.terraform.lock.hcl",
    "inventories/aws/.terraform/terraform.tfstate",
    "inventories/aws/inventory/.ssh_config",
    "inventories/aws/inventory/hosts.yml",
    "inventories/aws/terraform.tfstate",
    "inventories/aws/terraform.tfstate.backup",
    "inventories/aws/terraform.tfvars",
    "inventories/aws/tfplan",
    "inventories/aws-prod/terraform.tfstate",
    "inventories/azure/hosts.yml",
    "inventories/cloud-prod/hosts.yml",
    "inventories/cloud.bak/hosts.yml",
    "inventories/cluster/group_vars/all/vault.yml",
    "inventories/mine/group_vars/all/vault.yml",
    "inventories/mine/hosts.yml",
    "inventories/office/hosts.yml",
    "inventories/on/hosts.yml",
    "inventories/onprem/.hosts.yml.swp",
    "inventories/onprem/group_vars/all/vault.yml~",
    "inventories/onprem/host_vars/cp1.yml",
    "inventories/onprem2/group_vars/all/vault.yml",
    "inventories/onpremises/hosts.yml",
    "inventories/vault.yml",
    "inventories.old/mine/hosts.yml",
    "inventory/hosts.yml",
    "inventory.ini",
    "kubeconfig",
    "meta.yml",
    "mine/group_vars/all/vault.yml",
    "my-site.yml",
    "passwords.txt",
    "playbook.yml",
    "playbooks/.vault_pass",
    "playbooks/group_vars/all/vault.yml",
    "playbooks/host_vars/cp1.yml",
    "playbooks.tar.gz",
    "private.key",
    "prod/hosts.yml",
    "quorum-kubeadm-0.0.1.tar.gz",
    "registry-password",
    "root.key",
    "site.retry",
    "vault.yml",
    "venv/pyvenv.cfg",
    "work/notes.md",
]


@pytest.fixture(name="clone", scope="module")
def clone_with_secrets(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A copy of this tree without its caches, with all that a user may have put into it."""
    clone = tmp_path_factory.mktemp("clone") / "kubeadm"
    shutil.copytree(ROOT, clone, symlinks=True, ignore=shutil.ignore_patterns(".git", ".venv", ".state", ".ansible", ".*_cache", ".hypothesis", "__pycache__"))
    for name in USERS:
        path = clone / name
        assert not path.exists(), f"{name} is in the tree: it cannot stand for a user's file"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(SECRET, encoding="utf-8")
    return clone


def ansible_galaxy(*arguments: str, cwd: Path) -> None:
    """Run `ansible-galaxy collection`, which needs no network and no package beside ansible-core here."""
    # Neither this clone's configuration nor a user's, which may name a server, is to count.
    (cwd / "ansible.cfg").touch()
    environment = {**os.environ, "ANSIBLE_CONFIG": str(cwd / "ansible.cfg"), "ANSIBLE_HOME": str(cwd / "home")}
    environment.pop("ANSIBLE_COLLECTIONS_PATH", None)
    command = [str(Path(sys.executable).parent / "ansible-galaxy"), "collection", *arguments]
    done = subprocess.run(command, cwd=cwd, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


def compared(found: list[str]) -> str:
    """Say how found files differ from the list, empty when they do not."""
    surplus, missing = sorted(set(found) - set(SHIPPED)), sorted(set(SHIPPED) - set(found))
    if not surplus and not missing:
        return ""
    return f"not in tests/tarball.txt: {surplus}; only there: {missing}. When that is meant, write the list anew: make files"


@pytest.fixture(name="artifact", scope="module")
def files_of_make_build(clone: Path, tmp_path_factory: pytest.TempPathFactory) -> dict[str, bytes]:
    output = tmp_path_factory.mktemp("dist")
    before = {path: path.lstat().st_mtime_ns for path in clone.rglob("*")}
    subprocess.run([sys.executable, clone / "tests/build_collection.py", output], cwd=output, check=True)
    assert {path: path.lstat().st_mtime_ns for path in clone.rglob("*")} == before, "the build has changed the work tree"
    (built,) = output.iterdir()
    with tarfile.open(built) as tar:
        return {member.name: tar.extractfile(member).read() for member in tar if not member.isdir()}


def test_the_tarball_holds_what_is_listed(artifact: dict[str, bytes]) -> None:
    assert not compared(list(artifact))
    assert [name for name, content in artifact.items() if SECRET.encode() in content] == []


def test_the_checksums_are_those_of_the_files(artifact: dict[str, bytes]) -> None:
    entries = [json.loads(artifact["MANIFEST.json"])["file_manifest_file"], *json.loads(artifact["FILES.json"])["files"]]
    listed = {entry["name"]: entry["chksum_sha256"] for entry in entries if entry["ftype"] == "file"}
    assert listed == {name: hashlib.sha256(content).hexdigest() for name, content in artifact.items() if name != "MANIFEST.json"}


def test_links_work_on_galaxy_and_in_the_installed_collection(artifact: dict[str, bytes]) -> None:
    repository = yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["repository"]
    assert f"{repository}/blob/main/docs/install/first-cluster.md" in artifact["README.md"].decode()
    for page in (name for name in artifact if name.endswith(".md")):
        for link in re.findall(r"(?m)(?:\]\(|^\[.+\]: )(?!https?://)([^)#\s]+)", artifact[page].decode()):
            assert not page.endswith("README.md"), f"Galaxy shows {page} without {link}"
            assert os.path.normpath(Path(page).parent / link) in artifact, f"{page}: {link}"


@pytest.mark.parametrize(
    ("page", "text", "rewritten"),
    [
        ("README.md", "[`a`](LICENSE#top)", "[`a`](https://github.com/o/r/blob/main/LICENSE#top)"),
        ("README.md", "![a][b]\n\n[b]: docs/a.svg", "![a][b]\n\n[b]: https://raw.githubusercontent.com/o/r/main/docs/a.svg"),
        ("roles/node/README.md", "[a\nb](../../LICENSE)", "[a\nb](https://github.com/o/r/blob/main/LICENSE)"),
        ("docs/install/demo.md", "[a](../../lab/demo)", "[a](https://github.com/o/r/blob/main/lab/demo)"),
        ("docs/install/demo.md", "[a](../../LICENSE)", None),
        ("README.md", "[a](#top) [b](https://example.org/b) [c](mailto:c@example.org)", None),
        ("README.md", "`a[0](b)`\n\n    a[0](b)\n\n```\n`\n[a]: b\n```", None),
    ],
)
def test_only_links_that_would_break_are_rewritten(page: str, text: str, rewritten: str | None) -> None:
    rewrite = runpy.run_path(str(ROOT / "tests/build_collection.py"))["with_portable_links"]
    assert rewrite(text, page, {"LICENSE", "docs/a.svg"}, "https://github.com/o/r") == (rewritten or text)


def test_what_is_installed_from_the_clone_is_what_is_listed(clone: Path, tmp_path: Path) -> None:
    ansible_galaxy("install", str(clone), "--collections-path", str(tmp_path), cwd=tmp_path)
    installed = tmp_path / "ansible_collections" / "quorum" / "kubeadm"
    assert not compared([str(path.relative_to(installed)) for path in installed.rglob("*") if path.is_file()])


@pytest.mark.needs("git")
def test_git_knows_no_inventory_of_a_user(tmp_path: Path) -> None:
    # An unpacked archive has no repository.
    subprocess.run(["git", "init", "--quiet", "--bare", tmp_path], check=True)
    ignores = ["git", f"--git-dir={tmp_path}", "--work-tree=.", "check-ignore", "--quiet", "--no-index"]
    for name in (name for name in USERS if name.startswith(("inventories/mine/", "inventories/aws"))):
        assert subprocess.run([*ignores, name], cwd=ROOT, check=False).returncode == 0, name
    for name in ("inventories/aws/main.tf", "inventories/cloud/hosts.ini", "inventories/lab/hosts.yml", "inventories/onprem/hosts.ini"):
        assert subprocess.run([*ignores, name], cwd=ROOT, check=False).returncode == 1, name
