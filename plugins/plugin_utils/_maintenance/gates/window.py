# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The end of a maintenance window, as people write it."""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue

ADVICE = "write the end of the window: a time such as 05:30, or a date and time such as 2030-01-31T05:30 or 2030-01-31T05:30+01:00"
_TIME = re.compile(
    r"(?:(?P<date>\d{4}-\d\d-\d\d)[Tt ])?(?P<hour>\d\d?)(?P<rest>:\d\d(?::\d\d(?:\.\d+)?)?) ?(?:(?P<offset>[-+]\d\d(?::?\d\d)?)|(?P<zone>[A-Za-z][\w/-]*))?"
)


def deadline(value: object, now: float) -> float:
    """Seconds since the epoch. A time without a date is the next one; without a zone it is the controller's. Raises RefusedValue."""
    if isinstance(value, int):
        raise RefusedValue(f"is the number {value}, which is how YAML reads a time without quotes")
    parts = _TIME.fullmatch(str(value).strip())
    if not parts:
        raise RefusedValue(f"{value!r} is not a time")
    if (parts["offset"] or "").startswith("-") and not (parts["date"] and ("T" in parts[0].upper() or parts["rest"].count(":") > 1)):
        raise RefusedValue(f"{value!r} may be a range or a time with an offset")
    is_utc = (parts["zone"] or "").upper() in ("Z", "UTC")
    try:
        read = datetime.fromisoformat(f"{parts['date'] or '2000-01-01'}T{parts['hour']:0>2}{parts['rest']}{'Z' if is_utc else parts['offset'] or ''}")
        zone = ZoneInfo(parts["zone"]) if parts["zone"] and not is_utc else read.tzinfo
        today = datetime.fromtimestamp(now, zone).date()
        days = [read.date()] if parts["date"] else [today, today + timedelta(days=1)]
        moments = [datetime.combine(day, read.time(), zone).timestamp() for day in days]
    except (KeyError, OSError):
        raise RefusedValue(f"{value!r} has the unknown time zone {parts['zone']}") from None
    except (ValueError, OverflowError):
        raise RefusedValue(f"{value!r} is not a time") from None
    if moments[-1] <= now:
        raise RefusedValue(f"{value} has passed: it is {shown(now)}")
    return next(moment for moment in moments if moment > now)


def shown(moment: float) -> str:
    """In the controller's zone."""
    return datetime.fromtimestamp(moment).astimezone().isoformat(" ", "seconds")


def span(seconds: float) -> str:
    """`90 s`, `17 min`, `5 h 3 min`."""
    hours, minutes = divmod(round(seconds / 60), 60)
    return f"{seconds:.0f} s" if seconds < 180 else f"{hours} h {minutes} min" if hours else f"{minutes} min"
