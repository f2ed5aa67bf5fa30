# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step of an upgrade that raises etcd to the patch release which the next minor of etcd requires, and which no kubeadm installs."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._bundle.bundle_images import component
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_contents
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import ETCD, EtcdStep, Upgrade, etcd_release, minor


class Bundled(NamedTuple):
    """An image of etcd in a bundle, and the other components whose images that bundle has."""

    image: str
    bundle: str
    others: list[str]


def tags(situation: Situation) -> dict[str, str]:
    """The tag of etcd's image on each host that has a member."""
    return {one.host: one.components[ETCD] for one in situation.versions if ETCD in one.components}


def _floor(version: str) -> tuple[int, ...]:
    """The release to which members are raised before this version of Kubernetes; empty where there is no such step."""
    row = MINORS.get(minor(version))
    return (etcd_release(row.etcd_before) if row else None) or ()


def raised(members: Mapping[str, str], version: str) -> list[str]:
    """The hosts whose members the step raises before this version: those with an earlier patch release of the same minor."""
    floor = _floor(version)
    return [host for host, tag in members.items() if (there := etcd_release(tag)) and there[:2] == floor[:2] and there < floor]


def is_automatic(situation: Situation, following: Upgrade) -> bool:
    """Not against a tag of the user's, and not on a control plane that has its upgrade behind it."""
    return following["own_etcd"] and set(raised(tags(situation), following["version"])) <= set(following["nodes"])


def _directories(situation: Situation, version: str, before: str, host: str) -> list[str]:
    return list(dict.fromkeys(situation.bundle_path(one, situation.hosts[host]) for one in (version, before)))


def _from_bundles(situation: Situation, version: str, before: str, host: str) -> Bundled | None:
    """A suitable image in the bundle of the version, or else in that of the version before it."""
    floor = _floor(version)
    for bundle in _directories(situation, version, before, host):
        images = bundle_contents.images(bundle)
        for image in images:
            found = etcd_release(image.rpartition(":")[2]) if component(image) == ETCD else None
            if found and found[:2] == floor[:2] and found >= floor:
                return Bundled(image, bundle, sorted({component(one) for one in images} - {ETCD}))
    return None


def step(situation: Situation, following: Upgrade) -> EtcdStep | None:
    """What is done to etcd before the first node is upgraded; None for nothing."""
    version, members = following["version"], tags(situation)
    hosts = raised(members, version) if is_automatic(situation, following) else []
    if not hosts:
        return None
    there = {host: found["images"][ETCD] for host in members if (found := situation.hosts[host].found)}
    # A control plane that a killed run has left out of service is put back first, also if its member is done.
    done = {host: there[host] for host in situation.left_in_maintenance if host in there}
    if situation.inputs.install_source != "bundle":
        tag = MINORS[minor(version)].etcd_before
        return EtcdStep(images={**done, **{host: f"{there[host].rpartition(':')[0]}:{tag}" for host in hosts}}, bundle="", bundles={}, others=[])
    sources = {host: source for host in (*hosts, *done) if (source := _from_bundles(situation, version, following["there"], host))}
    if not set(hosts) <= set(sources):
        return None
    return EtcdStep(
        images={**done, **{host: sources[host].image for host in hosts}},
        bundle=sources[hosts[0]].bundle,
        bundles={host: source.bundle for host, source in sources.items()},
        others=sorted({other for source in sources.values() for other in source.others}),
    )


def check_tag(situation: Situation) -> Iterator[Problem]:
    """kubeadm leaves etcd as it is while its configuration has a tag. Only a new minor of Kubernetes is refused for that, and only before it has begun."""
    following, wanted = situation.upgrade, situation.inputs.kubernetes_version
    if following is None or following["own_etcd"] or minor(following["there"]) >= minor(wanted) or minor(wanted) not in MINORS:
        return
    brought = MINORS[minor(wanted)].etcd
    behind = {tag for tag in tags(situation).values() if (there := etcd_release(tag)) and there < (etcd_release(brought) or ())}
    if behind:
        yield Problem(
            "cluster_kubeadm_config",
            f"has etcd.local.imageTag, so etcd would stay at {listed(sorted(behind))}, although Kubernetes 1.{minor(wanted)} comes with {brought}",
            "delete the tag. To choose a release, write its tag after the upgrade, and run `ansible-playbook quorum.kubeadm.reconfigure`",
        )


def check_bundles(situation: Situation) -> Iterator[Problem]:
    """Also for the later versions of a path."""
    following = situation.upgrade
    if following is None or situation.inputs.install_source != "bundle" or not is_automatic(situation, following):
        return
    versions = [following["version"], *following["further"]]
    releases = {host: found for host, tag in tags(situation).items() if (found := etcd_release(tag))}
    for before, version in zip([following["there"], *versions], versions, strict=False):
        floor = _floor(version)
        lacking = [host for host, there in releases.items() if there < floor and _from_bundles(situation, version, before, host) is None]
        for places in dict.fromkeys(tuple(_directories(situation, version, before, host)) for host in lacking):
            image = f"registry.k8s.io/etcd:{MINORS[minor(version)].etcd_before}"
            yield Problem(
                "cluster_bundle_path",
                f"etcd must be raised to {'.'.join(map(str, floor))} or a later patch release before Kubernetes {version}, and "
                f"no such image is in {' or '.join(places)}",
                f"add {image} to cluster_bundle_images, {bundle_contents.MAKE}"
                if bundle_contents.items(places[0])
                else f"add {image} to the bundle as images/etcd-later.tar, with its line in SHA256SUMS",
            )
