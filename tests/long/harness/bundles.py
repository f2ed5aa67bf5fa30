"""An ordinary user who has installed the collection from its tarball, and makes bundles from the lab's mirror."""

from __future__ import annotations

import contextlib
import hashlib
import io
import json
import os
import pwd
import re
import shutil
import sys
import sysconfig
import tarfile
from pathlib import Path

from lab.bundle import debian
from lab.mirror import content, files, packages
from lab.mirror.server import serving

from . import addons
from .cluster import Cluster
from .commands import ROOT, STATE, command
from .inventory import PREVIOUS_VERSION, VERSION, Inventory

USER = pwd.getpwuid(os.getuid()) if os.getuid() else pwd.getpwnam("nobody")
AS_USER = () if os.getuid() else ("setpriv", f"--reuid={USER.pw_uid}", f"--regid={USER.pw_gid}", "--clear-groups", "--no-new-privs")
SITES = "dl.k8s.io github.com get.helm.sh raw.githubusercontent.com kubernetes-sigs.github.io registry.k8s.io quay.io docker.io quorum.test".split()
METRICS = {"name": "metrics-server", "namespace": "kube-system", "chart": "metrics-server", "repository": f"https://{files.CHARTS}", "version": "3.13.1"}
PODNET = {"cluster_pod_network": "manifests", "cluster_pod_network_manifests": ["https://quorum.test/podnet.yaml"]}
# The field e_machine of an ELF header.
MACHINES = {62: "amd64", 183: "arm64"}


def served(small=False):
    if not (addons.bundle("metrics-server") / "SHA256SUMS").exists():
        addons.make_bundle("metrics-server")
    return content.of_the_lab([addons.bundle(version=PREVIOUS_VERSION), addons.bundle("metrics-server")], small)


@contextlib.contextmanager
def quick_mirror(directory):
    """The inputs for a mirror without charts and packages, so that nothing is compiled or downloaded for it. `true` stands in for all but kubeadm."""
    debian.ensure_installed(["skopeo"])
    with serving(directory, writable=True) as mirror:
        for version in (PREVIOUS_VERSION, VERSION):
            content.add(addons.bundle(version=version), mirror.files, mirror.registry, {content.NATIVE: Path("/bin/true").read_bytes()})
        yield {"cluster_bundle_mirrors": mirrors(mirror.url), "cluster_bundle_architectures": [content.NATIVE]}


def mirrors(url):
    return {site: f"{url}/{site}" for site in SITES}


def give(*paths):
    command("chown", "--recursive", f"{USER.pw_uid}:{USER.pw_gid}", *paths)


def install(home):
    """Ansible, which may be in root's home, and the tarball of the work tree."""
    home.mkdir(exist_ok=True)
    if not (home / "venv").exists():
        command(sys.executable, "-m", "venv", "--without-pip", home / "venv")
        wanted = re.compile(r"(ansible|ansible_core|jinja2|markupsafe|(py|_)?yaml|cryptography|cffi|_cffi_backend|packaging|resolvelib)($|[-.])", re.IGNORECASE)
        libraries = [entry.path for entry in os.scandir(sysconfig.get_path("purelib")) if wanted.match(entry.name)]
        command("cp", "--archive", *libraries, next(home.glob("venv/lib/*/site-packages")))
        for name in ("galaxy", "playbook"):
            (home / f"venv/bin/ansible-{name}").write_text(f"#!{home}/venv/bin/python\nfrom ansible.cli.{name} import main\nmain()\n")
            (home / f"venv/bin/ansible-{name}").chmod(0o755)
    tarball = command(sys.executable, "tests/build_collection.py", home, seconds=900).strip()
    shutil.copy(ROOT / "ansible.cfg", home)
    give(home)
    command(*AS_USER, "ansible-galaxy", "collection", "install", "--offline", "--force", tarball, cwd=home, env=environment(home), seconds=900)


def environment(home):
    return {"HOME": str(home), "PATH": f"{home}/venv/bin:/usr/bin:/bin", "LANG": "C.UTF-8", "ANSIBLE_STDOUT_CALLBACK": "default"}


class User(Cluster):
    def __init__(self, home, logs):
        shutil.rmtree(logs, ignore_errors=True)
        logs.mkdir(parents=True)
        super().__init__(Inventory(home / "inventory"), logs)
        self.directory, self.playbooks, self.environment = home, "quorum.kubeadm.{}", environment(home)
        self.bundle = home / "bundle"

    def start_command(self, name, *words, **variables):
        return super().start_command(name, *AS_USER, *words, **variables)

    def describe(self, mirror, nodes, **inputs):
        own = {"lab_state": str(self.directory), "cluster_bundle_path": str(self.bundle), "cluster_bundle_mirrors": mirrors(mirror.url)}
        self.inventory.reset({**own, **PODNET, **inputs}, nodes)
        # Ansible would take the home from /etc/passwd.
        self.inventory.write("host_vars/localhost.yml", {"ansible_remote_tmp": f"{self.directory}/.ansible/tmp"})
        # A request for upstream's own hosts ends at the mirror, which refuses it.
        self.environment.update(https_proxy=mirror.url, no_proxy="127.0.0.1")

    def debian(self, mirror, **repository):
        """For cluster_bundle_systems."""
        key = str(shutil.copyfile(mirror.files / packages.KEY, self.directory / "debian.asc"))
        source = {"url": f"{mirror.url}/deb.debian.org/debian", "key": key, "suites": [packages.SUITE], "components": ["main"]}
        return [{"name": "debian-12", "repositories": [{**source, **repository}]}]

    def finished(self):
        """Such as 1.37.2/amd64."""
        return sorted(str(file.parent.relative_to(self.bundle)) for file in self.bundle.glob("1.*/*/SHA256SUMS"))


def items(directory):
    return json.loads((directory / "contents.json").read_text())["items"]


def listed_by(release, path):
    """The lab's bundle, in the layout and with the list that the checkout of an earlier release gives it."""
    program = """
import json, sys
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._sources.bundle_layout import Item, finish
finish(*sys.argv[1:], [Item(*item) for item in json.load(sys.stdin)])
"""
    directory = shutil.copytree(STATE / "bundles" / VERSION, path / VERSION / content.NATIVE, ignore=shutil.ignore_patterns("SHA256SUMS", "bundle.json"))
    versions = {"containerd": command(directory / "bin/containerd", "--version").split()[2].removeprefix("v")}
    listed = [(str(file.relative_to(directory)), file.name, versions.get(file.name, ""), "", sha256(file)) for file in directory.rglob("*") if file.is_file()]
    command(sys.executable, "-c", program, directory, VERSION, content.NATIVE, stdin=json.dumps(listed), cwd=release / "collections")
    return path


def sha256(file):
    with file.open("rb") as opened:
        return hashlib.file_digest(opened, "sha256").hexdigest()


def assert_whole(directory):
    """The files, the list and the checksums agree, and so do the digests within each image."""
    found = {str(file.relative_to(directory)): sha256(file) for file in directory.glob("*/**/*") if file.is_file()}
    assert found == {item["path"]: item["sha256"] for item in items(directory)}
    assert found == dict(line.split()[::-1] for line in (directory / "SHA256SUMS").read_text().splitlines())
    for archive in directory.glob("images/*"):
        image_layers(archive)
    return found


def image_layers(archive):
    with tarfile.open(archive) as image:
        blobs = {f"sha256:{files.sha256(blob)}": blob for blob in (image.extractfile(member).read() for member in image if member.isfile())}
        manifest = json.loads(blobs[json.load(image.extractfile("index.json"))["manifests"][0]["digest"]])
    assert manifest["config"]["digest"] in blobs
    return [blobs[layer["digest"]] for layer in manifest["layers"]]


def architecture(file):
    """Of a program, a package, or the program in the last layer of an image."""
    if file.suffix == ".deb":
        return command("dpkg-deb", "--field", file, "Architecture").strip()
    if file.suffix == ".tar":
        with tarfile.open(fileobj=io.BytesIO(image_layers(file)[-1])) as layer:
            return MACHINES[layer.extractfile(layer.next()).read(20)[18]]
    with file.open("rb") as program:
        return MACHINES[program.read(20)[18]]
