"""The command `manage.py dkron_worker`."""

import dataclasses
import json
import os
import signal
import subprocess
import sys
from typing import Any

from django.core.management.base import BaseCommand, CommandError, CommandParser

from dkron._worker.options import Options, add_options
from dkron.django._launch import PATH_VARIABLE, TARGET_PREFIX
from dkron.django._project import app_names

_LAUNCHER = "dkron.django._launch"
_CODE_CHANGED = 3  # the exit status of Django's reloader


class Command(BaseCommand):
    help = "Runs the project's jobs and tasks for Dkron, and sends the rows of the outbox."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("app", nargs="?", help="the application's name, if the project has several")
        add_options(parser)
        parser.add_argument("--reload", action="store_true", help="for development: restart when the code changes")

    def handle(self, *args: object, **given: Any) -> None:  # noqa: ANN401
        names = app_names()
        if not names:
            raise CommandError("The project has neither a DkronBackend in TASKS nor a DjangoApp in a tasks.py.")
        name = given["app"] or (names[0] if len(names) == 1 else None)
        if name not in names:
            raise CommandError(f"Name one of the project's applications: {', '.join(names)}.")
        given["target"] = f"{_LAUNCHER}:{TARGET_PREFIX}{name}"
        options = Options(**{field.name: given[field.name] for field in dataclasses.fields(Options)})
        worker = [sys.executable, "-m", "dkron", "worker", *options.arguments()]
        environment = os.environ | {PATH_VARIABLE: json.dumps(sys.path)}
        if given["reload"]:
            self._keep_reloading(worker, environment)
        else:  # a new process, since a worker's main process must run none of the application's threads and handlers
            self.stdout.flush()
            os.execve(sys.executable, worker, environment)

    def _keep_reloading(self, command: list[str], environment: dict[str, str]) -> None:
        """The watcher is a process of its own, so that it outlasts code that cannot be imported."""
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
        while True:
            with (
                subprocess.Popen([sys.executable, "-m", _LAUNCHER], env=environment) as watcher,
                subprocess.Popen(command, env=environment) as worker,
            ):
                try:
                    status = watcher.wait()
                except KeyboardInterrupt:
                    return
                finally:
                    watcher.kill()
                    worker.terminate()
            if status != _CODE_CHANGED:
                raise CommandError(f"The watcher of the code has ended with status {status}.")
            self.stdout.write("The code has changed, so the worker restarts.")
            self.stdout.flush()
