# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""module_utils.unit_files, with the names that it had in release 0.1.0."""

# ruff: noqa: F401, F403
# pylint: disable=unused-import,unused-wildcard-import,wildcard-import

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import *
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import look_at_units


def stale_units(run: Runner, units: Sequence[str], paths: Iterable[str]) -> list[str]:
    """Return the running units that were not loaded since the newest of these files was written."""
    return look_at_units(run, units, paths).stale
