#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a snapshot of etcd on a control plane, and verify it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_snapshot
short_description: Take and verify an etcd snapshot on a control plane
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Fetches a snapshot of the local member, and verifies the hash that etcd appends. The file exists only when it is complete, and
    C(etcdutl snapshot restore) accepts it.
  - On a control plane with an external etcd, it asks a healthy member with the API server's client certificate, and ignores O(trial).
  - Like etcd's own files, the snapshot contains all of the cluster's data, including Secrets. It is written with mode 0600 to a directory that only root can
    read.
extends_documentation_fragment: quorum.kubeadm.attributes.changes
attributes:
  idempotent:
    description: Takes another snapshot whenever it is run, and keeps the newest.
    support: none
options:
  directory:
    description: Where to write it.
    type: path
    default: /var/lib/quorum.kubeadm/snapshots
  name:
    description: The prefix of the file name; the time and C(.db) follow.
    type: str
    default: etcd
  keep:
    description: How many snapshots of this name to keep, this one included. Those of another cluster stay.
    type: int
    default: 2
  keep_versions:
    description:
      - If O(name) is C(before-VERSION) or C(before-trial-VERSION), for how many versions to keep the snapshots of upgrades, trials and rollbacks, this one
        included. V(0) keeps all.
      - Those of an open trial, and from before the first release of a kept minor version, stay as well.
    type: int
    default: 0
    version_added: 0.20.0
  trial:
    description: Whether to test the snapshot by restoring it into a temporary directory next to it, with C(etcdutl) from etcd's image.
    type: bool
    default: false
  prove:
    description:
      - Whether a throwaway etcd and API server read every object of the snapshot. The outcome is returned as RV(proof), and recorded on the host.
      - If that succeeds, it takes the place of O(trial).
    type: bool
    default: false
    version_added: 0.25.0
  timeout:
    description: Read timeout in seconds while etcd sends the snapshot.
    type: int
    default: 60
"""

EXAMPLES = r"""
- name: Take a snapshot before the upgrade
  quorum.kubeadm.etcd_snapshot:
    name: before-1.37.2
  register: snapshot

- name: Take a snapshot, and prove that it can be restored
  quorum.kubeadm.etcd_snapshot:
    trial: true
"""

RETURN = r"""
path:
  description: The file.
  returned: success
  type: str
  sample: /var/lib/quorum.kubeadm/snapshots/before-1.37.2-20261128T170000Z.db
where:
  description: The path prefixed with this host's name, for messages.
  returned: success
  type: str
  sample: cp1:/var/lib/quorum.kubeadm/snapshots/before-1.37.2-20261128T170000Z.db
size:
  description: Its size in bytes; None in check mode.
  returned: success
  type: int
sha256:
  description: The hash of the database, as etcd appends it; None in check mode.
  returned: success
  type: str
taken:
  description: When the snapshot was requested, in UTC.
  returned: success
  type: str
  sample: "2026-11-28T17:00:00Z"
revision:
  description: The revision of etcd's last change in it, with O(trial=true); else None, as in check mode.
  returned: success
  type: int
  sample: 48213
key_count:
  description: The number of keys in it, with O(trial=true); otherwise None. Also returned as C(keys).
  version_added: 0.20.0
  returned: success
  type: int
  sample: 1893
proof:
  description: Its C(outcome) is V(proven), V(failed), or V(skipped) if the host could not open the snapshot. C(detail) says what was read, or why not.
  version_added: 0.25.0
  returned: with O(prove=true), except in check mode
  type: dict
removed:
  description: Older snapshots that were removed.
  returned: success
  type: list
  elements: str
"""

import shutil
import socket
from datetime import datetime, timezone
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import proofs, upgrade_snapshots
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import SnapshotError, fetch, revision
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.proof import prove
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_retention import replaced, require_usable
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcdutl, external
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import EtcdError, client, local_endpoints, patiently
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_external
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import BusyError, exclusively
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import read_images

ROOT = Path("/")
# The module of a killed run goes on, and would remove the files of the next run as surplus.
LOCK = "run/quorum.kubeadm.snapshot.lock"
# Whatever member it is restored for: nobody starts it.
NOBODY = etcdutl.Place("trial", "https://127.0.0.1:2380", "trial")


def tried(snapshot: Path, runner: Runner, root: Path = ROOT) -> etcdutl.Status:
    """Restore a snapshot beside itself, and return what is in it; raise EtcdutlError when that cannot be."""
    # Always the same, so that the next one removes what a killed one has left.
    scratch = snapshot.with_name(".trial")
    with etcdutl.etcdutl(read_images(root)["etcd"], runner, root) as program:
        try:
            etcdutl.restore(program, snapshot, scratch, NOBODY, runner)
            return etcdutl.status(program, snapshot, runner)
        finally:
            # Before another run may have its own there.
            shutil.rmtree(scratch, ignore_errors=True)


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "directory": {"type": "path", "default": "/var/lib/quorum.kubeadm/snapshots"},
            "name": {"type": "str", "default": "etcd"},
            "keep": {"type": "int", "default": 2},
            "keep_versions": {"type": "int", "default": 0},
            "trial": {"type": "bool", "default": False},
            "prove": {"type": "bool", "default": False},
            "timeout": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    params = module.params
    directory = Path(params["directory"])
    now = datetime.now(timezone.utc)
    path = directory / f"{params['name']}-{now:%Y%m%dT%H%M%SZ}.db"
    told = {"path": str(path), "where": f"{socket.gethostname()}:{path}", "taken": f"{now:%Y-%m-%dT%H:%M:%SZ}"}
    elsewhere = read_external(ROOT)
    if not elsewhere and not local_endpoints(ROOT):
        module.fail_json(msg="this host has neither an etcd member nor an API server: run this on a control plane")
    # etcdutl comes from the image of this host's member.
    trial = params["trial"] and not elsewhere
    if module.check_mode:
        module.exit_json(changed=True, **told, size=None, sha256=None, revision=None, key_count=None, keys=None, removed=[])
    try:
        with exclusively(ROOT, lock=LOCK):
            if elsewhere:
                written = external.fetch_snapshot(elsewhere, path, params["timeout"], ROOT)
            else:
                written = patiently(lambda: fetch(local_endpoints(ROOT)[0], path, client(ROOT), params["timeout"], copies=2 if trial else 1))
            require_usable(path)
            proof = prove(path) if params["prove"] else None
            if proof:
                proofs.record(proof, path, ROOT)
            status = etcdutl.Status(revision(path), proof["keys"]) if proof and proof["outcome"] == "proven" else tried(path, run) if trial else None
            last = status.revision if status else revision(path) if elsewhere else None
            outdated = upgrade_snapshots.outdated(path, params["keep_versions"], ROOT) if params["keep_versions"] > 0 else []
            old = replaced(path, f"{params['name']}-", params["keep"], outdated)
            for snapshot in old:
                snapshot.unlink()
    except BusyError as error:
        module.fail_json(msg=f"an earlier run is still taking a snapshot here: {', '.join(error.processes)}. Wait for that or stop it, and run again")
    except (EtcdError, SnapshotError, etcdutl.EtcdutlError, OSError) as error:
        module.fail_json(msg=f"no snapshot of etcd could be taken: {error}")
    module.exit_json(
        changed=True,
        **told,
        # As Ansible itself says it of a result that has a path.
        size=path.stat().st_size,
        sha256=written.sha256,
        revision=last,
        key_count=status.keys if status else None,
        keys=status.keys if status else None,
        removed=[str(snapshot) for snapshot in old],
        **({"proof": proof} if proof else {}),
    )


if __name__ == "__main__":
    main()
