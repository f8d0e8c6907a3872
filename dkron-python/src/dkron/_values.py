"""Converts durations and times to the forms of the API."""

import re
from datetime import UTC, datetime, timedelta
from typing import Any

type Json = dict[str, Any]
type Duration = timedelta | float | str

_DURATION_PART = re.compile(r"(\d+(?:\.\d+)?)(ms|s|m|h|d)")
_SECONDS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600, "d": 86400}


def seconds(duration: Duration) -> float:
    """A number counts as seconds; a text is one such as `1h30m`."""
    if isinstance(duration, timedelta):
        return duration.total_seconds()
    if not isinstance(duration, str):
        return float(duration)
    if not duration or _DURATION_PART.sub("", duration):
        raise ValueError(f"{duration!r} is no duration such as 90s, 1h30m or 3d")
    return sum(float(count) * _SECONDS[unit] for count, unit in _DURATION_PART.findall(duration))


def duration_text(duration: Duration) -> str:
    millis = round(seconds(duration) * 1000)
    return f"{millis}ms" if millis % 1000 else f"{millis // 1000}s"


def in_utc(time: datetime) -> datetime:
    # A guess would be wrong by hours for either datetime.now() or datetime.utcnow().
    if time.utcoffset() is None:
        raise ValueError(f"the time {time} has no time zone; use one such as datetime.now(UTC)")
    return time.astimezone(UTC)


def due_time(at: datetime | None, delay: Duration) -> datetime:
    if at is not None and delay:
        raise ValueError("give either at or delay")
    return datetime.now(UTC) + timedelta(seconds=seconds(delay)) if at is None else in_utc(at)
