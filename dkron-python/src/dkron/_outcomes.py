"""How an attempt has ended, and what becomes of its exception."""

import copy
import functools
import logging
import os
import sys
import traceback
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType

from dkron._errors import NoRetryError, RetryAtError
from dkron._run import Run
from dkron._values import Json

RUN_LOGGER = "dkron.runs"

_LIBRARY = str(Path(__file__).parent) + os.sep


@dataclass(frozen=True)
class Outcome:
    report: Json
    failure: BaseException | None = None


def failed(error: BaseException) -> Outcome:
    """The error has its full length, since a filter may not recognise a secret that is cut off."""
    try:
        text = str(error)
    except Exception:
        text = "its message cannot be printed"
    report: Json = {"state": "failed", "error": f"{_class_name(error)}: {text}".removesuffix(": ")}
    if isinstance(error, NoRetryError):
        report["retry"] = False
    elif isinstance(error, RetryAtError):
        report["retry_at"] = error.at.isoformat()
    return Outcome(report, error)


def _class_name(error: BaseException) -> str:
    kind = type(error)
    is_known = kind.__module__ in ("builtins", NoRetryError.__module__)
    return kind.__qualname__ if is_known else f"{kind.__module__}.{kind.__qualname__}"


def _exc_info(error: BaseException) -> tuple[type[BaseException], BaseException, TracebackType | None]:
    """Without the library's frames above the function."""
    frames = error.__traceback__
    while frames is not None and frames.tb_frame.f_code.co_filename.startswith(_LIBRARY):
        frames = frames.tb_next
    return type(error), error, frames


def _level(run: Run, error: BaseException) -> int:
    return logging.WARNING if isinstance(error, RetryAtError) and not run.is_last_attempt else logging.ERROR


def log_failure(run: Run, error: BaseException) -> None:
    log_run(RUN_LOGGER, _level(run, error), {"job": run.job, "task": run.task_key, "attempt": run.attempt}, error)


def log_run(logger: str, level: int, fields: Json, error: BaseException | None = None) -> None:
    line = " ".join(f"{name}=%({name})s" for name, value in fields.items() if value is not None)
    exc_info = None if error is None else _exc_info(error)
    try:
        # The logger is created only now, since dictConfig disables the loggers that exist when it is called.
        logging.getLogger(logger).log(level, f"run failed {line}", fields, exc_info=exc_info)
    except Exception as problem:  # a broken filter or handler must not change how the run has ended
        print(f"the failure could not be logged: {problem!r}", file=sys.stderr)


@contextmanager
def masked_tracebacks(logger: str) -> Iterator[None]:
    """Filters usually mask only a record's message. But the traceback that a handler prints is stored too."""
    source = logging.getLogger(logger)
    with ExitStack() as undo:
        for handler in filter(_is_console, _handlers(source)):
            mask = functools.partial(_with_masked_traceback, source, handler.formatter or logging.Formatter())
            handler.addFilter(mask)
            undo.callback(handler.removeFilter, mask)
        yield


def _with_masked_traceback(
    source: logging.Logger, formatter: logging.Formatter, record: logging.LogRecord
) -> logging.LogRecord:
    """Gives a copy, so that other handlers, such as that of an error tracker, still get the exception."""
    if not record.exc_info:
        return record
    text = record.exc_text or formatter.formatException(record.exc_info)
    try:
        masked = _filtered(source, source.makeRecord(source.name, record.levelno, "", 0, text, (), None))[0]
    except Exception as problem:
        masked = f"the traceback is withheld, since a log filter raised {problem!r}"
    if masked != text:
        record = copy.copy(record)
        record.exc_info, record.exc_text = None, masked
    return record


def stored_texts(logger: str, run: Run, outcome: Outcome) -> tuple[str, str]:
    """The error and the traceback of a failure, as masked by the application's log filters.

    The traceback is empty if a handler has printed that record already.
    """
    assert outcome.failure is not None
    exc_info = _exc_info(outcome.failure)
    source = logging.getLogger(logger)
    level = _level(run, outcome.failure)
    try:
        error, printed = _filtered(source, source.makeRecord(logger, level, "", 0, outcome.report["error"], (), None))
        if printed:
            return error, ""
        text = "".join(traceback.format_exception(*exc_info))
        return error, _filtered(source, source.makeRecord(logger, level, "", 0, text, (), None))[0]
    except Exception as problem:
        return f"{_class_name(outcome.failure)}: its message is withheld, since a log filter raised {problem!r}", ""


def _filtered(logger: logging.Logger, record: logging.LogRecord) -> tuple[str, bool]:
    """The message after all filters, and whether such a record reaches standard output or error."""
    record, logged = _apply_filters(logger, record)
    printed = False
    for handler in _handlers(logger):
        record, passed = _apply_filters(handler, record)
        printed |= _is_console(handler) and passed and record.levelno >= handler.level
    printed = printed and logged and logger.isEnabledFor(record.levelno)
    for other in _other_filterers(logger):
        with suppress(Exception):  # it may expect attributes that only the records of its own logger have
            record = _apply_filters(other, copy.copy(record))[0]
    return record.getMessage(), printed


def _other_filterers(source: logging.Logger) -> list[logging.Filterer]:
    """An application that masks its own records does not expect that it must also do so for ours."""
    known = [logging.root, *source.manager.loggerDict.values()]
    loggers = [each for each in known if isinstance(each, logging.Logger)]
    everything: list[logging.Filterer] = [*loggers, *(handler for each in loggers for handler in each.handlers)]
    passed = [source, *_handlers(source)]
    return [each for each in dict.fromkeys(everything) if each.filters and each not in passed]


def _apply_filters(owner: logging.Filterer, record: logging.LogRecord) -> tuple[logging.LogRecord, bool]:
    """Goes on after a filter that rejects the record, since a later one may mask it."""
    passed = True
    for each in owner.filters:
        verdict = each.filter(record) if hasattr(each, "filter") else each(record)
        record = verdict if isinstance(verdict, logging.LogRecord) else record
        passed &= bool(verdict)
    return record, passed


def _handlers(logger: logging.Logger | None) -> list[logging.Handler]:
    handlers: list[logging.Handler] = []
    while logger is not None:
        handlers += logger.handlers
        logger = logger.parent if logger.propagate else None
    return handlers or [*filter(None, [logging.lastResort])]


def _is_console(handler: logging.Handler) -> bool:
    return getattr(handler, "stream", None) in (sys.stdout, sys.stderr)


def release_frames(error: BaseException) -> None:
    """Frees the local variables of a failed function, such as files with locks, even if a handler keeps the error."""
    pending: list[BaseException | None] = [error]
    seen: set[int] = set()
    while pending:
        each = pending.pop()
        if each is not None and id(each) not in seen:
            seen.add(id(each))
            traceback.clear_frames(each.__traceback__)
            pending += [each.__cause__, each.__context__]
            pending += each.exceptions if isinstance(each, BaseExceptionGroup) else ()
