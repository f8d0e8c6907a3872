"""Stores changes of tasks in the application's transactions."""

import functools
import math
import time
import uuid
from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime

from django import db
from django.db.backends.base.base import BaseDatabaseWrapper

from dkron._errors import ApiError, DkronError
from dkron._http import pauses
from dkron._remote import HttpBackend
from dkron._tasks import NewTask, Receipt, TaskBackend, TaskStatus
from dkron._values import Json
from dkron.django._changes import cancellation, scheduling
from dkron.django._relay import OutboxRelay
from dkron.django._table import OutboxTable

_MAX_HOLD = 5.0


class OutboxBackend(TaskBackend):
    """`servers` repeats a request for the caller. `at_once` tries each server only once, for the relay."""

    joins_transactions = True

    def __init__(self, table: OutboxTable, servers: HttpBackend, at_once: HttpBackend) -> None:
        self._table = table
        self._servers = servers
        self._at_once = at_once
        self._relay = OutboxRelay(table, at_once)

    def add(self, name: str, tasks: Sequence[NewTask], replace: bool) -> list[Receipt]:
        now, ids = datetime.now(UTC), {task.key: str(uuid.uuid4()) for task in tasks}
        self._store(name, [(task.key, scheduling(task, replace, now, ids[task.key])) for task in tasks])
        return [Receipt(request_id=each, replaces=replace) for each in ids.values()]

    def cancel(self, name: str, key: str) -> None:
        self._store(name, [(key, cancellation(datetime.now(UTC), str(uuid.uuid4())))])

    def _store(self, name: str, requests: list[tuple[str, str]]) -> None:
        self._table.insert(name, requests)
        if not _commits_by_hand(self._table.connection):  # then Django tells of no commit, and a worker finds the rows
            self._table.connection.on_commit(self._relay.wake)

    def start(self, name: str, params: Mapping[str, str], at: datetime | None) -> None:
        self._servers.start(name, params, at)

    def find(
        self, name: str, key: str, retry_for: float = math.inf, receipt: Receipt | None = None
    ) -> TaskStatus | None:
        """Reads the table first: a row disappears only after a server has stored it."""
        own = receipt or Receipt()
        rows = self._table.changes_of(name, key)
        for change, refusal in rows:
            if refusal is not None and own.request_id and change.request_id == own.request_id:
                raise _refused(key, refusal)
        pending = [change for change, refusal in rows if refusal is None]
        if pending and pending[-1].schedules:
            return TaskStatus(key, "scheduled")
        task = self._servers.read(name, key, retry_for, changed_by=own.request_id if own.replaces else "")
        # If the replacement was rolled back or superseded, the server's result belongs to other work.
        if task is not None and (task.get("changed", True) or task["state"] == "cancelled"):
            return TaskStatus.of(task)
        if pending:
            return TaskStatus(key, "cancelled" if pending[-1].overrides else "scheduled")
        if rows and not own.request_id:
            raise _refused(key, rows[-1][1])
        return None

    def before_wait(self, name: str, key: str) -> None:
        connection = self._table.connection
        has_written = any(callback == self._relay.wake for _, callback, _ in connection.run_on_commit)
        if (has_written or _commits_by_hand(connection)) and self._table.changes_of(name, key):
            raise DkronError(f"the task {key} is sent only after the commit, so commit before you wait for it")

    def keep_relaying(self) -> None:
        self._relay.stay()

    def verdict(self, name: str, key: str) -> Json | None:
        """Keeps a granted task from beginning if its cancellation or replacement has been committed.

        A row cannot decide that, since it may be the replacement that created this very task. So this waits until the
        key has no such row, and then asks the server. After some seconds it gives the task back, which frees the slot.
        """
        deadline, backoff = time.monotonic() + _MAX_HOLD, pauses(0.01, 0.5)
        while True:
            obstacle = "a change of the task waits in dkron_outbox"
            try:
                rows = self._table.changes_of(name, key, self._gate_connection)
                if not any(change.overrides and refusal is None for change, refusal in rows):
                    return _verdict_for(self._at_once.read(name, key))
                self._relay.wake()
            except (db.Error, DkronError) as error:
                obstacle = f"changes of the task cannot be looked up: {error}"
                with suppress(db.Error):  # it is broken already
                    self._gate_connection.close()
            if time.monotonic() >= deadline:
                return _not_begun(obstacle)
            time.sleep(next(backoff))

    @functools.cached_property
    def _gate_connection(self) -> BaseDatabaseWrapper:
        """Stays open. Django closes the function's connection after each run, and connecting costs more than a task."""
        connection: BaseDatabaseWrapper = db.connections.create_connection(self._table.database)
        connection.settings_dict = connection.settings_dict | {"AUTOCOMMIT": True}
        return connection


def _refused(key: str, refusal: str | None) -> ApiError:
    return ApiError(f"the task {key} was refused, and stays in dkron_outbox: {refusal}", 400, "invalid-task")


def _commits_by_hand(connection: BaseDatabaseWrapper) -> bool:
    return not (connection.commit_on_exit if connection.in_atomic_block else connection.get_autocommit())


def _verdict_for(task: Json | None) -> Json | None:
    if task is None:
        return _not_begun("the task no longer exists")
    if task.get("cancel_requested") or "successor_at" in task:  # a successor takes its place, whatever its outcome
        return {"state": "cancelled", "error": "cancelled"}
    return None if task["state"] == "running" else _not_begun("the attempt is out of date")


def _not_begun(reason: str) -> Json:
    return {"state": "failed", "begun": False, "error": f"the function was not called: {reason}"[:1000]}
