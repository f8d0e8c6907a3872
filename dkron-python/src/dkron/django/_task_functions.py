"""The functions of django.tasks as jobs, and their tasks as Django's results."""

import dataclasses
import functools
import hashlib
import importlib
import pkgutil
import re
import traceback
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from typing import Any, Protocol, runtime_checkable

from django import tasks
from django.apps import apps
from django.tasks import TaskResultStatus
from django.tasks.base import TaskError
from django.tasks.signals import task_finished, task_started
from django.utils.json import normalize_json
from django.utils.module_loading import module_has_submodule

import dkron._errors
from dkron._app import TASK_DEFAULTS, App
from dkron._codec import result_of
from dkron._declarations import declaration, with_task_policy
from dkron._functions import Task
from dkron._outcomes import Outcome
from dkron._run import Run
from dkron._tasks import TaskStatus, new_key
from dkron._values import Duration, Json

type DjangoTask = tasks.Task[..., Any]
type DjangoResult = tasks.TaskResult[..., Any]

_STATES = {
    "scheduled": TaskResultStatus.READY,
    "running": TaskResultStatus.RUNNING,
    "success": TaskResultStatus.SUCCESSFUL,
}


@dataclasses.dataclass(frozen=True, kw_only=True)
class JobOptions:
    """The job fields that `@task` takes in addition to Django's own options."""

    retries: int | None = None
    retry_delay: Duration | None = None
    timeout: Duration | None = None
    on_lost: str | None = None
    parallel: int | None = None
    rate: str | None = None


@runtime_checkable
class TaskSource(Protocol):
    """A backend of django.tasks that sends its tasks to Dkron."""

    alias: str
    app_name: str
    job_defaults: Json


def job_name(task: DjangoTask) -> str:
    """With the module, since two Django apps may have functions of one name."""
    return re.sub(r"[^a-z0-9_]", "-", task.module_path.lower())


def declare_django_tasks(app: App) -> None:
    """Declares all tasks that the modules `tasks` have, since `using` can send each to any backend."""
    sources = [each for each in tasks.task_backends.all() if isinstance(each, TaskSource) and each.app_name == app.name]
    for task in _discover() if sources else ():
        known = app.functions.get(job_name(task))
        if known is None or known.function is not task.func:
            source = next((each for each in sources if each.alias == task.backend), sources[0])
            app.register(TaskFunction(app, task, source))


def _discover() -> Iterator[DjangoTask]:
    for config in apps.get_app_configs():
        if config.module is not None and module_has_submodule(config.module, "tasks"):
            top = importlib.import_module(f"{config.name}.tasks")
            below = pkgutil.walk_packages(getattr(top, "__path__", []), f"{top.__name__}.")
            for module in [top, *(importlib.import_module(each.name) for each in below)]:
                # Not isinstance, which would evaluate Django's lazy objects.
                yield from [value for value in vars(module).values() if issubclass(type(value), tasks.Task)]


class TaskFunction(Task[..., Any]):
    """The payload has `args` and `kwargs`. Django's signals tell of each attempt, and log its failure."""

    failure_logger = "django.tasks"

    def __init__(self, app: App, task: DjangoTask, source: TaskSource) -> None:
        own = {field.name: getattr(task, field.name, None) for field in dataclasses.fields(JobOptions)}
        options = source.job_defaults | {name: value for name, value in own.items() if value is not None}
        declared = declaration(app.name, job_name(task), with_task_policy(options, TASK_DEFAULTS))
        super().__init__(app, task.func, declared)
        self.task = task
        self._alias = source.alias
        self._sender = type(source)
        # Django limits an id to 64 characters, and finds a result by nothing else.
        self.id_prefix = hashlib.sha256(self.name.encode()).hexdigest()[:16]

    def new_id(self) -> str:
        return f"{self.id_prefix}-{new_key()}"

    def _check(self, payload: object) -> None:
        args, kwargs = _arguments(payload)
        self._bound([None, *args] if self.task.takes_context else args, kwargs)

    def call_for(self, run: Run) -> Callable[[], object]:
        result = self._result_of_run(run, TaskStatus(run.task_key or run.id, "running", run.attempt))
        task_started.send_robust(self._sender, task_result=result)
        context = [tasks.TaskContext(task_result=result)] if self.task.takes_context else []
        args, kwargs = _arguments(run.payload)
        return functools.partial(self.function, *context, *args, **kwargs)

    def result_of(self, returned: object, run: Run) -> dict[str, str]:
        return result_of({"value": normalize_json(returned), "started_at": run.started_at}, task=True)

    def ended(self, run: Run, outcome: Outcome) -> None:
        end = {"key": run.task_key or run.id, "attempts": run.attempt, "finished_at": datetime.now(UTC).isoformat()}
        result = self._result_of_run(run, TaskStatus.of(outcome.report | end))
        if outcome.failure is not None:
            text = "".join(traceback.format_exception(outcome.failure))
            result.errors[:] = [dataclasses.replace(result.errors[0], traceback=text)]
        task_finished.send_robust(self._sender, task_result=result)

    def _result_of_run(self, run: Run, status: TaskStatus) -> DjangoResult:
        try:
            args, kwargs = _arguments(normalize_json(run.payload))
        except TypeError:  # the call fails with this
            args, kwargs = [], {}
        return self.django_result(status, args, kwargs, started_at=run.started_at)

    def django_result(
        self,
        status: TaskStatus,
        args: list[Any],
        kwargs: Json,
        *,
        task: DjangoTask | None = None,
        started_at: datetime | None = None,
    ) -> DjangoResult:
        started_at = started_at or status.result.get("started_at")
        millis = re.fullmatch(rf"{self.id_prefix}-([0-9a-f]{{11}})-[0-9a-f]+", status.key)
        result = tasks.TaskResult(
            task=task or self.task,
            id=status.key,
            status=_STATES.get(status.state, TaskResultStatus.FAILED),
            enqueued_at=datetime.fromtimestamp(int(millis[1], 16) / 1000, UTC) if millis else None,
            started_at=started_at,
            last_attempted_at=started_at,
            finished_at=status.finished_at,
            args=args,
            kwargs=kwargs,
            backend=self._alias,
            errors=_errors_of(status),
            worker_ids=["dkron"] * status.attempts,  # Django counts attempts by this list
        )
        object.__setattr__(result, "_return_value", status.result.get("value"))  # as Django's own backends do
        return result


def _arguments(payload: object) -> tuple[list[Any], Json]:
    match payload or {}:
        case dict(given) if given.keys() <= {"args", "kwargs"}:
            args, kwargs = given.get("args", []), given.get("kwargs", {})
            if isinstance(args, list) and isinstance(kwargs, dict):
                return args, kwargs
    raise TypeError('the payload of a task of django.tasks must be as in {"args": [17], "kwargs": {}}')


def _errors_of(status: TaskStatus) -> list[TaskError]:
    """A server keeps only the last error. One that names no exception, such as a timeout, is a TaskFailedError."""
    if status.state == "cancelled":
        return [TaskError(exception_class_path="dkron.TaskCancelledError", traceback="the task was cancelled")]
    if status.state == "success" or not (status.error or status.state == "failed"):
        return []
    named = re.match(r"((?:[\w<>]+\.)*[A-Z_]\w*)(?::|$)", status.error, re.MULTILINE)
    path = named[1] if named else "TaskFailedError"
    if "." not in path:
        path = f"dkron.{path}" if hasattr(dkron._errors, path) else f"builtins.{path}"
    return [TaskError(exception_class_path=path, traceback=status.error)]
