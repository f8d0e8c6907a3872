"""Adds, cancels and awaits tasks."""

import json
import math
import re
import secrets
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Protocol

from dkron._errors import (
    DkronError,
    ResultOmittedError,
    TaskCancelledError,
    TaskFailedError,
    TaskNotFoundError,
    UnavailableError,
    WaitTimeoutError,
)
from dkron._http import pauses
from dkron._values import Duration, Json, duration_text, in_utc, seconds, text_of

_KEY = re.compile(r"(?!\.+$)[A-Za-z0-9_.:@=+~-]{1,200}")
_MAX_PAYLOAD = 64 << 10
_MAX_PARTITION = 200


def check_key(key: str) -> str:
    if not isinstance(key, str) or not _KEY.fullmatch(key):
        raise ValueError(f"the key of a task has 1 to 200 letters, digits and ._:@=+~-, not only dots; got {key!r:.60}")
    return key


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
        # Keys that rise take less space in the store.
        self.key = f"{time.time_ns() // 1_000_000:x}-{secrets.token_hex(8)}" if key is None else check_key(key)
        try:
            text = json.dumps(payload, allow_nan=False, ensure_ascii=False, separators=(",", ":")).encode()
        except (TypeError, ValueError) as error:
            raise TypeError(f"a payload must be plain JSON, so pass an id or a text instead: {error}") from error
        if len(text) > _MAX_PAYLOAD:
            raise ValueError(f"the payload takes {len(text)} bytes as JSON; the limit is {_MAX_PAYLOAD}")
        if not isinstance(partition, str) or len(partition) > _MAX_PARTITION:
            raise ValueError(f"a partition must be a text of at most {_MAX_PARTITION} characters")
        if at is not None and delay:
            raise ValueError("give either at or delay")
        self.payload: object = json.loads(text)  # a copy, since the task may be sent after a commit
        self.fields: Json = {"key": self.key, "payload": self.payload, "partition": partition}
        if at is not None:
            self.fields["at"] = in_utc(at).isoformat()
        elif seconds(delay) > 0:
            self.fields["in"] = duration_text(delay)
        if params:
            self.fields["params"] = {name: text_of(value) for name, value in params.items() if value is not None}


@dataclass(frozen=True)
class TaskStatus:
    """A task as a server sees it. `error`, `reason` and the result are those of the last attempt that has ended."""

    key: str
    state: str
    attempts: int = 0
    progress: float | None = None
    message: str = ""
    result: dict[str, str] = field(default_factory=dict)
    result_omitted: bool = False
    reason: str = ""
    error: str = ""

    @staticmethod
    def of(task: Json) -> TaskStatus:
        return TaskStatus(**{name: task[name] for name in TaskStatus.__dataclass_fields__ if name in task})


class TaskBackend(ABC):
    """Where tasks go. Each method takes the short name of their function."""

    @abstractmethod
    def add(self, name: str, tasks: Sequence[NewTask], replace: bool) -> list[bool]:
        """Returns for each task whether its key was new."""

    @abstractmethod
    def cancel(self, name: str, key: str) -> None: ...

    @abstractmethod
    def find(self, name: str, key: str, retry_for: float = math.inf) -> TaskStatus | None: ...

    def before_wait(self, name: str, key: str) -> None:  # noqa: B027 - only the inline mode has to act
        """Is told that somebody is about to wait for this task."""


class TaskOwner(Protocol):
    """The application, as far as its tasks need it."""

    @property
    def backend(self) -> TaskBackend: ...

    def submit(self, change: Callable[[], None]) -> None: ...


class TaskHandle:
    """Refers to a task by its key. `created` says whether adding it found that key new, and is None until then."""

    def __init__(self, owner: TaskOwner, name: str, key: str, *, unsent: bool = False) -> None:
        self._submit = owner.submit
        self._backend = owner.backend  # as it is now: a commit can come after the end of the inline mode
        self._name = name
        self._unsent = unsent
        self.key = check_key(key)
        self.created: bool | None = None

    def __repr__(self) -> str:
        return f"<task {self.key} of {self._name}>"

    def status(self) -> TaskStatus:
        return self._read(math.inf)

    def cancel(self) -> None:
        """Cancels the task, and stops it if it runs. One that has succeeded stays as it is."""
        self._submit(lambda: self._backend.cancel(self._name, self.key))

    def wait(self, timeout: Duration | None = None) -> dict[str, str]:
        """Returns the result once the task has succeeded, and raises if it ends in another way. Outlasts outages."""
        limit = math.inf if timeout is None else seconds(timeout)
        deadline = time.monotonic() + limit
        self._backend.before_wait(self._name, self.key)
        backoff = pauses(0.02, 1)
        while True:
            try:
                status = self._read(deadline - time.monotonic())
                if status.state in ("success", "failed", "cancelled"):
                    return self._result(status)
                situation = f"it is {status.state}"
            except UnavailableError as error:
                situation = str(error)
            left = deadline - time.monotonic()
            if left <= 0:
                raise WaitTimeoutError(f"{self!r} has not ended within {limit:g} s: {situation}")
            time.sleep(min(left, next(backoff)))

    def _read(self, retry_for: float) -> TaskStatus:
        if self._unsent and self.created is None:
            raise DkronError(f"{self!r} has not been sent, as before the commit of its transaction or after a rollback")
        status = self._backend.find(self._name, self.key, retry_for)
        if status is None:
            raise TaskNotFoundError(f"{self!r} is unknown; a task is forgotten 24 hours after its success")
        return status

    def _result(self, status: TaskStatus) -> dict[str, str]:
        if status.state == "failed":
            raise TaskFailedError(f"{self!r} has failed in attempt {status.attempts}: {status.error}")
        if status.state == "cancelled":
            raise TaskCancelledError(f"{self!r} was cancelled")
        if status.result_omitted:
            raise ResultOmittedError(
                f"{self!r} has succeeded, but its result is above 4 KiB or was dropped; see its run"
            )
        return status.result


class TaskQueue:
    """The tasks of one function. It needs only that function's name, not its code."""

    def __init__(self, owner: TaskOwner, name: str) -> None:
        self._owner = owner
        self.name = name

    def schedule(
        self,
        payload: object = None,
        *,
        key: str | None = None,
        delay: Duration = 0,
        at: datetime | None = None,
        partition: str = "",
        params: Mapping[str, object] | None = None,
        replace: bool = False,
    ) -> TaskHandle:
        """Adds a task. A known key changes nothing, unless `replace` is set."""
        task = NewTask(payload, key=key, delay=delay, at=at, partition=partition, params=params)
        return self.schedule_many([task], replace=replace)[0]

    def schedule_many(self, tasks: Iterable[NewTask], *, replace: bool = False) -> list[TaskHandle]:
        """Adds them in batches. After a failure, call it again with the same objects to add those that are missing."""
        wanted = list(tasks)
        for task in wanted:
            if not isinstance(task, NewTask):
                raise TypeError(f"schedule_many takes objects of dkron.NewTask, not of {type(task).__name__}")
            self._check(task.payload)
        handles = [TaskHandle(self._owner, self.name, task.key, unsent=True) for task in wanted]
        if len({task.key for task in wanted}) < len(wanted):
            raise ValueError("two of these tasks have the same key")
        backend = self._owner.backend

        def add() -> None:
            for handle, created in zip(handles, backend.add(self.name, wanted, replace), strict=True):
                handle.created = created

        self._owner.submit(add)
        return handles

    def handle(self, key: str) -> TaskHandle:
        """The task with this key, such as one that another process has added."""
        return TaskHandle(self._owner, self.name, key)

    def cancel(self, key: str) -> None:
        self.handle(key).cancel()

    def _check(self, payload: object) -> None:
        """Raises TypeError if the function is known and cannot take this payload."""
