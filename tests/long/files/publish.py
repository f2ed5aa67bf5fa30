# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make package repositories and images of two of the lab's versions and of an earlier patch release, and print their cached directory. Needs root.

Where the lab compiles Kubernetes, the earlier release is not upstream's: it is the next one's source, linked with the earlier number. That shows which
packages and images a node gets, and nothing about what differs between two real patch releases.
"""

from __future__ import annotations

import dataclasses
import json
import os
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT), str(ROOT / "molecule/package_repository")]

import make  # noqa: E402

from lab.bundle import assembly, cli, versions  # noqa: E402
from lab.mirror import content, images  # noqa: E402


def publish_packages(bundles, output):
    with make.signing_key() as key:
        minors = {}
        for bundle in bundles:
            version = make.kubernetes_version(bundle)
            packages = minors.setdefault(version.rpartition(".")[0], {})
            packages.update({package.filename: (package, bundle) for package in make.kubernetes(version) + make.cri_tools(bundle)})
        for minor, packages in minors.items():
            root = output / f"core:/stable:/v{minor}/deb"
            for package, bundle in packages.values():
                make.build(package, bundle, root / make.ARCHITECTURE)
            index = make.index([package for package, _bundle in packages.values()], root, make.ARCHITECTURE)
            make.release(root, {"Packages": index}, {"Origin": "lab"}, key)
            make.run("gpg", "--homedir", key, "--armor", "--output", root / "Release.key", "--export")
        make.main("containerd", bundles[-1], output, key, ("debian", "12", "bookworm"))


def publish_images(bundles, output):
    """As REPOSITORY:TAG, without the registry."""
    for name, archive in {images.read(file)[0].partition("/")[2]: file for bundle in bundles for file in bundle.glob("images/*.tar")}.items():
        (output / name).parent.mkdir(parents=True, exist_ok=True)
        assembly.place(archive, output / name)


def main(earlier, previous, newest):
    bundles = [(content.STATE / "bundles").resolve() / name for name in (f"patch-{earlier}", previous, newest)]
    source = json.loads((bundles[1] / "bundle.json").read_text())["source"]
    cli.make(bundles[0], dataclasses.replace(versions.RELEASES[previous], kubernetes=earlier), source, versions.UPSTREAM, lab=True)

    def fill(directory):
        publish_packages(bundles, directory / "packages")
        publish_images(bundles, directory / "images")

    print(content.cached("patches", "".join((bundle / "SHA256SUMS").read_text() for bundle in bundles), fill))


if __name__ == "__main__":
    os.umask(0o022)
    main(*sys.argv[1:])
