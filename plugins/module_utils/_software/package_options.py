# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of _host_packages, which its action and its module share."""

from __future__ import annotations

OPTIONS = {
    "packages": {"type": "list", "elements": "str", "required": True},
    "package_format": {"type": "str", "default": ""},
    "state": {"type": "str", "choices": ["present", "latest"], "default": "present"},
    "optional": {"type": "bool", "default": False},
    "disable_excludes": {"type": "str"},
    "bundle": {"type": "str", "default": ""},
    "repositories": {"type": "bool", "default": True},
    "system": {"type": "dict", "default": {}},
}
