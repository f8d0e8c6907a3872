"""An application: its functions, and the way to its servers."""

import asyncio
import contextvars
import functools
import re
from collections.abc import Awaitable, Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager
from typing import Any, overload

from dkron._functions import Job, Task, declaration
from dkron._http import FailoverClient
from dkron._inline import InlineBackend
from dkron._invocation import awaited
from dkron._remote import HttpBackend
from dkron._run import Run, active
from dkron._settings import Settings
from dkron._tasks import TaskBackend, TaskQueue
from dkron._values import Duration, seconds

type Interceptor = Callable[[Run], AbstractContextManager[object]]

# A server's own default of 10 would leave the slots of larger workers idle.
_MAX_PARALLEL = 500


class App:
    """Its function `export` becomes the job `NAME-export`. Settings that are left out come from the environment."""

    def __init__(
        self,
        name: str,
        *,
        servers: str | Sequence[str] = (),
        token: str = "",
        ca_file: str = "",
        version: str = "",
        retry_for: Duration = 30,
    ) -> None:
        if not re.fullmatch(r"[a-z0-9][a-z0-9_-]{0,62}", name):
            raise ValueError(f"the name of an application must be 1 to 63 of a-z, 0-9, _ and -, not {name!r}")
        self.name = name
        self.functions: dict[str, Job[..., Any]] = {}
        self._resolve_settings = functools.partial(Settings.resolve, servers, token, ca_file, version)
        self._retry_for = seconds(retry_for)
        self._interceptors: list[Interceptor] = []
        self._backend: TaskBackend | None = None

    @overload
    def job[**P, R](self, schedule: Callable[P, R], /) -> Job[P, R]: ...

    @overload
    def job[**P, R](self, schedule: str | None = None, **fields: object) -> Callable[[Callable[P, R]], Job[P, R]]: ...

    def job(self, schedule: Callable[..., object] | str | None = None, **fields: object) -> object:
        """Declares a function without arguments as a job. The options are job fields."""
        if callable(schedule):
            return self.job()(schedule)

        def declare[**P, R](function: Callable[P, R]) -> Job[P, R]:
            name = self._new_name(fields.get("name") or function.__name__)
            job = Job(name, function, declaration(self.name, name, {**fields, "name": name, "schedule": schedule}))
            job.bind(None)
            self.functions[name] = job
            return job

        return declare

    @overload
    def task[**P, R](self, function: Callable[P, R], /) -> Task[P, R]: ...

    @overload
    def task[**P, R](self, /, **fields: object) -> Callable[[Callable[P, R]], Task[P, R]]: ...

    def task(self, function: Callable[..., object] | None = None, /, **fields: object) -> object:
        """Declares a function for tasks. The options are job fields, and `parallel`, `rate` and `limit`."""
        if "tasks" in fields:
            raise TypeError("write parallel, rate and limit as options of their own, not in tasks")
        policy = {"parallel": _MAX_PARALLEL} | {k: fields.pop(k) for k in ("parallel", "rate", "limit") if k in fields}

        def declare[**P, R](function: Callable[P, R]) -> Task[P, R]:
            name = self._new_name(fields.get("name") or function.__name__)
            task = Task(self, name, function, declaration(self.name, name, {**fields, "name": name, "tasks": policy}))
            self.functions[name] = task
            return task

        return declare if function is None else declare(function)

    def _new_name(self, name: object) -> str:
        if name in self.functions:
            raise ValueError(f"{self.name} has two functions named {name}; give one of them another name=")
        return _checked_name(name)

    def queue(self, name: str) -> TaskQueue:
        """The tasks of a function whose code this process does not have."""
        return TaskQueue(self, _checked_name(name))

    def around(self, interceptor: Interceptor) -> Interceptor:
        """Runs each attempt within the context manager that this returns for it. The first one is the outermost."""
        self._interceptors.append(interceptor)
        return interceptor

    @contextmanager
    def inline(self, *, propagate: bool = True) -> Iterator[InlineBackend]:
        """For tests: tasks run in this process as they are added. With `propagate`, a failed one raises there."""
        before = self._backend
        self._backend = inline = InlineBackend(self, propagate)
        try:
            yield inline
        finally:
            self._backend = before

    # What follows is for workers and for subclasses that integrate a framework.

    @functools.cached_property
    def settings(self) -> Settings:
        """Read at first use, so that a program can load its environment after it has imported the application."""
        return self._resolve_settings()

    @property
    def backend(self) -> TaskBackend:
        if self._backend is None:
            self._backend = HttpBackend(self.name, FailoverClient(self.settings), self._retry_for)
        return self._backend

    def setup(self) -> None:
        """Is called once in each child process of a worker, before the functions are collected."""

    def submit(self, change: Callable[[], None]) -> None:
        """Sends a change of tasks, now or later."""
        change()

    def await_inline(self, value: Awaitable[object]) -> object:
        """Completes an async function in the inline mode. On another thread, since this one may run a loop already."""
        with ThreadPoolExecutor(1) as thread:
            return thread.submit(contextvars.copy_context().run, asyncio.run, awaited(value)).result()

    @contextmanager
    def running(self, run: Run) -> Iterator[None]:
        """The context of one attempt."""
        with active(run), ExitStack() as stack:
            for interceptor in self._interceptors:
                stack.enter_context(interceptor(run))
            yield


def _checked_name(name: object) -> str:
    if not isinstance(name, str) or not re.fullmatch(r"[a-z0-9_-]{1,128}", name):
        raise ValueError(f"the name of a function must be 1 to 128 of a-z, 0-9, _ and -, not {name!r}; set name=")
    return name
