"""An application within a Django project. Only this module needs Django."""

import asyncio
import inspect
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import django  # type: ignore[import-not-found]
from asgiref.sync import sync_to_async  # type: ignore[import-not-found]
from django import db
from django.utils.module_loading import autodiscover_modules  # type: ignore[import-not-found]

from dkron._app import App
from dkron._run import Run


class DjangoApp(App):
    """Sets up Django in a worker's children, closes stale connections, and sends tasks after the commit.

    `settings` is the default of DJANGO_SETTINGS_MODULE, and `database` the alias whose transactions count.
    """

    def __init__(self, name: str, *, settings: str = "", database: str = "default", **options: Any) -> None:  # noqa: ANN401
        super().__init__(name, **options)
        self._django_settings = settings
        self._database = database
        self._in_worker = False

    def setup(self) -> None:
        if self._django_settings:
            os.environ.setdefault("DJANGO_SETTINGS_MODULE", self._django_settings)
        django.setup()
        autodiscover_modules("tasks")
        self._in_worker = True

    def submit(self, change: Callable[[], None]) -> None:
        connection = db.connections[self._database]
        if connection.in_atomic_block:  # otherwise on_commit would connect, which async code may not
            connection.on_commit(change)
        else:
            change()

    @contextmanager
    def running(self, run: Run) -> Iterator[None]:
        self._close_stale_connections(run)
        try:
            with super().running(run):
                yield
        finally:
            self._close_stale_connections(run)

    def _close_stale_connections(self, run: Run) -> None:
        """As Django does around a request. In the inline mode that would end the test's transaction."""
        if not self._in_worker:
            return
        _reset_connections()
        job = self.functions.get(run.job.removeprefix(f"{self.name}-"))
        if job is not None and inspect.iscoroutinefunction(job.function):
            # Its queries run on a thread of asgiref, which has connections of its own.
            loop = asyncio.new_event_loop()
            try:
                loop.run_until_complete(sync_to_async(_reset_connections)())
            finally:
                loop.close()


def _reset_connections() -> None:
    db.reset_queries()  # with DEBUG, they are kept
    db.close_old_connections()
