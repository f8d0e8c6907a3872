"""Adding, replacing and cancelling tasks."""

import asyncio
import json
from datetime import UTC, datetime, timedelta

import pytest
import urllib3
from support import PATIENCE

import dkron


def through(proxy, project, **options):
    return dkron.App(project.name, servers=proxy.url, token=project.token, **options)


def test_a_known_key_changes_nothing_unless_it_is_replaced(shared):
    queue = shared.app.queue("echo")
    first = queue.schedule(["first"], key="known", delay=timedelta(days=1))
    again = queue.schedule(["second"], key="known")
    assert (first.created, again.created, again.status().state) == (True, False, "scheduled")

    assert queue.schedule(["third"], key="known", replace=True).wait(PATIENCE)["args"] == ["third"]
    assert queue.schedule(["fourth"], key="known", replace=True).wait(PATIENCE)["args"] == ["fourth"]
    queue.cancel("known")
    assert first.status().state == "success"


def test_a_cancelled_or_unknown_task_ends_the_wait(shared):
    queue = shared.app.queue("echo")
    handle = queue.schedule(at=datetime.now(UTC) + timedelta(days=1))

    queue.cancel(handle.key)

    with pytest.raises(dkron.TaskCancelledError):
        handle.wait()
    with pytest.raises(dkron.TaskNotFoundError):
        queue.handle("never").wait()


def test_adding_waiting_and_cancelling_can_be_awaited(shared):
    queue = shared.app.queue("echo")

    async def caller():
        now, later = await asyncio.gather(queue.aschedule([1]), queue.aschedule(delay="1d"))
        with pytest.raises(dkron.WaitTimeoutError, match="it is scheduled"):
            await later.await_result(0)
        await queue.acancel(later.key)
        return (await now.await_result(PATIENCE))["args"], (await later.astatus()).state

    assert asyncio.run(caller()) == ([1], "cancelled")


def test_tasks_of_a_partition_run_in_order(shared):
    names = ["part-1", "part-2"]
    (shared.folder / "part-2.go").touch()
    queue = shared.app.queue("gated")
    first, second = queue.schedule_many(dkron.NewTask([name], partition="p") for name in names)
    shared.app.queue("echo").schedule().wait(PATIENCE)
    assert second.status().state == "scheduled"

    (shared.folder / "part-1.go").touch()

    assert [first.wait(PATIENCE), second.wait(PATIENCE)] == [{"value": name} for name in names]


def test_a_change_gets_its_whole_timeout_even_without_retries(shared, proxy, monkeypatch):
    timeouts = []
    urlopen = urllib3.HTTPConnectionPool.urlopen

    def recording(pool, method, url, **options):
        if pool.port == proxy.server_port:
            timeouts.append(options["timeout"].read_timeout)
        return urlopen(pool, method, url, **options)

    monkeypatch.setattr(urllib3.HTTPConnectionPool, "urlopen", recording)

    through(proxy, shared, retry_for=0).queue("terminates").schedule(delay="1d")

    assert timeouts == [10]


@pytest.mark.parametrize(("count", "size"), [(1001, 1), (30, 50_000)])
def test_many_tasks_go_in_batches_and_a_repeat_adds_only_the_rest(shared, proxy, count, size):
    tasks = [dkron.NewTask("x" * size, delay="1d") for _ in range(count)]
    queue = through(proxy, shared, retry_for=0).queue("terminates")
    proxy.fault = lambda path, body: 503 if tasks[-1].key in body else None
    with pytest.raises(dkron.UnavailableError, match=r"may or may not have been added; the \d+ tasks before were"):
        queue.schedule_many(tasks)
    proxy.fault = lambda path, body: None

    created = [handle.created for handle in queue.schedule_many(tasks)]

    assert (len(created), created[0], created[-1]) == (count, False, True)


@pytest.mark.parametrize("replace", [False, True])
def test_a_request_whose_response_is_lost_runs_its_task_once(shared, proxy, replace):
    name = f"lost-{replace}"
    (shared.folder / f"{name}.go").touch()
    requests = []

    def lose_first(path, body):
        requests.append(json.loads(body))
        if len(requests) == 1:
            return "lose"
        shared.app.queue("gated").handle(requests[0][0]["key"]).wait(PATIENCE)

    proxy.fault = lose_first
    handle = through(proxy, shared).queue("gated").schedule([name], replace=replace)

    assert (len(requests), handle.created) == (2, True)
    shared.app.queue("gated").handle(handle.key).wait(PATIENCE)
    assert len(shared.lines(name)) == 1


def test_a_wait_outlasts_an_outage(shared, proxy):
    failures = [502, "lose", 200]
    proxy.fault = lambda path, body: failures.pop() if failures else None
    key = shared.app.queue("echo").schedule().key

    assert through(proxy, shared, retry_for=0).queue("echo").handle(key).wait(PATIENCE)["key"] == key


def test_a_refusal_raises_with_its_cause(shared):
    with pytest.raises(dkron.ApiError) as refusal:
        dkron.App(shared.name, servers=shared.server.url, token="wrong").queue("echo").schedule()
    assert refusal.value.status == 401
    with pytest.raises(dkron.ApiError, match="Start a worker"):
        shared.app.queue("missing").schedule()
    with pytest.raises(dkron.ApiError, match="tasks"):
        shared.app.queue("find").schedule()
    with pytest.raises(dkron.ApiError, match="tasks"):
        shared.app.queue("find").cancel("key")
