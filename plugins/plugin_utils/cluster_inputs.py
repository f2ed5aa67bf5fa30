# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps `python -m` of this path printing the page of inputs: plain Python does not follow the redirects of meta/runtime.yml."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.inputs_page import markdown

if __name__ == "__main__":
    print(markdown(), end="")
