"""Keeps the worker's child processes, and runs granted functions in them."""

import contextlib
import logging
import math
import os
import selectors
import signal
import sys
import time
from collections import deque
from collections.abc import Callable, Collection

from dkron._http import pauses
from dkron._values import Json
from dkron._worker.attempt import CANCELLED, NOT_BEGUN, SHUT_DOWN, TIMED_OUT, Attempt
from dkron._worker.options import Options
from dkron._worker.process import ChildProcess
from dkron._worker.sweeper import Sweeper

LOG = logging.getLogger("dkron")

KILL_AFTER = 5.0
_START_TIMEOUT = 300.0
_START_WARNING = 30.0
_PREPARE_TIMEOUT = 60.0
_INTERRUPT_INTERVAL = 0.25
_MAX_CRASHES = 50


class ChildPool:
    """For the main thread. It registers its pipes with the selector, each with a function that handles its events.

    A stopped or crashed run ends only once its process has, so its retry never runs beside it. `on_ready` gets what
    a child has found in the application, and says whether it may be used. For an application with an outbox, one
    further child only sends its rows, so that no function can hold them up.
    """

    def __init__(self, options: Options, selector: selectors.BaseSelector, on_ready: Callable[[Json], bool]) -> None:
        self._options = options
        self._selector = selector
        self._on_ready = on_ready
        self._sweeper = Sweeper()
        self._children: dict[int, ChildProcess] = {}
        self._waiting: deque[Attempt] = deque()
        self._ended: list[Attempt] = []
        self._crashes: deque[Json] = deque(maxlen=_MAX_CRASHES)  # the next child logs them for the application
        self._backoff = pauses(1, 10)
        self._next_start = 0.0
        self._wanted = 1  # until one has started, so that a broken application prints one traceback
        self._draining = False
        self._closed = False
        self.failed_starts = 0

    def capacity(self) -> int:
        slots = [child for child in self._children.values() if child.ready and not child.relays]
        return sum(child.attempt is not None or not child.ending for child in slots)

    def is_empty(self) -> bool:
        return not self._children

    def next_deadline(self) -> float:
        start = self._next_start if self._lacks_child() else math.inf
        return min([start, *(child.deadline for child in self._children.values())])

    def advance(self, granted: Collection[Attempt], cancelled: Collection[str]) -> list[Attempt]:
        """Does all that is due, and returns the runs that have ended since the last call."""
        self._waiting.extend(granted)
        for attempt in [each for each in self._waiting if each.id in cancelled or self._closed]:
            self._waiting.remove(attempt)
            attempt.set_end(CANCELLED if attempt.id in cancelled else NOT_BEGUN)
            self._ended.append(attempt)
        for child in self._children.values():
            if child.attempt is not None and child.attempt.id in cancelled:
                self._stop(child, CANCELLED)
            elif self._waiting and child.ready and not (child.relays or child.ending or child.attempt):
                self._begin(child, self._waiting.popleft())
            if time.monotonic() >= child.deadline:
                self._overdue(child)
        while self._lacks_child() and time.monotonic() >= self._next_start:
            self._start_child()
        ended, self._ended = self._ended, []
        return ended

    def reap(self) -> None:
        """Also reaps the orphans that a worker inherits as the first process of a container."""
        while True:
            try:
                pid, status = os.waitpid(-1, os.WNOHANG)
            except ChildProcessError:
                return
            if pid == 0:
                return
            if pid in self._children:
                self._exited(self._children.pop(pid), os.waitstatus_to_exitcode(status))

    def drain(self) -> None:
        self._draining = True

    def close(self) -> None:
        """Stops the functions that run, begins no others, and ends all children."""
        self._closed = True
        for child in self._children.values():
            if child.attempt is not None:
                self._stop(child, SHUT_DOWN)
            elif not child.ready:
                self._kill(child)
            elif not child.ending:
                self._retire(child)

    def _lacks_child(self) -> bool:
        needed = not self._closed and (not self._draining or bool(self._waiting))
        return needed and len(self._children) < self._wanted

    def _start_child(self) -> None:
        try:
            child = ChildProcess(self._options.target, self._sweeper)
        except OSError as error:
            self._start_failed(str(error))
            return
        with contextlib.suppress(OSError):  # it has died, which its exit will show
            child.send({"crashes": [*self._crashes]})
            self._crashes.clear()
        child.deadline = child.started + _START_WARNING
        self._children[child.pid] = child
        self._selector.register(child.channel, selectors.EVENT_READ, lambda: self._read_messages(child))
        self._selector.register(child.output, selectors.EVENT_READ, lambda: self._read_output(child))

    def _start_failed(self, why: str) -> None:
        LOG.error("a child process could not load %s: %s", self._options.target, why)
        if time.monotonic() >= self._next_start:  # children that fail together count once
            self.failed_starts += 1
            self._next_start = time.monotonic() + next(self._backoff)

    def _begin(self, child: ChildProcess, attempt: Attempt) -> None:
        self._read_output(child)  # what it has printed so far is not the run's
        try:
            child.send(attempt.grant)
        except OSError:  # it has not got the whole grant, so another child can take that
            self._waiting.appendleft(attempt)
            self._kill(child)
            return
        child.attempt = attempt
        child.runs += 1
        self._set_phase(child, attempt, preparing=False)

    def _set_phase(self, child: ChildProcess, attempt: Attempt, preparing: bool) -> None:
        """The job's timeout covers only the function."""
        attempt.preparing, attempt.began = preparing, time.monotonic()
        if not child.ending:
            limit = _PREPARE_TIMEOUT if preparing else attempt.grant["timeout_ms"] / 1000 or math.inf
            child.deadline = attempt.began + limit

    def _overdue(self, child: ChildProcess) -> None:
        age = time.monotonic() - child.started
        if child.attempt is not None and not child.ending:
            self._stop(child, TIMED_OUT)
        elif time.monotonic() < child.stopped + KILL_AFTER:
            child.deadline = min(time.monotonic() + _INTERRUPT_INTERVAL, child.stopped + KILL_AFTER)
            if child.attempt is not None and child.attempt.end is None:
                child.interrupt_again()
        elif not child.ready and not child.ending and age < _START_TIMEOUT:
            LOG.warning("a slot is idle: child %d has been importing %s for %d s", child.pid, self._options.target, age)
            child.deadline += _START_WARNING
        else:
            self._kill(child)

    def _stop(self, child: ChildProcess, reason: Json) -> None:
        if child.attempt is not None and not child.ending:
            child.attempt.stop_reason = reason
            child.stopped = time.monotonic()
            child.ending, child.deadline = True, child.stopped + _INTERRUPT_INTERVAL
            child.interrupt()

    def _retire(self, child: ChildProcess) -> None:
        child.ending, child.deadline = True, time.monotonic() + KILL_AFTER
        child.retire()

    def _kill(self, child: ChildProcess) -> None:
        child.ending, child.deadline = True, math.inf
        child.kill()

    def _read_output(self, child: ChildProcess) -> None:
        data = child.read_output()
        if data is None:
            self._unregister(child.output)
        elif data:
            if child.attempt is not None:
                child.attempt.add_output(data)
            if child.attempt is None or self._options.echo:
                _print(data)

    def _read_messages(self, child: ChildProcess) -> None:
        messages = child.read_messages()
        if messages is None:
            self._unregister(child.channel.fileno())
            if not child.ending:  # it is exiting, or cannot be reached any more
                child.ending, child.deadline = True, time.monotonic() + KILL_AFTER
        for message in messages or ():
            if "jobs" in message:
                self._ready(child, message)
            elif child.attempt is not None and "end" in message:
                self._function_ended(child, child.attempt, message)
            elif child.attempt is not None and "preparing" in message:
                self._set_phase(child, child.attempt, message["preparing"])
            elif child.attempt is not None and message.get("run") == child.attempt.id:
                child.attempt.set_progress(message["progress"], message["message"])

    def _ready(self, child: ChildProcess, hello: Json) -> None:
        if not self._on_ready(hello):
            self._kill(child)
        elif not child.ending:
            if hello["outbox"] and self.capacity() > 0 and not any(each.relays for each in self._children.values()):
                self._begin_relay(child)
            child.ready, child.deadline = True, math.inf
            self.failed_starts, self._backoff, self._wanted = 0, pauses(1, 10), self._options.slots + hello["outbox"]

    def _begin_relay(self, child: ChildProcess) -> None:
        child.relays = True
        try:
            child.send({"relay": True})
        except OSError:  # it has died, and the next child takes its place
            self._kill(child)

    def _function_ended(self, child: ChildProcess, attempt: Attempt, message: Json) -> None:
        self._read_output(child)
        attempt.function_ended(message["end"], message["interrupted"])
        if child.ending:
            child.retire()  # within the time that the stop has given it
            return
        child.attempt, child.deadline = None, math.inf
        self._ended.append(attempt)
        is_too_large = message["memory"] > (self._options.max_memory_per_child or math.inf)
        if is_too_large:
            LOG.info("child %d is replaced, since it has used %d MiB", child.pid, message["memory"])
        if is_too_large or not message["reusable"] or child.runs == self._options.max_runs_per_child:
            self._retire(child)

    def _exited(self, child: ChildProcess, exit_code: int) -> None:
        child.ending = True
        child.reaped(exit_code)
        for message in child.read_messages() or ():
            if child.attempt is not None and "end" in message:
                child.attempt.function_ended(message["end"], message["interrupted"])
            elif child.attempt is not None and "preparing" in message:
                child.attempt.preparing = message["preparing"]
        self._read_output(child)
        self._unregister(child.channel.fileno())
        self._unregister(child.output)
        child.close()
        how = f"exited with status {exit_code}" if exit_code >= 0 else f"was killed by {_signal_name(-exit_code)}"
        if child.attempt is not None:
            if child.attempt.end is None:
                child.attempt.process_ended({"state": "failed", "error": f"the process of the function {how}"})
                self._note_crash(child.attempt)
            self._ended.append(child.attempt)
        elif not child.ready and not self._closed:
            hung = time.monotonic() - child.started >= _START_TIMEOUT
            self._start_failed(f"its import has taken more than {_START_TIMEOUT:g} s" if hung else f"it {how}")

    def _note_crash(self, attempt: Attempt) -> None:
        grant, end = attempt.grant, attempt.end or {}
        if end["state"] == "failed" and end.get("begun", True):
            run = {"job": grant["job"], "task": grant.get("task", {}).get("key"), "attempt": grant["attempt"]}
            self._crashes.append({"method": grant["method"], "fields": run | {"error": end["error"]}})

    def _unregister(self, descriptor: int) -> None:
        if descriptor in self._selector.get_map():
            self._selector.unregister(descriptor)


def _signal_name(number: int) -> str:
    name = signal.Signals(number).name if number in set(signal.Signals) else f"signal {number}"
    return name + (", as when memory runs out" if number == signal.SIGKILL else "")


def _print(data: bytes) -> None:
    try:
        sys.stderr.buffer.write(data)
        sys.stderr.buffer.flush()
    except OSError as error:  # a closed console must not end the runs
        LOG.debug("output not printed: %s", error)
