# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find an uploaded archive, and bring it to the controller."""

from __future__ import annotations

import os
import shutil
from collections.abc import Collection, Sequence
from pathlib import Path
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.destination import S3, destination_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.names import SUFFIX, archives, short_hash
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup import age
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.upload_inputs import destination_faults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_conversion import to_bool
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import ControllerFiles
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore import rotations

NEWEST = ("newest", "latest")
IDENTITY = "restore_identity"


class Unavailable(RefusedValue):
    """With advice of its own."""

    def __init__(self, subject: str, wrong: str, write: str) -> None:
        self.problem = Problem(subject, wrong, write)
        super().__init__(wrong)


class LocalArchive(NamedTuple):
    path: str
    url: str
    identity: str
    """The text of the identity file."""


def newest(files: Sequence[str], where: str, cluster: str, ca_hashes: Collection[str], lineage: Collection[str] = ()) -> str:
    """If clusters share a name and a destination, the CA that the remaining hosts have tells which one is meant.

    lineage: the hashes of all CAs that one cluster has had.
    """
    same = set(map(short_hash, lineage))
    named = [one for one in archives(files) if one.cluster == cluster]
    found = [one for one in named if one.ca in same or one.ca in map(short_hash, ca_hashes)] or named
    if not found:
        write = "name an archive, or check the prefix and cluster_name"
        raise Unavailable("-e restore", f"{where} has no uploaded archive of a cluster named {cluster}", write)
    last = found[-1]
    since = next(one.taken for one in found if one.etcd == last.etcd)
    # A cluster that stopped uploading before this one began is the one that it was restored from. One that went on is running beside its copy.
    rivals = {("" if one.ca in same else one.ca, one.etcd): one for one in found if (one.ca != last.ca and not {one.ca, last.ca} <= same) or one.taken >= since}
    if len(rivals) > 1:
        choices = " or ".join(f"{where}/{one}" for one in rivals.values())
        raise Unavailable("-e restore", f"{where} has archives of {len(rivals)} clusters named {cluster}", f"write {choices}")
    return str(last)


def _identity(request: Request, controller: ControllerFiles) -> str:
    said = str(request.words.get(IDENTITY) or "")
    write = "give the path of the identity file that `age-keygen -o` created; if it is encrypted with ansible-vault, add the vault password"
    if not said or age.secret_keys(said):
        raise Unavailable(f"-e {IDENTITY}", "is a key and not a path" if said else "is not set, and the archive is encrypted with age", write)
    text = controller.read(os.path.abspath(os.path.expanduser(said)))
    if not age.secret_keys(text):
        raise Unavailable(f"-e {IDENTITY}", "is not a readable file with an age secret key", write)
    _require("age")
    return text


def _require(program: str) -> None:
    if not shutil.which(program):
        raise Unavailable("the controller", f"has no {program}, which this archive needs", f"install the package {program}")


def local_archive(said: str, request: Request, controller: ControllerFiles) -> LocalArchive:
    """`said` is a file, a directory, the URL of an archive or of its prefix, or `newest`. Raises Unavailable."""
    inputs = read_inputs(request.variables).cluster
    url = said if "://" in said else os.path.abspath(said) if os.path.exists(said) else controller.locate(said)
    if said in NEWEST and not os.path.isfile(url):
        url = inputs.snapshot_destination
        if not url:
            raise Unavailable("-e restore", f"is {said}, and cluster_snapshot_destination is not set", "write the path or the URL of an archive")
    elif "://" not in url and not os.path.isdir(url):
        return LocalArchive(url, url, _identity(request, controller) if age.is_encrypted(Path(url)) else "")
    for wrong, write in destination_faults(url) if "://" in url else ():
        raise Unavailable("-e restore", wrong, write)
    if url.startswith(S3):
        _require("rclone")
        if not inputs.snapshot_s3:
            raise Unavailable("cluster_snapshot_s3", f"is needed to read {url}", "write access_key_id, secret_access_key, and the endpoint or the region")
        # Uploaded archives are always encrypted.
        _identity(request, controller)
        request.before_download()
    where, name = url.rsplit("/", 1) if url.endswith(SUFFIX) else (url.rstrip("/"), "")
    proxy = {variable: value for variable, value in os.environ.items() if variable.lower().endswith("_proxy")}
    destination = destination_at(where, {**inputs.snapshot_s3, "env_auth": to_bool(inputs.snapshot_s3.get("env_auth") or False)}, proxy)
    try:
        files = destination.names()
        if name and name not in files:
            last = ", ".join(map(str, archives(files)[-3:]))
            raise Unavailable("-e restore", f"{where} has no {name}", f"its newest archives are {last}" if last else "check the prefix")
        hashes = [node["ca_hash"] for node in request.found.values() if node["ca_hash"]]
        name = name or newest(files, where, inputs.name, hashes, rotations.certificates(rotations.related(request, None, hashes[:1])))
        identity = _identity(request, controller)
        return LocalArchive(str(destination.get(name, Path(controller.scratch))), f"{where}/{name}", identity)
    except OSError as error:
        write = "check cluster_snapshot_s3" if url.startswith(S3) else "mount the storage on the controller"
        raise Unavailable("-e restore", f"the controller cannot read the archive: {error}", f"{write}, or copy an archive here and write its path") from None
