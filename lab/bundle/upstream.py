"""A bundle of upstream's programs and images, which the playbook quorum.kubeadm.bundle fetches."""

from __future__ import annotations

import http.client
import json
import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import urllib.request
from collections.abc import Mapping
from pathlib import Path

from .assembly import place
from .progress import BundleError, Progress
from .versions import HELM, LATER_ETCD, LATER_ETCD_3_5, UPSTREAM, Release

CHECKOUT = Path(__file__).resolve().parents[2]
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
PROBE_SECONDS = 5.0
ADVICE = """\
Run the command again: what has arrived is kept. If it fails again, name a mirror in QUORUM_MIRRORS (see docs/development/lab.md),
or compile the programs instead: QUORUM_BUNDLE=compile for make, --source compile for make_bundle.py."""


def architecture() -> str:
    machine = platform.machine()
    if machine not in ARCHITECTURES:
        raise BundleError(f"{machine}: only {', '.join(ARCHITECTURES)} can be had")
    return ARCHITECTURES[machine]


def images(release: Release, lab: bool = False) -> dict[str, str]:
    """References by archive name. The lab takes only those that a compiled bundle has too."""
    later = {"etcd-later": LATER_ETCD_3_5 if release.etcd.startswith("3.5.") else LATER_ETCD}
    common = {**release.control_plane_images(), "agnhost": release.agnhost_image}
    if lab:
        return common | later if release.later_etcd else common
    return common | later | release.calico_images()


def reachable(release: Release, base: Mapping[str, str]) -> bool:
    """Ask once, and wait no longer than the bound, whatever hangs (name resolution has no time limit of its own)."""
    request = urllib.request.Request(f"{base['kubernetes']}/v{release.kubernetes}/bin/linux/{architecture()}/kubeadm.sha256", method="HEAD")
    answers: list[int] = []

    def ask() -> None:
        try:
            with urllib.request.urlopen(request, timeout=PROBE_SECONDS) as response:
                answers.append(response.status)
        except (OSError, ValueError, http.client.HTTPException):
            return

    thread = threading.Thread(target=ask, daemon=True)
    thread.start()
    thread.join(PROBE_SECONDS)
    return answers == [200]


def inputs(release: Release, base: Mapping[str, str], directory: Path, lab: bool) -> dict[str, object]:
    def url(address: str) -> str:
        """A registry on loopback needs no TLS, as with Docker."""
        return address if "://" in address else f"{'http' if re.match(r'127[.]|localhost[:/]', address) else 'https'}://{address}"

    return {
        "cluster_kubernetes_version": release.kubernetes,
        "cluster_containerd_version": release.containerd,
        "cluster_calico_version": release.calico,
        "cluster_helm_version": HELM,
        "cluster_pod_network": "none" if lab else "calico",
        "cluster_bundle_path": str(directory),
        "cluster_bundle_architectures": [architecture()],
        "cluster_bundle_images": list(images(release, lab).values()),
        "cluster_bundle_mirrors": {UPSTREAM.get(name, name): url(address) for name, address in base.items()},
    }


def run_playbook(variables: Mapping[str, object], with_helm: bool) -> None:
    program = shutil.which("ansible-playbook", path=os.pathsep.join([str(Path(sys.executable).parent), str(CHECKOUT / ".venv/bin"), *os.get_exec_path()]))
    if program is None:
        raise BundleError("ansible-playbook is needed and not installed: run tests/install_tools")
    with tempfile.TemporaryDirectory() as name:
        inventory, chart = Path(name, "hosts.json"), Path(name, "chart")
        # Only a bundle with a chart gets Helm.
        chart.mkdir()
        (chart / "Chart.yaml").write_text("{apiVersion: v2, name: empty, version: 1.0.0}")
        charts = [{"name": "empty", "namespace": "default", "chart": str(chart)}] if with_helm else []
        inventory.write_text(json.dumps({"control_planes": {"hosts": {"cp1": {**variables, "cluster_charts": charts}}}}))
        # lab/setup runs this as root, who must leave nothing in the user's directories.
        environment = {**os.environ, "ANSIBLE_HOME": name, "ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections"), "PYTHONDONTWRITEBYTECODE": "1"}
        command = [program, "-i", str(inventory), "quorum.kubeadm.bundle"]
        if subprocess.run(command, cwd=CHECKOUT, env=environment, stdin=subprocess.DEVNULL, stdout=sys.stderr, check=False).returncode:
            raise BundleError(f"the download has failed; see above.\n{ADVICE}")


def fetch(release: Release, base: Mapping[str, str], cache: Path, staging: Path, progress: Progress, lab: bool = False) -> dict[str, str]:
    """Fill the staging directory, with the names of a compiled bundle. It gets no contents.json, which would restrict it to one inventory."""
    progress.begin("running quorum.kubeadm.bundle")
    run_playbook(inputs(release, base, cache / "downloads", lab), with_helm=not lab)
    made = cache / "downloads" / release.kubernetes / architecture()
    release.check_images(made / "bin/kubeadm")
    archives = {reference: f"images/{name}.tar" for name, reference in images(release, lab).items()}
    for item in json.loads((made / "contents.json").read_text())["items"]:
        if path := archives.get(item["name"]) if item["path"].startswith("images/") else item["path"]:
            place(made / item["path"], staging / path)
    return {}
