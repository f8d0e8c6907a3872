"""The application's own configuration of logging, and what a run stores."""

import pytest
from support import PATIENCE

import dkron

APPLICATION = r"""
import logging, os, re, dkron

def mask(record):
    return logging.makeLogRecord({**record.__dict__, "msg": re.sub(r"\d{16}", "****", record.getMessage()), "args": ()})

app = dkron.App(os.environ["APP"])

@app.task
def configures(console):
    handler = logging.StreamHandler() if console else logging.FileHandler("app.log")
    handler.addFilter(mask)
    logging.basicConfig(level=logging.DEBUG, handlers=[handler])

@app.task
def masks_own_logger():
    handler = logging.FileHandler("app.log")
    handler.addFilter(mask)
    logging.getLogger("shop").addHandler(handler)
    logging.getLogger("access").addFilter(lambda record: record.status != 200)

@app.task
def charge():
    card = "4111" * 4
    logging.getLogger("shop").debug("charging %s", card)
    raise ValueError(f"declined {card}".ljust(975) + card)  # the error's limit falls within the second one
"""


def failed_charge(project, setup, *arguments):
    project.write({"shop.py": APPLICATION})
    project.worker("--slots", "1", target="shop:app")
    project.app.queue(setup).schedule([*arguments]).wait(PATIENCE)
    handle = project.app.queue("charge").schedule(key="one")
    with pytest.raises(dkron.TaskFailedError):
        handle.wait(PATIENCE)
    return handle, project.last_run("charge", handle)["output"]


def test_a_handler_gets_the_failure_and_nothing_that_its_filter_masks_is_stored(project):
    handle, output = failed_charge(project, "configures", False)

    log = (project.folder / "app.log").read_text()
    assert "charging ****" in log and f"run failed job={project.name}-charge task=one attempt=1" in log
    assert ", in charge" in log and "ValueError: declined" in log
    assert ", in charge" in output and "declined ****" in output
    assert "4111" not in output + handle.status().error and "charging" not in output


def test_a_handler_that_prints_is_the_only_source_of_records_and_tracebacks(project):
    handle, output = failed_charge(project, "configures", True)

    assert (output.count("DEBUG:shop:charging ****"), output.count("Traceback")) == (1, 1)
    assert "ValueError: declined ****" in output and "4111" not in output + handle.status().error


def test_the_filters_of_other_loggers_mask_a_failure_too(project):
    handle, output = failed_charge(project, "masks_own_logger")

    assert "ValueError: declined ****" in output and "4111" not in output + handle.status().error
