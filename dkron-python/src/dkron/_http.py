"""Sends requests to one server until it fails, and then to the next."""

import json
import os
import random
import ssl
import time
from collections.abc import Iterator, Mapping
from typing import Any

import urllib3

from dkron._errors import ApiError, UnavailableError
from dkron._settings import Settings

type Body = Any

REQUEST_TIMEOUT = 10.0
_CONNECT_TIMEOUT = 3.0
_LASTING_PROBLEMS = ("paused", "restore-interrupted")


def pauses(first: float = 0.1, longest: float = 2.0) -> Iterator[float]:
    """Exponential backoff with jitter, so that clients do not return all at once."""
    while True:
        yield random.uniform(first / 2, first)
        first = min(2 * first, longest)


class FailoverClient:
    """Safe for many threads, and after a fork."""

    def __init__(self, settings: Settings) -> None:
        self.servers = settings.servers
        self._current = 0
        self._headers = {"Content-Type": "application/json", "User-Agent": "dkron-python", "Dkron-Api-Compat": "v4"}
        if settings.token:
            self._headers["Authorization"] = f"Bearer {settings.token}"
        self._tls = _tls_context(settings)
        self._prefixes = [urllib3.util.parse_url(server).path or "" for server in self.servers]
        self._pools: dict[int, list[urllib3.HTTPConnectionPool]] = {}

    def send(
        self,
        method: str,
        path: str,
        body: object = None,
        *,
        timeout: float = REQUEST_TIMEOUT,
        headers: Mapping[str, str] | None = None,
    ) -> Body:
        """Tries one server. Raises UnavailableError if another one or a later try may succeed, or else ApiError."""
        index = self._current
        request = f"{method} {self.servers[index]}{path}"
        try:
            response = self._pool(index).urlopen(
                method,
                self._prefixes[index] + path,
                body=body if isinstance(body, bytes | None) else json.dumps(body, separators=(",", ":")).encode(),
                headers={**self._headers, **(headers or {})},
                timeout=urllib3.Timeout(connect=min(timeout, _CONNECT_TIMEOUT), read=timeout),
                retries=False,
                redirect=False,
                assert_same_host=False,
            )
            if response.status // 100 == 2:
                return json.loads(response.data) if response.status != 204 else {}
        except (urllib3.exceptions.HTTPError, OSError, ValueError) as error:
            self._avoid(index)
            hint = "; set DKRON_TRUSTED_CA_FILE" if "CERTIFICATE_VERIFY_FAILED" in str(error) else ""
            raise UnavailableError(f"{request}: no valid response: {error}{hint}") from error
        refusal = _refusal(request, response)
        if refusal.status >= 500 or refusal.status == 429 or not refusal.kind:
            self._avoid(index)
        if (refusal.status >= 500 or refusal.status == 408) and refusal.kind not in _LASTING_PROBLEMS:
            raise UnavailableError(str(refusal))
        raise refusal

    def send_with_retries(
        self, method: str, path: str, body: object, retry_for: float, headers: Mapping[str, str] | None = None
    ) -> Body:
        """Tries each server once, and then goes on until the time is up."""
        deadline = time.monotonic() + retry_for
        backoff = pauses()
        while True:
            for _ in self.servers:
                try:
                    timeout = REQUEST_TIMEOUT  # a change that is cut short has an unknown outcome
                    if method == "GET":
                        timeout = min(timeout, max(1.0, deadline - time.monotonic()))
                    return self.send(method, path, body, timeout=timeout, headers=headers)
                except UnavailableError as error:
                    failure = error
            pause = next(backoff)
            if time.monotonic() + pause >= deadline:
                raise failure
            time.sleep(pause)

    def _avoid(self, index: int) -> None:
        """Of several threads that saw this server fail, only the first moves on."""
        if self._current == index:
            self._current = (index + 1) % len(self.servers)

    def _pool(self, index: int) -> urllib3.HTTPConnectionPool:
        """A forked process must not read responses from the connections of its parent."""
        process = os.getpid()
        if process not in self._pools:
            manager = urllib3.PoolManager(len(self.servers), maxsize=32, ssl_context=self._tls)
            self._pools = {process: [manager.connection_from_url(server) for server in self.servers]}
        return self._pools[process][index]


def _tls_context(settings: Settings) -> ssl.SSLContext | None:
    if not settings.ca_file:
        return None
    try:
        context = ssl.create_default_context(cafile=settings.ca_file)
    except OSError as error:
        raise ValueError(f"DKRON_TRUSTED_CA_FILE: {settings.ca_file} has no certificates in PEM: {error}") from error
    # The default refuses authorities without a key usage, which the other clients accept.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


def _refusal(request: str, response: urllib3.BaseHTTPResponse) -> ApiError:
    try:
        problem = json.loads(response.data)
        kind = problem["type"].rpartition(":")[2]
        errors = [f"{error['field']}: {error['message']}" for error in problem.get("errors", [])]
        detail = "; ".join(errors) or problem.get("detail", "")
    except (ValueError, TypeError, KeyError, AttributeError):  # the page of a proxy
        kind, detail = "", " ".join(response.data[:200].decode(errors="replace").split())
    return ApiError(f"{request}: {response.status} {detail}", response.status, kind)
