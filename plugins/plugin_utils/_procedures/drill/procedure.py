# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The procedure `drill`: break the endpoint, and measure what that costs."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import TAKEOVER, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.drill import checks, foreign_proxies

DRILL_WORDS = (
    "drill_confirm drill_timings drill_faults drill_repeats drill_write_budget drill_lead drill_hold drill_quiet drill_tail drill_recovery drill_probes "
    "drill_probe_count drill_rate drill_output drill_power_off_command drill_power_on_command drill_freeze_command drill_thaw_command "
    "drill_cut_off_command drill_reconnect_command drill_pull_cable_command drill_plug_cable_command drill_reboot_command drill_boot_command "
    "drill_block_vrrp_command drill_pass_vrrp_command drill_prometheus drill_worker drill_pod_view drill_pod_limits drill_longest_hold "
    "drill_http_ports drill_tls_ports"
)

DRILL = Procedure(
    name="drill",
    playbook="quorum.kubeadm.drill",
    aspects=frozenset({"description", "reached", "one cluster", "registered", "serving", "existing", "alone"}),
    # The inputs of the role that the playbook leaves to the user.
    words=(*DRILL_WORDS.split(), TAKEOVER),
    checks=(foreign_proxies.check_proxies, checks.check_no_renewal_due),
    planned=foreign_proxies.planned,
)
