"""The task routes of the API."""

import json
import math
import uuid
from collections.abc import Iterator, Sequence
from urllib.parse import quote

from dkron._errors import ApiError, UnavailableError
from dkron._http import Body, FailoverClient
from dkron._tasks import NewTask, TaskBackend, TaskStatus
from dkron._values import Json

_MAX_BATCH = 1000
_MAX_BATCH_BYTES = 512 << 10  # half of a server's default limit for a request


class HttpBackend(TaskBackend):
    def __init__(self, app: str, client: FailoverClient, retry_for: float) -> None:
        self._app = app
        self._client = client
        self._retry_for = retry_for

    def add(self, name: str, tasks: Sequence[NewTask], replace: bool) -> list[bool]:
        created: list[bool] = []
        for batch in _batches(tasks):
            which = f"the task {batch[0]['key']}" + (f" and {len(batch) - 1} more" if len(batch) > 1 else "")
            before = f"; the {len(created)} tasks before were added" if created else ""
            try:
                stored = self._change("POST", self._path(name) + ("?replace" if replace else ""), batch)
            except UnavailableError as error:
                raise UnavailableError(f"{which} may or may not have been added{before}: {error}") from error
            except ApiError as error:
                hints = {404: " Start a worker that has the function first.", 403: f" work:{self._app} is enough."}
                hint = hints.get(error.status, "")
                raise ApiError(f"cannot add {which}{before}: {error}{hint}", error.status, error.kind) from error
            created += [task["created"] for task in stored]
        return created

    def cancel(self, name: str, key: str) -> None:
        try:
            self._change("DELETE", f"{self._path(name)}/{quote(key, safe='')}", None)
        except ApiError as error:
            task = self.find(name, key) if error.kind == "task-conflict" else None
            if task is None or task.state != "success":
                raise

    def find(self, name: str, key: str, retry_for: float = math.inf) -> TaskStatus | None:
        # A follower's copy could lack the task, or show the end of the one that it has replaced.
        path = f"{self._path(name)}/{quote(key, safe='')}?consistent"
        try:
            return TaskStatus.of(self._client.send_with_retries("GET", path, None, min(retry_for, self._retry_for)))
        except ApiError as error:
            if error.kind == "not-found":
                return None
            raise

    def _change(self, method: str, path: str, body: object) -> Body:
        headers = {"Idempotency-Key": str(uuid.uuid4())}
        return self._client.send_with_retries(method, path, body, self._retry_for, headers)

    def _path(self, name: str) -> str:
        return f"/v1/jobs/{self._app}-{name}/tasks"


def _batches(tasks: Sequence[NewTask]) -> Iterator[list[Json]]:
    batch: list[Json] = []
    size = 0
    for task in tasks:
        own = len(json.dumps(task.fields))
        if batch and (len(batch) == _MAX_BATCH or size + own > _MAX_BATCH_BYTES):
            yield batch
            batch, size = [], 0
        batch.append(task.fields)
        size += own
    if batch:
        yield batch
