"""The worker's main thread: its start, its loop of events, and its shutdown."""

import contextlib
import logging
import math
import os
import resource
import selectors
import signal
import time

from dkron._values import Json
from dkron._worker.attempt import Attempt
from dkron._worker.options import Options
from dkron._worker.pool import KILL_AFTER, ChildPool
from dkron._worker.protocol import ProtocolClient
from dkron._worker.table import RunTable

LOG = logging.getLogger("dkron")
SUCCESS_LOG = logging.getLogger("dkron.successes")

_MAX_FAILED_STARTS = 5
_REPORT_TIMEOUT = 60.0
_FILES_PER_CHILD = 3


class Supervisor:
    """A shutdown has three stages: functions may finish, they are stopped, and unreported ends are given up.

    SIGTERM or SIGHUP begins the first. SIGINT, or the end of a stage's time, begins the next.
    """

    def __init__(self, options: Options) -> None:
        self._options = options
        self._selector = selectors.DefaultSelector()
        self._wakeups, self._waker = os.pipe()
        self._table = RunTable(options.slots, self._wake)
        self._pool = ChildPool(options, self._selector, self._connect)
        self._protocol: ProtocolClient | None = None
        self._functions: list[str] = []
        self._error = ""
        self._wanted_stage = 0
        self._stage = 0
        self._stage_end = math.inf
        self._child_exited = False

    def run(self) -> int:
        """Returns the exit status."""
        self._prepare_process()
        while True:
            self._advance()
            if self._stage == 3 or (self._stage == 2 and self._pool.is_empty() and not self._table.held()):
                break
            wait = min(self._stage_end, self._pool.next_deadline()) - time.monotonic()
            for key, _ in self._selector.select(max(0, min(wait, 60))):
                key.data()
        unreported = self._table.held()
        if unreported:
            LOG.error("no server has confirmed the end of these runs, so they count as lost: %s", " ".join(unreported))
        if self._protocol is not None:
            self._protocol.leave()
        if self._error:
            LOG.error("%s", self._error)
        return 1 if self._error or unreported else 0

    def _prepare_process(self) -> None:
        os.set_blocking(self._wakeups, False)
        os.set_blocking(self._waker, False)
        self._selector.register(self._wakeups, selectors.EVENT_READ, lambda: os.read(self._wakeups, 1 << 16))
        signal.set_wakeup_fd(self._waker, warn_on_full_buffer=False)
        for number in (signal.SIGTERM, signal.SIGINT, signal.SIGCHLD):
            signal.signal(number, self._on_signal)
        if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # as under nohup
            signal.signal(signal.SIGHUP, self._on_signal)
        signal.pthread_sigmask(signal.SIG_SETMASK, [])  # children would inherit what the worker's parent has blocked
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        needed = 64 + _FILES_PER_CHILD * self._options.slots
        if 0 <= soft < needed:
            resource.setrlimit(resource.RLIMIT_NOFILE, (needed if hard < 0 else min(needed, hard), hard))

    def _on_signal(self, number: int, _: object) -> None:
        if number == signal.SIGCHLD:
            self._child_exited = True
        elif number in (signal.SIGTERM, signal.SIGHUP):  # wrappers often pass it on twice
            self._wanted_stage = max(self._wanted_stage, 1)
        else:
            self._wanted_stage = max(self._wanted_stage, self._stage) + 1
        self._wake()  # the interpreter's own byte can be read before this handler has run

    def _wake(self) -> None:
        with contextlib.suppress(BlockingIOError):  # then it is about to wake anyway
            os.write(self._waker, b"\0")

    def _fail(self, error: str) -> None:
        self._error = self._error or error
        self._wake()

    def _connect(self, hello: Json) -> bool:
        """The first child's functions are registered. A later child that lacks one would fail its runs."""
        names = [job["name"] for job in hello["jobs"]]
        missing = [name for name in self._functions if name not in names]
        if missing:
            self._fail(f"the worker ends, since the code on disk no longer has {', '.join(missing)}; start it again")
        elif self._protocol is None and self._stage == 0:
            self._functions = names
            LOG.info("worker starts app=%s slots=%d functions=%s", hello["app"], self._options.slots, ",".join(names))
            try:
                self._protocol = ProtocolClient(hello, self._table, self._fail)
                self._protocol.start()
            except ValueError as error:
                self._fail(str(error))
        return not missing

    def _advance(self) -> None:
        if self._child_exited:
            self._child_exited = False
            self._pool.reap()
        limit = _MAX_FAILED_STARTS if self._protocol else 1
        if self._pool.failed_starts >= limit and self._pool.capacity() == 0:
            self._error = self._error or f"the worker ends, since no child process can load {self._options.target}"
        while self._stage < 3 and self._stage_is_over():
            self._next_stage()
        ended = self._pool.advance(*self._table.take_news())
        self._table.update(self._pool.capacity(), ended)
        for attempt in ended:
            _log_end(attempt)

    def _stage_is_over(self) -> bool:
        if self._stage < self._wanted_stage or time.monotonic() >= self._stage_end:
            return True
        return bool(self._error) if self._stage == 0 else self._stage == 1 and not self._table.held()

    def _next_stage(self) -> None:
        self._stage += 1
        if self._stage == 1:
            self._table.drain()
            self._pool.drain()
            self._stage_end = time.monotonic() + self._options.shutdown_timeout
            if self._protocol is not None and self._table.held():
                LOG.info("worker shuts down, and waits for runs=%d", len(self._table.held()))
                self._protocol.announce_drain()
        elif self._stage == 2:
            self._pool.close()
            self._stage_end = time.monotonic() + KILL_AFTER + _REPORT_TIMEOUT


def _log_end(attempt: Attempt) -> None:
    grant, end = attempt.grant, attempt.end or {}
    task = f" task={grant['task']['key']}" if "task" in grant else ""
    line = f"run ended job={grant['job']}{task} attempt={grant['attempt']} state={end['state']} ms={end['duration_ms']}"
    if end["state"] == "success":
        SUCCESS_LOG.info("%s", line)
    else:
        LOG.warning("%s error=%r", line, end.get("error", "")[:200])
