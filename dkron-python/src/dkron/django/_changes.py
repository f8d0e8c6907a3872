"""The format of the outbox's rows."""

import json
import re
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import NoReturn

from dkron._declarations import checked_name
from dkron._tasks import NewTask, check_key
from dkron._values import Json, in_utc, seconds


@dataclass(frozen=True)
class Change:
    """A row that schedules or cancels a task. `damage` says why it cannot be sent; such a row does nothing."""

    row: int
    name: str
    key: str
    request_id: str = ""
    written: datetime | None = None
    fields: Json | None = None  # None for a cancellation
    at: datetime | None = None
    payload_json: str = ""
    overrides: bool = False  # it cancels or replaces its task
    damage: str = ""

    @property
    def schedules(self) -> bool:
        return self.fields is not None

    @property
    def partition(self) -> str:
        return str((self.fields or {}).get("partition") or "")

    def __str__(self) -> str:
        return f"id={self.row} name={self.name!r} key={self.key!r}"


def scheduling(task: NewTask, replace: bool, now: datetime, request_id: str) -> str:
    """The column `request`. A delay becomes a time, so that it does not move while the row waits."""
    fields = dict(task.fields)
    if "in" in fields:
        fields["at"] = (now + timedelta(seconds=seconds(fields.pop("in")))).isoformat()
    return _request({"fields": fields, "payload": task.payload_json, "replace": replace}, now, request_id)


def cancellation(now: datetime, request_id: str) -> str:
    return _request({"cancel": True}, now, request_id)


def _request(change: Json, now: datetime, request_id: str) -> str:
    return json.dumps(change | {"id": request_id, "written": now.isoformat()}, separators=(",", ":"))


def parse(row: int, name: str, key: str, request: str) -> Change:
    try:
        return _parse(row, checked_name(name), check_key(key), json.loads(request))
    except (ValueError, TypeError, RecursionError) as error:
        return Change(row, name, key, damage=str(error))


def _parse(row: int, name: str, key: str, request: object) -> Change:
    if not isinstance(request, dict):
        raise ValueError("request is no JSON object")
    cancel, replace = request.get("cancel", False), request.get("replace", False)
    if not (isinstance(cancel, bool) and isinstance(replace, bool)):
        raise ValueError("cancel and replace must be true or false")
    request_id = request.get("id", "")
    if (cancel or replace) and not (isinstance(request_id, str) and re.fullmatch(r"[\x21-\x7e]+", request_id)):
        raise ValueError("a cancellation or replacement needs an id, such as a UUID")
    written = _time(request.get("written"))
    if cancel:
        return Change(row, name, key, request_id, written, overrides=True)
    fields, payload = request.get("fields", {}), request.get("payload")
    if not isinstance(fields, dict) or "payload" in fields:
        raise ValueError("fields must be an object, without the payload")
    if not isinstance(payload, str):
        raise ValueError('payload must be a string that holds JSON, such as "null"')
    json.loads(payload.encode(), parse_constant=_refuse_constant)
    return Change(row, name, key, request_id, written, fields, _time(fields.get("at")), payload, replace)


def _time(text: str | None) -> datetime | None:
    return None if text is None else in_utc(datetime.fromisoformat(text))


def _refuse_constant(name: str) -> NoReturn:
    raise ValueError(f"{name} is not JSON")
