"""What a function can learn about its run."""

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import UTC, date, datetime
from pathlib import Path
from typing import Any

from dkron._codec import loads, values_of
from dkron._declarations import full_name, parents_of
from dkron._values import Json

_own_run: ContextVar[Run] = ContextVar("dkron_run")
_process_runs: list[Run] = []


class Run:
    """One attempt of a job or a task."""

    def __init__(
        self,
        app: str,
        grant: Json,
        declaration: Json,
        on_progress: Callable[[float, str], None],
        workspace: Path | None = None,
    ) -> None:
        self._app = app
        self._grant = grant
        self._declaration = declaration
        self._pipeline: str = declaration.get("pipeline", "")
        self._on_progress = on_progress
        self._workspace = workspace
        self.job: str = grant["job"]
        self.id: str = grant["run_id"]
        self.attempt: int = grant["attempt"]
        self.is_last_attempt: bool = grant.get("last_attempt", False)
        self.started_at = datetime.now(UTC)
        self.params: dict[str, str] = grant.get("params", {})
        self.chain_run: str | None = grant.get("chain_run")
        self.task_key: str | None = grant.get("task", {}).get("key")
        self.item_index: int | None = grant.get("item", {}).get("index")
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
        return loads(self._grant.get("task", {}).get("payload", "null"))

    @property
    def item(self) -> object:
        """The item of a step with `for_each`."""
        if "item" not in self._grant:
            raise LookupError(f"this run of {self.job} has no item")
        item = loads(self._grant["item"]["value"])
        is_result = self._declaration.get("for_each", {}).get("key") == "items"
        return values_of(item) if is_result and isinstance(item, dict) else item

    @property
    def workspace(self) -> Path:
        """The folder that the steps of this chain run share."""
        if self._workspace is None:
            raise LookupError(f"{self.job} has no workspace; declare it with workspace=True")
        return self._workspace

    @property
    def failed_steps(self) -> list[str]:
        """The parents that have failed; with `on_failure`, all failed steps of the pipeline."""
        prefix = full_name(self._app, "", self._pipeline)
        states = self._grant.get("parent_states", {})
        return sorted(job.removeprefix(prefix) for job, state in states.items() if state == "failed")

    def parent_result(self, parent: object) -> dict[str, Any]:
        """The result of a direct parent, which is given as its function or its name. Empty if that has none."""
        name = full_name(self._app, parent, self._pipeline)
        upstream = self._grant.get("upstream", {})
        parents = {*parents_of(self._declaration), *upstream, *self._grant.get("parent_states", {})}
        if name not in parents:
            raise LookupError(f"{name} is no parent of {self.job}, which has: {', '.join(sorted(parents)) or 'none'}")
        return values_of(upstream.get(name, {}))

    def item_results(self, parent: object) -> list[dict[str, Any] | None]:
        """The result of each item of a parent with `for_each`, in the order of the list; None for a failed one."""
        items = self.parent_result(parent).get("items")
        if not isinstance(items, str):
            raise LookupError(f"{full_name(self._app, parent, self._pipeline)} has given no results of items")
        return [None if result is None else values_of(result) for result in json.loads(items)]

    def parent_state(self, parent: object) -> str | None:
        """How a direct parent ended, such as `success`, `tolerated` or `not_needed`."""
        states: dict[str, str] = self._grant.get("parent_states", {})
        return states.get(full_name(self._app, parent, self._pipeline))

    def progress(self, share: float, message: str = "") -> None:
        """Sets the progress bar, from 0 to 1, and its status line."""
        self._on_progress(min(1.0, float(share)) if share > 0 else 0.0, str(message)[:200])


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
