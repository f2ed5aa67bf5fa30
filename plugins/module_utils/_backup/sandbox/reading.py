# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read every object that a sandbox serves."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Generic, TypeVar

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.sandbox.isolation import Unavailable
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.snapshot_index import Name, is_stored_as
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import PAGE, KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.resources import Resource, resources

T = TypeVar("T")
# Stored bytes in one page of a list. The servers need several times as much for it.
PAGE_BYTES = 8 << 20
CONVERSION = "needs its conversion webhook"
NOT_SERVED = "is not served by this API server"


class Unreadable(Refused):
    """The API server cannot decrypt or decode stored objects."""


class Kind(Generic[T]):
    """What was made of the objects of one resource, which were read in `api_version`."""

    def __init__(self, resource: Resource, api_version: str, result: T) -> None:
        self.resource, self.api_version, self.result = resource, api_version, result


def _read(api: Api, resource: Resource, size: int, metadata_only: bool, consume: Callable[[Iterable[KubernetesObject]], T]) -> Kind[T] | None:
    for api_version in map(resource.api_version, resource.versions):
        try:
            return Kind(resource, api_version, consume(api.pages(path_of(api_version, resource.plural), metadata_only=metadata_only, size=size)))
        except Unavailable:
            raise
        except Refused as error:
            if "conversion webhook" not in str(error):
                raise Unreadable(f"{resource.name} cannot be read: {str(error).partition(' cannot be read: ')[2][:300] or error}") from None
    return None


def read_all(
    api: Api, sizes: Mapping[Name, int], consume: Callable[[Iterable[KubernetesObject]], T], metadata_only: bool = False
) -> tuple[list[Kind[T]], dict[str, str]]:
    """List each resource of which objects are stored. Return also the resources that no sandbox can read, with the reason.

    The server decrypts and decodes an object also for its metadata alone.
    """
    largest: dict[str, int] = {}
    for name, size in sizes.items():
        largest[name.resource] = max(size, largest.get(name.resource, 1))
    served, kinds, unread = resources(api), [], {}
    for stored, size in largest.items():
        resource = next((one for one in served if is_stored_as(stored, one.name)), None)
        if kind := resource and _read(api, resource, max(1, min(PAGE, PAGE_BYTES // size)), metadata_only, consume):
            kinds.append(kind)
        else:
            unread[stored] = CONVERSION if resource else NOT_SERVED
    return kinds, unread
