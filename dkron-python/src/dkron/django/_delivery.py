"""Sends the rows of the outbox to the servers."""

import logging
from collections.abc import Sequence
from datetime import UTC, datetime

from dkron._errors import ApiError
from dkron._remote import HttpBackend, batches
from dkron._tasks import task_json
from dkron.django._changes import Change
from dkron.django._table import OutboxTable

_REFUSED_FOR_GOOD = (400, 413, 422)
_LIMIT_REACHED = 429
_ALWAYS = datetime.min.replace(tzinfo=UTC)

type Task = tuple[str, str]  # the job's name and the key
type Queue = tuple[str, str, str]  # the job's name, "key" or "partition", and which one


def logger() -> logging.Logger:
    """Created only when it is needed, since dictConfig disables the loggers that exist when it is called."""
    return logging.getLogger("dkron.outbox")


class OutboxPass:
    """Sends each row once, and those of a key or partition in the order of their ids. For one use.

    Several processes may do this at once. An addition is sent and then deleted, without a lock: a second copy of it
    changes nothing, however late it arrives. A cancellation or replacement could undo a later one, so it is deleted
    first, and that is committed once a server has it. After a crash in between, its request id marks the repeat.

    A row that has to wait holds back the later rows of its key, and those of its partition that are not due before it.
    """

    def __init__(self, table: OutboxTable, servers: HttpBackend) -> None:
        self._table = table
        self._servers = servers
        self._start = datetime.now(UTC)
        self._last_overrides: dict[Task, int] = {}
        self._superseded: dict[Task, list[Change]] = {}
        self._partition_times: dict[Task, datetime] = {}
        self._waiting_from: dict[Queue, datetime] = {}
        self._waiting_jobs: set[str] = set()
        self._full_jobs: set[str] = set()
        self.problems: dict[str, str] = {}  # why the rows of each job wait
        self.skipped: int | None = None  # the first row whose key needs another pass

    def run(self) -> None:
        """Raises UnavailableError if no server responds."""
        # Without this bound, a page could have the successor of a row that was uncommitted when its own was read.
        last, after = self._table.last_id(), 0
        while after < last and (page := self._table.page(after, last, self._waiting_jobs)):
            after = page[-1].row
            for change in page + self._table.later_changes({each.key for each in page if each.schedules}, after):
                if change.overrides:
                    task = (change.name, change.key)
                    self._last_overrides[task] = max(change.row, self._last_overrides.get(task, 0))
            for name in dict.fromkeys(change.name for change in page):
                self._send_rows([change for change in page if change.name == name])

    def _send_rows(self, changes: Sequence[Change]) -> None:
        """Takes rows of one job. Additions share a request while they follow each other."""
        additions: dict[str, Change] = {}
        for change in changes:
            if change.overrides or change.key in additions:
                self._add([*additions.values()])
                additions.clear()
            if change.damage:
                self._refuse(change, f"the row cannot be read: {change.damage}")
            elif self._is_superseded(change):
                self._superseded.setdefault((change.name, change.key), []).append(change)
            elif change.overrides:
                self._override(change, self._superseded.pop((change.name, change.key), []))
            else:
                additions[change.key] = change
        self._add([*additions.values()])

    def _is_superseded(self, change: Change) -> bool:
        """Sending it would let an overdue task begin before the later row arrives. A cancellation is always sent."""
        return change.schedules and self._last_overrides.get((change.name, change.key), 0) > change.row

    def _add(self, changes: Sequence[Change]) -> None:
        for batch, body in batches([change for change in changes if not self._waits(change)], self._body):
            if any(map(self._must_wait, batch)):  # since a batch before it was refused
                self._add(batch)
                continue
            try:
                self._servers.add_batch(batch[0].name, body)
            except ApiError as error:
                if len(batch) > 1 and error.status in (*_REFUSED_FOR_GOOD, _LIMIT_REACHED):
                    self._add(batch[: len(batch) // 2])  # to find the row that is to blame, or as many as fit
                    self._add(batch[len(batch) // 2 :])
                else:
                    self._refused(batch, error)
            else:
                self._table.delete(batch)

    def _override(self, change: Change, superseded: Sequence[Change]) -> None:
        """The superseded rows are deleted together with it, since they count again if a server refuses it."""
        if self._waits(change):
            self._free_room(change)
            return
        is_sent = False
        try:
            # So that no lock is held during an outage; with SQLite, it blocks all writers.
            self._servers.read(change.name, change.key)
            with self._table.taking(change) as taken:
                if taken:
                    self._table.delete(superseded)
                    self._send_override(change)
            is_sent = taken
        except ApiError as error:
            self._refused([change], error)
            self._free_room(change)
        if not is_sent and (superseded or self._table.is_pending(change)):
            self.skipped = self.skipped or change.row
            self._hold_back(change)

    def _send_override(self, change: Change) -> None:
        if change.schedules:
            self._servers.replace(change.name, change.key, self._body(change), change.request_id)
        else:
            self._servers.cancel(change.name, change.key, change.request_id)

    def _body(self, change: Change) -> bytes:
        """A task without a time takes its place in its partition from when its row was written.

        These times never go back within a pass, although the clocks of the writers differ.
        """
        fields = change.fields or {}
        if change.partition and change.at is None and "in" not in fields:
            partition = (change.name, change.partition)
            at = max(change.written or self._start, self._partition_times.get(partition, _ALWAYS))
            self._partition_times[partition] = at
            fields = fields | {"at": at.isoformat()}
        return task_json(change.key, change.payload_json, fields)

    def _must_wait(self, change: Change) -> bool:
        """A job that is full still takes cancellations and replacements."""
        if change.name in self._waiting_jobs or (change.name in self._full_jobs and not change.overrides):
            return True
        held = [self._waiting_from[queue] for queue in _queues(change) if queue in self._waiting_from]
        return any((change.at or datetime.now(UTC)) >= since for since in held)

    def _waits(self, change: Change) -> bool:
        must_wait = self._must_wait(change)
        if must_wait:
            self._hold_back(change)
        return must_wait

    def _hold_back(self, change: Change) -> None:
        for queue in _queues(change):
            since = (queue[1] == "partition" and change.at) or _ALWAYS
            self._waiting_from[queue] = min(since, self._waiting_from.get(queue, since))

    def _free_room(self, change: Change) -> None:
        """In a full job, a replacement may wait behind an addition for the room that its own task takes.

        So that task is cancelled, and the row schedules it again in its turn. Not if the row has created the task,
        since its repeat would change nothing.
        """
        if change.name not in self._full_jobs or not change.schedules:
            return
        with self._table.taking(change) as taken:
            task = self._servers.read(change.name, change.key, changed_by=change.request_id) if taken else None
            if task is not None and task.get("changed") is False and task["state"] in ("scheduled", "failed"):
                self._servers.cancel(change.name, change.key, f"{change.request_id}-room")
            self._table.connection.set_rollback(True)

    def _refused(self, changes: Sequence[Change], error: ApiError) -> None:
        first = changes[0]
        if error.status in _REFUSED_FOR_GOOD:
            self._refuse(first, str(error))
            return
        (self._full_jobs if error.status == _LIMIT_REACHED else self._waiting_jobs).add(first.name)
        hint = self._servers.hint(error, f"work:{self._table.app}")
        self.problems.setdefault(first.name, f"{first}: {error}{hint}")
        for change in changes:
            self._hold_back(change)

    def _refuse(self, change: Change, reason: str) -> None:
        self._table.refuse(change, reason)
        logger().error("task change refused, and kept in dkron_outbox %s: %s", change, reason)


def _queues(change: Change) -> list[Queue]:
    """Those in which it must not overtake earlier rows."""
    of_partition = [(change.name, "partition", change.partition)] if change.partition else []
    return [(change.name, "key", change.key), *of_partition]
