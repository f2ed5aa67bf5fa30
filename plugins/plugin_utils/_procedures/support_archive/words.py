# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook's variables. Every playbook imports them, and should not pay for compiling the patterns of secrets."""

from __future__ import annotations

OUTPUT = "support_archive_output"
HOURS = "support_archive_hours"
LOG_MB = "support_archive_log_mb"
NUMBERS = {HOURS: 24, LOG_MB: 64}
