"""The rows of one application in the table dkron_outbox."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from django.apps import apps
from django.db import OperationalError, connections, transaction
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.models import Max, QuerySet

from dkron._errors import UnavailableError
from dkron.django._changes import Change, parse

_PAGE = 500
_MAX_REFUSAL = 1000
_LOCK_TIMEOUT_MS = 5000  # as SQLite's default


class OutboxTable:
    """Uses the calling thread's connection, and so its transaction."""

    def __init__(self, app: str, database: str) -> None:
        self.app = app
        self.database = database

    @property
    def connection(self) -> BaseDatabaseWrapper:
        return connections[self.database]

    def insert(self, name: str, requests: Iterable[tuple[str, str]]) -> None:
        """Takes the key and the request of each row."""
        table = self._all()
        rows = [table.model(app=self.app, name=name, task_key=key, request=request) for key, request in requests]
        table.bulk_create(rows, batch_size=_PAGE)

    def last_id(self) -> int:
        return self._pending().aggregate(last=Max("id"))["last"] or 0

    def page(self, after: int, last: int, except_names: Collection[str]) -> list[Change]:
        rows = self._pending().filter(id__gt=after, id__lte=last).exclude(name__in=except_names)
        return _changes(rows.order_by("id")[:_PAGE])

    def later_changes(self, keys: Collection[str], after: int) -> list[Change]:
        return _changes(self._pending().filter(task_key__in=keys, id__gt=after))

    def changes_of(
        self, name: str, key: str, connection: BaseDatabaseWrapper | None = None
    ) -> list[tuple[Change, str | None]]:
        """All rows of a task in their order, each with its refusal. Raises UnavailableError if the table is locked."""
        query = "SELECT id, task_key, request, refusal FROM dkron_outbox WHERE task_key = %s AND app = %s AND name = %s"
        connection = connection or self.connection
        try:
            rows = sorted(_select(connection, query, [key, self.app, name]))
        except OperationalError as error:
            in_transaction = connection.connection is not None and not connection.autocommit
            is_busy = getattr(error.__cause__, "sqlite_errorname", "") == "SQLITE_BUSY"
            if in_transaction or not (is_busy or type(error.__cause__).__name__ == "LockNotAvailable"):
                raise  # such as a wrong password, which a wait must not outlast silently
            raise UnavailableError(f"dkron_outbox cannot be read: {error}") from error
        # MySQL's default collation ignores case, and keys do not.
        return [(parse(row, name, key, request), refusal) for row, found, request, refusal in rows if found == key]

    def delete(self, changes: Sequence[Change]) -> None:
        if not changes:
            return
        # One by one: for a list of ids, a database may scan the table, and wait for rows that are not yet committed.
        with transaction.atomic(self.database), self.connection.cursor() as cursor:
            cursor.executemany("DELETE FROM dkron_outbox WHERE id = %s", [[change.row] for change in changes])

    @contextmanager
    def taking(self, change: Change) -> Iterator[bool]:
        """Locks a row, and deletes it unless the block raises. Gives False if another process has it or has sent it."""
        with transaction.atomic(self.database), self.connection.cursor() as cursor:
            if self.connection.features.has_select_for_update_skip_locked:
                free = self._all().filter(id=change.row).select_for_update(skip_locked=True)
                if not list(free.values_list("id")):
                    yield False
                    return
            cursor.execute("DELETE FROM dkron_outbox WHERE id = %s AND refusal IS NULL", [change.row])
            yield cursor.rowcount > 0

    def is_pending(self, change: Change) -> bool:
        return self._pending().filter(id=change.row).exists()

    def refuse(self, change: Change, reason: str) -> None:
        printable = reason.encode("ascii", "backslashreplace").decode().replace("\0", "")
        self._all().filter(id=change.row).update(refusal=printable[:_MAX_REFUSAL])

    def _all(self) -> QuerySet[Any]:
        # Not imported, since an application is created before Django has loaded its models.
        rows: QuerySet[Any] = apps.get_model("dkron", "OutboxRow")._default_manager.using(self.database)
        return rows

    def _pending(self) -> QuerySet[Any]:
        return self._all().filter(app=self.app, refusal__isnull=True)


def _select(connection: BaseDatabaseWrapper, query: str, values: list[str]) -> list[Any]:
    """Limits PostgreSQL's wait for a lock, in the same round trip. Not in a transaction, which would keep the limit."""
    with connection.cursor() as cursor:
        if connection.vendor == "postgresql" and connection.get_autocommit():
            statement = connection.ops.compose_sql(query, values)  # type: ignore[attr-defined]
            cursor.execute(f"SET LOCAL lock_timeout = {_LOCK_TIMEOUT_MS}; {statement}")
            if cursor.description is None:  # psycopg 3 gives the result of each statement
                cursor.nextset()
        else:
            cursor.execute(query, values)
        return list(cursor.fetchall())


def _changes(rows: QuerySet[Any]) -> list[Change]:
    return [parse(*row) for row in rows.values_list("id", "name", "task_key", "request")]
