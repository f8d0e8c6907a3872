"""The main program of a child process: imports the application, and then runs one function at a time.

Arguments: MODULE:APP, the socket for grants and messages, which are lines of JSON, the lifeline, a pipe that
closes when the worker and its sweeper have ended, and their marker. Standard output and error lead to the worker.
"""

import asyncio
import contextlib
import dataclasses
import fcntl
import importlib
import inspect
import io
import json
import logging
import os
import signal
import socket
import sys
import threading
import traceback
from collections.abc import Awaitable, Callable
from pathlib import Path

import dkron
from dkron._invocation import Outcome, awaited, invoke
from dkron._values import Json
from dkron._worker.sweeper import mark_descendants

# Not SIGTERM, which service managers send to all processes at the start of a shutdown.
STOP_SIGNAL = signal.SIGUSR1

_LIBRARY = str(Path(dkron.__file__).parent) + os.sep


class FunctionRunner:
    def __init__(self, app: dkron.App, channel: socket.socket) -> None:
        self._app = app
        self._channel = channel
        self._sending = threading.Lock()
        self._process = os.getpid()
        self._interruptible = False
        self._stop_requested = False  # such a child runs nothing afterwards
        self._interrupted = False
        # One loop for all runs, since pools of connections belong to the loop that created them.
        self._loop = asyncio.new_event_loop()

    def serve(self) -> None:
        jobs = [job.declaration for job in self._app.functions.values()]
        signal.signal(STOP_SIGNAL, self._interrupt)
        self._send({"app": self._app.name, "settings": dataclasses.asdict(self._app.settings), "jobs": jobs})
        output = _output_files()
        for line in self._channel.makefile("rb"):
            outcome = self._run(json.loads(line))
            _finish_output(outcome.failure)
            if os.getpid() != self._process:  # a fork of the function has returned from it
                os._exit(0 if outcome.failure is None else 1)
            reusable = not self._stop_requested and _output_files() == output
            self._send({"end": outcome.report, "interrupted": self._interrupted, "reusable": reusable})

    def _run(self, grant: Json) -> Outcome:
        def progress(share: float, message: str) -> None:
            self._send({"run": grant["id"], "progress": share, "message": message})

        return invoke(self._app, grant["method"], dkron.Run(self._app.name, grant, progress), self._call)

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
            raise dkron.RunStopped("the worker has stopped this run")

    def _complete(self, value: Awaitable[object]) -> object:
        asyncio.set_event_loop(self._loop)
        task = self._loop.create_task(awaited(value))
        try:
            return self._loop.run_until_complete(task)
        except dkron.RunStopped:
            task.cancel()  # so that its finally blocks run
            self._loop.run_until_complete(asyncio.gather(task, return_exceptions=True))
            raise

    def _send(self, message: Json) -> None:
        # The first line break ends a message that RunStopped has cut off.
        line = f"\n{json.dumps(message)}\n".encode()
        with self._sending:
            self._channel.sendall(line)


def _finish_output(failure: BaseException | None) -> None:
    """The function may have closed the streams, which must not change how it has ended."""
    for stream in (sys.stdout, sys.stderr):
        with contextlib.suppress(OSError, ValueError, AttributeError):
            stream.flush()
    if failure is not None:
        frames = failure.__traceback__
        while frames is not None and frames.tb_frame.f_code.co_filename.startswith(_LIBRARY):
            frames = frames.tb_next
        text = "".join(traceback.format_exception(type(failure), failure, frames))
        with contextlib.suppress(OSError):
            os.write(2, text.encode(errors="backslashreplace"))


def _output_files() -> list[int] | None:
    """Identifies what standard output and error lead to; None if one is closed."""
    if any(getattr(stream, "closed", False) for stream in (sys.stdout, sys.stderr)):
        return None
    try:
        return [os.fstat(descriptor).st_ino for descriptor in (1, 2)]
    except OSError:
        return None


def _end_with_worker(lifeline: int) -> None:
    """On Linux the kernel kills the process group, even while a function holds the interpreter's lock."""
    if hasattr(fcntl, "F_SETSIG") and os.path.exists("/proc/self/fd"):
        own = os.open(f"/proc/self/fd/{lifeline}", os.O_RDONLY | os.O_NONBLOCK)  # an open file has only one owner
        fcntl.fcntl(own, fcntl.F_SETOWN, -os.getpgrp())
        fcntl.fcntl(own, fcntl.F_SETSIG, signal.SIGKILL)
        fcntl.fcntl(own, fcntl.F_SETFL, os.O_ASYNC)
        return

    def watch() -> None:
        os.read(lifeline, 1)
        os.killpg(0, signal.SIGKILL)

    threading.Thread(target=watch, name="dkron-lifeline", daemon=True).start()


def _ignore_sigterm() -> None:
    """With a handler, which programs do not inherit; a fork gets the default back, so that it can be terminated."""

    def ignore(*_: object) -> None:
        pass

    def restore() -> None:
        if signal.getsignal(signal.SIGTERM) is ignore:
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
        unblock()

    def unblock() -> None:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])

    signal.signal(signal.SIGTERM, ignore)
    # Blocked in between, or a signal that follows the fork at once would still be ignored.
    os.register_at_fork(
        before=lambda: signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM]),
        after_in_parent=unblock,
        after_in_child=restore,
    )


def _capture_logs() -> None:
    """Sends records to standard error, unless a handler of the application prints them already."""
    root = logging.getLogger()
    if not root.handlers and root.level == logging.WARNING:
        root.setLevel(logging.INFO)
    own = logging.StreamHandler()
    own.setFormatter(logging.Formatter("%(levelname)s %(name)s: %(message)s"))

    def is_new(record: logging.LogRecord) -> bool:
        logger: logging.Logger | None = logging.getLogger(record.name)
        while logger is not None:
            for handler in logger.handlers:
                prints = handler is not own and getattr(handler, "stream", None) in (sys.stdout, sys.stderr)
                if prints and record.levelno >= handler.level and handler.filter(record):
                    return False
            logger = logger.parent
        return True

    own.addFilter(is_new)
    root.addHandler(own)


def _load(target: str) -> dkron.App:
    module, _, attribute = target.partition(":")
    app = getattr(importlib.import_module(module), attribute or "app", None)
    if not isinstance(app, dkron.App):
        sys.exit(f"{target}: {module} has no dkron.App named {attribute or 'app'}")
    app.setup()
    if not app.functions:  # registering none would retire all jobs
        sys.exit(f"{target} has no jobs or tasks; import the modules that declare them")
    return app


def main(target: str, channel: int, lifeline: int, marker: str) -> None:
    mark_descendants(marker)
    os.set_inheritable(channel, False)
    os.set_inheritable(lifeline, False)
    _end_with_worker(lifeline)
    _ignore_sigterm()
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="backslashreplace")
    connection = socket.socket(fileno=channel)  # before the application can set a default timeout
    app = _load(target)
    _capture_logs()
    FunctionRunner(app, connection).serve()


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), sys.argv[4])
