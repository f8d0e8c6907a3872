"""The pipelines of the tests."""

import os
from datetime import date
from pathlib import Path

import dkron

app = dkron.App(os.environ.get("APP", "shop"))
tiles = app.pipeline("tiles", tasks=True, workspace=True)
nightly = app.pipeline("nightly", "0 0 0 1 1 *", timezone="Asia/Tokyo", params={"mode": {"default": "all"}})


def note(name, value):
    with open(name, "a") as file:
        print(value, file=file)


@tiles.step
def find(days):
    note("workspace", dkron.current().workspace)
    return {"days": [date(2030, 1, day) for day in range(1, days + 1)]}


@tiles.step(for_each=(find, "days"), parallel=2)
def convert(day, colour="grey"):
    note("converted", day.day)
    if Path(f"broken-{day.day}").exists():
        raise ValueError("a bad tile")
    (dkron.current().workspace / f"{day}.txt").write_text(colour)
    return {"day": day, "index": dkron.current().item_index}


@tiles.step(needs="convert")
def publish():
    run = dkron.current()
    return {"items": run.item_results(convert), "files": [file.read_text() for file in run.workspace.iterdir()]}


@tiles.step(on_failure=True)
def alert():
    note("failed", ",".join(dkron.current().failed_steps))


@nightly.step
def first():
    return {"is_new": dkron.current().params["mode"] == "new"}


@nightly.step(needs=first)
async def second():
    run = dkron.current()
    note("nightly", f"{run.scheduled_date} {run.parent_result('first')['is_new']!r}")
