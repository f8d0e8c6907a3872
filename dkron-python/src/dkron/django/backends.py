"""The backend for django.tasks."""

import dataclasses
from collections.abc import Sequence
from typing import Any, cast

from django import tasks
from django.core.exceptions import ImproperlyConfigured
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist
from django.tasks.signals import task_enqueued
from django.utils import timezone

from dkron._errors import ApiError, TaskNotFoundError
from dkron._tasks import TaskStatus
from dkron._values import Json
from dkron.django._app import DjangoApp
from dkron.django._project import find_app
from dkron.django._task_functions import (
    DjangoResult,
    DjangoTask,
    JobOptions,
    TaskFunction,
    declare_django_tasks,
    job_name,
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class DkronTask(JobOptions, tasks.Task):  # type: ignore[type-arg]  # generic only in the stubs
    """Django's task, with the options of its job."""


class DkronBackend(BaseTaskBackend):
    """Each function is a job of the application that the option `app` names."""

    task_class = DkronTask
    supports_defer = True
    supports_async_task = True
    supports_get_result = True

    def __init__(self, alias: str, params: Json) -> None:
        super().__init__(alias, params)
        self._app_options = dict(self.options)
        self.app_name: str = self._app_options.pop("app", "")
        self.job_defaults: Json = self._app_options.pop("defaults", {})
        if not self.app_name:
            raise ImproperlyConfigured(f'TASKS["{alias}"] needs a name, as in "OPTIONS": {{"app": "shop"}}')

    @property
    def app(self) -> DjangoApp:
        return find_app(self.app_name, self._app_options)

    def _function_of(self, task: DjangoTask) -> TaskFunction:
        if job_name(task) not in self.app.functions:  # its module may have been only half imported at the first look
            declare_django_tasks(self.app)
        function = self.app.functions.get(job_name(task))
        if not (isinstance(function, TaskFunction) and function.function is task.func):
            raise InvalidTask(f"No worker would find {task.module_path}. Import it in an installed app's tasks.py.")
        return function

    def enqueue[**P, R](self, task: tasks.Task[P, R], args: Sequence[Any], kwargs: Json) -> tasks.TaskResult[P, R]:
        self.validate_task(task)
        function = self._function_of(task)
        at = task.run_after
        if at is not None and timezone.is_naive(at):  # only without USE_TZ
            at = timezone.make_aware(at, timezone.get_default_timezone())
        status = TaskStatus(function.new_id(), "scheduled")
        result = function.django_result(status, list(args), kwargs, task=task)
        function.schedule({"args": result.args, "kwargs": result.kwargs}, key=result.id, at=at)
        task_enqueued.send(type(self), task_result=result)
        return cast("tasks.TaskResult[P, R]", result)

    def get_result(self, result_id: str) -> DjangoResult:
        for function in self.app.functions.values():
            if isinstance(function, TaskFunction) and result_id.startswith(f"{function.id_prefix}-"):
                try:
                    return function.django_result(function.handle(result_id).status(), [], {})
                except (TaskNotFoundError, ValueError) as error:
                    raise TaskResultDoesNotExist(result_id) from error
                except ApiError as error:
                    if error.kind == "job-not-found":
                        raise TaskResultDoesNotExist(result_id) from error
                    raise
        raise TaskResultDoesNotExist(result_id)
