"""The command line: python -m dkron worker module:app."""

import argparse
import logging
import os
import sys

from dkron._values import seconds


def _count(text: str) -> int:
    if not text.isascii() or not text.isdigit() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"must be a whole number of at least 1, not {text!r}")
    return int(text)


def _duration(text: str) -> float:
    try:
        return seconds(int(text) if text.isascii() and text.isdigit() else text)
    except ValueError as error:
        raise argparse.ArgumentTypeError(str(error)) from error


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python -m dkron")
    commands = parser.add_subparsers(dest="command", required=True)
    worker = commands.add_parser("worker", help="run the jobs and tasks of an application")
    worker.add_argument("target", metavar="MODULE:APP", help="where the dkron.App is, such as shop:app")
    worker.add_argument(
        "--slots",
        type=_count,
        metavar="N",
        default=os.environ.get("DKRON_SLOTS") or "4",
        help="how many functions run at once, each in a child process (default: DKRON_SLOTS, or 4)",
    )
    worker.add_argument(
        "--shutdown-timeout",
        type=_duration,
        metavar="TIME",
        default=os.environ.get("DKRON_SHUTDOWN_TIMEOUT") or "20s",
        help="how long functions may go on after SIGTERM (default: DKRON_SHUTDOWN_TIMEOUT, or 20s)",
    )
    worker.add_argument("--max-runs-per-child", type=_count, metavar="N", help="replace a child after so many runs")
    worker.add_argument("--echo", action="store_true", help="also print the output of runs here")
    worker.add_argument("--quiet", action="store_true", help="log no line for a run that succeeds")
    return parser


def main() -> int:
    parser = _parser()
    given = parser.parse_args()
    if os.name != "posix":
        parser.error("a worker needs Linux or macOS; adding tasks works here too")
    if given.slots > 1000:
        parser.error("--slots: at most 1000, since each is a process")
    from dkron._worker.pool import Options
    from dkron._worker.supervisor import Supervisor

    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
    logging.getLogger("dkron.successes").disabled = given.quiet
    options = Options(given.target, given.slots, given.shutdown_timeout, given.max_runs_per_child, given.echo)
    return Supervisor(options).run()


if __name__ == "__main__":
    sys.exit(main())
