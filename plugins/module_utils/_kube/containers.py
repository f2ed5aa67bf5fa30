# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The containers in Kubernetes objects."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

# Policies have patterns such as `*:latest` in this place, and Istio's webhook replaces `auto`.
REFERENCE = re.compile(r"(?!auto$)(\w|\[[0-9a-fA-F:]+\])[\w.:/@-]*")


def containers_of(value: Any) -> Iterator[dict[str, Any]]:
    """The containers that name an image, in objects of any kind."""
    for key, below in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        if key in ("containers", "initContainers") and isinstance(below, list):
            yield from (one for one in below if isinstance(one, dict) and isinstance(one.get("image"), str) and REFERENCE.fullmatch(one["image"]))
        else:
            yield from containers_of(below)
