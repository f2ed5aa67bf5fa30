# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: manifest_documents
short_description: The objects of Kubernetes manifests on the controller
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Reads manifests from files, directories and URLs and returns their objects, in order, lists opened and empty documents left out.
  - YAML is read as Kubernetes reads it, so V(12:30) is a string and V(2026-11-23) is no date.
options:
  _terms:
    description:
      - Paths of files, paths of directories (their C(*.yaml), C(*.yml) and C(*.json), by name), or URLs.
      - Relative paths are looked up like those of P(ansible.builtin.file#lookup), in C(files/) beside the role and the playbook.
    type: list
    elements: str
    required: true
  timeout:
    description: Seconds to wait for a URL.
    type: float
    default: 30
  dispensable:
    description: Whether a URL that cannot be read is a warning and no error, for what is applied already. There are no objects then, of no term.
    type: bool
    default: false
    version_added: 0.2.0
"""

EXAMPLES = r"""
- name: Apply everything in a directory
  quorum.kubeadm.apply_manifests:
    definitions: "{{ lookup('quorum.kubeadm.manifest_documents', '/srv/bundle/manifests') }}"
"""

RETURN = r"""
_raw:
  description: One list that holds all objects, so C(lookup) gives the list of objects however many there are.
  type: list
  elements: list
"""

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import ManifestError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import masked, without_login
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.manifest_source import Unreadable, download, is_url, parse_manifest, texts


class LookupModule(LookupBase):  # type: ignore[misc]
    """Files, directories and URLs as objects."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[list[KubernetesObject]]:
        """Return one list, so that `lookup` does not join or unpack it."""
        self.set_options(var_options=variables, direct=kwargs)
        try:
            return [[document for term in terms for source, text in self._texts(str(term), variables) for document in parse_manifest(text, source)]]
        except ManifestError as error:
            if not (isinstance(error, Unreadable) and self.get_option("dispensable")):
                raise AnsibleLookupError(str(error)) from error
            Display().warning(f"{error}. What is applied already stays as it is.")
            return [[]]

    def _texts(self, term: str, variables: dict[str, Any] | None) -> list[tuple[str, str]]:
        """Each manifest behind a term with what to call it."""
        if is_url(term):
            return [(without_login(term), download(term, self.get_option("timeout")))]
        # Ansible's own warning would show a mistyped URL with its login.
        found = self.find_file_in_search_path(variables, "files", term, ignore_missing=True)
        if not found:
            raise AnsibleLookupError(f"There is no manifest {masked(term)} on the controller: write a path or a URL that is")
        return texts(Path(found), term)
