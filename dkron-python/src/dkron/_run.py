"""What a function can learn about its run."""

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import date, datetime

from dkron._values import Json

_own_run: ContextVar[Run] = ContextVar("dkron_run")
_process_runs: list[Run] = []


class Run:
    """One attempt of a job or a task."""

    def __init__(self, app: str, grant: Json, on_progress: Callable[[float, str], None]) -> None:
        self._app = app
        self._grant = grant
        self._on_progress = on_progress
        self.job: str = grant["job"]
        self.id: str = grant["run_id"]
        self.attempt: int = grant["attempt"]
        self.is_last_attempt: bool = grant.get("last_attempt", False)
        self.params: dict[str, str] = grant.get("params", {})
        self.chain_run: str | None = grant.get("chain_run")
        self.task_key: str | None = grant.get("task", {}).get("key")
        self.traceparent: str | None = grant.get("traceparent")

    @property
    def scheduled_at(self) -> datetime:
        """The time that the run is for, in UTC. Retries and backfills get the same, however late they run."""
        return datetime.fromisoformat(self._grant["scheduled_at"])

    @property
    def scheduled_date(self) -> date:
        """The date of `scheduled_at` in the job's time zone."""
        return date.fromisoformat(self._grant["scheduled_date"])

    @property
    def previous_scheduled_at(self) -> datetime | None:
        previous = self._grant.get("previous_scheduled_at")
        return datetime.fromisoformat(previous) if previous else None

    @property
    def payload(self) -> object:
        """The task's payload as it was sent; None without one."""
        return json.loads(self._grant.get("task", {}).get("payload", "null"))

    def parent_result(self, parent: object) -> dict[str, str]:
        """The result of a direct parent, which is given as its function or its name."""
        return dict(self._grant.get("upstream", {}).get(full_name(self._app, parent), {}))

    def parent_state(self, parent: object) -> str | None:
        """How a direct parent ended, such as `success`, `tolerated` or `not_needed`."""
        states: dict[str, str] = self._grant.get("parent_states", {})
        return states.get(full_name(self._app, parent))

    def progress(self, share: float, message: str = "") -> None:
        """Sets the progress bar, from 0 to 1, and its status line."""
        self._on_progress(min(1.0, float(share)) if share > 0 else 0.0, str(message)[:200])


def full_name(app: str, job: object) -> str:
    name = getattr(job, "name", job)
    if not isinstance(name, str):
        raise TypeError(f"{job!r} is neither a function with @app.job nor the name of one")
    return f"{app}-{name}"


def current() -> Run:
    """The run of the calling function. It also works in the threads that the function starts."""
    run = _own_run.get(None)
    if run not in _process_runs:  # the context of a long-lived asyncio task still has the run that created it
        run = next(reversed(_process_runs), None)
    if run is None:
        raise RuntimeError("dkron.current() works only while a worker or the inline mode runs a function")
    return run


@contextmanager
def active(run: Run) -> Iterator[None]:
    token = _own_run.set(run)
    _process_runs.append(run)
    try:
        yield
    finally:
        _process_runs.remove(run)
        _own_run.reset(token)
