"""The application of the tests. Its functions leave their traces as files in the working directory."""

import asyncio
import ctypes
import fcntl
import logging
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
import time
import uuid
from concurrent.futures import ProcessPoolExecutor
from datetime import date
from pathlib import Path

import dkron

if Path("broken").exists():
    raise ImportError("the application is broken")

app = dkron.App(os.environ["APP"])


def note(name, value):
    with open(name, "a") as file:
        print(value, file=file)


def await_file(name):
    while not Path(name).exists():
        time.sleep(0.02)


@app.task
def echo(*args, **kwargs):
    return {"args": args, "kwargs": kwargs, "key": dkron.current().task_key, "pid": os.getpid()}


@app.task(retries=2, retry_delay=0)
def returns(kind):
    note(f"returns-{kind}", "ran")
    return {
        "nothing": None,
        "list": [1, "a"],
        "typed": {"id": uuid.UUID(int=1), "day": date(2026, 1, 2), "ok": True},
        "object": {"a": object()},
        "nan": float("nan"),
        "key": {"a-b": 1},
        "surrogate": "\ud800",
        "large": "x" * 5000,
        "huge": "x" * 2_000_000,
    }[kind]


@app.task
def ends(how):
    print("last words", end="")
    if how == "exit":
        sys.exit(0)
    if how == "_exit":
        os._exit(0)
    if how == "crash":
        os.kill(os.getpid(), signal.SIGKILL)
    if how == "generator":
        return (each for each in "ab")
    raise KeyError("ü")


@app.task(retries=1, on_lost="retry")
def gated(name, text=""):
    note(name, os.getpid())
    print(text, end="")
    dkron.current().progress(0.5, "half")
    await_file(f"{name}.go")
    return name


@app.task(retries=5, retry_delay="1h", retry_max_delay="1h")
def choosy():
    if dkron.current().attempt == 1:
        raise dkron.RetryAtError("busy", delay=0.1)
    raise dkron.NoRetryError("hopeless")


KEPT = []


@app.task(retries=1, retry_delay=0)
def locks():
    state = {"file": open("lock", "w")}  # noqa: SIM115 - only the end of the attempt closes it
    state["cycle"] = state
    fcntl.flock(state["file"], fcntl.LOCK_EX | fcntl.LOCK_NB)
    if dkron.current().attempt == 1:
        KEPT.append(ConnectionError("the other side is away"))  # as a log handler may
        raise KEPT[-1]
    return dkron.current().attempt


@app.task
def square(number):
    return number**2


@app.task
def pooled():
    with ProcessPoolExecutor(1) as pool:
        return list(pool.map(square, [3, 4]))


@app.task
def grows(mib):
    KEPT.append(b"x" * (mib << 20))
    return os.getpid()


@app.task
def noisy():
    print("printed ü")
    logging.getLogger("shop").warning("logged")
    subprocess.run(["sh", "-c", r"printf 'program \377\n' >&2"], check=True)
    await_file("noisy.go")


@app.task
def hangs(name, how):
    near = subprocess.Popen(["sh", "-c", "trap '' TERM; sleep 600"])
    far = subprocess.Popen(["sleep", "600"], env={}, start_new_session=how != "same-session")
    try:
        locks = how in ("locked", "same-session")
        signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals() if locks else [])
        note(name, f"{os.getpid()} {near.pid} {far.pid}")
        if locks:
            ctypes.PyDLL(None).sleep(600)  # holds the interpreter's lock
        time.sleep(600)
    except dkron.RunStopped:
        note(f"{name}.cleaned", "yes")
        if how != "swallow":
            raise


@app.task(timeout=0.5)
def overdue():
    time.sleep(600)


@app.task(timeout=0.5)
def overdue_beside_a_thread():
    def take_the_first_signal():
        signal.sigwait([signal.SIGUSR1])

    threading.Thread(target=take_the_first_signal, daemon=True).start()
    try:
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
        while any(thread.name.endswith("(take_the_first_signal)") for thread in threading.enumerate()):
            time.sleep(0.02)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGUSR1])
        time.sleep(600)
    finally:
        note("beside-a-thread", "cleaned")


@app.task
async def asynchronous(name=""):
    try:
        if name:
            note(name, "began")
        await asyncio.sleep(600 if name else 0)
        return await asyncio.to_thread(lambda: dkron.current().task_key)
    finally:
        await asyncio.sleep(0)
        if name:
            note(name, "cleaned")


@app.task
def closes(how):
    sys.stdout.close() if how == "stream" else os.close(1)
    return os.getpid()


@app.task
def abandons(name):
    subprocess.run(f"(env -i setsid sleep 600 > /dev/null & echo $! > {name})", shell=True, check=True)
    os._exit(1)


if not Path("changed").exists():
    app.task(name="removed")(lambda: None)


@app.task
def terminates():
    program = subprocess.Popen(["sleep", "600"])
    program.terminate()
    fork = multiprocessing.get_context("fork").Process(target=time.sleep, args=[600])
    fork.start()
    fork.terminate()
    fork.join()
    return {"program": program.wait(), "fork": fork.exitcode}


@app.job(os.environ.get("SCHEDULE", "0 0 0 1 1 *"), timezone="Asia/Tokyo", params={"mode": {"default": "all"}})
def find():
    return dkron.current().params


@app.job(needs={"job": find, "when": {"mode": "all"}})
def check_all():
    note("pipeline", "check_all")


@app.job(needs={"job": "find", "when": {"mode": ["new"]}})
def check_new():
    return dkron.current().parent_result(find)


@app.job(needs=[{"job": check_all, "optional": True}, {"job": check_new, "optional": True}])
def publish():
    run = dkron.current()
    seen = [run.scheduled_at.isoformat(), run.scheduled_date, run.previous_scheduled_at.year, bool(run.chain_run)]
    note("pipeline", " ".join(map(str, [*seen, run.parent_state(check_all), run.parent_result(check_new)["mode"]])))
