"""Turns the options of a decorator into job fields, as a server takes them."""

import re
from collections.abc import Mapping
from datetime import date, datetime, timedelta

from dkron._values import Json, duration_text, in_utc

_DURATIONS = {"timeout", "retry_delay", "retry_max_delay", "lost_after", "chain_timeout", "queue_timeout"}
_TASK_OPTIONS = ("parallel", "rate", "limit")
_CELERY_OPTIONS = {
    "bind": "dkron.current()",
    "max_retries": "retries",
    "autoretry_for": "retries",
    "default_retry_delay": "retry_delay",
    "time_limit": "timeout",
    "soft_time_limit": "timeout",
    "acks_late": 'on_lost="retry"',
    "rate_limit": "rate",
}


def checked_name(name: object) -> str:
    if not isinstance(name, str) or not re.fullmatch(r"[a-z0-9_-]{1,128}", name):
        raise ValueError(f"the name of a function must be 1 to 128 of a-z, 0-9, _ and -, not {name!r}; set name=")
    return name


def full_name(app: str, job: object, pipeline: str = "") -> str:
    """The job of a declared function, or of a name. Within a pipeline, a name is that of a step."""
    if isinstance(job, str):
        return f"{app}-{pipeline}-{job}" if pipeline else f"{app}-{job}"
    name = getattr(job, "name", None)
    if not isinstance(name, str):
        raise TypeError(f"{job!r} is neither a declared function nor the name of one")
    return f"{app}-{name}"


def parents_of(declared: Json) -> list[str]:
    only = [declared["parent_job"]] if "parent_job" in declared else []
    return only + [need["job"] for need in declared.get("needs", [])]


def with_task_policy(fields: Mapping[str, object], defaults: Json | None) -> Json:
    """Moves `parallel`, `rate` and `limit` into the field `tasks`. Without them and defaults, that stays absent."""
    if "tasks" in fields:
        raise TypeError("write parallel, rate and limit as options of their own, not in tasks")
    given = {name: fields[name] for name in _TASK_OPTIONS if fields.get(name) is not None}
    others = {name: value for name, value in fields.items() if name not in _TASK_OPTIONS}
    return others | {"tasks": (defaults or {}) | given if given or defaults is not None else None}


def declaration(app: str, name: str, fields: Mapping[str, object], pipeline: str = "") -> Json:
    """Raises for an option that no server could take. The rest is for the server to check."""
    declared: Json = {}
    for field, value in {**fields, "name": checked_name(name)}.items():
        if field in _CELERY_OPTIONS:
            raise TypeError(f"{name}: {field} is an option of Celery; use {_CELERY_OPTIONS[field]}")
        if value is None:
            continue
        if field in ("parent_job", "round_starts_with"):
            value = full_name(app, value, pipeline)
        elif field == "needs":
            entries = value if isinstance(value, list | tuple) else [value]
            needs = [entry if isinstance(entry, Mapping) else {"job": entry} for entry in entries]
            value = [{**need, "job": full_name(app, need.get("job"), pipeline)} for need in needs]
        elif field == "for_each":
            if not (pipeline and isinstance(value, list | tuple) and len(value) == 2):
                raise TypeError(f'{name}: for_each is for a step of a pipeline, as in for_each=(find, "tiles")')
            value = {"job": full_name(app, value[0], pipeline), "key": value[1]}
        elif field in _DURATIONS and isinstance(value, int | float):
            value = duration_text(value)
        declared[field] = _plain(field, value)
    return declared


def _plain(field: str, value: object) -> object:
    if isinstance(value, Mapping):
        return {key: _plain(field, each) for key, each in value.items()}
    if isinstance(value, list | tuple):
        return [_plain(field, each) for each in value]
    if isinstance(value, timedelta):
        return duration_text(value)
    if isinstance(value, date):
        return (in_utc(value) if isinstance(value, datetime) else value).isoformat()
    if not isinstance(value, str | int | float | None):
        raise TypeError(f"{field}: a value of type {type(value).__name__} has no form in JSON")
    return value
