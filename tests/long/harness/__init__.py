# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the long tests share. It observes a cluster with Docker and kubectl, never with the code of the collection."""

from __future__ import annotations

import pytest

pytest.register_assert_rewrite(f"{__name__}.checks", f"{__name__}.faults", f"{__name__}.lab", f"{__name__}.stored", f"{__name__}.trial")
pytest.register_assert_rewrite(f"{__name__}.rotation", f"{__name__}.forwarded", f"{__name__}.ingress")
