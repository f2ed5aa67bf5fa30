# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program of the renewal timer: the steps of renew_certificates, for the host that it runs on."""

from __future__ import annotations

import json
import os
import sys
import time
import zlib
from datetime import datetime, timezone
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import ROTATION
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.certificate_renewal import certificates
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import (
    AUTHORITIES,
    KUBELET_CLIENT,
    RENEWED_BY_KUBEADM,
    Certificate,
    has_expired,
    moment,
    read_certificates,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal import status, timing, turns
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, leadership
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import is_dedicated, read_etcd_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import wait_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_output import redact
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import BusyError, KubeadmError, exclusively
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import balancer, gate, serving
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.balancer import OUT_OF_SERVICE
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import back_off, kubelet, kubelet_server, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.component_restarts import bring_up
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_ip import require_own_address
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    KUBELET_KUBECONFIG,
    UNFINISHED_MARK,
    certificates_dir,
    located,
    read_api_server,
    read_node_name,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.activity import LOCK as REPAIR_LOCK

# Seconds until every proxy has noticed that, has let requests finish (UNREADY of proxy-state), and has closed the remaining connections.
DRAINING = 7
# Seconds for a component to start, and for what should be there already.
STARTING, BRIEFLY = 300, 40
EXPLAINED = (*FAILURES, BusyError, KubeadmError, KubectlError, NoControlPlane, Refused, ValueError, etcd.EtcdError, static_pods.NotUp)


def _say(text: str) -> None:
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


def _now() -> datetime:
    return datetime.now(timezone.utc)


def _kubelet_is_started() -> bool:
    """One whose certificate has expired keeps restarting."""
    return run(["systemctl", "is-active", "kubelet.service"]).stdout.strip() in ("active", "activating")


class Renewer:
    """One run of the timer. `release` follows it, however it ends."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self._settings = json.loads((root / status.SETTINGS).read_bytes())
        self._server = read_api_server(root)
        given = balancer.Balancer(**self._settings["balancer"]) if "balancer" in self._settings else None
        self._balancer = given if given and given.asks(root) else None
        self._name = read_etcd_facts(root)["name"] or read_node_name(root) or ""

    def attempt(self) -> None:
        root, due, stage = self._root, self._due(), status.read(self._root)["stage"]
        if (due or stage) and ((root / KUBELET_KUBECONFIG).exists() or is_dedicated(root)):
            self._check_host()
            if stage == status.RESCUE or self._is_at_risk(due):
                self._rescue()
            elif not stage and (start := timing.postponed_until(due, self._settings["schedule"], _now(), run)):
                _say(f"Certificates are due, and will be renewed at {start:%Y-%m-%d %H:%M} UTC")
                return
            try:
                self._in_turn()
            except Refused:
                self._rescue_if_at_risk()
                raise
            _say("The renewal is complete")
        status.note(root, stage="", problem="")

    def _due(self) -> list[Certificate]:
        # People copy admin.conf to workers.
        is_worker = not (self._server or is_dedicated(self._root))
        due = [one for one in timing.renewable(self._root) if timing.is_due(one, _now()) and not (is_worker and one["name"] in RENEWED_BY_KUBEADM)]
        return due + [one for one in read_certificates(self._root) if self._server and one["name"] == KUBELET_CLIENT and has_expired(one, _now())]

    @staticmethod
    def _is_at_risk(due: list[Certificate]) -> bool:
        return any(one["name"] in (*RENEWED_BY_KUBEADM, KUBELET_CLIENT) and timing.is_last_chance(one, _now()) for one in due)

    def _check_host(self) -> None:
        root = self._root
        if located(root, ROTATION).exists():
            raise Refused("certificates are due, but the CAs are being rotated: finish that with quorum.kubeadm.rotate_ca")
        if (root / UNFINISHED_MARK).exists() or (root / REPAIR_LOCK).exists():
            raise Refused("a join, reset, restore or repair of this host has not finished")
        if invalid := [one["name"] for one in read_certificates(root) if one["name"] in AUTHORITIES and timing.is_invalid(one, _now())]:
            raise Refused(f"{', '.join(invalid)}: not valid now. Check this host's clock, or run quorum.kubeadm.rotate_ca")
        if not wait_until(_kubelet_is_started, Deadline(BRIEFLY), 1.0):
            raise Refused("the kubelet is stopped")

    def _check_clock(self) -> None:
        """What a clock far ahead signs is not yet valid for the others. Kubelets write their own time into their Leases."""
        leases = local_kubectl(Deadline(BRIEFLY), self._root).objects("--namespace=kube-node-lease", "get", "leases")
        times = [moment(one["spec"]["renewTime"]) for one in leases if one["metadata"]["name"] != self._name and one["spec"].get("renewTime")]
        if times and _now() - max(times) > timing.BACKDATED:
            raise Refused("no other node has reported for five minutes by this host's clock: check the clocks")

    def _renew_files(self, check_mode: bool = False) -> list[str]:
        names = {one["name"] for one in self._due()}
        # Together, so that the components restart once for all of them.
        if not names.isdisjoint(RENEWED_BY_KUBEADM):
            names.update(RENEWED_BY_KUBEADM)
        given = {"renew": "due", "cluster_configuration": {**self._settings["configuration"], "certificatesDir": f"/{certificates_dir(self._root)}"}}
        with exclusively(self._root) as runner:
            done = certificates(given, check_mode, runner, self._root, lambda one, _time: one["name"] in names, unattended=True)
        if done["renewed"] and not check_mode:
            _say(f"Renewed: {', '.join(done['renewed'] + done['copies'])}")
        return done["renewed"]

    def _rescue_if_at_risk(self) -> None:
        """The last chance may come during a wait, and so may a rotation."""
        if self._is_at_risk(self._due()):
            self._check_host()
            self._rescue()

    def _rescue(self) -> None:
        """Do what needs no turn, which may never come. etcd and the API server load new certificates for new connections; the other two have to restart."""
        root = self._root
        _say("Certificates have expired or are about to: renewing the files out of turn")
        status.note(root, stage=status.RESCUE)
        self._renew_files()
        if self._server:
            if not static_pods.processes(static_pods.KUBE_APISERVER, root):
                # It waits up to five minutes before it starts again what kept failing.
                kubelet.restart(run)
            if wait_ready(root, self._server, BRIEFLY):
                self._restart(static_pods.KUBE_APISERVER)
                static_pods.wait_up(static_pods.KUBE_APISERVER, [], STARTING, root)
            self._restart(static_pods.CONTROLLER_MANAGER, static_pods.SCHEDULER)
        status.note(root, stage=status.WAITING)

    def _restart(self, *components: str) -> None:
        for component in static_pods.outdated(self._root, components):
            back_off.clear([component], run, self._root)
            static_pods.start_anew(component, STARTING, self._root)
            _say(f"Restarted out of turn: {component}")

    def _in_turn(self) -> None:
        root, spread = self._root, self._settings["interval"] * 0.75
        if self._server or is_dedicated(root):
            require_own_address(root, run)
        if self._server:
            turns.take_lease(root, max(spread, STARTING), self._rescue_if_at_risk)
            self._visit()
        elif is_dedicated(root):
            with turns.among_members(root, self._settings["etcd_prefix"], max(spread, STARTING)):
                self._visit()
        else:
            # A kubelet may not take the Lease, so each worker has a delay of its own.
            time.sleep(spread * zlib.crc32(self._name.encode()) / 2**32)
            self._check_host()
            status.note(root, stage=status.RESTART)
            self._renew_files()
            kubelet.wait_up(STARTING, run, root)

    def _visit(self) -> None:
        root = self._root
        # The run that was waited for may have begun a rotation, or renewed everything.
        self._check_host()
        restarts = set(self._renew_files(check_mode=True)) & set(RENEWED_BY_KUBEADM) or static_pods.outdated(root)
        _say(f"It is this host's turn. {gate.wait_until_open(self._name, BRIEFLY)}")
        if self._server:
            self._check_clock()
        if restarts:
            comparison.record(root)
            self._move_traffic()
            gate.wait_until_open(self._name, BRIEFLY)
        status.note(root, stage=status.RESTART)
        self._renew_files()
        try:
            _say(f"Restarted: {', '.join(bring_up(STARTING, False, run, root, keep_quorum=True)) or 'no component'}")
        except Refused:
            # Another member has failed, and nothing was restarted here.
            status.note(root, stage=status.WAITING)
            raise
        if self._server:
            has_left = (root / OUT_OF_SERVICE).exists()
            serving.wait_until_back(self._name, True, STARTING)
            if has_left and self._balancer:
                _say(balancer.describe(balancer.watch(self._balancer, self._server, self._server, False), "this host", False))

    def _move_traffic(self) -> None:
        """The VIP stays, since HAProxy goes on."""
        root = self._root
        if self._server and kubelet_server.another_ready(local_kubectl(Deadline(BRIEFLY), root), self._server, root):
            if self._balancer:
                # Whatever the load balancer does: certificates that expire cost more than a few requests.
                _say(balancer.leave(root, self._balancer, self._server, ""))
                if (root / OUT_OF_SERVICE).exists():
                    balancer.close_connections(self._server, run)
            else:
                step_records.mark(root / OUT_OF_SERVICE)
                time.sleep(DRAINING)
        if endpoints := etcd.local_endpoints(root):
            leadership.move(etcd.asker(root), endpoints, self._name, [], False)


def release(root: Path, result: str) -> None:
    """Return the host to service, unless its API server answers wrongly. `result` is systemd's word for how the run has ended."""
    # The timer also starts in the middle of a playbook's visit, whose mark is not empty.
    if not text_of(root / OUT_OF_SERVICE) and not (comparison.recorded(root) and comparison.DIFFERS in status.read(root)["problem"]):
        step_records.clear(root / OUT_OF_SERVICE)
    if result != "success" and (result != "exit-code" or not status.read(root)["problem"]):
        status.note_failure(root, f"it was interrupted ({result})")
    left = status.read(root)
    if not left["lease"]:
        return
    is_half_done = left["stage"] == status.RESTART
    if is_half_done and _kubelet_is_started():
        with kubelet_server.elsewhere(run, root, when=False):
            _say("The renewal is unfinished; the next run continues it")
    turns.release_lease(root, left["problem"] if is_half_done else "")


def main(command: str, root: Path = Path("/")) -> None:
    """Entry point: `renew` or `release`."""
    try:
        status.note(root)
        if command == "renew":
            Renewer(root).attempt()
        else:
            release(root, os.environ.get("SERVICE_RESULT", "success"))
    except EXPLAINED as error:
        problem = redact(str(error))
        # The first failure is the cause.
        if command == "renew" or not status.read(root)["problem"]:
            status.note_failure(root, problem)
        raise SystemExit(f"The renewal failed: {problem}") from None
