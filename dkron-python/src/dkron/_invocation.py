"""Calls a function for a run, in a worker's child and in the inline mode."""

import inspect
from collections.abc import Awaitable, Callable
from contextlib import AbstractContextManager
from typing import Any

from dkron._errors import NoRetryError
from dkron._functions import Job
from dkron._outcomes import RUN_LOGGER, Outcome, failed, log_failure, masked_tracebacks
from dkron._run import Run

# Calls a function, and awaits its value if it is async.
type Caller = Callable[[Callable[[], object]], object]


def invoke(job: Job[..., Any], run: Run, context: AbstractContextManager[None], call: Caller) -> Outcome:
    """`context` has the interceptors. One that swallows a failure makes no success."""
    outcome = failed(RuntimeError("an interceptor has suppressed the failure of another one"))
    reported = None
    try:
        with context:
            try:
                outcome = _returned(job, call(job.call_for(run)), run)
            except BaseException as error:
                outcome = failed(error)
                raise
            finally:  # within the interceptors, whose context an error tracker may add to its report
                if (reported := outcome.failure) is not None:
                    _report_failure(job, run, outcome)
    except BaseException as error:
        outcome = failed(error)
        if reported is None:
            _report_failure(job, run, outcome)
        elif error is not reported:
            with masked_tracebacks(RUN_LOGGER):
                log_failure(run, error)
    else:
        if reported is None:  # only now, since an interceptor can still fail the run
            job.ended(run, outcome)
    return outcome


def _report_failure(job: Job[..., Any], run: Run, outcome: Outcome) -> None:
    with masked_tracebacks(job.failure_logger):
        job.ended(run, outcome)


def _returned(job: Job[..., Any], value: object, run: Run) -> Outcome:
    """The work is done, so an invalid result neither causes a retry nor makes an interceptor roll the work back."""
    if inspect.isgenerator(value) or inspect.isasyncgen(value):
        raise NoRetryError(f"{job.name} has returned a generator, whose work nobody does")
    try:
        result = job.result_of(value, run)
    except Exception as error:
        failure = NoRetryError(f"invalid result: {str(error) or type(error).__name__}")
        failure.__cause__ = error
        return failed(failure)
    return Outcome({"state": "success"} | ({"result": result} if result else {}))


async def awaited(value: Awaitable[object]) -> object:
    return await value
