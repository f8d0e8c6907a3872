"""Calls a function for a run, in a worker's child and in the inline mode."""

import inspect
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from dkron._errors import NoRetryError, RetryAtError
from dkron._run import Run
from dkron._values import Json, result_of

if TYPE_CHECKING:
    from dkron._app import App

# Calls a function, and awaits its value if it is async.
type Caller = Callable[[Callable[[], object]], object]


@dataclass(frozen=True)
class Outcome:
    report: Json
    failure: BaseException | None = None


def invoke(app: App, name: str, run: Run, call: Caller) -> Outcome:
    """An interceptor that swallows a failure makes no success."""
    outcome = _failed(RuntimeError("an interceptor has suppressed the failure of another one"))
    try:
        with app.running(run):
            try:
                outcome = _returned(_call(app, name, run, call), run)
            except BaseException as error:
                outcome = _failed(error)
                raise
    except BaseException as error:
        outcome = _failed(error)
    return outcome


def _returned(value: object, run: Run) -> Outcome:
    """The work is done, so an invalid result neither causes a retry nor makes an interceptor roll the work back."""
    try:
        result = result_of(value, task=run.task_key is not None)
    except Exception as error:
        failure = NoRetryError(f"invalid result: {str(error) or type(error).__name__}")
        failure.__cause__ = error
        return _failed(failure)
    return Outcome({"state": "success"} | ({"result": result} if result else {}))


def _call(app: App, name: str, run: Run, call: Caller) -> object:
    if name not in app.functions:
        raise LookupError(f"the code of {app.name} has no function {name}")
    returned = call(app.functions[name].bind(run.payload))
    if inspect.isgenerator(returned) or inspect.isasyncgen(returned):
        raise NoRetryError(f"{name} has returned a generator, whose work nobody does")
    return returned


def _failed(error: BaseException) -> Outcome:
    try:
        text = str(error)
    except Exception:
        text = "its message cannot be printed"
    report: Json = {"state": "failed", "error": f"{type(error).__name__}: {text}".removesuffix(": ")[:1000]}
    if isinstance(error, NoRetryError):
        report["retry"] = False
    elif isinstance(error, RetryAtError):
        report["retry_at"] = error.at.isoformat()
    return Outcome(report, error)


async def awaited(value: Awaitable[object]) -> object:
    return await value
