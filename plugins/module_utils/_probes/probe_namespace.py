# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where probes put their objects: in a temporary namespace, or in an existing one if a temporary one would not be admitted or could not be deleted."""

from __future__ import annotations

import re
from typing import Any, Iterable, Mapping, NamedTuple, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject, as_list, condition, may_pass

OWNER = "quorum.kubeadm/owner"
KLOG = re.compile(r"^[IWEF]\d{4} ")
# These are final, even if they go on with words that a restarting API server causes too, such as "connection refused".
ADMISSION = re.compile(r'(?:admission|failed calling) webhook "|AdmissionPolicy ')
REJECTED = re.compile(r'is forbidden|is invalid|\(Forbidden\)|namespaces "[^"]*" not found')
PAUSE = 1.0
ADVICE = "To admit them, name an existing namespace in cluster_probe_namespace, or the labels that a policy requires in cluster_probe_labels"


class NotAdmitted(KubectlError):
    """The API server has rejected an object; the text is the server's."""


class Place(NamedTuple):
    """A namespace for the objects of one probe."""

    namespace: str
    owner: str
    """Identifies the probe's objects, as the value of the label OWNER."""
    temporary: bool
    labels: Mapping[str, str] = {}
    """The user's, for every object."""

    @property
    def name(self) -> str:
        """The name of the objects, or its beginning."""
        return "probe" if self.temporary else self.owner

    @property
    def selection(self) -> list[str]:
        """kubectl's arguments for these objects and no others."""
        return [f"--namespace={self.namespace}", f"--selector={OWNER}={self.owner}"]

    def metadata(self, name: str) -> dict[str, Any]:
        """The metadata of an object in the namespace."""
        return {"name": name, "namespace": self.namespace, "labels": {"app.kubernetes.io/managed-by": "quorum.kubeadm", **self.labels, OWNER: self.owner}}

    def namespace_objects(self) -> list[KubernetesObject]:
        """The Namespace, if it is to be created."""
        metadata = {"name": self.namespace, "labels": self.metadata("")["labels"]}
        return [{"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}] if self.temporary else []


def api_services(documents: Iterable[KubernetesObject]) -> list[dict[str, Any]]:
    """Each APIService with its Service, and why it is unavailable."""
    found = []
    for document in documents:
        available = condition(document, "Available")
        why = ": ".join(filter(None, (available.get("reason"), available.get("message")))) or "it has no status yet"
        service = document["spec"].get("service")
        found.append(
            {
                "name": document["metadata"]["name"],
                "service": f"{service['namespace']}/{service['name']}" if service else "",
                "problem": "" if available.get("status") == "True" else why,
            }
        )
    return found


def read_api_services(kubectl: Kubectl) -> list[dict[str, Any]]:
    """The cluster's APIServices."""
    return api_services(kubectl.pages("/apis/apiregistration.k8s.io/v1/apiservices"))


def places(kubectl: Kubectl, owner: str, existing: str, fallback: str, labels: Mapping[str, str]) -> list[Place]:
    """The places to try, in order. A namespace that the user has named is the only one."""
    if existing:
        return [Place(existing, owner, False, labels)]
    temporary, other = Place(owner, owner, True, labels), Place(fallback, owner, False, labels)
    if not fallback:
        return [temporary]
    # The namespace controller finishes no deletion while any API is unavailable.
    return [other] if any(one["problem"] for one in read_api_services(kubectl)) else [temporary, other]


def rejection(stderr: str) -> str:
    """The server's words if kubectl failed because a request was not admitted; of several objects, those about the first."""
    lines = [line for line in stderr.splitlines() if not KLOG.match(line) and not line.startswith("Warning: ")]
    for error in re.split(r"(?m)^(?=Error from server)", "\n".join(lines)):
        if ADMISSION.search(error) or (REJECTED.search(error) and not may_pass(error)):
            return re.sub(r'^Error from server[^:]*: (?:error when creating "STDIN": )?', "", " ".join(error.split()))
    return ""


def request(kubectl: Kubectl, *arguments: str, stdin: str | None = None) -> str:
    """Call kubectl, but raise NotAdmitted at once for a rejection."""
    result = kubectl.attempt(*arguments, stdin=stdin)
    if result.rc == 0:
        return result.stdout
    words = rejection(result.stderr)
    if not words:
        try:
            return kubectl(*arguments, stdin=stdin)
        except KubectlError as error:
            words = rejection(str(error).partition("` failed: ")[2])
            if not words:
                raise
    raise NotAdmitted(words)


def create(kubectl: Kubectl, objects: Sequence[KubernetesObject]) -> None:
    """Create objects; not by `kubectl create`, which cannot be repeated after a lost answer."""
    if objects:
        request(kubectl, "apply", "--server-side", "--force-conflicts", "--filename=-", "--output=name", stdin=as_list(objects))


def delete_namespace(kubectl: Kubectl, namespace: str) -> bool:
    """Delete a namespace and see it gone; return whether it existed. The wait ends early if the namespace controller reports that it cannot finish."""
    for attempt in attempts(kubectl.deadline, PAUSE):
        found = kubectl.at_least(10).objects("get", "namespace", namespace, "--ignore-not-found")
        if not found:
            return attempt > 1
        if attempt == 1:
            request(kubectl.at_least(10), "delete", "namespace", namespace, "--ignore-not-found", "--wait=false")
        held = [one for one in found[0].get("status", {}).get("conditions", []) if one["status"] == "True"]
        if any(one["type"] == "NamespaceDeletionDiscoveryFailure" or "webhook" in one["message"] for one in held):
            break
    raise KubectlError("; ".join(["it is still terminating", *(one["message"] for one in held)]))
