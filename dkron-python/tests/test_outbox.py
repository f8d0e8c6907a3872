"""The outbox's rows on their way to a real server, from SQLite and from PostgreSQL."""

import contextlib
import json
import os
import secrets
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

import django
import pytest
from django.conf import settings
from django.core.management import call_command
from django.db import OperationalError, connections, transaction
from support import PATIENCE, until

import dkron
from dkron._http import FailoverClient
from dkron._remote import HttpBackend
from dkron._settings import Settings
from dkron.django import _outbox, _relay, _table
from dkron.django._changes import cancellation, scheduling
from dkron.django._delivery import OutboxPass
from dkron.django._outbox import OutboxBackend
from dkron.django._table import OutboxTable


@pytest.fixture(scope="session")
def databases(tmp_path_factory):
    if "DKRON_TEST_POSTGRES" not in os.environ:
        pytest.fail("set DKRON_TEST_POSTGRES to HOST:PORT of a PostgreSQL whose database dkron trusts the user dkron")
    host, port = os.environ["DKRON_TEST_POSTGRES"].split(":")
    sqlite = {"ENGINE": "django.db.backends.sqlite3", "NAME": tmp_path_factory.mktemp("outbox") / "db"}
    postgres = {"ENGINE": "django.db.backends.postgresql", "HOST": host, "PORT": port, "NAME": "dkron", "USER": "dkron"}
    settings.configure(INSTALLED_APPS=["dkron.django"], DATABASES={"default": sqlite, "postgres": postgres})
    django.setup()
    for alias in connections:
        call_command("migrate", database=alias, verbosity=0)


class Outbox:
    """Its jobs have no worker, so their tasks stay as they have arrived."""

    def __init__(self, project, proxy, database):
        self.project = project
        self.table = OutboxTable(project.name, database)
        self.servers = HttpBackend(project.name, FailoverClient(Settings([proxy.url], project.token)), 0)
        self.declare(ship={})

    def declare(self, **jobs):
        path = f"/v1/apps/{self.project.name}/workers/{secrets.token_hex(4)}"
        declared = [{"name": name, "tasks": policy} for name, policy in jobs.items()]
        self.project.server.call("PUT", path, {"tasks": True, "jobs": declared})

    def add(self, key, payload=None, name="ship", replace=False, **options):
        task = dkron.NewTask(payload, key=key, **options)
        self.table.insert(name, [(key, scheduling(task, replace, datetime.now(UTC), secrets.token_hex()))])

    def cancel(self, key):
        self.table.insert("ship", [(key, cancellation(datetime.now(UTC), secrets.token_hex()))])

    def send(self):
        delivery = OutboxPass(self.table, self.servers)
        delivery.run()
        return delivery

    def rows(self):
        with self.table.connection.cursor() as cursor:
            cursor.execute("SELECT task_key, refusal FROM dkron_outbox WHERE app = %s ORDER BY id", [self.project.name])
            return cursor.fetchall()

    def task(self, key, name="ship"):
        response = self.project.server.send("GET", f"/v1/jobs/{self.project.name}-{name}/tasks/{key}")
        return response.json() if response.status == 200 else None


@pytest.fixture(params=["default", "postgres"])
def outbox(databases, project, proxy, request):
    return Outbox(project, proxy, request.param)


def test_the_migration_matches_the_model(databases):
    call_command("makemigrations", "dkron", check=True, dry_run=True, verbosity=0)


def test_rows_outlast_an_outage_and_keep_their_times(outbox, proxy):
    outbox.add("later", delay="1h")
    for number in range(600):
        outbox.add(f"part-{599 - number}", partition="p")
    latest = datetime.now(UTC)
    proxy.fault = lambda path, body: 503
    with pytest.raises(dkron.UnavailableError):
        outbox.send()
    assert len(outbox.rows()) == 601
    requests = []
    proxy.fault = lambda path, body: requests.append(path)

    outbox.send()

    assert (outbox.rows(), len(requests)) == ([], 2)
    assert datetime.fromisoformat(outbox.task("later")["at"]) <= latest + timedelta(hours=1)
    times = [datetime.fromisoformat(outbox.task(f"part-{number}")["asked_at"]) for number in (599, 300, 0)]
    assert times[0] < times[1] < times[2] <= latest


def test_a_row_that_a_later_one_cancels_or_replaces_is_never_sent(outbox, proxy):
    outbox.add("cancelled", "old")
    outbox.add("replaced", "old")
    outbox.add("replaced", "old too", replace=True)
    outbox.table.insert("ship", [(f"filler-{number}", '{"payload": "null"}') for number in range(500)])
    outbox.cancel("cancelled")
    outbox.add("replaced", "new", replace=True)
    outbox.add("replaced", "too late")
    bodies = []
    proxy.fault = lambda path, body: bodies.append(body)

    outbox.send()

    assert not any("old" in body for body in bodies) and outbox.rows() == []
    assert (outbox.task("cancelled")["state"], outbox.task("replaced")["payload"]) == ("cancelled", "new")


def test_a_replacement_whose_response_is_lost_is_applied_once(outbox, proxy):
    outbox.add("key", "first", replace=True)
    proxy.fault = lambda path, body: "lose" if body else None
    with pytest.raises(dkron.UnavailableError):
        outbox.send()
    outbox.project.app.queue("ship").schedule("by somebody else", key="key", replace=True)
    proxy.fault = lambda path, body: None

    outbox.send()

    assert (outbox.rows(), outbox.task("key")["payload"]) == ([], "by somebody else")


def test_a_row_from_another_writer_needs_only_a_payload_and_a_bad_one_blocks_nothing(outbox, caplog):
    requests = {
        "no-json": "{",
        "no-payload": '{"order": 17}',
        "object": '{"payload": {"order": 17}}',
        "two-values": '{"payload": "1,\\"key\\":\\"other\\""}',
        "no-id": '{"cancel": true}',
        "a/b": '{"payload": "null"}',
        "unknown-field": '{"payload": "null", "fields": {"colour": 1}}',
        "good": '{"payload": "{\\"price\\": 0.12345678901234567890}"}',
    }
    outbox.table.insert("ship", requests.items())

    assert not outbox.send().problems

    assert [key for key, refusal in outbox.rows() if refusal] == [*requests][:-1]
    assert len(outbox.rows()) == len(caplog.records) == 7
    stored = outbox.project.server.send("GET", f"/v1/jobs/{outbox.project.name}-ship/tasks/good").data
    assert b"0.1234567890123456789" in stored
    with pytest.raises(dkron.ApiError, match="was refused.*colour"):
        OutboxBackend(outbox.table, outbox.servers, outbox.servers).find("ship", "unknown-field")


def test_a_refused_login_is_no_outage_that_a_wait_would_outlast(databases):
    stranger = connections["postgres"].copy()
    stranger.settings_dict["USER"] = "stranger"

    with pytest.raises(OperationalError, match="stranger"):
        OutboxTable("shop", "postgres").changes_of("ship", "order-17", stranger)


def test_the_rows_of_a_missing_job_wait_and_block_no_other(outbox):
    outbox.add("early", name="mail")
    outbox.add("other")

    assert "Start a worker" in outbox.send().problems["mail"]
    assert outbox.rows() == [("early", None)] and outbox.task("other")

    outbox.declare(ship={}, mail={})
    outbox.send()
    assert outbox.rows() == [] and outbox.task("early", "mail")


def test_a_full_job_takes_what_fits_and_a_waiting_replacement_frees_its_room(outbox):
    outbox.declare(ship={"limit": 2})
    for key in "abc":
        outbox.add(key, partition="p")
    assert "429" in outbox.send().problems["ship"]
    assert outbox.rows() == [("c", None)]

    outbox.add("a", "new", partition="p", replace=True)
    outbox.send()
    assert outbox.task("a")["state"] == "cancelled"
    outbox.cancel("b")
    outbox.send()
    outbox.send()

    assert (outbox.rows(), outbox.task("a")["payload"], outbox.task("c")["state"]) == ([], "new", "scheduled")


def test_a_row_that_another_process_sends_is_not_overtaken(databases, project, proxy):
    outbox = Outbox(project, proxy, "postgres")
    outbox.cancel("key")
    outbox.add("key", "after it", replace=True)
    outbox.add("other")

    def send_elsewhere():
        try:
            return outbox.send().skipped
        finally:
            connections.close_all()

    with ThreadPoolExecutor(1) as thread, outbox.table.taking(outbox.table.changes_of("ship", "key")[0][0]):
        assert thread.submit(send_elsewhere).result()
        assert outbox.task("key") is None and outbox.task("other")
        transaction.set_rollback(True, "postgres")

    outbox.send()
    assert outbox.task("key")["payload"] == "after it"


@pytest.mark.parametrize("change", ["cancel", "replace"])
def test_a_granted_task_does_not_begin_after_a_committed_change(outbox, monkeypatch, change):
    backend = OutboxBackend(outbox.table, outbox.servers, outbox.servers)
    monkeypatch.setattr(backend._relay, "wake", lambda: None)
    monkeypatch.setattr(_outbox, "_MAX_HOLD", 0)
    server, worker = outbox.project.server, f"/v1/apps/{outbox.project.name}/workers/{outbox.project.workers().pop()}"
    outbox.project.app.queue("ship").schedule(key="key")
    (offer,) = server.call("POST", f"{worker}/poll", {"slots": 1})["offers"]
    assert server.call("POST", f"{worker}/claims", {"token": "12345678", "runs": [offer["id"]]})["granted"]
    assert backend.verdict("ship", "key") is None

    outbox.cancel("key") if change == "cancel" else outbox.add("key", replace=True)
    held = backend.verdict("ship", "key")
    outbox.send()

    assert held["begun"] is False and "waits in dkron_outbox" in json.dumps(held)
    assert backend.verdict("ship", "key")["state"] == "cancelled"


def finish(outbox, key):
    server, worker = outbox.project.server, f"/v1/apps/{outbox.project.name}/workers/{outbox.project.workers().pop()}"
    outbox.project.app.queue("ship").schedule(key=key)
    (offer,) = server.call("POST", f"{worker}/poll", {"slots": 1})["offers"]
    server.call("POST", f"{worker}/claims", {"token": "12345678", "runs": [offer["id"]]})
    server.call("POST", f"{worker}/reports", {"reports": [{"id": offer["id"], "state": "success"}]})
    outbox.project.app.queue("ship").handle(key).wait(PATIENCE)


def test_a_replacement_that_never_reaches_a_server_does_not_get_the_old_result(outbox, monkeypatch):
    backend = OutboxBackend(outbox.table, outbox.servers, outbox.servers)
    monkeypatch.setattr(backend._relay, "wake", lambda: None)
    finish(outbox, "key")

    with transaction.atomic(outbox.table.database):
        (rolled_back,) = backend.add("ship", [dkron.NewTask(key="key")], replace=True)
        transaction.set_rollback(True, outbox.table.database)
    (refused,) = backend.add("ship", [dkron.NewTask(key="key", params={"colour": "red"})], replace=True)
    outbox.send()

    assert backend.find("ship", "key", receipt=rolled_back) is None
    with pytest.raises(dkron.ApiError, match="refused.*colour"):
        backend.find("ship", "key", receipt=refused)
    (corrected,) = backend.add("ship", [dkron.NewTask(key="key", delay="1h")], replace=True)
    outbox.send()
    assert backend.find("ship", "key", receipt=corrected).state == "scheduled"


@pytest.mark.parametrize("lock", ["LOCK TABLE dkron_outbox", "SELECT * FROM dkron_outbox FOR UPDATE"])
def test_a_lock_that_holds_rows_back_causes_a_warning(databases, project, proxy, monkeypatch, caplog, lock):
    monkeypatch.setattr(_relay, "_STALL", 0.5)
    outbox = Outbox(project, proxy, "postgres")
    outbox.add("key", replace=True)

    with transaction.atomic("postgres"), outbox.table.connection.cursor() as cursor:
        cursor.execute(lock)
        _relay.OutboxRelay(outbox.table, outbox.servers).wake()
        until(lambda: "is the table or one of its rows locked?" in caplog.text)

    until(lambda: outbox.task("key"))


def test_a_refused_replacement_leaves_the_earlier_rows_in_force(outbox):
    outbox.add("key", "first")
    outbox.add("key", "second", replace=True)
    outbox.add("key", "bad", replace=True, params={"colour": "red"})
    outbox.add("key", "known by now")

    assert outbox.send().skipped
    outbox.send()

    assert (outbox.task("key")["payload"], len(outbox.rows())) == ("second", 1)


def test_a_locked_table_holds_neither_a_slot_nor_a_caller(outbox, monkeypatch):
    monkeypatch.setattr(_table, "_LOCK_TIMEOUT_MS", 50)
    monkeypatch.setattr(_outbox, "_MAX_HOLD", 0)
    backend = OutboxBackend(outbox.table, outbox.servers, outbox.servers)
    other = connections.create_connection(outbox.table.database)
    other.cursor().execute("BEGIN EXCLUSIVE" if other.vendor == "sqlite" else "BEGIN; LOCK TABLE dkron_outbox")

    with contextlib.closing(other):
        verdict = backend.verdict("ship", "key")
        with pytest.raises(dkron.UnavailableError, match="lock"):
            backend.find("ship", "key")

    assert verdict["begun"] is False and "dkron_outbox cannot be read" in verdict["error"]
    assert backend.find("ship", "key") is None


def test_a_fork_waits_until_the_relay_has_left_the_database(outbox, proxy):
    sending, forking = threading.Event(), threading.Event()
    proxy.fault = lambda path, body: sending.set() or (forking.wait(PATIENCE) and None)
    backend = OutboxBackend(outbox.table, outbox.servers, outbox.servers)
    os.register_at_fork(before=forking.set)  # later hooks run first
    backend.add("ship", [dkron.NewTask(key="key")], replace=False)
    assert sending.wait(PATIENCE)

    with pytest.warns(DeprecationWarning, match="multi-threaded"):
        if os.fork() == 0:
            os._exit(0)

    assert outbox.rows() == []
