# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine that serves the packages and images of files/publish.py, and stays as long as the cluster."""

from __future__ import annotations

import sys
from pathlib import Path

from . import machines
from .commands import AS_ROOT, FILES, ROOT, command
from .inventory import PREVIOUS_VERSION, VERSION
from .machines import CONTROL_PLANES, NETWORK, Machine
from .waiting import wait_for

_MINOR, _PATCH = PREVIOUS_VERSION.rsplit(".", 1)
EARLIER_PATCH = f"{_MINOR}.{int(_PATCH) - 1}"
SERVER = Machine("outside", f"{NETWORK.addresses}90")
REGISTRY = """
import pathlib, signal, sys, registry
images = pathlib.Path("images")
with registry.serving({str(file.relative_to(images)): file for file in images.rglob("*:*")}, sys.argv[1]) as url:
    pathlib.Path("url").write_text(url)
    signal.pause()
"""


def publish():
    words = (sys.executable, "-B", FILES / "publish.py", EARLIER_PATCH, PREVIOUS_VERSION, VERSION)
    return command(AS_ROOT, "env", f"HOME={Path.home()}", *words, seconds=3600).splitlines()[-1]


def serve(directory):
    machines.docker("cp", f"{directory}/.", f"{SERVER.container}:/srv", seconds=600)
    SERVER.write("/srv/registry.py", (ROOT / "lab/conformance/registry.py").read_text())
    SERVER.write("/srv/serve.py", REGISTRY)
    SERVER.run("systemd-run", "--unit=packages", "python3", "-m", "http.server", "80", f"--bind={SERVER.address}", "--directory=/srv/packages")
    SERVER.run("systemd-run", "--unit=images", "--working-directory=/srv", "python3", "serve.py", SERVER.address)


def prepare(node):
    """The machines cannot reach Debian's archive, without which apt updates nothing."""
    node.install("iptables", *(("haproxy", "keepalived") if node in CONTROL_PLANES else ()))
    node.run("truncate", "--size=0", "/etc/apt/sources.list")


def inputs():
    url = wait_for("the registry", lambda: SERVER.read("/srv/url"), seconds=60)
    return {
        "cluster_install_source": "packages",
        "cluster_bundle_path": "",
        "cluster_repository_url": f"http://{SERVER.address}/core:/stable:/v{{minor}}",
        "cluster_containerd_source": "repository",
        "cluster_containerd_repository_url": f"http://{SERVER.address}/docker",
        # With `server`, containerd does not ask upstream for an image that is missing.
        "cluster_registry_mirrors": [{"registry": name, "server": url, "endpoints": [{"url": url}]} for name in ("registry.k8s.io", "quorum.test")],
        "lab_podnet": "{{ lab_state }}/bundle/manifests/podnet.yaml",
    }
