"""The options of a worker's command line."""

import argparse
import os
from dataclasses import dataclass

from dkron._values import duration_text, seconds

_MAX_SLOTS = 1000


@dataclass(frozen=True)
class Options:
    target: str
    slots: int
    shutdown_timeout: float
    max_runs_per_child: int | None
    max_memory_per_child: int | None
    echo: bool
    quiet: bool

    def arguments(self) -> list[str]:
        """Those that follow `python -m dkron worker`."""
        values = {
            "--slots": self.slots,
            "--shutdown-timeout": duration_text(self.shutdown_timeout),
            "--max-runs-per-child": self.max_runs_per_child,
            "--max-memory-per-child": self.max_memory_per_child,
        }
        flags = [flag for flag, given in {"--echo": self.echo, "--quiet": self.quiet}.items() if given]
        return [self.target, *flags, *(f"{name}={value}" for name, value in values.items() if value is not None)]


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--slots",
        type=_slots,
        metavar="N",
        default=os.environ.get("DKRON_SLOTS") or "4",
        help="how many functions run at once, each in a child process (default: DKRON_SLOTS, or 4)",
    )
    parser.add_argument(
        "--shutdown-timeout",
        type=_duration,
        metavar="TIME",
        default=os.environ.get("DKRON_SHUTDOWN_TIMEOUT") or "20s",
        help="how long functions may go on after SIGTERM (default: DKRON_SHUTDOWN_TIMEOUT, or 20s)",
    )
    parser.add_argument("--max-runs-per-child", type=_count, metavar="N", help="replace a child after so many runs")
    parser.add_argument(
        "--max-memory-per-child",
        type=_count,
        metavar="MIB",
        help="replace a child after a run, once its resident memory has been above so many MiB",
    )
    parser.add_argument("--echo", action="store_true", help="also print the output of runs here")
    parser.add_argument("--quiet", action="store_true", help="log no line for a run that succeeds")


def _count(text: str) -> int:
    if not text.isascii() or not text.isdigit() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"must be a whole number of at least 1, not {text!r}")
    return int(text)


def _slots(text: str) -> int:
    if _count(text) > _MAX_SLOTS:
        raise argparse.ArgumentTypeError(f"at most {_MAX_SLOTS}, since each is a process")
    return int(text)


def _duration(text: str) -> float:
    try:
        return seconds(int(text) if text.isascii() and text.isdigit() else text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from error
