"""Runs tasks and jobs in the calling process, for tests."""

import dataclasses
import inspect
import itertools
import json
import math
from collections.abc import Callable, Mapping, Sequence
from datetime import UTC, datetime
from typing import TYPE_CHECKING
from zoneinfo import ZoneInfo

from dkron._errors import ApiError
from dkron._invocation import Outcome, invoke
from dkron._run import Run, full_name
from dkron._tasks import NewTask, TaskBackend, TaskStatus
from dkron._values import Json, in_utc, text_of

if TYPE_CHECKING:
    from dkron._app import App


class InlineBackend(TaskBackend):
    """Keeps keys, payloads, retries and results as a server does. It has no timeouts, pauses, rates or partitions."""

    def __init__(self, app: App, propagate: bool) -> None:
        self._app = app
        self._propagate = propagate
        self._ids = itertools.count(1)
        self._statuses: dict[tuple[str, str], TaskStatus] = {}
        self._delayed: dict[tuple[str, str], NewTask] = {}

    def add(self, name: str, tasks: Sequence[NewTask], replace: bool) -> list[bool]:
        if "tasks" not in self._declaration(name):
            raise ApiError(f"{name} takes no tasks; declare it with @app.task", 409, "task-conflict")
        created = [(name, task.key) not in self._statuses for task in tasks]
        added = [task for task, new in zip(tasks, created, strict=True) if new or replace]
        for task in added:
            self._statuses[name, task.key] = TaskStatus(task.key, "scheduled")
            self._delayed[name, task.key] = task
        for task in added:
            at = task.fields.get("at")
            if "in" not in task.fields and (at is None or datetime.fromisoformat(at) <= datetime.now(UTC)):
                self._run_task(name, task.key)
        return created

    def cancel(self, name: str, key: str) -> None:
        known = self._statuses.get((name, key), TaskStatus(key, "cancelled"))
        self._delayed.pop((name, key), None)
        self._statuses[name, key] = known if known.state == "success" else dataclasses.replace(known, state="cancelled")

    def find(self, name: str, key: str, retry_for: float = math.inf) -> TaskStatus | None:
        return self._statuses.get((name, key))

    def before_wait(self, name: str, key: str) -> None:
        self._run_task(name, key)

    def tasks(self, function: object) -> list[TaskStatus]:
        """All tasks of this function, in the order in which they were added."""
        wanted = getattr(function, "name", function)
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
        parents: Mapping[object, Mapping[str, str]] | None = None,
    ) -> dict[str, str]:
        """Runs one job with the given results of its parents, and returns its own. Its followers do not run."""
        upstream = {full_name(self._app.name, parent): dict(result) for parent, result in (parents or {}).items()}
        fields = {"params": params or {}, "upstream": upstream, "parent_states": dict.fromkeys(upstream, "success")}
        outcome, _ = self._attempts(str(getattr(job, "name", job)), at, fields)
        if outcome.failure is not None:
            raise outcome.failure
        return dict(outcome.report.get("result", {}))

    def _run_task(self, name: str, key: str) -> None:
        task = self._delayed.pop((name, key), None)
        if task is None:
            return
        running = self._statuses[name, key] = TaskStatus(key, "running")
        fields = {"params": task.fields.get("params", {}), "task": {"key": key, "payload": json.dumps(task.payload)}}
        outcome, attempts = self._attempts(name, None, fields)
        if self._statuses[name, key] is running:  # unless it has replaced or cancelled itself
            self._statuses[name, key] = TaskStatus.of({**outcome.report, "key": key, "attempts": attempts})
        if outcome.failure is not None and self._propagate:
            raise outcome.failure

    def _attempts(self, name: str, at: datetime | None, fields: Json) -> tuple[Outcome, int]:
        declared = self._declaration(name)
        instant = in_utc(at or datetime.now(UTC))
        zone = ZoneInfo(declared["timezone"]) if declared.get("timezone") else UTC
        grant = fields | {
            "job": full_name(self._app.name, name),
            "run_id": str(next(self._ids)),
            "scheduled_at": instant.isoformat(),
            "scheduled_date": instant.astimezone(zone).date().isoformat(),
            "params": _parameter_values(declared, fields["params"]),
        }
        attempt = 0
        while True:
            attempt += 1
            last = attempt > declared.get("retries", 0)
            run = Run(self._app.name, grant | {"attempt": attempt, "last_attempt": last}, lambda *progress: None)
            outcome = invoke(self._app, name, run, self._call)
            if isinstance(outcome.failure, KeyboardInterrupt):
                raise outcome.failure
            if outcome.failure is None or last or not outcome.report.get("retry", True):
                return outcome, attempt

    def _call(self, function: Callable[[], object]) -> object:
        value = function()
        return self._app.await_inline(value) if inspect.isawaitable(value) else value

    def _declaration(self, name: str) -> Json:
        if name not in self._app.functions:
            raise ApiError(f"{self._app.name} has no function {name}; import its module", 404, "job-not-found")
        return self._app.functions[name].declaration


def _parameter_values(declared: Json, given: Mapping[str, object]) -> dict[str, str]:
    parameters: Json = declared.get("params", {})
    unknown = given.keys() - parameters.keys()
    if unknown:
        raise ApiError(f"{declared['name']} has no parameter {', '.join(sorted(unknown))}", 400, "invalid-task")
    defaults = {name: rules["default"] for name, rules in parameters.items() if "default" in rules}
    return {name: text_of(value) for name, value in {**defaults, **given}.items()}
