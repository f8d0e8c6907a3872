"""Cleans up a worker's database connections between runs, as Django does between requests."""

import threading

from asgiref.sync import SyncToAsync
from django import db
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created


class ConnectionTracker:
    """Each thread has connections of its own, so Django's own cleanup would miss those of `sync_to_async`."""

    def __init__(self) -> None:
        self._threads: dict[BaseDatabaseWrapper, threading.Thread] = {}

    def start(self) -> None:
        connection_created.connect(self._track)
        for connection in db.connections.all(initialized_only=True):
            self._track(connection)

    def _track(self, connection: BaseDatabaseWrapper, **_: object) -> None:
        # One from `create_connection`, such as the outbox's, belongs to whoever made it.
        if connection in db.connections.all(initialized_only=True):
            self._threads[connection] = threading.current_thread()

    def reset(self) -> bool:
        """Returns whether changes may have been lost."""
        rolled_back = False
        for connection, thread in list(self._threads.items()):
            if _is_idle(thread):
                rolled_back |= _reset(connection, thread.is_alive())
                if connection.connection is None:
                    del self._threads[connection]
        return rolled_back


def _is_idle(thread: threading.Thread) -> bool:
    """Between runs, that includes those of `to_thread` and `sync_to_async`, but not the application's own."""
    if thread is threading.current_thread() or not thread.is_alive() or thread.name.startswith("asyncio_"):
        return True
    return thread is SyncToAsync.single_thread_executor.submit(threading.current_thread).result()


def _reset(connection: BaseDatabaseWrapper, reusable: bool) -> bool:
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


def _has_open_changes(connection: BaseDatabaseWrapper) -> bool:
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
