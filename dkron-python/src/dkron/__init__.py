"""Jobs and tasks as Python functions, run by the Dkron scheduler. See docs/4-applications/python.md."""

from dkron._app import App
from dkron._errors import (
    ApiError,
    DkronError,
    NoRetryError,
    ResultOmittedError,
    RetryAtError,
    RunStopped,
    TaskCancelledError,
    TaskFailedError,
    TaskNotFoundError,
    UnavailableError,
    WaitTimeoutError,
)
from dkron._functions import Job, Task
from dkron._inline import InlineBackend
from dkron._pipelines import Pipeline, Step
from dkron._queues import TaskHandle, TaskQueue
from dkron._run import Run, current
from dkron._tasks import NewTask, TaskStatus

__all__ = [
    "ApiError",
    "App",
    "DkronError",
    "InlineBackend",
    "Job",
    "NewTask",
    "NoRetryError",
    "Pipeline",
    "ResultOmittedError",
    "RetryAtError",
    "Run",
    "RunStopped",
    "Step",
    "Task",
    "TaskCancelledError",
    "TaskFailedError",
    "TaskHandle",
    "TaskNotFoundError",
    "TaskQueue",
    "TaskStatus",
    "UnavailableError",
    "WaitTimeoutError",
    "current",
]
