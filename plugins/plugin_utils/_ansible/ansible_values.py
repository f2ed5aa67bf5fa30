# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's variables, out of Ansible's hands: templated, and without Ansible's own types."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from datetime import datetime
from typing import Any

from ansible.errors import AnsibleError, AnsibleValueOmittedError
from ansible.template import Templar, trust_as_template

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import excess
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import texts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import Oversized, Untemplated

_MEASURED = trust_as_template("__measured(__value)")


def plain(value: Any) -> Any:
    """A value without Ansible's own types around it; templates in it are resolved on the way."""
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, str):
        return str(value)
    if isinstance(value, int):
        return int(value)
    if isinstance(value, float):
        return float(value)
    if isinstance(value, Mapping):
        return {plain(key): plain(item) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [plain(item) for item in value]
    return value.isoformat().replace("+00:00", "Z") if isinstance(value, datetime) else str(value)


def bounded(templar: Templar) -> Callable[[Any], Any]:
    """Like `templar.template`, but Oversized for a result beyond the limits, which Ansible would expand until the memory is full."""

    def measured(value: Any) -> Any:
        # Within a template, Ansible evaluates a collection only as far as it is read, and each member once.
        wrong.append(excess(value))
        return None if wrong[-1] else value

    def template(value: Any) -> Any:
        if not any("{{" in text or "{%" in text for text in texts(value)):
            return templar.template(value)
        result = templar.evaluate_expression(_MEASURED, local_variables={"__measured": measured, "__value": value})
        return Oversized(wrong[-1]) if wrong[-1] else result

    wrong: list[str] = []
    return template


def _within_limits(value: Any, template: Callable[[Any], Any]) -> Any:
    if wrong := excess(value):
        return Oversized(wrong)
    result = template(value)
    return result if isinstance(result, Oversized) else plain(result)


def resolved(source: Mapping[str, Any], names: Iterable[str], template: Callable[[Any], Any] = lambda value: value) -> dict[str, Any]:
    """Some variables; one whose template cannot be resolved is Untemplated, for the plan to refuse, and one that `omit` leaves out is not set.

    One beyond the limits is Oversized. Until the plan has accepted a variable, `template` has to be `bounded`.
    """
    values: dict[str, Any] = {}
    for name in names:
        try:
            values[str(name)] = _within_limits(source[name], template)
        except AnsibleValueOmittedError:
            values[str(name)] = None
        except AnsibleError as error:
            values[str(name)] = Untemplated(str(error))
    return values
