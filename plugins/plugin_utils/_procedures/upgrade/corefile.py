# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether kubeadm can migrate CoreDNS. The new kubeadm is not on the nodes yet, and would say so only after the first of them is drained.

The tables say what github.com/coredns/corefile-migration v1.0.36 knows.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.edits.kubeadm_objects import split_image
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.addon_settings import Report
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.structure import parse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import tables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import minor

PLUGINS_CHECK, MIGRATION_CHECK = "CoreDNSUnsupportedPlugins", "CoreDNSMigration"
RELEASES = (
    "1.8.0 1.8.3 1.8.4 1.8.5 1.8.6 1.8.7 1.9.0 1.9.1 1.9.2 1.9.3 1.9.4 1.10.0 1.10.1 1.11.0 1.11.1 1.11.3 1.11.4 1.12.0 1.12.1 1.12.2 1.12.3 1.12.4 "
    "1.13.0 1.13.1 1.13.2 1.14.0 1.14.1 1.14.2 1.14.3 1.14.4 1.14.6 1.14.7 1.15.0"
).split()
OPTIONS = {
    **dict.fromkeys(("autopath", "loadbalance", "loop", "prometheus", "ready", "reload"), ""),
    "cache": "denial disable keepttl prefetch serve_stale servfail success",
    "errors": "consolidate stacktrace",
    "forward": "except expire failfast_all_unhealthy_upstreams force_tcp health_check max_concurrent max_fails next policy prefer_udp tls tls_servername",
    "health": "lameduck",
    "hosts": "fallthrough no_reverse reload ttl",
    "k8s_external": "apex fallthrough ttl",
    "kubernetes": "endpoint endpoint_pod_names fallthrough ignore kubeconfig labels namespaces noendpoints pods tls ttl",
    "log": "class",
    "rewrite": "class cname_target edns0 name ttl type",
    "transfer": "to",
}
# What the library takes for an address in the plugin hosts; ::1 is not among them.
ADDRESS = re.compile(r"\d(\.\d{1,3}){3}|[\da-f]:[\da-f:]+:[\da-f]", re.IGNORECASE)


def unsupported(directives: Sequence[str]) -> Iterator[str]:
    for directive in directives:
        plugin, _space, option = directive.partition(" ")
        if plugin not in OPTIONS:
            yield from [] if option else [plugin]
        elif option and option not in OPTIONS[plugin].split() and not (plugin == "hosts" and ADDRESS.search(option)):
            yield directive


def release_of(kubernetes: str) -> str:
    """The release of CoreDNS that kubeadm installs."""
    return next((split_image(image)[1].lstrip("v") for image in tables.of(minor(kubernetes))["images"] if "/coredns:" in image), "")


def obstacles(seen: Seen, report: Report) -> Iterator[str]:
    """For the whole path of the upgrade."""
    if "directives" not in report:
        return
    upgrade, dns = seen.plan["upgrade"], (parse(seen.cluster["documents"]["cluster"]) or {}).get("dns") or {}
    # Only `kubeadm upgrade apply` has these preflight checks.
    first = next((host for host, visit in upgrade["nodes"].items() if visit["mode"] == "apply"), None)
    ignored = [name.lower() for name in seen.plan["nodes"][first]["upgrade_configuration"].get("ignorePreflightErrors", [])] if first else ["all"]
    checks = [name for name in (PLUGINS_CHECK, MIGRATION_CHECK) if not {"all", name.lower()} & set(ignored)]

    def ignoring(*names: str) -> str:
        return f"write cluster_ignore_preflight_errors: [{', '.join([*seen.plan['inputs']['ignore_preflight_errors'], *names])}]"

    image, targets = seen.cluster["addons"].get("coredns", ""), [release_of(version) for version in (upgrade["version"], *upgrade["further"])]
    if not image and report["directives"] is not None:
        # kubeadm may find a Deployment of another name by its label.
        return
    there = split_image(image)[1].lstrip("v") if report["directives"] is not None else ""
    reaches = there in RELEASES and targets[0] in RELEASES[RELEASES.index(there) :]
    # A later patch release of kubeadm may have installed a CoreDNS that the tables lack.
    if not reaches and (not there or dns.get("imageTag") or dns.get("disabled") or report["dns_image_edited"]):
        problem = f"kubeadm {upgrade['version']} cannot migrate {f'CoreDNS {there}' if there else 'a CoreDNS that is missing or has no tag'} to {targets[0]}"
        if there and not dns.get("disabled"):
            # Its phase addon/coredns fails too, whatever is ignored.
            yield (
                f"{problem}; remove dns.imageTag from cluster_kubeadm_config and run quorum.kubeadm.reconfigure, which returns to kubeadm's CoreDNS, "
                "or first write dns: {disabled: true} there, which leaves CoreDNS to you"
            )
        elif checks:
            yield f"{problem}; {ignoring(*checks)}"
    elif PLUGINS_CHECK in checks and (set(targets) != {there} if reaches else minor(upgrade["version"]) > minor(upgrade["there"])):
        if names := ", ".join(unsupported(report["directives"])):
            yield (
                f"the Corefile in the ConfigMap kube-system/coredns has {names}, which kubeadm cannot migrate; check that CoreDNS {targets[-1]} accepts "
                f"these lines, which then stay as they are, and {ignoring(PLUGINS_CHECK)}"
            )
