# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.cluster_inputs had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, Network, as_address, is_dns_name, is_numeric_name, release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import (
    DEFINITIONS,
    INPUT_NAMES,
    SECRETS,
    SWITCHES,
    ClusterInputs,
    HostInputs,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.document_checks import ETCD_SANS, FIREWALL_PEERS, KUBEADMS_OWN, MANAGED, NEW_SECRET
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import (
    OTHER_WORDS,
    Inputs,
    Untemplated,
    normalized,
    read,
    read_inputs,
    unknown_names,
    without_secrets,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.inputs_page import SECTIONS, markdown
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import (
    JOINED,
    ONCE,
    PREFIX,
    RECONFIGURED,
    RECONFIGURED_NODE,
    ROTATED,
    RUN,
    UPGRADED,
    Check,
    option,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.value_checks import DEFAULT_KUBERNETES_VERSION, KUBERNETES_MINORS

__all__ = [
    "DEFAULT_KUBERNETES_VERSION",
    "DEFINITIONS",
    "ETCD_SANS",
    "FIREWALL_PEERS",
    "INPUT_NAMES",
    "JOINED",
    "KUBEADMS_OWN",
    "KUBERNETES_MINORS",
    "MANAGED",
    "NEW_SECRET",
    "ONCE",
    "OTHER_WORDS",
    "PREFIX",
    "RECONFIGURED",
    "RECONFIGURED_NODE",
    "ROTATED",
    "RUN",
    "SECRETS",
    "SECTIONS",
    "SWITCHES",
    "UPGRADED",
    "Address",
    "Check",
    "ClusterInputs",
    "HostInputs",
    "Inputs",
    "Network",
    "Problem",
    "Untemplated",
    "as_address",
    "is_dns_name",
    "is_numeric_name",
    "markdown",
    "normalized",
    "option",
    "read",
    "read_inputs",
    "release",
    "unknown_names",
    "without_secrets",
]
