"""Declarations and the inline mode, which need no server."""

import asyncio
import contextlib
import functools
from datetime import UTC, date, datetime, timedelta, timezone

import pytest

import dkron


@pytest.fixture
def app():
    return dkron.App("shop", servers="http://127.0.0.1:1", retry_for=0)


def test_options_become_job_fields(app):
    @app.task(retries=2, timeout=90, retry_delay=timedelta(milliseconds=1500), rate="200/m", on_lost=None)
    def export(): ...

    @app.job("@daily", name="first", starts_at=datetime(2030, 1, 1, 1, tzinfo=timezone(timedelta(hours=1))))
    def root(): ...

    @app.job(needs=[root, {"job": "export", "on": "always"}])
    def join(): ...

    assert [job.declaration for job in app.functions.values()] == [
        {
            "name": "export",
            "retries": 2,
            "timeout": "90s",
            "retry_delay": "1500ms",
            "tasks": {"parallel": 500, "rate": "200/m"},
        },
        {"name": "first", "schedule": "@daily", "starts_at": "2030-01-01T00:00:00+00:00"},
        {"name": "join", "needs": [{"job": "shop-first"}, {"job": "shop-export", "on": "always"}]},
    ]


def test_a_join_says_how_its_parents_are_paired(app: dkron.App) -> None:
    @app.job("0 0 3 * * *")
    def rates() -> None: ...

    @app.job(needs=[rates, "tills"], round_starts_with=rates)
    def books() -> None: ...

    @app.job(needs=[rates, "inbox"], join_newest=True)
    def digest() -> None: ...

    assert books.declaration["round_starts_with"] == "shop-rates"
    assert digest.declaration["join_newest"] is True


def test_a_declaration_that_cannot_work_is_refused_at_once(app):
    def generator():
        yield

    app.task(name="taken")(lambda: None)
    with pytest.raises(ValueError, match="two functions"):
        app.job(name="taken")(lambda: None)
    with pytest.raises(ValueError, match="set name="):
        app.task(lambda: None)
    with pytest.raises(TypeError, match="use retries"):
        app.task(name="celery", max_retries=1)(lambda: None)
    with pytest.raises(TypeError, match="generator"):
        app.task(generator)
    with pytest.raises(TypeError, match="missing a required argument"):
        app.job(name="job")(lambda order: None)
    assert list(app.functions) == ["taken"]


@pytest.mark.parametrize(
    ("payload", "options", "message"),
    [
        ({"order": {1, 2}}, {}, "type set has no form"),
        ({"order": float("inf")}, {}, "a payload takes JSON's types"),
        ({"order": "x" * 70_000}, {}, "the limit is"),
        ({"oder": 1}, {}, "do not fit"),
        ([1], {"key": "a/b"}, "the key of a task"),
        ([1], {"key": 17}, "the key of a task"),
        ([1], {"at": datetime.now()}, "no time zone"),
        ([1], {"at": datetime.now(UTC), "delay": 1}, "either"),
        ([1], {"delay": "soon"}, "no duration"),
    ],
)
def test_a_wrong_task_is_refused_before_it_is_sent(app, payload, options, message):
    task = app.task(name="export")(lambda order: None)

    with pytest.raises((TypeError, ValueError), match=message):
        task.schedule(payload, **options)


def test_delay_names_the_arguments_where_it_can(app):
    def plain(order, copies=1):
        return [dkron.current().payload]

    @functools.wraps(plain)
    def wrapped(*args, **kwargs):
        return plain(*args, **kwargs)

    direct, decorated = app.task(plain), app.task(name="wrapped")(wrapped)
    with app.inline():
        handles = [direct.delay((1, 2)), decorated.delay(1), decorated.delay(1, copies=2)]
        payloads = [handle.wait()["value"] for handle in handles]

    assert payloads == [[{"order": [1, 2]}], [[1]], [{"order": 1, "copies": 2}]]


def test_a_function_can_name_types_that_only_the_type_checker_imports(app):
    calls = []

    @app.task
    def invoice(order: Order) -> Receipt:  # noqa: F821
        calls.append(order)

    with app.inline():
        invoice.delay(7)
        with pytest.raises(TypeError, match=r"do not fit invoice\(order: .?Order"):
            invoice.delay(wrong=7)
    assert calls == [7]


def test_inline_tasks_keep_keys_delays_and_cancellations(app):
    ran = []
    remind = app.task(name="remind")(lambda order: ran.append(order))

    with app.inline() as inline:
        assert [remind.schedule([1], key="a").created, remind.schedule([2], key="a").created] == [True, False]
        remind.schedule([3], key="b", delay="3d")
        remind.schedule([4], key="c", delay="3d").cancel()
        remind.schedule([5], key="b", delay="3d", replace=True)
        assert ran == [1]
        inline.run_delayed()

        assert ran == [1, 5]
        assert [task.state for task in inline.tasks(remind)] == ["success", "success", "cancelled"]
    with pytest.raises(dkron.UnavailableError):
        remind.delay(6)


def test_an_inline_failure_is_retried_and_then_raised(app):
    attempts = []

    @app.task(retries=2)
    def flaky():
        attempts.append((dkron.current().attempt, dkron.current().is_last_attempt))
        raise LookupError("gone")

    with app.inline(), pytest.raises(LookupError):
        flaky.delay()
    assert attempts == [(1, False), (2, False), (3, True)]
    with app.inline(propagate=False), pytest.raises(dkron.TaskFailedError, match="attempt 3: LookupError: gone"):
        flaky.delay().wait()


def test_an_async_task_runs_inline_within_an_event_loop(app):
    @app.task
    async def key():
        return dkron.current().task_key

    async def caller():
        return key.schedule(key="k").wait()

    with app.inline():
        assert asyncio.run(caller()) == {"value": "k"}


def test_a_job_runs_inline_with_the_given_instant_parameters_and_parents(app):
    @app.job(timezone="Asia/Tokyo", parent_job="find", params={"limit": {"default": 5}, "dry": {"default": False}})
    def report():
        run = dkron.current()
        return {"day": run.scheduled_date, **run.params, **run.parent_result("find")}

    with app.inline() as inline:
        at = datetime(2026, 1, 2, 20, tzinfo=UTC)
        result = inline.run_job(report, at=at, params={"dry": True}, parents={"find": {"n": 1}})

    assert result == {"day": date(2026, 1, 3), "limit": "5", "dry": "true", "n": 1}


def test_only_a_parent_has_a_result_to_ask_for(app):
    @app.job(parent_job="find")
    def report():
        assert dkron.current().parent_result("find") == {}
        dkron.current().parent_result("fnid")

    with app.inline() as inline, pytest.raises(LookupError, match="shop-fnid is no parent of shop-report"):
        inline.run_job(report)


def test_one_variable_runs_every_task_inline_whatever_keys_came_before(app, monkeypatch):
    ran = []
    remind = app.task(name="remind")(lambda order: ran.append(order))
    monkeypatch.setenv("DKRON_INLINE", "true")

    remind.schedule([1], key="same")
    asyncio.run(remind.aschedule([2], key="same"))
    asyncio.run(remind.adelay(3))

    assert ran == [1, 2, 3]
    monkeypatch.setenv("DKRON_INLINE", "ture")
    with pytest.raises(ValueError, match="DKRON_INLINE: must be true or false"):
        remind.delay(4)


@pytest.mark.parametrize(
    "value", [{"a-b": 1}, {"_type_a": ""}, {"a": 1, "A": 2}, "\0", "\ud800", object(), ["x"] * 10_000]
)
def test_an_invalid_result_fails_a_job_without_a_retry(app, value):
    calls = []

    @app.job(retries=2)
    def report():
        calls.append(1)
        return value

    with app.inline() as inline, pytest.raises(dkron.NoRetryError, match="invalid result: "):
        inline.run_job(report)

    assert len(calls) == 1


def test_an_interceptor_wraps_each_attempt_and_cannot_hide_its_failure(app):
    seen = []

    @app.around
    @contextlib.contextmanager
    def trace(run):
        seen.append(run.job)
        with contextlib.suppress(ZeroDivisionError):
            yield

    with app.inline(), pytest.raises(ZeroDivisionError):
        app.task(name="divide")(lambda: 1 / 0).delay()
    assert seen == ["shop-divide"]
