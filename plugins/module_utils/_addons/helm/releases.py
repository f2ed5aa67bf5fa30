# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare Helm releases with their descriptions. Helm keeps them in Secrets, so that takes neither Helm nor a chart."""

from __future__ import annotations

import base64
import gzip
import hashlib
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject, epoch_seconds

# Labels of a release: `installed` or `adopted`, and the checksum of a chart from the controller.
ORIGIN, DIGEST = "quorum.kubeadm/origin", "quorum.kubeadm/chart"
# A checksum of the values that the collection gave. `helm upgrade` copies it to a revision with other values.
VALUES = "quorum.kubeadm/values"
REMOTE = "remote"
SHOWN_VALUES = 5


class Wanted(NamedTuple):
    """A release as it is described."""

    name: str
    namespace: str
    chart: str = ""
    version: str = ""
    values: Mapping[str, Any] = {}
    state: str = "present"
    repository: str = ""
    username: str = ""
    password: str = ""
    ca: str = ""
    plain_http: bool = False
    adopt: bool = False
    skip_crds: bool = False
    wait: bool = True
    timeout: int = 300
    archive: str = ""
    """A chart from the controller, in base64; `chart` is then its name."""
    digest: str = REMOTE
    pod_network: bool = False
    """Whether it has a pod on every node, so that `timeout` applies only to a rollout that makes no progress."""
    keeps_version: bool = False
    """Whether `version` is only a default, which an installed release does not follow."""
    step: int = 0
    """By how many minor versions it can change at once; 0: any."""
    fixed: Mapping[str, Any] = {}
    """The paths of values that an installed release must keep, with the chart's defaults."""

    def __str__(self) -> str:
        return f"{self.namespace}/{self.name}"


class Revision(NamedTuple):
    """A revision of a release as Helm has stored it."""

    number: int
    status: str
    chart: str
    version: str
    values: Mapping[str, Any]
    manifest: str
    labels: Mapping[str, str]
    created: int


def parse_revisions(secrets: Iterable[KubernetesObject]) -> list[Revision]:
    """The latest first."""
    revisions = []
    for secret in secrets:
        stored = json.loads(gzip.decompress(base64.b64decode(base64.b64decode(secret["data"]["release"]))))
        chart, metadata = stored["chart"]["metadata"], secret["metadata"]
        revisions.append(
            Revision(
                number=stored["version"],
                status=stored["info"]["status"],
                chart=chart["name"],
                version=chart["version"],
                values=stored.get("config") or {},
                manifest=stored.get("manifest", ""),
                labels=metadata["labels"],
                created=epoch_seconds(metadata["creationTimestamp"]),
            )
        )
    return sorted(revisions, key=lambda one: -one.number)


def read_revisions(kubectl: Kubectl, wanted: Wanted) -> list[Revision]:
    """Without those that were superseded; none for a release that was uninstalled with its history kept."""
    selector = f"--selector=owner=helm,name={wanted.name},status!=superseded"
    revisions = parse_revisions(kubectl.within().objects("get", "secrets", f"--namespace={wanted.namespace}", selector))
    return [] if revisions and revisions[0].status == "uninstalled" else revisions


def same_version(one: str, other: str) -> bool:
    return one.lstrip("v") == other.lstrip("v")


def changed_values(before: Any, after: Any, path: str = "") -> Iterator[str]:
    """The paths at which two sets of values differ."""
    if isinstance(before, Mapping) and isinstance(after, Mapping):
        for key in sorted({*before, *after}):
            below = f"{path}.{key}" if path else key
            yield from changed_values(before[key], after[key], below) if key in before and key in after else [below if key in after else f"{below} (removed)"]
    # Helm stores every number as a float.
    elif json.loads(json.dumps(before), parse_int=float) != json.loads(json.dumps(after), parse_int=float):
        yield path


def values_digest(values: Mapping[str, Any]) -> str:
    """Short, so that it cannot confirm a guessed secret."""
    return hashlib.sha256(json.dumps(json.loads(json.dumps(values), parse_int=float), sort_keys=True).encode()).hexdigest()[:4]


def has_edited_values(there: Revision) -> bool:
    return there.labels.get(VALUES) not in (None, values_digest(there.values))


def _check_step(wanted: Wanted, there: Revision) -> None:
    (major, minor), (new_major, new_minor) = (map(int, re.findall(r"\d+", version)[:2]) for version in (there.version, wanted.version))
    if major != new_major or abs(new_minor - minor) > wanted.step:
        following = minor + (wanted.step if (new_major, new_minor) > (major, minor) else -wanted.step)
        raise Refused(f"has version {there.version}, and cannot go to {wanted.version} in one step; install the latest {major}.{following} first")


def _value_at(values: Any, path: str, default: Any) -> Any:
    for key in path.split("."):
        values = values.get(key) if isinstance(values, Mapping) else None
    return default if values is None else values


def _check_fixed(wanted: Wanted, there: Revision) -> None:
    for path, default in wanted.fixed.items():
        now, then = (_value_at(values, path, default) for values in (there.values, wanted.values))
        if now != then:
            raise Refused(f"has {path} {now}, and with {then} running pods would lose their network; write {now} for it into its values")


def decide(wanted: Wanted, there: Revision | None) -> tuple[str, str]:
    """What to do (`none`, `install`, `upgrade` or `uninstall`), and a description without any value. Raises Refused for a release that is not ours."""
    if there is None:
        return ("none", "") if wanted.state == "absent" else ("install", f"install {wanted.chart} {wanted.version}")
    if wanted.state == "absent":
        if there.labels.get(ORIGIN) != "installed":
            write = f"delete the entry, or run `helm uninstall --namespace {wanted.namespace} {wanted.name}` where it was installed from"
            raise Refused(f"was not installed by this collection, which therefore does not remove it; {write}")
        return "uninstall", "uninstall"
    if ORIGIN not in there.labels and not wanted.adopt:
        write = f"copy its values from your own `helm get values --namespace {wanted.namespace} {wanted.name}`, and write adopt: true"
        raise Refused(f"exists, and was not installed by this collection; to manage it here, {write}")
    if there.chart != wanted.chart.rpartition("/")[2]:
        raise Refused(f"is a release of the chart {there.chart}, whose objects {wanted.chart} would delete; write another name, or state: absent first")
    if wanted.step:
        _check_step(wanted, there)
    _check_fixed(wanted, there)
    paths = list(changed_values(there.values, wanted.values))
    more = f" and {len(paths) - SHOWN_VALUES} more" if len(paths) > SHOWN_VALUES else ""
    is_same = same_version(there.version, wanted.version)
    reasons = {
        "adopt it": ORIGIN not in there.labels,
        "record the values that were set with `helm upgrade`": has_edited_values(there) and not paths,
        f"replace revision {there.number}, which is {there.status}": there.status != "deployed",
        f"change version {there.version} to {wanted.version}": not is_same,
        "apply the changed files of the chart": is_same and there.labels.get(DIGEST, wanted.digest) != wanted.digest,
        f"change {', '.join(paths[:SHOWN_VALUES])}{more}": bool(paths),
    }
    reason = "; ".join(text for text, holds in reasons.items() if holds)
    return ("upgrade" if reason else "none"), reason
