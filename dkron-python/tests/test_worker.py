"""The worker's start and end, and its way through outages."""

import collections
import os
import signal
import subprocess
from pathlib import Path

import pytest
from support import PATIENCE, Proxy, is_alive, until

import dkron
from dkron._worker.sweeper import groups_below, signal_groups


def test_a_start_that_cannot_work_fails_with_the_cause(project):
    (project.folder / "empty.py").write_text("import dkron\napp = dkron.App('empty')")
    for target, variables, cause in [
        ("missing:app", {}, "No module named 'missing'"),
        ("functions:note", {}, "has no dkron.App named note"),
        ("empty", {}, "has no jobs or tasks"),
        ("functions", {"SCHEDULE": "sometimes"}, "find.schedule: "),
        ("functions", {"APP": "another"}, "work:another"),
        ("functions", {"DKRON_SERVERS": "localhost:8080"}, "DKRON_SERVERS: "),
        ("functions", {"DKRON_INLINE": "true"}, "DKRON_INLINE is for tests"),
        ("steps", {}, "workspaces need both"),
        ("steps", {"DKRON_WORKSPACE_VOLUME": "v", "DKRON_WORKSPACE_DIR": "nowhere"}, "nowhere is no directory"),
        ("functions", {"DKRON_TRUSTED_CA_FILE": "empty.py"}, "has no certificates"),
    ]:
        worker = project.start("-m", "dkron", "worker", target, "--slots", "1", **variables)
        assert worker.wait(PATIENCE) == 1
        assert cause in project.log.read_text()


def test_at_sigterm_it_finishes_its_runs_and_takes_no_more(project):
    worker = project.worker("--slots", "2")
    handle = project.app.queue("gated").schedule(["drain"])
    (child,) = until(lambda: project.lines("drain"))

    os.kill(int(child), signal.SIGTERM)  # as systemd does
    worker.terminate()
    worker.send_signal(signal.SIGHUP)
    until(lambda: "shuts down" in project.log.read_text())
    worker.terminate()
    (project.folder / "later.go").touch()
    project.app.queue("gated").schedule(["later"])
    (project.folder / "drain.go").touch()

    assert worker.wait(PATIENCE) == 0
    assert (handle.status().state, handle.status().attempts) == ("success", 1)
    assert not project.lines("later")
    assert not project.workers() and not is_alive(child)


def test_after_the_shutdown_timeout_a_run_is_stopped_and_repeated_elsewhere(project):
    worker = project.worker("--slots", "1", "--shutdown-timeout", "0s")
    handle = project.app.queue("gated").schedule(["late"])
    until(lambda: project.lines("late"))

    worker.terminate()

    assert worker.wait(PATIENCE) == 0
    assert handle.status().reason == "node-stopped"
    (project.folder / "late.go").touch()
    project.worker("--slots", "1")
    assert handle.wait(PATIENCE) == {"value": "late"}


@pytest.mark.parametrize("how", ["locked", "same-session"])
def test_children_and_programs_end_with_a_killed_worker_even_in_a_call_that_holds_the_lock(project, how):
    worker = project.worker("--slots", "2")
    project.app.queue("hangs").schedule_many(dkron.NewTask(["orphan", how]) for _ in range(2))
    until(lambda: len(project.lines("orphan")) == 6)
    processes = project.lines("orphan")
    (sweeper,) = set(Path(f"/proc/{worker.pid}/task/{worker.pid}/children").read_text().split()) - set(processes)

    if how == "same-session":  # these do not depend on it
        os.kill(int(sweeper), signal.SIGKILL)
    worker.kill()

    until(lambda: not any(map(is_alive, [sweeper, *processes])))


def test_programs_are_also_found_without_proc(monkeypatch):
    monkeypatch.setattr(os.path, "exists", lambda path: False)
    script = "setsid sh -c 'echo $$; exec sleep 600' & wait"
    with subprocess.Popen(["sh", "-c", script, "a-marker"], stdout=subprocess.PIPE, start_new_session=True) as child:
        program = int(child.stdout.readline())
        found = groups_below(-1, "a-marker")
        signal_groups({child.pid, program}, signal.SIGKILL)

    assert found == {child.pid, program}


def test_an_import_that_hangs_is_logged_and_then_given_up(project):
    (project.folder / "stuck.py").write_text("import time\ntime.sleep(600)")
    script = (
        "import runpy, dkron._worker.pool as pool; pool._START_WARNING, pool._START_TIMEOUT = 0.1, 3; "
        "runpy.run_module('dkron', run_name='__main__')"
    )

    assert project.start("-c", script, "worker", "stuck").wait(PATIENCE) == 1

    assert "has been importing stuck for" in project.log.read_text()
    assert "could not load stuck: its import has taken more than 3 s" in project.log.read_text()


def test_it_polls_while_all_slots_are_busy_with_such_calls(project, proxy):
    project.worker("--slots", "1", DKRON_SERVERS=proxy.url)
    handle = project.app.queue("hangs").schedule(["busy", "same-session"])
    until(lambda: project.lines("busy"))
    polls = []
    proxy.fault = lambda path, body: polls.append(body) if path.endswith("/poll") else None

    handle.cancel()  # ends the open poll

    until(lambda: any(f'"running":["{project.name}-hangs/' in poll for poll in polls))


def test_a_child_is_reused_until_its_limit_and_a_worker_without_children_ends(project):
    worker = project.worker("--slots", "1", "--max-runs-per-child", "2")

    children = [project.app.queue("echo").schedule().wait(PATIENCE)["pid"] for _ in range(3)]

    assert children[0] == children[1] != children[2]
    (project.folder / "broken").touch()
    os.kill(int(children[2]), signal.SIGKILL)
    assert worker.wait(PATIENCE) == 1
    assert "no child process can load" in project.log.read_text()


def test_a_child_is_replaced_above_the_memory_limit(project):
    project.worker("--slots", "1", "--max-memory-per-child", "150")

    children = [project.app.queue("grows").schedule([mib]).wait(PATIENCE)["value"] for mib in (1, 150, 1)]

    assert children[0] == children[1] != children[2]


def test_it_ends_before_a_task_meets_code_that_lacks_its_function(project):
    worker = project.worker("--slots", "1", "--max-runs-per-child", "1", "--shutdown-timeout", "0")
    (project.folder / "changed").touch()
    project.app.queue("echo").schedule().wait(PATIENCE)

    handle = project.app.queue("removed").schedule()

    assert worker.wait(PATIENCE) == 1
    assert "no longer has removed" in project.log.read_text()
    assert handle.status().state in ("scheduled", "running")


def test_a_result_outlasts_an_outage_and_a_shutdown(project, proxy):
    worker = project.worker("--slots", "1", "--shutdown-timeout", "0s", DKRON_SERVERS=f"http://127.0.0.1:1,{proxy.url}")
    handle = project.app.queue("gated").schedule(["outage", "printed"])
    until(lambda: project.lines("outage"))
    refused = []
    proxy.fault = lambda path, body: refused.append(body) or 503

    (project.folder / "outage.go").touch()
    until(lambda: any('"state":"success"' in body for body in refused))
    worker.terminate()
    until(lambda: "shuts down" in project.log.read_text())
    proxy.fault = lambda path, body: None

    assert worker.wait(PATIENCE) == 0
    assert handle.wait(PATIENCE) == {"value": "outage"}
    assert project.last_run("gated", handle)["output"] == "printed"
    assert len(project.lines("outage")) == 1


def test_lost_responses_neither_lose_nor_repeat_a_run(project, proxy):
    project.worker("--slots", "3", DKRON_SERVERS=proxy.url)
    counts = collections.Counter()

    def lose_some(path, body):
        counts[path] += 1
        return "lose" if counts[path] % 3 == 1 else None

    proxy.fault = lose_some
    names = [f"run-{number}" for number in range(40)]
    for name in names:
        (project.folder / f"{name}.go").touch()

    for handle in project.app.queue("gated").schedule_many(dkron.NewTask([name]) for name in names):
        handle.wait(PATIENCE)

    assert [len(project.lines(name)) for name in names] == [1] * len(names)


def test_a_refused_report_is_cut_until_it_passes(project, proxy):
    project.worker("--slots", "1", DKRON_SERVERS=proxy.url)
    (project.folder / "cut.go").touch()
    proxy.fault = lambda path, body: 413 if len(body) > 10_000 else None
    handle = project.app.queue("gated").schedule(["cut", "€" * 20_000 + "end"])
    assert handle.wait(PATIENCE) == {"value": "cut"}
    assert project.last_run("gated", handle)["output"].endswith("€" * 600 + "end")

    proxy.fault = lambda path, body: 400 if '"result":' in body else None
    with pytest.raises(dkron.TaskFailedError):
        project.app.queue("gated").schedule(["cut"]).wait(PATIENCE)
    assert len(project.lines("cut")) == 2


def test_a_private_authority_must_be_named(project):
    certificate, key = project.folder / "ca.pem", project.folder / "key.pem"
    options = "-x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1"
    subprocess.run(["openssl", "req", *options.split(), "-out", certificate, "-keyout", key], check=True)
    (project.folder / "token").write_text(project.token + "\r\n", encoding="utf-8-sig")
    with Proxy(project.server, (certificate, key)) as proxy:
        files = {"DKRON_TRUSTED_CA_FILE": "ca.pem", "DKRON_TOKEN_FILE": "token", "DKRON_TOKEN": ""}
        project.worker("--slots", "1", DKRON_SERVERS=proxy.url, **files)
        settings = {"servers": proxy.url, "token": project.token}

        with pytest.raises(dkron.UnavailableError, match="DKRON_TRUSTED_CA_FILE"):
            dkron.App(project.name, retry_for=0, **settings).queue("echo").schedule()
        trusting = dkron.App(project.name, ca_file=str(certificate), **settings)
        assert trusting.queue("echo").schedule(key="secure").wait(PATIENCE)["key"] == "secure"
