#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin _host_module, which runs other modules."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _host_module
short_description: Internal. Run the collection's modules with a bytecode cache
author: Quorum contributors (@quorum)
description:
  - The action plugin of all modules that have none of their own. It cannot be used as a task.
  - With pipelining, a module that runs as root keeps its compiled code in C(/run/quorum.kubeadm.bytecode), unless C(cluster_bytecode_cache) is false.
  - Nothing is written in check mode.
"""

EXAMPLES = r"""
# See meta/runtime.yml.
"""
