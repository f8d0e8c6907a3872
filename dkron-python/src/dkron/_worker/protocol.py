"""Speaks the worker protocol, on three threads: one polls, one claims and one reports."""

import json
import logging
import math
import re
import secrets
import socket
import threading
import time
from collections.abc import Callable

from dkron._errors import ApiError, DkronError
from dkron._http import REQUEST_TIMEOUT, FailoverClient, pauses
from dkron._settings import Settings
from dkron._values import Json
from dkron._worker.attempt import Attempt
from dkron._worker.table import MAX_BATCH, RunTable
from dkron._worker.workspaces import WorkspaceCleaner

LOG = logging.getLogger("dkron")

_POLL_SECONDS = 20
_IDLE_PAUSE = 0.02
_REPORT_INTERVAL = 1.0
_MAX_BATCH_BYTES = 512 << 10
_LOG_INTERVAL = 60


class ProtocolClient:
    """`refused` is told why the first registration has failed for good."""

    def __init__(self, hello: Json, table: RunTable, refused: Callable[[str], None]) -> None:
        settings = Settings(**hello["settings"])
        host = re.sub(r"[^A-Za-z0-9._-]", "-", socket.gethostname())[:100]
        self._client = FailoverClient(settings)
        self._path = f"/v1/apps/{hello['app']}/workers/{host}-{secrets.token_hex(6)}"
        self._registration: Json = {"version": settings.version, "host": host, "tasks": True, "pipelines": True}
        self._registration["jobs"] = hello["jobs"]
        self._cleaner: WorkspaceCleaner | None = None
        if settings.workspace_volume:
            self._registration["workspace_volume"] = settings.workspace_volume
            self._cleaner = WorkspaceCleaner(settings.workspace_dir, table.workspaces)
        self._table = table
        self._refused = refused
        self._was_accepted = False
        self._registered = False
        self._connected = False
        self._refill_token = ""
        self._live_due = 0.0
        self._closed = threading.Event()

    def start(self) -> None:
        if self._cleaner is not None:
            self._cleaner.start()
        for name, step in (("poll", self._poll), ("claim", self._claim), ("report", self._report)):
            threading.Thread(target=self._repeat, args=(name, step), name=f"dkron-{name}", daemon=True).start()

    def announce_drain(self) -> None:
        """A new poll ends the open one, which still has the old number of slots."""

        def poll_once() -> None:
            try:
                self._send_poll(0)
            except DkronError as error:
                LOG.debug("the drain was not announced; the next poll does that: %s", error)

        threading.Thread(target=poll_once, name="dkron-drain", daemon=True).start()

    def leave(self) -> None:
        self._closed.set()
        try:
            if self._was_accepted:
                self._client.send_with_retries("DELETE", self._path, None, 1)
        except DkronError as error:
            LOG.warning("the servers were not told that this worker has left: %s", error)

    def _repeat(self, name: str, step: Callable[[], None]) -> None:
        """Never gives up, since the worker would hold its runs without a word."""
        backoff, logged = pauses(), -math.inf
        failures = 0
        while not self._closed.is_set():
            try:
                step()
                backoff, logged, failures = pauses(), -math.inf, 0
            except Exception as error:
                failures += 1
                if time.monotonic() - logged >= _LOG_INTERVAL and not self._closed.is_set():
                    logged = time.monotonic()
                    LOG.warning(
                        "%s failed, and is repeated: %s", name, error, exc_info=not isinstance(error, DkronError)
                    )
                if failures % len(self._client.servers) == 0:
                    self._closed.wait(next(backoff))

    def _poll(self) -> None:
        connected, self._connected = self._connected, False
        if not self._registered and not self._register():
            return
        try:
            offered = self._send_poll(_POLL_SECONDS if connected else 0)
        except ApiError as error:
            if error.kind != "not-registered":
                raise
            self._registered = False  # normal after a change of leader
            time.sleep(_IDLE_PAUSE)
            return
        self._connected = True
        if not connected:
            LOG.info("connected to Dkron worker=%s", self._path.rpartition("/")[2])
        if not offered:
            time.sleep(_IDLE_PAUSE)  # a proxy that holds no poll must not make this a busy loop

    def _register(self) -> bool:
        try:
            response = self._client.send("PUT", self._path, self._registration)
        except ApiError as error:
            if self._was_accepted or error.status not in (400, 401, 403):
                raise
            self._closed.set()
            self._refused(
                re.sub(r"jobs\[(\d+)]", lambda at: self._registration["jobs"][int(at[1])]["name"], str(error))
            )
            return False
        self._was_accepted = self._registered = True
        for problem in response["problems"]:
            LOG.warning("declaration not applied: %s", problem)
        return True

    def _send_poll(self, wait: int) -> bool:
        body = self._table.poll_fields() | {"wait_ms": wait * 1000}
        response = self._client.send("POST", self._path + "/poll", body, timeout=wait + REQUEST_TIMEOUT)
        self._table.polled([offer["id"] for offer in response["offers"]], response["cancel"])
        if self._cleaner is not None:
            self._cleaner.delete_soon(response.get("delete_workspaces", []))
        return bool(response["offers"])

    def _claim(self) -> None:
        self._table.claimed(self._client.send("POST", self._path + "/claims", self._table.next_claim())["granted"])

    def _report(self) -> None:
        ends = self._table.await_ends(self._live_due)
        live = time.monotonic() >= self._live_due
        if live:
            self._live_due = time.monotonic() + _REPORT_INTERVAL
        if ends:
            self._report_ends(ends)
        if live:
            self._report_live()

    def _report_ends(self, ends: list[Attempt]) -> None:
        """Also claims runs for the free slots. After a failure the ends are due again, so the token is repeated."""
        # A report that was refused goes alone, so that it holds up no other.
        candidates = ends[:1] if ends[0].refusals else [end for end in ends if not end.refusals]
        reports = _first_batch([end.final_report for end in candidates])
        sent = candidates[: len(reports)]
        refill = self._table.reserve() if self._refill_token else 0
        body = {"reports": reports, "token": self._refill_token, "refill": refill}
        try:
            response = self._client.send("POST", self._path + "/reports", body)
        except ApiError as error:
            for end in sent if error.status in (400, 413) else ():
                end.refusals += 1
                end.report_due = time.monotonic()
            raise
        for end in sent:  # those that are not done wait for their job's processors
            end.report_due = time.monotonic() + _REPORT_INTERVAL
        self._table.reported(response["done"], response.get("granted", []))
        self._refill_token = response.get("next_token", "")

    def _report_live(self) -> None:
        """Not repeated after a failure: the final report has all output again."""
        reports = [report for attempt in self._table.running() if (report := attempt.live_report())]
        while reports:
            batch = _first_batch([report.copy for report in reports])
            del reports[: len(batch)]
            self._client.send("POST", self._path + "/reports", {"reports": batch})


def _first_batch(reports: list[Callable[[], Json]]) -> list[Json]:
    """As many as fit into one request, and at least one. Each is only built when its turn comes."""
    batch: list[Json] = []
    size = 0
    for build in reports[:MAX_BATCH]:
        report = build()
        size += len(json.dumps(report))
        if batch and size > _MAX_BATCH_BYTES:
            break
        batch.append(report)
    return batch
