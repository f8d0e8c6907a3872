"""Adds, cancels and awaits tasks, and starts jobs."""

import asyncio
import math
import time
from collections.abc import Callable, Iterable, Mapping
from datetime import datetime
from typing import Any, Protocol, TypedDict, Unpack

from dkron._codec import params_of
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
from dkron._tasks import NewTask, Receipt, TaskBackend, TaskStatus, check_key
from dkron._values import Duration, in_utc, seconds


class TaskOwner(Protocol):
    """The application, as far as its tasks need it."""

    @property
    def backend(self) -> TaskBackend: ...

    def submit(self, backend: TaskBackend, change: Callable[[], None]) -> None: ...

    async def in_thread[T](self, call: Callable[[], T]) -> T: ...


class TaskOptions(TypedDict, total=False):
    key: str | None
    delay: Duration
    at: datetime | None
    partition: str
    params: Mapping[str, object] | None


def _change(owner: TaskOwner, backend: TaskBackend, change: Callable[[], None]) -> None:
    if backend.joins_transactions:
        change()
    else:
        owner.submit(backend, change)


class TaskHandle:
    """Refers to a task by its key."""

    def __init__(self, owner: TaskOwner, name: str, key: str, *, unsent: bool = False) -> None:
        self._owner = owner
        self._backend = owner.backend  # as it is now: a commit can come after the end of the inline mode
        self._name = name
        self._unsent = unsent
        self._receipt = Receipt()
        self.key = check_key(key)

    def __repr__(self) -> str:
        return f"<task {self.key} of {self._name}>"

    @property
    def created(self) -> bool | None:
        """Whether adding the task found its key new; None if this handle has not added it."""
        if self._backend.joins_transactions:  # None would pass for "the key was known"
            raise DkronError(f"{self!r} goes through the outbox, so nobody learns whether its key was new")
        return self._receipt.created

    def status(self) -> TaskStatus:
        return self._read(math.inf)

    async def astatus(self) -> TaskStatus:
        return await self._owner.in_thread(self.status)

    def cancel(self) -> None:
        """Cancels the task, and stops it if it runs. One that has succeeded stays as it is."""
        _change(self._owner, self._backend, lambda: self._backend.cancel(self._name, self.key))

    async def acancel(self) -> None:
        await self._owner.in_thread(self.cancel)

    def wait(self, timeout: Duration | None = None) -> dict[str, Any]:
        """Returns the result once the task has succeeded, and raises if it ends in another way. Outlasts outages."""
        poll = self._poller(timeout)
        while not isinstance(result := poll(), dict):
            time.sleep(result)
        return result

    async def await_result(self, timeout: Duration | None = None) -> dict[str, Any]:
        """As `wait`. It holds no thread between its requests."""
        poll = self._poller(timeout)
        while not isinstance(result := await self._owner.in_thread(poll), dict):
            await asyncio.sleep(result)
        return result

    def _poller(self, timeout: Duration | None) -> Callable[[], dict[str, Any] | float]:
        """Each call of the returned function gives the result, or the seconds until the next call."""
        limit = math.inf if timeout is None else seconds(timeout)
        deadline = time.monotonic() + limit
        backoff = pauses(0.02, 1)

        def poll() -> dict[str, Any] | float:
            self._backend.before_wait(self._name, self.key)
            try:
                status = self._read(min(2, deadline - time.monotonic()))
                if status.state in ("success", "failed", "cancelled"):
                    return self._result(status)
                situation = f"it is {status.state}"
            except UnavailableError as error:
                situation = str(error)
            left = deadline - time.monotonic()
            if left <= 0:
                raise WaitTimeoutError(f"{self!r} has not ended within {limit:g} s: {situation}")
            return min(left, next(backoff))

        return poll

    def _read(self, retry_for: float) -> TaskStatus:
        if self._unsent:
            raise DkronError(f"{self!r} has not been sent, as before the commit of its transaction or after a rollback")
        status = self._backend.find(self._name, self.key, retry_for, self._receipt)
        if status is None:
            causes = "rolled back, superseded before it was sent, or forgotten 24 hours after its success"
            raise TaskNotFoundError(f"{self!r} is unknown: it was never added, {causes}")
        return status

    def _result(self, status: TaskStatus) -> dict[str, Any]:
        if status.state == "failed":
            raise TaskFailedError(f"{self!r} has failed in attempt {status.attempts}: {status.error}")
        if status.state == "cancelled":
            raise TaskCancelledError(f"{self!r} was cancelled")
        if status.result_omitted:
            raise ResultOmittedError(
                f"{self!r} has succeeded, but its result is above 4 KiB or was dropped; see its run"
            )
        return status.result


class _Named:
    def __init__(self, owner: TaskOwner, name: str) -> None:
        self._owner = owner
        self.name = name

    def _check(self, payload: object) -> None:
        """Raises TypeError if the function is known and cannot take this payload."""


class Startable(_Named):
    """A job or a pipeline, which can run outside its schedule."""

    def start(self, *, params: Mapping[str, object] | None = None, at: datetime | None = None) -> None:
        """Returns once a server has started or queued a run. `at` is the time that the run is for."""
        self._check(None)
        backend, values, instant = self._owner.backend, params_of(params or {}), at and in_utc(at)
        self._owner.submit(backend, lambda: backend.start(self.name, values, instant))

    async def astart(self, *, params: Mapping[str, object] | None = None, at: datetime | None = None) -> None:
        await self._owner.in_thread(lambda: self.start(params=params, at=at))


class TaskQueue(_Named):
    """The tasks of one function or pipeline. It needs only its name, not its code."""

    def schedule(self, payload: object = None, *, replace: bool = False, **options: Unpack[TaskOptions]) -> TaskHandle:
        """Adds a task. A known key changes nothing, unless `replace` is set."""
        return self.schedule_many([NewTask(payload, **options)], replace=replace)[0]

    async def aschedule(
        self, payload: object = None, *, replace: bool = False, **options: Unpack[TaskOptions]
    ) -> TaskHandle:
        return (await self.aschedule_many([NewTask(payload, **options)], replace=replace))[0]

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
            for handle, receipt in zip(handles, backend.add(self.name, wanted, replace), strict=True):
                handle._receipt, handle._unsent = receipt, False

        _change(self._owner, backend, add)
        return handles

    async def aschedule_many(self, tasks: Iterable[NewTask], *, replace: bool = False) -> list[TaskHandle]:
        return await self._owner.in_thread(lambda: self.schedule_many(tasks, replace=replace))

    def handle(self, key: str) -> TaskHandle:
        """The task with this key, such as one that another process has added."""
        return TaskHandle(self._owner, self.name, key)

    def cancel(self, key: str) -> None:
        self.handle(key).cancel()

    async def acancel(self, key: str) -> None:
        await self.handle(key).acancel()
