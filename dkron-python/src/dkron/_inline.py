"""Runs tasks, jobs and pipelines in the calling process, for tests."""

import dataclasses
import gc
import inspect
import itertools
import math
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, Protocol
from zoneinfo import ZoneInfo

from dkron._codec import params_of, result_of, values_of
from dkron._declarations import full_name
from dkron._errors import ApiError
from dkron._functions import Job
from dkron._inline_pipeline import InlineChainRun
from dkron._invocation import invoke
from dkron._outcomes import Outcome, release_frames
from dkron._pipelines import Pipeline
from dkron._run import Run
from dkron._tasks import NewTask, Receipt, TaskBackend, TaskStatus
from dkron._values import Json, in_utc


class InlineOwner(Protocol):
    """The application, as far as the inline mode needs it."""

    name: str
    functions: dict[str, Job[..., Any]]
    pipelines: dict[str, Pipeline]

    def declarations(self) -> list[Json]: ...

    def using(self, inline: InlineBackend) -> AbstractContextManager[object]: ...

    def running(self, run: Run) -> AbstractContextManager[None]: ...

    def await_inline(self, value: Awaitable[object]) -> object: ...


class InlineBackend(TaskBackend):
    """Keeps keys, payloads, retries and results as a server does. It has no timeouts, pauses, rates or partitions.

    One that serves a whole test run does not remember keys, or a test would depend on those before it.
    """

    def __init__(self, app: InlineOwner, *, propagate: bool, remembers_keys: bool) -> None:
        self._app = app
        self._propagate = propagate
        self._remembers_keys = remembers_keys
        self._ids = itertools.count(1)
        self._statuses: dict[tuple[str, str], TaskStatus] = {}
        self._delayed: dict[tuple[str, str], NewTask] = {}
        self._due: list[tuple[str, NewTask]] = []
        self._holding = False

    def add(self, name: str, tasks: Sequence[NewTask], replace: bool) -> list[Receipt]:
        if "tasks" not in self._declaration(name):
            raise ApiError(f"{name} takes no tasks; declare it with @app.task", 409, "task-conflict")
        created = [not self._remembers_keys or (name, task.key) not in self._statuses for task in tasks]
        added = [task for task, new in zip(tasks, created, strict=True) if new or replace]
        for task in added:
            self._statuses[name, task.key] = TaskStatus(task.key, "scheduled")
            self._delayed[name, task.key] = task
        for task in added:
            at = task.fields.get("at")
            if "in" not in task.fields and (at is None or datetime.fromisoformat(at) <= datetime.now(UTC)):
                self._due.append((name, task))
        self._run_due()
        return [Receipt(each) for each in created]

    def apply(self, change: Callable[[], None], *, run_due: bool) -> None:
        """Makes one of several changes that were committed together."""
        self._holding = True
        try:
            change()
        finally:
            self._holding = False
        if run_due:
            self._run_due()

    def _run_due(self) -> None:
        if not self._holding:
            due, self._due = self._due, []
            for name, task in due:
                if self._delayed.get((name, task.key)) is task:  # unless it was replaced
                    self._run_task(name, task.key)

    def start(self, name: str, params: Mapping[str, str], at: datetime | None) -> None:
        self._holding = False  # the tasks that it adds are no part of the transaction
        self._raise_failure(self._run(name, at, {"params": params})[0])

    def cancel(self, name: str, key: str) -> None:
        known = self._statuses.get((name, key), TaskStatus(key, "cancelled"))
        self._delayed.pop((name, key), None)
        self._statuses[name, key] = known if known.state == "success" else dataclasses.replace(known, state="cancelled")

    def find(
        self, name: str, key: str, retry_for: float = math.inf, receipt: Receipt | None = None
    ) -> TaskStatus | None:
        return self._statuses.get((name, key))

    def before_wait(self, name: str, key: str) -> None:
        self._run_task(name, key)

    def tasks(self, function: object) -> list[TaskStatus]:
        """All tasks of this function, in the order in which they were added."""
        wanted = self._name_of(function)
        return [status for (name, _), status in self._statuses.items() if name == wanted]

    def run_delayed(self) -> None:
        """Runs the tasks that wait for a later time. Those that they delay in turn stay."""
        for name, key in list(self._delayed):
            self._run_task(name, key)

    def run_job(
        self,
        job: object,
        *,
        at: datetime | None = None,
        params: Mapping[str, object] | None = None,
        parents: Mapping[object, Mapping[str, object]] | None = None,
    ) -> dict[str, Any]:
        """Runs a pipeline, or one job with the given results of its parents, and returns the result."""
        name = self._name_of(job)
        pipeline = self._declaration(name).get("pipeline", "")
        upstream = {
            full_name(self._app.name, parent, pipeline): result_of(result, task=False)
            for parent, result in (parents or {}).items()
        }
        fields = {"upstream": upstream, "parent_states": dict.fromkeys(upstream, "success")}
        outcome, _ = self._run(name, at, fields | {"params": params_of(params or {})})
        if outcome.failure is not None:
            raise outcome.failure
        return values_of(outcome.report.get("result", {}))

    def _run_task(self, name: str, key: str) -> None:
        task = self._delayed.pop((name, key), None)
        if task is None:
            return
        running = self._statuses[name, key] = TaskStatus(key, "running")
        fields = {"params": task.fields.get("params", {}), "task": {"key": key, "payload": task.payload_json}}
        outcome, attempts = self._run(name, None, fields)
        if self._statuses[name, key] is running:  # unless it has replaced or cancelled itself
            end = {"key": key, "attempts": attempts, "finished_at": datetime.now(UTC).isoformat()}
            self._statuses[name, key] = TaskStatus.of(outcome.report | end)
        self._raise_failure(outcome)

    def _raise_failure(self, outcome: Outcome) -> None:
        if outcome.failure is not None and self._propagate:
            raise outcome.failure

    def _run(self, name: str, at: datetime | None, fields: Json) -> tuple[Outcome, int]:
        """Returns the outcome, and the number of attempts."""
        declared = next((job for job in self._app.declarations() if job["name"] == name), None)
        declared = declared or self._declaration(name)
        instant = in_utc(at or datetime.now(UTC))
        zone = ZoneInfo(declared["timezone"]) if declared.get("timezone") else UTC
        unknown = fields["params"].keys() - declared.get("params", {}).keys()
        if unknown:
            raise ApiError(f"{name} has no parameter {', '.join(sorted(unknown))}", 400, "invalid-task")
        grant = fields | {
            "scheduled_at": instant.isoformat(),
            "scheduled_date": instant.astimezone(zone).date().isoformat(),
        }
        # The tasks that a function adds stay here, also if it runs at a commit after the end of the inline mode.
        with self._app.using(self):
            if name in self._app.pipelines:
                return InlineChainRun(self._app.name, self._app.pipelines[name], grant, self._attempts).run(), 1
            return self._attempts(self._app.functions[name], grant, None)

    def _attempts(self, job: Job[..., Any], fields: Json, workspace: Path | None) -> tuple[Outcome, int]:
        parameters: Json = job.declaration.get("params", {})
        defaults = params_of({name: rules.get("default") for name, rules in parameters.items()})
        grant = fields | {
            "job": full_name(self._app.name, job),
            "run_id": str(next(self._ids)),
            "params": defaults | {name: value for name, value in fields["params"].items() if name in parameters},
        }
        attempt = 0
        while True:
            attempt += 1
            last = attempt > job.declaration.get("retries", 0)
            this = grant | {"attempt": attempt, "last_attempt": last}
            run = Run(self._app.name, this, job.declaration, lambda *progress: None, workspace)
            outcome = invoke(job, run, self._app.running(run), self._call)
            if isinstance(outcome.failure, KeyboardInterrupt):
                raise outcome.failure
            if outcome.failure is None or last or not outcome.report.get("retry", True):
                return outcome, attempt
            release_frames(outcome.failure)
            del outcome
            gc.collect()

    def _call(self, function: Callable[[], object]) -> object:
        value = function()
        return self._app.await_inline(value) if inspect.isawaitable(value) else value

    def _name_of(self, function: object) -> str:
        """Takes a name, or what a decorator has made of a function. That of django.tasks has it as `func`."""
        plain = getattr(function, "func", None)
        names = (name for name, job in self._app.functions.items() if job.function is plain)
        name: str = self._declaration(next(names, str(getattr(function, "name", function))))["name"]
        return name

    def _declaration(self, name: str) -> Json:
        declared = self._app.functions.get(name) or self._app.pipelines.get(name)
        if declared is None:
            raise ApiError(f"{self._app.name} has no function {name}; import its module", 404, "job-not-found")
        return declared.declaration
