"""The thread that sends the outbox's rows."""

import atexit
import math
import os
import threading
import time
from contextlib import suppress

from django import db

from dkron._remote import HttpBackend
from dkron.django._delivery import OutboxPass, logger
from dkron.django._table import OutboxTable

_POLL_INTERVAL = 1.0
_PAUSE_AFTER_PASS = 0.01  # lets the commits of a busy process share a request
_WARNING_INTERVAL = 60.0
_STALL = 10.0
_EXIT_TIMEOUT = 5.0
_FORK_TIMEOUT = 15.0


class OutboxRelay:
    """Has a thread and a connection only while there is something to send, unless it is told to stay. Thread-safe."""

    def __init__(self, table: OutboxTable, servers: HttpBackend) -> None:
        self._table = table
        self._servers = servers
        self._warned = -math.inf
        self._reset()
        atexit.register(self._finish)
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(before=self._before_fork, after_in_parent=self._after_fork, after_in_child=self._reset)

    def _reset(self) -> None:
        self._news = threading.Condition()
        self._thread: threading.Thread | None = None
        self._woken = self._stays = self._exiting = False
        self._busy = threading.RLock()
        self._unfinished_since = math.inf
        self._skipped: int | None = None

    def _before_fork(self) -> None:
        """A fork inherits the locks that the thread holds in the database's library, but not the thread."""
        self._busy.acquire(timeout=_FORK_TIMEOUT)

    def _after_fork(self) -> None:
        with suppress(RuntimeError):  # the wait has timed out
            self._busy.release()

    def wake(self) -> None:
        with self._news:
            self._woken = True
            self._news.notify()
            if self._thread is None:
                thread = threading.Thread(target=self._run, name="dkron-outbox", daemon=True)
                try:
                    thread.start()
                    self._thread = thread
                    threading.Thread(target=self._watch, args=[thread], name="dkron-outbox-watch", daemon=True).start()
                except RuntimeError as error:  # the row is committed, so the caller must not fail
                    self._warn(f"a worker has to send them, since no thread can be started: {error}")

    def stay(self) -> None:
        """Also sends the rows of other processes, which cannot wake it."""
        self._stays = True
        self.wake()

    def _run(self) -> None:
        is_done = True
        try:
            while self._await_turn(is_done):
                with self._busy:
                    is_done = self._send_all()
                if not self._exiting:
                    time.sleep(_PAUSE_AFTER_PASS if is_done else _POLL_INTERVAL / 4)
        finally:
            self._close()

    def _watch(self, thread: threading.Thread) -> None:
        """Only warns. Giving up on a query would leave it waiting in the database, and use up its connections."""
        while thread.is_alive():
            if time.monotonic() - self._unfinished_since > _STALL:
                self._warn(f"sending has taken more than {_STALL:g} s; is the table or one of its rows locked?")
            thread.join(_POLL_INTERVAL)

    def _await_turn(self, is_done: bool) -> bool:
        with self._news:
            self._news.wait_for(lambda: self._woken or self._exiting, _POLL_INTERVAL)
            goes_on = self._woken or (not self._exiting and (self._stays or not is_done))
            self._woken = False
            if not goes_on:
                self._thread = None
            return goes_on

    def _send_all(self) -> bool:
        """Returns False if rows may remain."""
        delivery = OutboxPass(self._table, self._servers)
        self._unfinished_since = min(self._unfinished_since, time.monotonic())
        try:
            self._table.connection.queries_log.clear()  # with DEBUG, they are kept
            if not self._table.connection.get_autocommit():
                self._table.connection.set_autocommit(True)
            delivery.run()
        except Exception as error:  # the thread must outlast an outage of the servers or of the database
            self._warn(f"{type(error).__name__}: {error}")
            if isinstance(error, db.Error):
                self._close()
            return False
        finally:
            if delivery.problems or delivery.skipped is None or delivery.skipped != self._skipped:
                self._unfinished_since = math.inf
            self._skipped = delivery.skipped
        if delivery.problems:
            self._warn("; ".join([*delivery.problems.values()][:10]))
        return not (delivery.problems or delivery.skipped)

    def _close(self) -> None:
        with self._busy, suppress(db.Error):  # it is broken already
            self._table.connection.close()

    def _warn(self, problem: str) -> None:
        if time.monotonic() - self._warned >= _WARNING_INTERVAL:
            self._warned = time.monotonic()
            logger().warning("task changes wait in dkron_outbox: %s", problem)

    def _finish(self) -> None:
        """Allows a last pass. What remains is sent by a worker, or by the next sender."""
        with self._news:
            self._exiting, thread = True, self._thread
            self._news.notify()
        if thread is not None:
            thread.join(_EXIT_TIMEOUT)
