#!/usr/bin/env python3
"""A Dkron worker with nothing but the standard library. docs/4-applications/workers.md describes the protocol."""

import contextlib
import http.client
import json
import os
import secrets
import signal
import sys
import threading
import time
import traceback
import urllib.error
import urllib.request
from collections.abc import Callable
from datetime import UTC, datetime
from typing import Any

Json = dict[str, Any]
# A method gets the grant and a request to stop. It returns its output, and may put a "result" into the grant.
Method = Callable[[Json, threading.Event], object]


class NoRetryError(Exception):
    """A method raises it if a retry is pointless."""


class RetryAtError(Exception):
    """A method raises it to choose the time of its retry. A time without a zone is local."""

    def __init__(self, message: str, at: datetime) -> None:
        super().__init__(message)
        self.at = at.astimezone(UTC)


def encode_result(result: Json) -> Json:
    """A result must never keep its report from being sent. The server fails the run if it is dropped."""
    try:
        if len(json.dumps(dict(result), allow_nan=False)) > 200_000:
            raise ValueError("it is too large")
        return {"result": dict(result)}
    except (TypeError, ValueError) as error:
        return {"result_dropped": str(error)}


class Worker:
    def __init__(self, methods: dict[str, tuple[Json, Method]], slots: int = 4) -> None:
        self.methods, self.slots = methods, slots
        self.servers = os.environ.get("DKRON_SERVERS", "http://localhost:8080").split(",")
        self.path = f"/v1/apps/{os.environ.get('DKRON_APP', 'python')}/workers/py-{secrets.token_hex(6)}"
        self.runs: dict[str, threading.Event] = {}  # from the claim until the end is done
        self.registered = False

    def call(self, method: str, path: str, body: Json) -> Json:
        """Repeats the request, at one server after the other, until it is answered."""
        token = os.environ.get("DKRON_TOKEN")
        headers = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {token}"} if token else {})
        pause = 0.1
        while True:
            servers = self.servers
            request = urllib.request.Request(servers[0] + self.path + path, json.dumps(body).encode(), headers)
            request.method = method
            try:
                with urllib.request.urlopen(request, timeout=30 if path == "/poll" else 10) as response:
                    return dict(json.loads(response.read() or "{}"))
            except (OSError, http.client.HTTPException) as error:
                if isinstance(error, urllib.error.HTTPError):
                    if error.code == 404 and path == "/poll":
                        return self.register()
                    if error.code in (400, 401, 403, 413) and not self.registered:
                        sys.exit(error.read().decode())
                print(f"{method} {servers[0]}{self.path}{path}: {error}", file=sys.stderr)
            self.servers = servers[1:] + servers[:1]
            time.sleep(pause)
            pause = min(2 * pause, 2)

    def register(self) -> Json:
        jobs = [{"name": name} | fields for name, (fields, _) in self.methods.items()]
        registration: Json = {"version": os.environ.get("DKRON_APP_VERSION", ""), "jobs": jobs}
        if any("tasks" in job for job in jobs):
            registration["tasks"] = True  # promises that methods get their payloads
        response = self.call("PUT", "", registration)
        self.registered = True
        return response

    def poll(self) -> None:
        while True:
            runs = self.runs.copy()
            cancelling = [run for run, stop in runs.items() if stop.is_set()]
            response = self.call("POST", "/poll", {"slots": self.slots, "running": [*runs], "cancelling": cancelling})
            for run in response.get("cancel", []):
                self.runs.get(run, threading.Event()).set()
            for offer in response.get("offers", []):
                if self.slots and offer["id"] not in self.runs:
                    self.runs[offer["id"]] = threading.Event()
                    threading.Thread(target=self.take, args=[offer["id"]], daemon=True).start()

    def take(self, run: str) -> None:
        for grant in self.call("POST", "/claims", {"token": secrets.token_hex(8), "runs": [run]})["granted"]:
            report = {"id": run} | self.execute(grant, self.runs[run])
            while run not in self.call("POST", "/reports", {"reports": [report]})["done"]:
                time.sleep(1)
        del self.runs[run]

    def execute(self, grant: Json, stop: threading.Event) -> Json:
        began, limit = time.monotonic(), grant["timeout_ms"] / 1000
        timer = threading.Timer(limit, stop.set)
        if limit:
            timer.start()
        try:
            output = self.methods[grant["method"]][1](grant, stop)
            end: Json = {"state": "success", "output": "" if output is None else str(output)[-60_000:]}
        except BaseException as error:  # sys.exit would end the thread, and the run would never be reported
            end = {"state": "failed", "error": repr(error)[:1000], "output": traceback.format_exc()[-60_000:]}
            if isinstance(error, NoRetryError):
                end["retry"] = False
            elif isinstance(error, RetryAtError):
                end["retry_at"] = error.at.isoformat()
        timer.cancel()
        took = time.monotonic() - began
        if stop.is_set():
            timed_out = {"state": "failed", "reason": "timeout", "error": "timeout"}
            end |= timed_out if 0 < limit <= took else {"state": "cancelled"}
        return end | {"duration_ms": int(took * 1000)} | encode_result(grant.get("result") or {})

    def serve(self, drain_seconds: float = 25) -> None:
        """Works until SIGTERM or SIGINT, and then lets its runs finish."""
        self.register()
        signal.signal(signal.SIGTERM, signal.default_int_handler)  # child processes would inherit a blocked signal
        with contextlib.suppress(KeyboardInterrupt):
            threading.Thread(target=self.poll, daemon=True).start()
            while True:
                time.sleep(1)
        self.slots = 0  # offers that still arrive are ignored, and go to other workers
        leaving = threading.Thread(target=self.leave, daemon=True)
        leaving.start()
        leaving.join(drain_seconds)

    def leave(self) -> None:
        while self.runs:
            time.sleep(0.1)
        self.call("DELETE", "", {})


def hello(run: Json, stop: threading.Event) -> str:
    return f"Hello from Python, for {run['scheduled_at']}\n"


def remind(run: Json, stop: threading.Event) -> str:
    payload = json.loads(run["task"]["payload"])
    if not isinstance(payload, dict) or "order" not in payload:
        raise NoRetryError("the payload names no order")
    last = " (last attempt)" if run["last_attempt"] else ""
    return f"Task {run['task']['key']}: a reminder of order {payload['order']}{last}\n"


if __name__ == "__main__":
    reminders: Json = {"tasks": {"parallel": 4}, "retries": 3, "on_lost": "retry"}  # a repeat does no harm
    Worker({"hello": ({"schedule": "@every 10s"}, hello), "remind": (reminders, remind)}).serve()
