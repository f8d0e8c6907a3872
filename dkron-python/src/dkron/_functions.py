"""Functions that were declared as jobs or tasks."""

import functools
import inspect
import sys
from annotationlib import Format
from collections.abc import Callable
from typing import Any

from dkron._codec import result_of
from dkron._outcomes import RUN_LOGGER, Outcome, log_failure
from dkron._queues import Startable, TaskHandle, TaskOwner, TaskQueue
from dkron._run import Run
from dkron._values import Json


class Job[**P, R](Startable):
    """A function that Dkron runs. Calling it directly only calls the function."""

    failure_logger = RUN_LOGGER

    def __init__(self, owner: TaskOwner, function: Callable[P, R], declaration: Json) -> None:
        Startable.__init__(self, owner, declaration["name"])
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"{self.name} is a generator, so calling it would do no work")
        functools.update_wrapper(self, function, updated=())
        self.function = function
        self.declaration = declaration
        self._signature = signature_of(function, follow_wrapped=False)

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R:
        return self.function(*args, **kwargs)

    def __reduce__(self) -> str | tuple[Any, ...]:
        """By name, like a function. The decorator has usually given that name to this object."""
        name: str = getattr(self.function, "__qualname__", "")
        found: object = sys.modules.get(self.__module__)
        for part in name.split("."):
            found = getattr(found, part, None)
        return name if found is self else (functools.partial, (self.function,))

    def bind(self, payload: object) -> Callable[[], R]:
        """The call for a payload: an object gives keyword arguments, an array positional ones, another value one."""
        args = payload if isinstance(payload, list) else [] if isinstance(payload, dict | None) else [payload]
        return self._bound(args, payload if isinstance(payload, dict) else {})

    def _bound(self, args: list[Any], kwargs: dict[str, Any]) -> Callable[[], R]:
        try:
            self._signature.bind(*args, **kwargs)
        except TypeError as error:
            raise TypeError(f"the arguments do not fit {self.name}{self._signature}: {error}") from None
        return functools.partial(self.function, *args, **kwargs)

    # What follows is for workers and the inline mode.

    @property
    def begins_tasks_of(self) -> str | None:
        """The function or pipeline whose task begins when this function runs for it."""
        return self.name

    def call_for(self, run: Run) -> Callable[[], object]:
        return self.bind(run.payload)

    def result_of(self, returned: object, run: Run) -> dict[str, str]:
        return result_of(returned, task=run.task_key is not None)

    def ended(self, run: Run, outcome: Outcome) -> None:
        """Tells the application how an attempt has ended."""
        if outcome.failure is not None:
            log_failure(run, outcome.failure)


class Task[**P, R](Job[P, R], TaskQueue):
    """A function that runs once for each task that is added."""

    def delay(self, *args: P.args, **kwargs: P.kwargs) -> TaskHandle:
        """Adds a task that is due now, with these arguments. Their names are sent too, so their order may change."""
        return self.schedule(self._payload(args, kwargs))

    async def adelay(self, *args: P.args, **kwargs: P.kwargs) -> TaskHandle:
        return await self.aschedule(self._payload(args, kwargs))

    def _payload(self, args: tuple[object, ...], kwargs: dict[str, object]) -> object:
        # A decorator may pass arguments of its own, so the signature below it counts only if nothing else will do.
        for follow_wrapped in (False, True):
            signature = signature_of(self.function, follow_wrapped) if follow_wrapped else self._signature
            kinds = {name: parameter.kind for name, parameter in signature.parameters.items()}
            names = list(kinds)[: len(args)]
            if [kinds[name] for name in names] == [inspect.Parameter.POSITIONAL_OR_KEYWORD] * len(args):
                return dict(**dict(zip(names, args, strict=True)), **kwargs)
            if not kwargs:
                return args
        raise TypeError(f"{self.name} cannot get both keyword arguments and arguments without a name")

    def _check(self, payload: object) -> None:
        self.bind(payload)


def signature_of(function: Callable[..., object], follow_wrapped: bool) -> inspect.Signature:
    # Evaluating the annotations would fail for a type that is imported only for the type checker.
    return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=Format.STRING)
