"""Converts arguments and results to JSON and back, so that they keep their types.

In JSON, a value of another type is an object with one key, such as `{"dkron:uuid": "…"}`. The values of a result are
texts, which conditions and other programs read as they are. So there the type has a key of its own: `count` is `17`,
and `_type_count` is `json`.
"""

import json
import re
from collections.abc import Callable, Mapping
from datetime import date, datetime, time
from decimal import Decimal
from pathlib import Path, PurePath
from typing import Any
from uuid import UUID

from dkron._values import Json

MAX_RESULT = 32 << 10
MAX_TASK_RESULT = 4 << 10

_TAG = "dkron:"
_TYPE_KEY = "_type_"
_RESULT_KEY = re.compile(r"[A-Za-z_][A-Za-z0-9_]{0,127}")

# datetime comes before its base class date.
_TYPES: dict[str, tuple[type, Callable[[str], object]]] = {
    "datetime": (datetime, datetime.fromisoformat),
    "date": (date, date.fromisoformat),
    "time": (time, time.fromisoformat),
    "decimal": (Decimal, Decimal),
    "uuid": (UUID, UUID),
    "path": (PurePath, Path),
}


def dumps(value: object, *, compact: bool = True) -> str:
    """Raises TypeError or ValueError for a value that has no form in JSON."""
    separators = (",", ":") if compact else None
    encode = json.JSONEncoder(default=_tagged, allow_nan=False, ensure_ascii=False, separators=separators).encode
    text = encode(value)
    return encode(_escaped(value)) if f'"{_TAG}' in text else text


def loads(text: str) -> object:
    return json.loads(text, object_hook=_untagged)


def _type_name(value: object) -> str | None:
    return next((name for name, (kind, _) in _TYPES.items() if isinstance(value, kind)), None)


def _usual_text(value: object) -> str:
    if _type_name(value) is None:
        raise TypeError(f"a value of type {type(value).__name__} has no form in JSON")
    return value.isoformat() if isinstance(value, date | time) else str(value)


def _tagged(value: object) -> Json:
    return {f"{_TAG}{_type_name(value)}": _usual_text(value)}


def _escaped(value: object) -> object:
    """A dictionary that only looks like a tagged value, such as one from a request's body, must stay a dictionary."""
    if isinstance(value, list | tuple):
        return [_escaped(each) for each in value]
    if not isinstance(value, dict):
        return value
    entries = [(key, _escaped(each)) for key, each in value.items()]
    return {f"{_TAG}object": entries[0]} if len(entries) == 1 and str(entries[0][0]).startswith(_TAG) else dict(entries)


def _untagged(fields: Json) -> object:
    if len(fields) == 1:
        ((key, value),) = fields.items()
        if key == f"{_TAG}object":
            return dict([value])
        if key.startswith(_TAG) and key.removeprefix(_TAG) in _TYPES:
            return _TYPES[key.removeprefix(_TAG)][1](value)
    return fields


def params_of(params: Mapping[str, object]) -> dict[str, str]:
    """Parameters are texts, whose types their job declares. None leaves a parameter at its default."""
    return {name: _param_text(value) for name, value in params.items() if value is not None}


def _param_text(value: object) -> str:
    if isinstance(value, str):
        return value
    if _type_name(value):
        return _usual_text(value)
    return json.dumps(value, default=_usual_text, allow_nan=False, ensure_ascii=False)


def result_of(returned: object, *, task: bool) -> dict[str, str]:
    """The result for what a function has returned. Raises for one that a server would refuse."""
    if returned is None:
        return {}
    result: dict[str, str] = {}
    for key, value in (returned if isinstance(returned, Mapping) else {"value": returned}).items():
        if not (isinstance(key, str) and _RESULT_KEY.fullmatch(key)) or key.startswith(_TYPE_KEY):
            raise ValueError(
                f"the key {key!r:.40} is invalid; a key has up to 128 letters, digits and _, and does not begin"
                f" with a digit or {_TYPE_KEY}, so nest other keys under one"
            )
        if isinstance(value, str):
            result[key] = value
        elif name := _type_name(value):
            result |= {key: _usual_text(value), _TYPE_KEY + key: name}
        else:
            result |= {key: dumps(value, compact=False), _TYPE_KEY + key: "json"}
    _check_limits(result, task)
    return result


def _check_limits(result: dict[str, str], task: bool) -> None:
    if not all(map(_RESULT_KEY.fullmatch, result)):
        raise ValueError(f"the key of a value that is no text can have {128 - len(_TYPE_KEY)} characters")
    if len({key.lower() for key in result}) < len(result):
        raise ValueError("two keys differ only in case")
    if any("\0" in value for value in result.values()):
        raise ValueError("a value contains NUL")
    if task and len(json.dumps(result, ensure_ascii=False, separators=(",", ":")).encode()) > MAX_TASK_RESULT:
        raise ValueError(f"it is larger than {MAX_TASK_RESULT >> 10} KiB as JSON, the limit for tasks")
    if sum(len(key) + 1 + len(value.encode()) for key, value in result.items()) > MAX_RESULT:
        raise ValueError(f"it is larger than {MAX_RESULT >> 10} KiB")


def values_of(result: Mapping[str, str]) -> dict[str, Any]:
    """The inverse of `result_of`. A value without a type, as from a shell job, stays a text."""
    values: dict[str, Any] = {}
    for key, text in result.items():
        if not key.startswith(_TYPE_KEY):
            name = result.get(_TYPE_KEY + key, "")
            values[key] = loads(text) if name == "json" else _TYPES[name][1](text) if name in _TYPES else text
    return values
