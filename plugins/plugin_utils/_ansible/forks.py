# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible forks a process for each task and host. What its main process has done before, no fork has to repeat."""

from __future__ import annotations

import contextlib
import functools
import gc
import importlib
import os

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs


@functools.cache
def prepare() -> None:
    """Call this while an action plugin is imported, which happens in the main process."""
    # Otherwise a fork's garbage collector goes through all inherited objects, and so copies the memory that it shares with the main process.
    os.register_at_fork(after_in_child=gc.freeze)
    # These load code and the tables of Kubernetes' fields on first use.
    with contextlib.suppress(Exception):  # whatever Ansible has changed here, forks then load it themselves
        codecs = importlib.import_module("ansible.module_utils.common.json")
        codecs.get_module_encoder("legacy", codecs.Direction.CONTROLLER_TO_MODULE)
        codecs.get_module_decoder("legacy", codecs.Direction.MODULE_TO_CONTROLLER)
    read_inputs({"": {"cluster_kubelet_config": {"maxPods": 110}}})
