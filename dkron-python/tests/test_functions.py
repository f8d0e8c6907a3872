"""What a function can do, and what can be done to it, on one worker."""

import uuid
from datetime import UTC, date, datetime, time
from decimal import Decimal

import pytest
from support import PATIENCE, is_alive, until

import dkron


@pytest.mark.parametrize(
    ("payload", "args", "kwargs"),
    [
        (None, [], {}),
        ({"a": "ü\n", "b": 2**70}, [], {"a": "ü\n", "b": 2**70}),
        ([1, None], [1, None], {}),
        (0, [0], {}),
    ],
)
def test_a_payload_becomes_the_arguments(shared, payload, args, kwargs):
    handle = shared.app.queue("echo").schedule(payload, key=f"a@b+c=d:{len(str(payload))}{len(args)}")

    result = handle.wait(PATIENCE)

    assert (result["args"], result["kwargs"], result["key"]) == (args, kwargs, handle.key)


def test_values_keep_their_types_on_the_way_there_and_back(shared):
    values = [uuid.UUID(int=7), Decimal("9.90"), datetime(2030, 1, 2, 3, tzinfo=UTC), date(2030, 1, 2), time(3, 4)]
    values += [False, "false", 1.0, None, {"dkron:uuid": "from a user"}]

    result = shared.app.queue("echo").schedule(values).wait(PATIENCE)

    assert repr(result["args"]) == repr(values)


@pytest.mark.parametrize(
    ("kind", "result"),
    [
        ("nothing", {}),
        ("list", {"value": [1, "a"]}),
        ("typed", {"id": uuid.UUID(int=1), "day": date(2026, 1, 2), "ok": True}),
    ],
)
def test_what_a_function_returns_is_its_result(shared, kind, result):
    assert shared.app.queue("returns").schedule({"kind": kind}).wait(PATIENCE) == result
    assert shared.lines(f"returns-{kind}") == ["ran"]


@pytest.mark.parametrize("kind", ["object", "nan", "key", "surrogate", "large", "huge"])
def test_an_invalid_result_fails_the_task_without_repeating_the_work(shared, kind):
    handle = shared.app.queue("returns").schedule({"kind": kind})

    with pytest.raises(dkron.TaskFailedError):
        handle.wait(PATIENCE)

    assert "invalid result: " in handle.status().error
    assert shared.lines(f"returns-{kind}") == ["ran"]


@pytest.mark.parametrize(
    ("how", "error"),
    [
        ("raise", "KeyError: 'ü'"),
        ("exit", "SystemExit: 0"),
        ("_exit", "exited with status 0"),
        ("crash", "was killed by SIGKILL"),
        ("generator", "has returned a generator"),
    ],
)
def test_any_other_end_fails_only_that_run(shared, how, error):
    neighbour = shared.app.queue("gated").schedule([f"beside-{how}"])
    until(lambda: shared.lines(f"beside-{how}"))
    handle = shared.app.queue("ends").schedule({"how": how})

    with pytest.raises(dkron.TaskFailedError, match=error):
        handle.wait(PATIENCE)

    output = shared.last_run("ends", handle)["output"]
    assert "last words" in output
    assert ('functions.py", line' in output) == (how in ("raise", "exit"))
    (shared.folder / f"beside-{how}.go").touch()
    neighbour.wait(PATIENCE)
    assert len(shared.lines(f"beside-{how}")) == 1


def test_a_function_chooses_its_retry_and_refuses_the_next(shared):
    with pytest.raises(dkron.TaskFailedError, match="attempt 2: NoRetryError: hopeless"):
        shared.app.queue("choosy").schedule().wait(PATIENCE)


def test_a_failed_attempt_holds_no_lock_at_its_retry(shared):
    handle = shared.app.queue("locks").schedule()

    assert handle.wait(PATIENCE) == {"value": 2}


def test_a_declared_function_runs_in_a_process_pool(shared):
    assert shared.app.queue("pooled").schedule().wait(PATIENCE) == {"value": [9, 16]}


def test_prints_logs_and_programs_appear_while_it_runs(shared):
    handle = shared.app.queue("noisy").schedule()
    expected = "printed ü\nlogged\nprogram \ufffd\n"
    execution = until(lambda: shared.executions("noisy"))[0]["id"]

    path = f"/v1/jobs/{shared.name}-noisy/executions/{execution}"
    until(lambda: shared.server.call("GET", path).get("output") == expected)

    (shared.folder / "noisy.go").touch()
    handle.wait(PATIENCE)
    assert shared.last_run("noisy", handle)["output"] == expected


def test_a_task_shows_its_progress_and_a_wait_that_times_out_leaves_it_running(shared):
    handle = shared.app.queue("gated").schedule(["progress"])

    until(lambda: (handle.status().progress, handle.status().message) == (0.5, "half"))
    with pytest.raises(TimeoutError, match="it is running"):
        handle.wait(0)

    (shared.folder / "progress.go").touch()
    assert handle.wait(PATIENCE) == {"value": "progress"}
    assert handle.status().progress is None


@pytest.mark.parametrize("how", ["sleep", "swallow", "locked"])
def test_a_cancellation_ends_the_function_and_its_programs(shared, how):
    handle = shared.app.queue("hangs").schedule([f"hangs-{how}", how])
    processes = until(lambda: shared.lines(f"hangs-{how}"))

    handle.cancel()

    with pytest.raises(dkron.TaskCancelledError):
        handle.wait(PATIENCE)
    assert not is_alive(processes[0])
    until(lambda: not any(map(is_alive, processes)))
    assert shared.lines(f"hangs-{how}.cleaned") == ([] if how == "locked" else ["yes"])
    assert (", in hangs" in shared.last_run("hangs", handle)["output"]) == (how == "sleep")


def test_a_timeout_fails_the_run(shared):
    handle = shared.app.queue("overdue").schedule()

    with pytest.raises(dkron.TaskFailedError):
        handle.wait(PATIENCE)

    assert handle.status().reason == "timeout"


def test_a_function_is_interrupted_even_if_another_thread_takes_the_signal(shared):
    with pytest.raises(dkron.TaskFailedError):
        shared.app.queue("overdue_beside_a_thread").schedule().wait(PATIENCE)

    assert shared.lines("beside-a-thread") == ["cleaned"]


def test_an_async_function_runs_and_cleans_up_when_it_is_cancelled(shared):
    queue = shared.app.queue("asynchronous")
    assert queue.schedule(key="quick").wait(PATIENCE) == {"value": "quick"}
    handle = queue.schedule(["async"])
    until(lambda: shared.lines("async"))

    handle.cancel()

    with pytest.raises(dkron.TaskCancelledError):
        handle.wait(PATIENCE)
    assert shared.lines("async") == ["began", "cleaned"]


@pytest.mark.parametrize("how", ["stream", "descriptor"])
def test_a_child_whose_output_was_closed_is_replaced(shared, how):
    child = shared.app.queue("closes").schedule([how]).wait(PATIENCE)["value"]

    until(lambda: not is_alive(child))


def test_a_program_that_has_detached_itself_ends_with_the_child(shared):
    with pytest.raises(dkron.TaskFailedError):
        shared.app.queue("abandons").schedule(["detached"]).wait(PATIENCE)

    until(lambda: not is_alive(shared.lines("detached")[0]))


def test_a_function_can_terminate_its_own_processes(shared):
    assert shared.app.queue("terminates").schedule().wait(PATIENCE) == {"program": -15, "fork": -15}


def test_a_pipeline_takes_its_branch_and_knows_its_instant(shared):
    body = {"at": "2026-01-02T20:00:00Z", "params": {"mode": "new"}}

    shared.server.call("POST", f"/v1/jobs/{shared.name}-find/run", body)

    seen = until(lambda: shared.lines("pipeline"))
    assert seen == ["2026-01-02T20:00:00+00:00", "2026-01-03", "2025", "True", "not_needed", "new"]
