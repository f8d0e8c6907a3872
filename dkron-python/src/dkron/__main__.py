"""The command line: python -m dkron worker module:app."""

import argparse
import logging
import os
import sys

from dkron._worker.options import Options, add_options


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m dkron")
    commands = parser.add_subparsers(required=True)
    worker = commands.add_parser("worker", help="run the jobs and tasks of an application")
    worker.add_argument("target", metavar="MODULE:APP", help="where the dkron.App is, such as shop:app")
    add_options(worker)
    options = Options(**vars(parser.parse_args()))
    if os.name != "posix":
        parser.error("a worker needs Linux or macOS; adding tasks works here too")
    from dkron._worker.supervisor import Supervisor

    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
    logging.getLogger("dkron.successes").disabled = options.quiet
    return Supervisor(options).run()


if __name__ == "__main__":
    sys.exit(main())
