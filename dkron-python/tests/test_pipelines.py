"""Pipelines in code, on a worker and inline."""

import contextlib
import os
import shutil
import time
from datetime import UTC, date, datetime

import pytest
import steps
from support import PATIENCE, until

import dkron
from dkron._worker.workspaces import WorkspaceCleaner

RESULT = {"items": [{"day": date(2030, 1, day), "index": day - 1} for day in (1, 2, 3)], "files": ["red"] * 3}
EVENING = datetime(2026, 1, 2, 20, tzinfo=UTC)


@pytest.fixture
def volume(project):
    folder = project.folder / "volume"
    folder.mkdir()
    project.worker("--slots", "2", target="steps", DKRON_WORKSPACE_VOLUME=project.name, DKRON_WORKSPACE_DIR=str(folder))
    return folder


def retry(project, handle):
    project.server.call("POST", f"/v1/jobs/{project.name}-tiles/tasks/{handle.key}/retry")


def test_a_task_runs_the_pipeline_and_its_retry_repeats_only_the_failed_item(project, volume):
    (project.folder / "broken-2").touch()
    handle = project.app.queue("tiles").schedule({"days": 3, "colour": "red"})
    with pytest.raises(dkron.TaskFailedError):
        handle.wait(PATIENCE)
    assert project.lines("failed") == ["convert"]
    (folder,) = volume.iterdir()
    assert (project.lines("workspace"), folder.stat().st_mode & 0o777) == ([str(folder)], 0o700)

    (project.folder / "broken-2").unlink()
    retry(project, handle)

    assert handle.wait(PATIENCE) == RESULT
    assert sorted(project.lines("converted")) == ["1", "2", "2", "3"]
    until(lambda: not any(volume.iterdir()))


def test_no_step_is_called_once_its_workspace_is_gone(project, volume):
    (project.folder / "broken-1").touch()
    handle = project.app.queue("tiles").schedule({"days": 1})
    with pytest.raises(dkron.TaskFailedError):
        handle.wait(PATIENCE)

    shutil.rmtree(project.lines("workspace")[0])
    retry(project, handle)

    with pytest.raises(dkron.TaskFailedError):
        handle.wait(PATIENCE)
    assert project.lines("converted") == ["1"] and not any(volume.iterdir())


def test_a_pipeline_is_started_with_its_parameters_and_its_time(project, volume):
    def pipeline(token):
        return dkron.App(project.name, servers=project.server.url, token=token).pipeline("nightly")

    with pytest.raises(dkron.ApiError, match=f"needs the grant run:{project.name}-nightly"):
        pipeline(project.token).start()

    pipeline(os.environ["DKRON_TEST_TOKEN"]).start(params={"mode": "new"}, at=EVENING)

    assert until(lambda: project.lines("nightly")) == ["2026-01-03", "True"]


def test_the_inline_mode_runs_the_same_pipelines(tmp_path):
    with contextlib.chdir(tmp_path), steps.app.inline():
        assert steps.tiles.delay(days=3, colour="red").wait() == RESULT
        steps.nightly.start(params={"mode": "new"}, at=EVENING)
        (tmp_path / "broken-1").touch()
        with pytest.raises(ValueError, match="a bad tile"):
            steps.tiles.delay(days=2)

    assert (tmp_path / "nightly").read_text() == "2026-01-03 True\n"
    assert (tmp_path / "failed").read_text() == "convert\n"


def test_a_pipeline_that_cannot_work_is_refused():
    app = dkron.App("shop")
    daily = app.pipeline("daily")
    with pytest.raises(ValueError, match="has no steps"):
        app.declarations()
    with pytest.raises(TypeError, match="missing a required argument"):
        daily.step(name="step")(lambda order: None)
    with pytest.raises(TypeError, match="for_each is for a step"):
        app.job(name="job", for_each=("find", "tiles"))(lambda: None)
    with pytest.raises(TypeError, match="takes no tasks"):
        daily.delay()
    with pytest.raises(TypeError, match="missing a required argument: 'days'"):
        steps.tiles.start()
    with pytest.raises(TypeError, match="no step of tiles has a parameter color"):
        steps.tiles.delay(days=3, color="red")
    first = daily.step(name="first")(lambda: None)
    daily.step(name="branch", needs={"job": first, "when": {"mode": "new"}})(lambda: None)
    with app.inline(), pytest.raises(dkron.DkronError, match="needs a server"):
        daily.start()


def test_only_old_workspaces_that_nobody_uses_expire(tmp_path, monkeypatch):
    old, used = (f"{digit * 12}-{'0' * 16}-{'0' * 12}" for digit in "12")
    for name in (old, used, "2024", ".deleted-0a", "elsewhere"):
        (tmp_path / name / "inner").mkdir(parents=True)
    (tmp_path / old / "link").symlink_to(tmp_path / "elsewhere")
    cleaner = WorkspaceCleaner(str(tmp_path), lambda: {used})
    cleaner.sweep(tmp_path)
    assert sorted(os.listdir(tmp_path)) == [old, "2024", used, "elsewhere"]

    later = time.time() + 15 * 86400
    monkeypatch.setattr(time, "time", lambda: later)
    cleaner.sweep(tmp_path)

    assert sorted(os.listdir(tmp_path)) == ["2024", used, "elsewhere"] and (tmp_path / "elsewhere/inner").exists()
