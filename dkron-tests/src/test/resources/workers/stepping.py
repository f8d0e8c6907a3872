"""The example's worker, which stops itself at a step of the protocol when WorkerFaultsIT asks for that.

Argument: a folder. Each run appends its instant to the file "instants" there. The worker that first reaches the step
NAME while the file "stop-at-NAME" exists renames that file to "stopped-PID", and sends itself SIGSTOP.
"""

import os
import pathlib
import signal
import sys
import threading

from worker import Json, Worker

folder = pathlib.Path(sys.argv[1])


def step(name: str) -> None:
    try:
        (folder / f"stop-at-{name}").rename(folder / f"stopped-{os.getpid()}")
    except FileNotFoundError:
        return
    signal.pthread_kill(threading.get_ident(), signal.SIGSTOP)


class SteppingWorker(Worker):
    def call(self, method: str, path: str, body: Json) -> Json:
        if path == "/reports":
            super().call(method, path, body)  # as if the response were lost
            step("reported")
        elif path == "/claims":
            step("offered")
            super().call(method, path, body)
            step("claimed")
        return super().call(method, path, body)


def tick(run: Json, stop: threading.Event) -> str:
    step("granted")
    with (folder / "instants").open("a") as instants:
        instants.write(run["scheduled_at"] + "\n")
    step("ran")
    return ""


SteppingWorker({"tick": ({"schedule": "@every 1s", "lost_after": "5s"}, tick)}).serve()
