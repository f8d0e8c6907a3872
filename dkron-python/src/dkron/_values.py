"""Converts Python's values to the forms of the API."""

import json
import re
from collections.abc import Mapping
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import PurePath
from typing import Any
from uuid import UUID

type Json = dict[str, Any]
type Duration = timedelta | float | str

MAX_RESULT = 32 << 10
MAX_TASK_RESULT = 4 << 10

_RESULT_KEY = re.compile(r"[A-Za-z_][A-Za-z0-9_]{0,127}")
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


def text_of(value: object) -> str:
    """The value of a result or a parameter: text as it is, and all else as JSON."""
    if isinstance(value, date | Decimal | UUID | PurePath):
        return _plain(value)
    if isinstance(value, str):
        return value
    return json.dumps(value, default=_plain, allow_nan=False, ensure_ascii=False)


def _plain(value: object) -> str:
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, Decimal | UUID | PurePath):
        return str(value)
    raise TypeError(f"a value of type {type(value).__name__} has no form in JSON")


def result_of(returned: object, *, task: bool) -> dict[str, str]:
    """The result for what a function has returned. Raises for one that a server would refuse."""
    if returned is None:
        return {}
    values = returned if isinstance(returned, Mapping) else {"value": returned}
    for key in values:
        if not (isinstance(key, str) and _RESULT_KEY.fullmatch(key)):
            raise ValueError(
                f"the key {key!r:.40} is invalid; a key has up to 128 letters, digits and _, and does not begin"
                " with a digit, so nest other keys under one"
            )
    result = {key: text_of(value) for key, value in values.items()}
    if len({key.lower() for key in result}) < len(result):
        raise ValueError("two keys differ only in case")
    if any("\0" in value for value in result.values()):
        raise ValueError("a value contains NUL")
    if task and len(json.dumps(result, ensure_ascii=False, separators=(",", ":")).encode()) > MAX_TASK_RESULT:
        raise ValueError(f"it is larger than {MAX_TASK_RESULT >> 10} KiB as JSON, the limit for tasks")
    if sum(len(key) + 1 + len(value.encode()) for key, value in result.items()) > MAX_RESULT:
        raise ValueError(f"it is larger than {MAX_RESULT >> 10} KiB")
    return result
