"""An application within a Django project."""

import asyncio
import os
import weakref
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from typing import Any, ClassVar

import django
from asgiref.sync import async_to_sync, sync_to_async
from django import db
from django.apps import apps
from django.conf import settings as project
from django.utils.module_loading import autodiscover_modules

from dkron._app import App
from dkron._declarations import parents_of
from dkron._errors import DkronError, NoRetryError
from dkron._http import FailoverClient
from dkron._inline import InlineBackend
from dkron._invocation import awaited
from dkron._remote import HttpBackend
from dkron._run import Run
from dkron._tasks import TaskBackend
from dkron._values import Json
from dkron.django._connections import ConnectionTracker
from dkron.django._inline_change import InlineChange
from dkron.django._outbox import OutboxBackend
from dkron.django._table import OutboxTable
from dkron.django._task_functions import declare_django_tasks


class DjangoApp(App):
    """Sets up Django in a worker's children, closes stale connections, and commits tasks with the transaction.

    `settings` is the default of DJANGO_SETTINGS_MODULE, and `database` the alias that has the outbox.
    """

    instances: ClassVar[weakref.WeakSet[DjangoApp]] = weakref.WeakSet()

    def __init__(self, name: str, *, settings: str = "", database: str = "default", **options: Any) -> None:  # noqa: ANN401
        super().__init__(name, **options)
        self._django_settings = settings
        self._database = database
        self._connections = ConnectionTracker()  # started only in a worker; inline, the connections are the test's
        DjangoApp.instances.add(self)

    def setup(self) -> None:
        if self._django_settings:
            os.environ.setdefault("DJANGO_SETTINGS_MODULE", self._django_settings)
        if not apps.ready:
            django.setup()
        self._connections.start()
        autodiscover_modules("tasks")
        declare_django_tasks(self)

    def declarations(self) -> list[Json]:
        """A follower takes its date from its parent, so only the first jobs get the project's zone."""
        zone = {"timezone": project.TIME_ZONE} if project.TIME_ZONE else {}
        return [job if parents_of(job) and "schedule" not in job else zone | job for job in super().declarations()]

    def _connect(self) -> TaskBackend:
        if not apps.is_installed("dkron.django"):
            return super()._connect()
        client = FailoverClient(self.settings)
        servers, at_once = HttpBackend(self.name, client, self._retry_for), HttpBackend(self.name, client, 0)
        return OutboxBackend(OutboxTable(self.name, self._database), servers, at_once)

    @property
    def outbox(self) -> OutboxBackend | None:
        return self._real_backend if isinstance(self._real_backend, OutboxBackend) else None

    def submit(self, backend: TaskBackend, change: Callable[[], None]) -> None:
        connection = db.connections[self._database]
        if not isinstance(backend, InlineBackend):
            if connection.in_atomic_block or (connection.connection is not None and not connection.autocommit):
                remedy = 'for tasks, add "dkron.django" to INSTALLED_APPS and migrate'
                if backend.joins_transactions:
                    remedy = "start a job after the commit, or add a task instead"
                raise DkronError(f"this request cannot be part of the open transaction; {remedy}")
            change()
        elif connection.in_atomic_block and connection.commit_on_exit:
            connection.on_commit(InlineChange(backend, connection, change))
        else:  # on_commit would connect, which async code may not
            change()

    async def in_thread[T](self, call: Callable[[], T]) -> T:
        """On the thread of the caller's other queries, and so within their transaction."""
        return await sync_to_async(call)()

    def await_inline(self, value: Awaitable[object]) -> object:
        """With async_to_sync, queries run on the test's thread, and so within its transaction."""
        try:
            asyncio.get_running_loop()
        except RuntimeError:
            return async_to_sync(awaited)(value)
        return super().await_inline(value)

    @contextmanager
    def running(self, run: Run) -> Iterator[None]:
        self._connections.reset()
        try:
            with super().running(run):
                yield
        finally:
            rolled_back = self._connections.reset()
        if rolled_back:  # a retry would end the same way, and repeat what was committed before
            raise NoRetryError("the function has left a transaction open, which was rolled back")
