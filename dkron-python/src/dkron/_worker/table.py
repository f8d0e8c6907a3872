"""The runs that a worker holds, from the offer until a server has their end."""

import math
import secrets
import threading
import time
from collections.abc import Callable, Collection, Iterable

from dkron._values import Json
from dkron._worker.attempt import Attempt

MAX_BATCH = 500

# Short runs that began together are reported together: a request and its commit take far longer than this wait.
_LINGER = 0.002
_SHORT_RUN = 0.01


class RunTable:
    """A run only moves forward through the collections, so a repeated offer or grant starts nothing. Thread-safe.

    `wake` tells the supervisor that there is news for it.
    """

    def __init__(self, slots: int, wake: Callable[[], None]) -> None:
        self._slots = slots
        self._wake = wake
        self._lock = threading.Lock()
        self._claimable = threading.Condition(self._lock)
        self._reportable = threading.Condition(self._lock)
        self._offered: dict[str, None] = {}
        self._claiming: list[str] = []
        self._running: dict[str, Attempt] = {}
        self._ended: dict[str, Attempt] = {}
        self._granted: list[Attempt] = []  # those of _running that the supervisor has not taken yet
        self._cancelling: set[str] = set()
        self._token = ""
        self._capacity = 0
        self._reserved = 0  # slots for the runs that an unanswered report may have claimed
        self._draining = False

    def poll_fields(self) -> Json:
        with self._lock:
            held = [*self._claiming, *self._running, *self._ended]
            return {"slots": 0 if self._draining else self._slots, "running": held, "cancelling": [*self._cancelling]}

    def polled(self, offers: Iterable[str], cancellations: Collection[str]) -> None:
        with self._lock:
            for run in offers:
                if not self._draining and not self._holds(run):
                    self._offered[run] = None
            while len(self._offered) > self._slots:  # the oldest have gone to other workers
                del self._offered[next(iter(self._offered))]
            self._cancelling.update(cancellations)
            self._settle()
        if cancellations:
            self._wake()

    def next_claim(self) -> Json:
        """Waits for offers, or repeats a claim without a response: only its token can get those runs again."""
        with self._lock:
            if not self._claiming:
                self._claimable.wait_for(lambda: self._offered and self._free() > 0)
                self._token = secrets.token_hex(12)
                self._claiming = [*self._offered][: min(MAX_BATCH, self._free())]
                for run in self._claiming:
                    del self._offered[run]
            return {"token": self._token, "runs": self._claiming}

    def claimed(self, grants: Collection[Json]) -> None:
        with self._lock:
            self._accept(grants)
            self._claiming = []
            self._settle()
        self._wake()

    def reserve(self) -> int:
        """Keeps the free slots for a report to fill. After a report without a response, it returns the same number."""
        with self._lock:
            if self._reserved == 0 and not self._draining:
                self._reserved = max(0, min(MAX_BATCH, self._free() - len(self._offered)))
            return self._reserved

    def reported(self, done: Iterable[str], grants: Collection[Json]) -> None:
        with self._lock:
            self._accept(grants)
            for run in done:
                self._ended.pop(run, None)
            self._reserved = 0
            self._settle()
        self._wake()

    def await_ends(self, until: float) -> list[Attempt]:
        """Waits until an end is due to be reported, or until this time. Those that have waited longest come first."""
        linger_until = math.inf
        with self._lock:
            while True:
                now = time.monotonic()
                ends = sorted(self._ended.values(), key=lambda end: end.report_due)
                next_due = min(until, ends[0].report_due) if ends else until
                if ends and next_due <= now and any(now - run.began < _SHORT_RUN for run in self._running.values()):
                    linger_until = min(linger_until, now + _LINGER)
                    next_due = linger_until
                if next_due <= now:
                    return [end for end in ends if end.report_due <= now]
                self._reportable.wait(next_due - now)

    def running(self) -> list[Attempt]:
        with self._lock:
            return [*self._running.values()]

    def workspaces(self) -> set[str]:
        return {attempt.grant["workspace"]["id"] for attempt in self.running() if "workspace" in attempt.grant}

    def held(self) -> list[str]:
        held: list[str] = self.poll_fields()["running"]
        return held

    def take_news(self) -> tuple[list[Attempt], set[str]]:
        """The new grants, and all runs that are to be cancelled."""
        with self._lock:
            granted, self._granted = self._granted, []
            return granted, set(self._cancelling)

    def update(self, capacity: int, ended: Collection[Attempt]) -> None:
        """`capacity` is the number of children that run a function or can begin one."""
        with self._lock:
            self._capacity = capacity
            for attempt in ended:
                self._ended[attempt.id] = self._running.pop(attempt.id)
            if ended:
                self._reportable.notify()
            self._settle()

    def drain(self) -> None:
        with self._lock:
            self._draining = True
            self._offered.clear()

    def _accept(self, grants: Iterable[Json]) -> None:
        for grant in grants:
            run = grant["id"]
            self._offered.pop(run, None)
            if run not in self._running and run not in self._ended:
                self._running[run] = Attempt(grant)
                self._granted.append(self._running[run])

    def _settle(self) -> None:
        if self._reserved == 0:  # until then, a cancellation may be ahead of its grant
            self._cancelling = set(filter(self._holds, self._cancelling))
        if self._offered:
            self._claimable.notify()

    def _holds(self, run: str) -> bool:
        return run in self._running or run in self._ended or run in self._claiming

    def _free(self) -> int:
        return self._capacity - len(self._running) - len(self._claiming) - self._reserved
