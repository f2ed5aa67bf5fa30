# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of older Kubernetes releases as conda-forge has built them, which saves compiling each release."""

from __future__ import annotations

import shutil
from pathlib import Path

from .progress import BundleError, run

PACKAGES = ("kubernetes-server", "kubernetes-node", "kubernetes-client")


def programs(version: str, cache: Path) -> Path:
    """The directory with the programs of a release, installed unless that was done before. They need the C library and nothing else."""
    finished = cache / "conda" / version
    if not finished.is_dir():
        if shutil.which("micromamba") is None:
            raise BundleError(f"the programs of Kubernetes {version} come from conda-forge: install micromamba, and put it on PATH")
        partial = finished.with_name(f"{version}.partial")
        shutil.rmtree(partial, ignore_errors=True)
        wanted = [f"{package}={version}" for package in PACKAGES]
        run(["micromamba", "create", "--quiet", "--yes", "--no-deps", "--override-channels", "--channel=conda-forge", f"--prefix={partial}", *wanted])
        partial.rename(finished)
    return finished / "bin"
