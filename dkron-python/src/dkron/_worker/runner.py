"""Runs one function after the other in a child process, and tells the worker about each."""

import asyncio
import contextlib
import dataclasses
import gc
import inspect
import json
import logging
import os
import resource
import signal
import socket
import sys
import threading
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

from dkron._app import App
from dkron._errors import RunStopped
from dkron._functions import Job
from dkron._invocation import awaited, invoke
from dkron._outcomes import RUN_LOGGER, log_run, release_frames, stored_texts
from dkron._run import Run
from dkron._values import Json
from dkron._worker.workspaces import open_workspace, touch

# Not SIGTERM, which service managers send to all processes at the start of a shutdown.
STOP_SIGNAL = signal.SIGUSR1

_WORKSPACE_GONE: Json = {"state": "failed", "workspace_gone": True, "error": "the workspace is gone"}


class FunctionRunner:
    def __init__(self, app: App, channel: socket.socket) -> None:
        self._app = app
        self._outbox = app.outbox
        self._channel = channel
        self._sending = threading.Lock()
        self._process = os.getpid()
        self._interruptible = False
        self._stop_requested = False  # such a child runs nothing afterwards
        self._interrupted = False
        # One loop for all runs, since pools of connections belong to the loop that created them.
        self._loop = asyncio.new_event_loop()

    def serve(self) -> None:
        signal.signal(STOP_SIGNAL, self._interrupt)
        messages = map(json.loads, self._channel.makefile("rb"))
        for crash in next(messages, {"crashes": []})["crashes"]:  # before any run, whose output it would become
            job = self._app.functions.get(crash["method"])
            log_run(job.failure_logger if job else RUN_LOGGER, logging.ERROR, crash["fields"])
        hello = {"app": self._app.name, "settings": dataclasses.asdict(self._app.settings)}
        self._send(hello | {"jobs": self._app.declarations(), "outbox": self._outbox is not None})
        output = _output_files()
        gc.collect()
        gc.freeze()  # so that the collection after a failure skips the application's modules
        for message in messages:
            if "relay" in message and self._outbox is not None:
                self._outbox.keep_relaying()
                continue
            report = self._prepare_and_run(message)
            if os.getpid() != self._process:  # a fork of the function has returned from it
                os._exit(0 if report["state"] == "success" else 1)
            if report["state"] != "success":
                gc.collect()  # before the report, since the retry may need a lock that only a cycle still holds
            reusable = not self._stop_requested and _output_files() == output
            end = {"end": report, "interrupted": self._interrupted, "reusable": reusable}
            self._send(end | {"memory": _peak_memory_mib()})

    def _prepare_and_run(self, grant: Json) -> Json:
        job = self._app.functions.get(grant["method"])
        if job is None:
            return {"state": "failed", "error": f"the code of {self._app.name} has no function {grant['method']}"}
        queue = job.begins_tasks_of if self._outbox is not None and "task" in grant else None
        if queue is None and "workspace" not in grant:
            return self._run(job, grant, None)
        self._send({"run": grant["id"], "preparing": True})
        if self._outbox is not None and queue and (verdict := self._outbox.verdict(queue, grant["task"]["key"])):
            return verdict
        folder = None
        if workspace := grant.get("workspace"):
            try:
                folder = open_workspace(self._app.settings.workspace_dir, workspace["id"], workspace.get("new", False))
            except OSError as error:
                return {"state": "failed", "error": f"the function was not called: its workspace is unusable: {error}"}
            if folder is None:
                return _WORKSPACE_GONE
        if self._stop_requested:
            return {"state": "failed", "begun": False, "error": "the function was not called: it was stopped before"}
        self._send({"run": grant["id"], "preparing": False})
        report = self._run(job, grant, folder)
        if folder is not None:
            with contextlib.suppress(OSError):  # the next step finds out whether it is gone
                touch(folder)
        return report

    def _run(self, job: Job[..., Any], grant: Json, workspace: Path | None) -> Json:
        def progress(share: float, message: str) -> None:
            self._send({"run": grant["id"], "progress": share, "message": message})

        run = Run(self._app.name, grant, job.declaration, progress, workspace)
        outcome = invoke(job, run, self._app.running(run), self._call)
        # The function may have closed the streams, which must not change how it has ended.
        for stream in (sys.stdout, sys.stderr):
            with contextlib.suppress(OSError, ValueError, AttributeError):
                stream.flush()
        if outcome.failure is None:
            return outcome.report
        error, traceback = stored_texts(job.failure_logger, run, outcome)
        with contextlib.suppress(OSError):
            os.write(2, traceback.encode(errors="backslashreplace"))
        release_frames(outcome.failure)
        return outcome.report | {"error": error[:1000]}

    def _call(self, function: Callable[[], object]) -> object:
        """Only the function is interrupted. Once it has returned, its work is done."""
        try:
            self._interruptible = True
            if self._stop_requested:
                self._interrupt()
            returned = function()
            return self._complete(returned) if inspect.isawaitable(returned) else returned
        finally:
            self._interruptible = False

    def _interrupt(self, *_: object) -> None:
        self._stop_requested = True
        if self._interruptible and not self._interrupted:
            self._interrupted = True
            raise RunStopped("the worker has stopped this run")

    def _complete(self, value: Awaitable[object]) -> object:
        asyncio.set_event_loop(self._loop)
        task = self._loop.create_task(awaited(value))
        try:
            return self._loop.run_until_complete(task)
        except RunStopped:
            task.cancel()  # so that its finally blocks run
            self._loop.run_until_complete(asyncio.gather(task, return_exceptions=True))
            raise

    def _send(self, message: Json) -> None:
        # The first line break ends a message that RunStopped has cut off.
        line = f"\n{json.dumps(message)}\n".encode()
        with self._sending:
            self._channel.sendall(line)


def _peak_memory_mib() -> float:
    unit = 1 if sys.platform == "darwin" else 1024
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * unit / (1 << 20)


def _output_files() -> list[int] | None:
    """Identifies what standard output and error lead to; None if one is closed."""
    if any(getattr(stream, "closed", False) for stream in (sys.stdout, sys.stderr)):
        return None
    try:
        return [os.fstat(descriptor).st_ino for descriptor in (1, 2)]
    except OSError:
        return None
