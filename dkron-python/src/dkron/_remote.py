"""The routes of the API that add tasks and start jobs."""

import math
import uuid
from collections.abc import Callable, Iterator, Mapping, Sequence
from datetime import datetime
from urllib.parse import quote

from dkron._errors import ApiError, UnavailableError
from dkron._http import Body, FailoverClient
from dkron._tasks import NewTask, Receipt, TaskBackend, TaskStatus, task_json
from dkron._values import Json

_MAX_BATCH = 1000
_MAX_BATCH_BYTES = 512 << 10  # half of a server's default limit for a request


class HttpBackend(TaskBackend):
    def __init__(self, app: str, client: FailoverClient, retry_for: float) -> None:
        self._app = app
        self._client = client
        self._retry_for = retry_for

    def add(self, name: str, tasks: Sequence[NewTask], replace: bool) -> list[Receipt]:
        created: list[bool] = []
        for batch, body in batches(tasks, lambda task: task_json(task.key, task.payload_json, task.fields)):
            which = f"the task {batch[0].key}" + (f" and {len(batch) - 1} more" if len(batch) > 1 else "")
            before = f"; the {len(created)} tasks before were added" if created else ""
            try:
                created += self.add_batch(name, body, replace)
            except UnavailableError as error:
                raise UnavailableError(f"{which} may or may not have been added{before}: {error}") from error
            except ApiError as error:
                hint = self.hint(error, f"work:{self._app}")
                raise ApiError(f"cannot add {which}{before}: {error}{hint}", error.status, error.kind) from error
        return [Receipt(each) for each in created]

    def add_batch(self, name: str, body: bytes, replace: bool = False) -> list[bool]:
        stored = self._change("POST", self._path(name) + ("?replace" if replace else ""), body)
        return [task["created"] for task in stored]

    def replace(self, name: str, key: str, body: bytes, request_id: str) -> None:
        self._change("PUT", f"{self._path(name, key)}?replace", body, request_id)

    def start(self, name: str, params: Mapping[str, str], at: datetime | None) -> None:
        body = {"params": params} | ({"at": at.isoformat()} if at else {})
        try:
            self._change("POST", f"/v1/jobs/{self._app}-{name}/run", body, Prefer="respond-async")
        except UnavailableError as error:
            raise UnavailableError(f"{name} may or may not have been started: {error}") from error
        except ApiError as error:
            hint = self.hint(error, f"run:{self._app}-{name}")
            raise ApiError(f"cannot start {name}: {error}{hint}", error.status, error.kind) from error

    @staticmethod
    def hint(error: ApiError, grant: str) -> str:
        hints = {404: " Start a worker that has the function first.", 403: f" The token needs the grant {grant}."}
        return hints.get(error.status, "")

    def cancel(self, name: str, key: str, request_id: str = "") -> None:
        try:
            self._change("DELETE", self._path(name, key), None, request_id)
        except ApiError as error:
            task = self.find(name, key) if error.kind == "task-conflict" else None
            if task is None or task.state != "success":
                raise

    def find(
        self, name: str, key: str, retry_for: float = math.inf, receipt: Receipt | None = None
    ) -> TaskStatus | None:
        task = self.read(name, key, retry_for)
        return None if task is None else TaskStatus.of(task)

    def read(self, name: str, key: str, retry_for: float = math.inf, changed_by: str = "") -> Json | None:
        # A follower's copy could lack the task, or show the end of the one that it has replaced.
        path = f"{self._path(name, key)}?consistent" + (f"&changed_by={quote(changed_by)}" if changed_by else "")
        try:
            task: Json = self._client.send_with_retries("GET", path, None, min(retry_for, self._retry_for))
        except ApiError as error:
            if error.kind == "not-found":
                return None
            raise
        return task

    def _change(self, method: str, path: str, body: object, request_id: str = "", **headers: str) -> Body:
        headers["Idempotency-Key"] = request_id or str(uuid.uuid4())
        return self._client.send_with_retries(method, path, body, self._retry_for, headers)

    def _path(self, name: str, key: str = "") -> str:
        return f"/v1/jobs/{self._app}-{name}/tasks" + (f"/{quote(key, safe='')}" if key else "")


def batches[T](tasks: Sequence[T], encode: Callable[[T], bytes]) -> Iterator[tuple[Sequence[T], bytes]]:
    """Splits the tasks into requests, and gives the tasks and the body of each."""
    parts: list[bytes] = []
    first = size = 0
    for index, part in enumerate(map(encode, tasks)):
        if parts and (len(parts) == _MAX_BATCH or size + len(part) > _MAX_BATCH_BYTES):
            yield tasks[first:index], b"[%b]" % b",".join(parts)
            parts, first, size = [], index, 0
        parts.append(part)
        size += len(part)
    if parts:
        yield tasks[first:], b"[%b]" % b",".join(parts)
