"""The methods of WorkerCases, on the example's worker. Argument: the file that lets the method "gated" end."""

import json
import os
import pathlib
import sys
import threading
from datetime import UTC, datetime

from worker import Json, NoRetryError, RetryAtError, Worker


def echo(run: Json, stop: threading.Event) -> str:
    run["result"] = {"text": run["params"]["text"]}
    return f"ü {run['params']['text']} {run['scheduled_at']}\n"


def follower(run: Json, stop: threading.Event) -> str:
    return str(run["upstream"][os.environ["DKRON_APP"] + "-echo"]["text"])


def flaky(run: Json, stop: threading.Event) -> str:
    if run["attempt"] == 1:
        raise ValueError("first attempt")
    return ""


def choosy(run: Json, stop: threading.Event) -> str:
    if run["attempt"] == 1:
        raise RetryAtError("busy", datetime.now(UTC))
    raise NoRetryError("hopeless")


def task(run: Json, stop: threading.Event) -> str:
    run["result"] = {"seen": f"{run['task']['key']} {json.loads(run['task']['payload'])[1]}"}
    return ""


def gated(run: Json, stop: threading.Event) -> str:
    while not pathlib.Path(sys.argv[1]).exists() and not stop.wait(0.05):
        pass
    return ""


Worker(
    {
        "echo": ({"params": {"text": {"type": "string", "default": "none"}}}, echo),
        "follower": ({"parent_job": os.environ["DKRON_APP"] + "-echo"}, follower),
        "flaky": ({"retries": 1, "retry_delay": "0s", "schedule": os.environ.get("SCHEDULE", "@manually")}, flaky),
        "choosy": ({"tasks": {}, "retries": 5, "retry_delay": "1h", "retry_max_delay": "1h"}, choosy),
        "task": ({"tasks": {}}, task),
        "gated": ({}, gated),
        "slow": ({"timeout": "1s"}, gated),
    }
).serve()
