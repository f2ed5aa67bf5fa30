# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of uploads."""

from __future__ import annotations

RECIPIENT = "age16eky935hp6ex329qcgr5tfuqx4arpcjc2zuympfj5azz6dnax58s7gf3gj"
S3 = {"endpoint": "https://s3.example.org", "access_key_id": "HIDDENID", "secret_access_key": "HIDDENSECRET"}
INPUTS = {"snapshot_schedule": "daily", "snapshot_destination": "s3://backups/a", "snapshot_recipients": RECIPIENT, "snapshot_s3": S3}
