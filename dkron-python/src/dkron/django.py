"""An application within a Django project. Only this module needs Django."""

import asyncio
import inspect
import os
from collections.abc import Awaitable, Callable, Iterator
from contextlib import closing, contextmanager
from typing import Any

import django  # type: ignore[import-not-found]
from asgiref.sync import async_to_sync, sync_to_async  # type: ignore[import-not-found]
from django import db
from django.utils.module_loading import autodiscover_modules  # type: ignore[import-not-found]

from dkron._app import App
from dkron._invocation import awaited
from dkron._run import Run


class DjangoApp(App):
    """Sets up Django in a worker's children, closes stale connections, and sends tasks after the commit.

    `settings` is the default of DJANGO_SETTINGS_MODULE, and `database` the alias whose transactions count.
    """

    def __init__(self, name: str, *, settings: str = "", database: str = "default", **options: Any) -> None:  # noqa: ANN401
        super().__init__(name, **options)
        self._django_settings = settings
        self._database = database
        self._in_worker = False

    def setup(self) -> None:
        if self._django_settings:
            os.environ.setdefault("DJANGO_SETTINGS_MODULE", self._django_settings)
        django.setup()
        autodiscover_modules("tasks")
        self._in_worker = True

    def submit(self, change: Callable[[], None]) -> None:
        connection = db.connections[self._database]
        if connection.in_atomic_block:  # otherwise on_commit would connect, which async code may not
            connection.on_commit(change)
        else:
            change()

    def await_inline(self, value: Awaitable[object]) -> object:
        """With async_to_sync, queries run on the test's thread, and so within its transaction."""
        try:
            asyncio.get_running_loop()
        except RuntimeError:
            return async_to_sync(awaited)(value)
        return super().await_inline(value)

    @contextmanager
    def running(self, run: Run) -> Iterator[None]:
        self._close_stale_connections(run)
        try:
            with super().running(run):
                yield
        finally:
            rolled_back = self._close_stale_connections(run)
        if rolled_back:
            raise RuntimeError("the function has left a transaction open, so its changes were rolled back")

    def _close_stale_connections(self, run: Run) -> bool:
        """As Django does around a request. Returns whether that has ended a transaction."""
        if not self._in_worker:  # in the inline mode, that would be the test's
            return False
        rolled_back = _reset_connections()
        job = self.functions.get(run.job.removeprefix(f"{self.name}-"))
        if job is not None and inspect.iscoroutinefunction(job.function):
            # Its queries run on a thread of asgiref, which has connections of its own.
            with closing(asyncio.new_event_loop()) as loop:
                rolled_back |= loop.run_until_complete(sync_to_async(_reset_connections)())
        return rolled_back


def _reset_connections() -> bool:
    in_transaction = [each for each in db.connections.all(initialized_only=True) if _has_open_changes(each)]
    for connection in in_transaction:
        connection.close()
        del db.connections[connection.alias]  # it would never connect again, and hold back all later tasks
    db.reset_queries()  # with DEBUG, they are kept
    db.close_old_connections()
    return bool(in_transaction)


def _has_open_changes(connection: Any) -> bool:  # noqa: ANN401
    """Without autocommit, a mere query begins a transaction too, and failing for that would repeat finished work."""
    if connection.in_atomic_block or connection.connection is None or connection.autocommit:
        return bool(connection.in_atomic_block)
    if connection.vendor == "sqlite":
        return bool(connection.connection.in_transaction)
    if connection.vendor != "postgresql":
        return bool(connection.settings_dict["AUTOCOMMIT"])  # the function has switched it off and not on again
    try:
        with connection.cursor() as cursor:
            cursor.execute("SELECT txid_current_if_assigned()")
            return cursor.fetchone()[0] is not None
    except db.Error:  # the transaction was aborted, or the connection is lost
        return True
