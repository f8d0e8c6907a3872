"""Functions that were declared as jobs or tasks."""

import functools
import inspect
from annotationlib import Format
from collections.abc import Callable, Mapping
from datetime import date, datetime, timedelta
from typing import Any

from dkron._run import full_name
from dkron._tasks import TaskHandle, TaskOwner, TaskQueue
from dkron._values import Json, duration_text, in_utc

_DURATIONS = {"timeout", "retry_delay", "retry_max_delay", "lost_after", "chain_timeout", "queue_timeout"}
_CELERY_OPTIONS = {
    "bind": "dkron.current()",
    "max_retries": "retries",
    "autoretry_for": "retries",
    "default_retry_delay": "retry_delay",
    "time_limit": "timeout",
    "soft_time_limit": "timeout",
    "acks_late": 'on_lost="retry"',
    "rate_limit": "rate",
}


class Job[**P, R]:
    """A function that Dkron runs. Calling it directly only calls the function."""

    def __init__(self, name: str, function: Callable[P, R], declaration: Json) -> None:
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"{name} is a generator, so calling it would do no work")
        functools.update_wrapper(self, function, updated=())
        self.name = name
        self.function = function
        self.declaration = declaration
        self._signature = _signature(function, follow_wrapped=False)

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R:
        return self.function(*args, **kwargs)

    def bind(self, payload: object) -> Callable[[], R]:
        """The call for a payload: an object gives keyword arguments, an array positional ones, another value one."""
        args = payload if isinstance(payload, list) else [] if isinstance(payload, dict | None) else [payload]
        kwargs: dict[str, Any] = payload if isinstance(payload, dict) else {}
        try:
            self._signature.bind(*args, **kwargs)
        except TypeError as error:
            raise TypeError(f"the arguments do not fit {self.name}{self._signature}: {error}") from None
        return functools.partial(self.function, *args, **kwargs)


class Task[**P, R](Job[P, R], TaskQueue):
    """A function that runs once for each task that is added."""

    def __init__(self, owner: TaskOwner, name: str, function: Callable[P, R], declaration: Json) -> None:
        Job.__init__(self, name, function, declaration)
        TaskQueue.__init__(self, owner, name)

    def delay(self, *args: P.args, **kwargs: P.kwargs) -> TaskHandle:
        """Adds a task that is due now, with these arguments. Their names are sent too, so their order may change."""
        # A decorator may pass arguments of its own, so the signature below it counts only if nothing else will do.
        for signature in (self._signature, _signature(self.function, follow_wrapped=True)):
            kinds = {name: parameter.kind for name, parameter in signature.parameters.items()}
            names = list(kinds)[: len(args)]
            if [kinds[name] for name in names] == [inspect.Parameter.POSITIONAL_OR_KEYWORD] * len(args):
                return self.schedule(dict(**dict(zip(names, args, strict=True)), **kwargs))
            if not kwargs:
                return self.schedule(args)
        raise TypeError(f"{self.name} cannot get both keyword arguments and arguments without a name")

    def _check(self, payload: object) -> None:
        self.bind(payload)


def _signature(function: Callable[..., object], follow_wrapped: bool) -> inspect.Signature:
    # Evaluating the annotations would fail for a type that is imported only for the type checker.
    return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=Format.STRING)


def declaration(app: str, name: str, fields: Mapping[str, object]) -> Json:
    """The job fields as a server takes them. It also checks them."""
    declared: Json = {"name": name}
    for field, value in fields.items():
        if field in _CELERY_OPTIONS:
            raise TypeError(f"{name}: {field} is an option of Celery; use {_CELERY_OPTIONS[field]}")
        if value is None:
            continue
        if field in ("parent_job", "round_starts_with"):
            value = full_name(app, value)
        elif field == "needs":
            entries = value if isinstance(value, list | tuple) else [value]
            needs = [entry if isinstance(entry, Mapping) else {"job": entry} for entry in entries]
            value = [{**need, "job": full_name(app, need.get("job"))} for need in needs]
        elif field in _DURATIONS and isinstance(value, int | float):
            value = duration_text(value)
        declared[field] = _plain(field, value)
    return declared


def _plain(field: str, value: object) -> object:
    if isinstance(value, Mapping):
        return {key: _plain(field, each) for key, each in value.items()}
    if isinstance(value, list | tuple):
        return [_plain(field, each) for each in value]
    if isinstance(value, timedelta):
        return duration_text(value)
    if isinstance(value, date):
        return (in_utc(value) if isinstance(value, datetime) else value).isoformat()
    if not isinstance(value, str | int | float | None):
        raise TypeError(f"{field}: a value of type {type(value).__name__} has no form in JSON")
    return value
