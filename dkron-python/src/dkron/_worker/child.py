"""The main program of a child process: imports the application, and then runs one function at a time.

Arguments: MODULE:APP, the socket for grants and messages, which are lines of JSON, the lifeline, a pipe that
closes when the worker and its sweeper have ended, and their marker. Standard output and error lead to the worker.
"""

import fcntl
import importlib
import io
import os
import signal
import socket
import sys
import threading

from dkron._app import App
from dkron._settings import is_always_inline
from dkron._worker.runner import FunctionRunner
from dkron._worker.sweeper import mark_descendants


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


def _load(target: str) -> App:
    module, _, attribute = target.partition(":")
    app = getattr(importlib.import_module(module), attribute or "app", None)
    if not isinstance(app, App):
        sys.exit(f"{target}: {module} has no dkron.App named {attribute or 'app'}")
    app.setup()
    if not app.functions:  # registering none would retire all jobs
        sys.exit(f"{target} has no jobs or tasks; import the modules that declare them")
    if is_always_inline():
        sys.exit("DKRON_INLINE is for tests; with it, the tasks that functions add would bypass the servers")
    if app.settings.workspace_volume or any(job.declaration.get("workspace") for job in app.functions.values()):
        if not (app.settings.workspace_volume and app.settings.workspace_dir):
            sys.exit("workspaces need both DKRON_WORKSPACE_VOLUME and DKRON_WORKSPACE_DIR")
        if not os.path.isdir(app.settings.workspace_dir):  # creating it would hide that the volume is not mounted
            sys.exit(f"DKRON_WORKSPACE_DIR: {app.settings.workspace_dir} is no directory; mount the volume there")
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
    FunctionRunner(_load(target), connection).serve()


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), sys.argv[4])
