# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""repair after a lost quorum, when the only surviving member is behind a snapshot."""

from __future__ import annotations

import json
import re

from harness import client, repair, together
from harness.checks import assert_changed_nothing
from harness.commands import report
from harness.machines import CONTROL_PLANES, CP1, CP2, CP3
from harness.waiting import wait_for

STOP = "systemctl stop kubelet; crictl stop $(crictl ps --quiet --name='^etcd$')"
SNAPSHOTS, MANIFEST = "/var/lib/quorum.kubeadm/snapshots", "/etc/kubernetes/manifests/etcd.yaml"
AGE = r"revision \d+, [\d: -]+ UTC \(\d+ (second|minute)s? ago\)"


def leave_stale_survivor():
    """Return the snapshot on cp1, which alone has the namespace `late`."""
    late = json.dumps({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "late", "labels": {"team": "a"}}})
    CP3.shell(f"systemctl start quorum-etcd-snapshots; {STOP}")
    wait_for("a write without cp3", lambda: CP1.run(*client.KUBECTL, "apply", "--filename=-", stdin=late), seconds=60)
    CP1.run("systemctl", "start", "quorum-etcd-snapshots")
    for machine in (CP1, CP2):
        machine.shell(f"{STOP}; rm /var/lib/etcd/member/snap/db")
    for machine in CONTROL_PLANES:
        machine.run("systemctl", "start", "kubelet")
    return CP1.shell(f"ls {SNAPSHOTS}/timer-*.db | tail -n 1").strip()


def printed_commands(run):
    report(*run.lines("^(Cause|  Evidence|  Remedy|  Cost): "))
    return [command for line in run.lines("^  Remedy: ") for command in re.findall("`(ansible-playbook .*?)`", line)]


@together.NEEDS
def test_the_printed_command_restores_what_only_a_snapshot_has(cluster, tmp_path):
    archives = {"cluster_snapshot_directory": tmp_path}
    cluster.run("snapshot", snapshot_encrypt=False, **archives)
    snapshot = leave_stale_survivor()
    # Two newer files that must not win: a damaged copy, and a snapshot with the stale member's data.
    CP1.shell(f"cp {snapshot} {SNAPSHOTS}/torn.db; printf torn | dd of={SNAPSHOTS}/torn.db bs=1 seek=100 conv=notrunc")
    CP3.shell(f"touch {SNAPSHOTS}/timer-*.db")

    refused = repair.start(cluster, repair_survivor="cp3", **archives).fails()
    restore, from_survivor = printed_commands(refused)
    assert restore.startswith("ansible-playbook quorum.kubeadm.restore -i ") and restore.endswith(f" -e restore=cp1:{snapshot}")

    # The other command gets as far as the remedy, which misses an image. Nothing listens at that address.
    CP3.shell(f"sed -i 's|image: |image: 127.0.0.1:1/|' {MANIFEST}")
    kubelet = CP3.run("pidof", "kubelet")
    chosen = cluster.paste(from_survivor).fails()
    assert CP3.run("pidof", "kubelet") == kubelet
    CP3.shell(f"sed -i 's|image: 127.0.0.1:1/|image: |' {MANIFEST}")

    restored = cluster.paste(restore).succeeds()
    assert "late" in client.names("namespaces")
    assert_changed_nothing(refused)
    refused.says(f"cp3: it has data up to {AGE}", f"snapshot cp1:{snapshot} has data up to {AGE}", f"snapshot cp3:.* up to {AGE}", f"archive .* up to {AGE}")
    refused.says("torn.db is damaged")
    chosen.says("although the snapshot cp1:.* has newer data", "cannot be pulled, so nothing was stopped")
    assert not restored.lines("Newer data exists")
