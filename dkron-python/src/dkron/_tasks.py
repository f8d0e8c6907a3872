"""Tasks as values, and the interface of the places where they go."""

import json
import math
import re
import secrets
import time
from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from dkron._codec import dumps, loads, params_of, values_of
from dkron._values import Duration, Json, duration_text, in_utc, seconds

_KEY = re.compile(r"(?!\.+$)[A-Za-z0-9_.:@=+~-]{1,200}")
_MAX_PAYLOAD = 64 << 10
_MAX_PARTITION = 200


def check_key(key: str) -> str:
    if not isinstance(key, str) or not _KEY.fullmatch(key):
        raise ValueError(f"the key of a task has 1 to 200 letters, digits and ._:@=+~-, not only dots; got {key!r:.60}")
    return key


def new_key() -> str:
    """The time in milliseconds and a random part, both in hexadecimal. Keys that rise take less space in the store."""
    return f"{time.time_ns() // 1_000_000:x}-{secrets.token_hex(8)}"


class NewTask:
    """A task to add. It gets its random key here, so adding the same object again adds nothing."""

    def __init__(
        self,
        payload: object = None,
        *,
        key: str | None = None,
        delay: Duration = 0,
        at: datetime | None = None,
        partition: str = "",
        params: Mapping[str, object] | None = None,
    ) -> None:
        self.key = new_key() if key is None else check_key(key)
        try:
            self.payload_json = dumps(payload)
            size = len(self.payload_json.encode())
        except (TypeError, ValueError) as error:
            raise TypeError(f"a payload takes JSON's types, UUID, Decimal, dates and times: {error}") from error
        if size > _MAX_PAYLOAD:
            raise ValueError(f"the payload takes {size} bytes as JSON; the limit is {_MAX_PAYLOAD}")
        if not isinstance(partition, str) or len(partition) > _MAX_PARTITION:
            raise ValueError(f"a partition must be a text of at most {_MAX_PARTITION} characters")
        if at is not None and delay:
            raise ValueError("give either at or delay")
        self.payload = loads(self.payload_json)  # as the function will get it
        self.fields: Json = {"partition": partition} if partition else {}
        if at is not None:
            self.fields["at"] = in_utc(at).isoformat()
        elif seconds(delay) > 0:
            self.fields["in"] = duration_text(delay)
        if params:
            self.fields["params"] = params_of(params)


def task_json(key: str, payload_json: str, fields: Json) -> bytes:
    """A new task as the API takes it. The payload is not parsed again, so that its numbers keep their digits."""
    return f'{json.dumps({**fields, "key": key})[:-1]},"payload":{payload_json}}}'.encode()


@dataclass(frozen=True)
class TaskStatus:
    """A task as a server sees it. `error`, `reason` and the result are those of the last attempt that has ended."""

    key: str
    state: str
    attempts: int = 0
    progress: float | None = None
    message: str = ""
    result: dict[str, Any] = field(default_factory=dict)
    result_omitted: bool = False
    reason: str = ""
    error: str = ""
    finished_at: datetime | None = None

    @staticmethod
    def of(task: Json) -> TaskStatus:
        fields = {name: task[name] for name in TaskStatus.__dataclass_fields__ if name in task}
        fields["result"] = values_of(task.get("result", {}))
        fields["finished_at"] = datetime.fromisoformat(task["finished_at"]) if "finished_at" in task else None
        return TaskStatus(**fields)


@dataclass(frozen=True)
class Receipt:
    """What adding a task has told. A server says whether the key was new, and the outbox gives its row's request id."""

    created: bool | None = None
    request_id: str = ""
    replaces: bool = False


class TaskBackend(ABC):
    """Where tasks go. Each method takes the short name of their function."""

    # Whether adding and cancelling become part of the caller's transaction.
    joins_transactions = False

    @abstractmethod
    def add(self, name: str, tasks: Sequence[NewTask], replace: bool) -> list[Receipt]: ...

    @abstractmethod
    def start(self, name: str, params: Mapping[str, str], at: datetime | None) -> None: ...

    @abstractmethod
    def cancel(self, name: str, key: str) -> None: ...

    @abstractmethod
    def find(
        self, name: str, key: str, retry_for: float = math.inf, receipt: Receipt | None = None
    ) -> TaskStatus | None:
        """With a receipt, it does not give a task that the change was meant to replace."""

    def before_wait(self, name: str, key: str) -> None:  # noqa: B027 - a server needs no notice
        """Is told that somebody waits for this task. Raises if the wait could never end."""
