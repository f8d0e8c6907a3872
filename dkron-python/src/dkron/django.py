"""An application within a Django project. Only this module needs Django."""

import asyncio
import os
import threading
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from typing import Any

import django  # type: ignore[import-not-found]
from asgiref.sync import SyncToAsync, async_to_sync  # type: ignore[import-not-found]
from django import db
from django.db.backends.signals import connection_created  # type: ignore[import-not-found]
from django.utils.module_loading import autodiscover_modules  # type: ignore[import-not-found]

from dkron._app import App
from dkron._errors import DkronError, NoRetryError
from dkron._invocation import awaited
from dkron._run import Run

type Connection = Any


class DjangoApp(App):
    """Sets up Django in a worker's children, closes stale connections, and sends tasks after the commit.

    `settings` is the default of DJANGO_SETTINGS_MODULE, and `database` the alias whose transactions count.
    """

    def __init__(self, name: str, *, settings: str = "", database: str = "default", **options: Any) -> None:  # noqa: ANN401
        super().__init__(name, **options)
        self._django_settings = settings
        self._database = database
        self._connections: dict[Connection, threading.Thread] = {}  # only in a worker; inline, they are the test's

    def setup(self) -> None:
        if self._django_settings:
            os.environ.setdefault("DJANGO_SETTINGS_MODULE", self._django_settings)
        connection_created.connect(self._track)
        django.setup()
        autodiscover_modules("tasks")

    def submit(self, change: Callable[[], None]) -> None:
        connection = db.connections[self._database]
        if connection.in_atomic_block and not connection.commit_on_exit:
            raise DkronError("without autocommit, Django does not tell of the commit; commit, and then add or cancel")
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
        self._reset_connections()
        try:
            with super().running(run):
                yield
        finally:
            rolled_back = self._reset_connections()
        if rolled_back:  # a retry would end the same way, and repeat what was committed before
            raise NoRetryError("the function has left a transaction open, which was rolled back")

    def _track(self, connection: Connection, **_: object) -> None:
        self._connections[connection] = threading.current_thread()

    def _reset_connections(self) -> bool:
        """As Django does around a request, but each thread has its own. Returns whether changes may have been lost."""
        rolled_back = False
        for connection, thread in list(self._connections.items()):
            if _is_idle(thread):
                rolled_back |= _reset(connection, thread.is_alive())
                if connection.connection is None:
                    del self._connections[connection]
        return rolled_back


def _is_idle(thread: threading.Thread) -> bool:
    """Between runs, that includes those of `to_thread` and `sync_to_async`, but not the application's own."""
    if thread is threading.current_thread() or not thread.is_alive() or thread.name.startswith("asyncio_"):
        return True
    return thread is SyncToAsync.single_thread_executor.submit(threading.current_thread).result()


def _reset(connection: Connection, reusable: bool) -> bool:
    connection.inc_thread_sharing()
    try:
        unfinished = _has_open_changes(connection)
        connection.in_atomic_block = False  # otherwise it would never connect again
        if unfinished or not reusable:
            connection.close()
        connection.close_if_unusable_or_obsolete()
        connection.queries_log.clear()  # with DEBUG, they are kept
        return unfinished
    finally:
        connection.dec_thread_sharing()


def _has_open_changes(connection: Connection) -> bool:
    """Without autocommit, a mere query begins a transaction too, which must not fail the run."""
    driver = connection.connection
    if connection.in_atomic_block or driver is None:
        return bool(connection.in_atomic_block)
    if connection.vendor == "sqlite":
        return bool(driver.in_transaction)
    if connection.vendor != "postgresql":
        return bool(connection.settings_dict["AUTOCOMMIT"] and not connection.autocommit)
    if connection.autocommit and (driver.closed or driver.info.transaction_status == 0):
        return False
    try:
        with connection.cursor() as cursor:
            cursor.execute("SELECT txid_current_if_assigned()")
            return cursor.fetchone()[0] is not None
    except db.Error:  # the transaction was aborted, or the connection is lost
        return True
