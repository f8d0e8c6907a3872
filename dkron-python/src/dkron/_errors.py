"""The exceptions that the library raises, and those that a function raises to decide about its retry."""

from datetime import datetime, timedelta

from dkron._values import due_time


class DkronError(Exception):
    """The base of all errors that the library raises for a request or a task."""


class ApiError(DkronError):
    """A server has refused a request. `kind` is the problem's type, such as `job-not-found`."""

    def __init__(self, message: str, status: int = 0, kind: str = "") -> None:
        super().__init__(message)
        self.status = status
        self.kind = kind


class UnavailableError(DkronError):
    """No server has confirmed a request in time. A change may still have been stored."""


class TaskNotFoundError(DkronError):
    """The task was never added, or has ended so long ago that it is forgotten."""


class TaskFailedError(DkronError):
    """The task's last attempt has failed."""


class TaskCancelledError(DkronError):
    """The task was cancelled."""


class ResultOmittedError(DkronError):
    """The task has succeeded, but a server of version 1.0.0 has not kept its result."""


class WaitTimeoutError(DkronError, TimeoutError):
    """The task has not ended in time. It goes on."""


class NoRetryError(Exception):
    """Fails the attempt, and no retry follows."""


class RetryAtError(Exception):
    """Fails the attempt, and chooses the time of its retry. That uses one of the `retries`."""

    def __init__(self, message: str, at: datetime | None = None, *, delay: timedelta | float | str = 0) -> None:
        super().__init__(message)
        self.at = due_time(at, delay)


class RunStopped(KeyboardInterrupt):
    """Raised in a function after its timeout, its cancellation, or the worker's shutdown timeout.

    Its base lets it pass `except Exception` and asyncio's callbacks, and makes database drivers cancel their query.
    """
