"""An application: its functions, and the way to its servers."""

import asyncio
import contextvars
import functools
import os
import re
from collections.abc import Awaitable, Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, ExitStack, contextmanager
from typing import Any, Protocol, overload

from dkron._declarations import checked_name, declaration, with_task_policy
from dkron._functions import Job, Task
from dkron._http import FailoverClient
from dkron._inline import InlineBackend
from dkron._invocation import awaited
from dkron._pipelines import Pipeline
from dkron._queues import TaskQueue
from dkron._remote import HttpBackend
from dkron._run import Run, active
from dkron._settings import Settings, is_always_inline
from dkron._tasks import TaskBackend
from dkron._values import Duration, Json, seconds

type Interceptor = Callable[[Run], AbstractContextManager[object]]

# A server's own default of 10 would leave the slots of larger workers idle.
TASK_DEFAULTS = {"parallel": 500}


class WorkerOutbox(Protocol):
    """An application's outbox, as far as a worker needs it."""

    def keep_relaying(self) -> None:
        """Starts a thread that sends the rows, for as long as this process lives."""

    def verdict(self, name: str, key: str) -> Json | None:
        """The report of a granted task that must not begin; None if it may."""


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
        workspace_volume: str = "",
        workspace_dir: str | os.PathLike[str] = "",
    ) -> None:
        if not re.fullmatch(r"[a-z0-9][a-z0-9_-]{0,62}", name):
            raise ValueError(f"the name of an application must be 1 to 63 of a-z, 0-9, _ and -, not {name!r}")
        self.name = name
        self.functions: dict[str, Job[..., Any]] = {}
        self.pipelines: dict[str, Pipeline] = {}
        self._resolve_settings = functools.partial(
            Settings.resolve, servers, token, ca_file, version, workspace_volume, os.fspath(workspace_dir)
        )
        self._retry_for = seconds(retry_for)
        self._interceptors: list[Interceptor] = []
        self._inline: InlineBackend | None = None
        self._inline_for_all_tests = InlineBackend(self, propagate=True, remembers_keys=False)

    @overload
    def job[**P, R](self, schedule: Callable[P, R], /) -> Job[P, R]: ...

    @overload
    def job[**P, R](self, schedule: str | None = None, **fields: object) -> Callable[[Callable[P, R]], Job[P, R]]: ...

    def job(self, schedule: Callable[..., object] | str | None = None, **fields: object) -> object:
        """Declares a function without arguments as a job. The options are job fields."""
        if callable(schedule):
            return self.job()(schedule)

        def declare[**P, R](function: Callable[P, R]) -> Job[P, R]:
            name = checked_name(fields.get("name") or function.__name__)
            job = Job(self, function, declaration(self.name, name, {**fields, "schedule": schedule}))
            job.bind(None)
            return self.register(job)

        return declare

    @overload
    def task[**P, R](self, function: Callable[P, R], /) -> Task[P, R]: ...

    @overload
    def task[**P, R](self, /, **fields: object) -> Callable[[Callable[P, R]], Task[P, R]]: ...

    def task(self, function: Callable[..., object] | None = None, /, **fields: object) -> object:
        """Declares a function for tasks. The options are job fields, and `parallel`, `rate` and `limit`."""
        options = with_task_policy(fields, TASK_DEFAULTS)

        def declare[**P, R](function: Callable[P, R]) -> Task[P, R]:
            name = checked_name(fields.get("name") or function.__name__)
            return self.register(Task(self, function, declaration(self.name, name, options)))

        return declare if function is None else declare(function)

    def pipeline(
        self, name: str, schedule: str | None = None, *, tasks: bool = False, workspace: bool = False, **fields: object
    ) -> Pipeline:
        """Declares a pipeline, whose `step` declares its steps. With `tasks`, it runs once for each task."""
        self._check_unused(name)
        self.pipelines[name] = Pipeline(self, name, tasks, workspace, {**fields, "schedule": schedule})
        return self.pipelines[name]

    def _check_unused(self, name: str) -> None:
        if name in self.functions or name in self.pipelines:
            raise ValueError(f"{self.name} has two functions named {name}; give one of them another name=")

    def queue(self, name: str) -> TaskQueue:
        """The tasks of a function whose code this process does not have."""
        return TaskQueue(self, checked_name(name))

    def around(self, interceptor: Interceptor) -> Interceptor:
        """Runs each attempt within the context manager that this returns for it. The first one is the outermost."""
        self._interceptors.append(interceptor)
        return interceptor

    def inline(self, *, propagate: bool = True) -> AbstractContextManager[InlineBackend]:
        """For tests: tasks run in this process as they are added. With `propagate`, a failed one raises there."""
        return self.using(InlineBackend(self, propagate=propagate, remembers_keys=True))

    # What follows is for workers, for the inline mode, and for subclasses that integrate a framework.

    def register[J: Job[..., Any]](self, job: J) -> J:
        self._check_unused(job.name)
        self.functions[job.name] = job
        return job

    def declarations(self) -> list[Json]:
        of_pipelines = {job["name"]: job for pipeline in self.pipelines.values() for job in pipeline.declarations()}
        return [*({name: job.declaration for name, job in self.functions.items()} | of_pipelines).values()]

    @functools.cached_property
    def settings(self) -> Settings:
        """Read at first use, so that a program can load its environment after it has imported the application."""
        return self._resolve_settings()

    @property
    def backend(self) -> TaskBackend:
        return self._inline or (self._inline_for_all_tests if is_always_inline() else self._real_backend)

    @functools.cached_property
    def _real_backend(self) -> TaskBackend:
        return self._connect()

    def _connect(self) -> TaskBackend:
        return HttpBackend(self.name, FailoverClient(self.settings), self._retry_for)

    @property
    def outbox(self) -> WorkerOutbox | None:
        return None

    @contextmanager
    def using(self, inline: InlineBackend) -> Iterator[InlineBackend]:
        before, self._inline = self._inline, inline
        try:
            yield inline
        finally:
            self._inline = before

    def setup(self) -> None:
        """Is called once in each child process of a worker, before the functions are collected."""

    def submit(self, backend: TaskBackend, change: Callable[[], None]) -> None:
        """Makes a change that cannot be part of a transaction."""
        change()

    async def in_thread[T](self, call: Callable[[], T]) -> T:
        return await asyncio.to_thread(call)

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
