# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What no dry run can know: which requests fail once a drain has evicted the last pod of a webhook."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, Request, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import Webhook
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.label_selectors import selects


def _covers(rule: Mapping[str, Any], request: Request) -> bool:
    """The version is not compared: by default a rule also covers the other versions of a resource."""
    plural, _slash, subresource = request.resource.partition("/")
    patterns = (one.partition("/") for one in rule["resources"])
    return (
        not {"*", request.operation}.isdisjoint(rule["operations"])
        and not {"*", request.api_version.rpartition("/")[0]}.isdisjoint(rule["apiGroups"])
        and rule.get("scope", "*") in ("*", "Namespaced" if request.target["metadata"].get("namespace") else "Cluster")
        and any(first in ("*", plural) and second in ("*", subresource) for first, _slash, second in patterns)
    )


class ServedWebhooks:
    """The webhooks that fail closed and that pods serve. Pods are named as namespace/name."""

    def __init__(self, api: Api, webhooks: Sequence[Webhook]) -> None:
        self._api, self._all = api, webhooks
        self._read: dict[str, KubernetesObject] = {}
        self.webhooks = [one for one in webhooks if one["fails_closed"] and one["endpoints"] and all(endpoint["pod"] for endpoint in one["endpoints"])]
        # Read now: the pod may be gone when it is needed.
        self._pod = {one["service"]: self._metadata("pods", *one["endpoints"][0]["pod"].split("/")) for one in self.webhooks}

    def _metadata(self, resource: str, namespace: str, name: str) -> KubernetesObject:
        path = path_of("v1", resource, namespace, name)
        if path not in self._read:
            self._read[path] = self._api.get(path, metadata_only=True) or {"metadata": {"namespace": namespace, "name": name}}
        return self._read[path]

    def update(self, webhooks: Iterable[Webhook]) -> None:
        """Take the present state of the same Services, which may have no endpoints now."""
        self.webhooks = [one for one in webhooks if one["fails_closed"] and one["service"] in self._pod]

    @property
    def pods(self) -> dict[str, str]:
        """The node of each pod that serves."""
        return {endpoint["pod"]: endpoint["node"] for one in self.webhooks for endpoint in one["endpoints"]}

    def configurations(self, message: str) -> list[str]:
        """Return the configurations of any webhook in a message: the API server names only the webhook."""
        return [f"{one['kind']} {one['configuration']}" for one in self._all if f'webhook "{one["name"]}"' in message]

    def intercepts(self, webhook: Webhook, request: Request) -> bool:
        """Tell whether the rules and selectors of a webhook match a request."""
        namespace = request.target["metadata"].get("namespace")
        # An Eviction and a Binding have no labels.
        labels = {} if request.operation == "CREATE" and "/" in request.resource else request.target["metadata"].get("labels", {})
        return (
            any(_covers(rule, request) for rule in webhook["rules"])
            and selects(webhook["object_selector"], labels)
            and (not namespace or selects(webhook["namespace_selector"], self._metadata("namespaces", "", namespace)["metadata"].get("labels", {})))
        )

    def down(self, gone: Collection[str]) -> list[Webhook]:
        """Return those that have no endpoint without these pods."""
        return [one for one in self.webhooks if all(endpoint["pod"] in gone for endpoint in one["endpoints"])]

    def _recovery(self, webhook: Webhook) -> list[Request]:
        """The requests that it takes until the Service has an endpoint again."""
        pod = self._pod[webhook["service"]]
        steps = [("CREATE", "pods"), ("CREATE", "pods/binding"), ("UPDATE", "pods/status")]
        # Its replacement has the same name.
        steps += [("DELETE", "pods")] if any(owner["kind"] == "StatefulSet" for owner in pod["metadata"].get("ownerReferences", [])) else []
        return [*(Request(operation, "v1", resource, pod) for operation, resource in steps), Request("UPDATE", "discovery.k8s.io/v1", "endpointslices", pod)]

    def deadlocked(self, gone: Collection[str]) -> list[Webhook]:
        """Return those that would stay down without these pods, because they have to admit their own new pods, or each other's."""
        stuck = self.down(gone)
        while True:
            blocks = [(one, other) for one in stuck for other in stuck if any(self.intercepts(one, request) for request in self._recovery(other))]
            remaining = [one for one in stuck if any(one is pair[0] for pair in blocks) and any(one is pair[1] for pair in blocks)]
            if len(remaining) == len(stuck):
                return stuck
            stuck = remaining
