"""A Django project on SQLite, with its worker and its web process."""

from support import PATIENCE, until

FILES = {
    "site_settings.py": """
INSTALLED_APPS = ["orders", "dkron.django"]
TIME_ZONE = "Pacific/Chatham"
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db.sqlite", "CONN_MAX_AGE": 0}}
DATABASES["default"]["OPTIONS"] = {"timeout": 100}
""",
    "scheduler.py": """
import os
from dkron.django import DjangoApp
app = DjangoApp(os.environ["APP"], settings="site_settings")
""",
    "orders/__init__.py": "",
    "orders/models.py": """
from django.db import models
class Order(models.Model):
    id = models.BigAutoField(primary_key=True)
""",
    "orders/tasks.py": """
import asyncio
from asgiref.sync import sync_to_async
from django.db import connection, transaction
from orders.models import Order
from scheduler import app

def look():
    return {"fresh": connection.connection is None, "orders": Order.objects.count()}

count = app.task(name="count")(look)

@app.task
def unfinished():
    transaction.atomic().__enter__()
    Order.objects.create()

@app.task(retries=1)
def manual(commits):
    transaction.set_autocommit(False)
    Order.objects.create()
    if commits:
        Order.objects.latest("id").delete()
        transaction.commit()
    return Order.objects.count()

def begin():
    connection.cursor().execute("BEGIN")
    Order.objects.create()

@app.task
async def elsewhere(how):
    await {"asyncio": asyncio.to_thread, "asgiref": lambda call: sync_to_async(call)()}[how](begin)

@app.task
async def count_async():
    return await sync_to_async(look)()

@app.task
def forwards():
    count.schedule(key="forwarded")

@app.job("0 0 3 * * *")
def tidy(): ...

@app.job("0 0 3 * * *", timezone="UTC")
def elsewhere_at_three(): ...
""",
    "web.py": """
import asyncio, contextlib, os, django, dkron
os.environ["DJANGO_SETTINGS_MODULE"] = "site_settings"
django.setup()
from django.db import connection, transaction
from orders.models import Order
from orders.tasks import app, count, count_async, elsewhere, forwards, manual, tidy, unfinished

def raises(error, call):
    with contextlib.suppress(error):
        call()
        return False
    return True

with connection.schema_editor() as editor:
    editor.create_model(Order)
with contextlib.suppress(LookupError), transaction.atomic():
    count.schedule(key="rolled-back")
    raise LookupError
assert raises(dkron.TaskNotFoundError, count.handle("rolled-back").status)
with transaction.atomic():
    handle = count.schedule(key="committed")
    assert count.handle("committed").status().state == "scheduled"
    for call in (handle.wait, count.handle("committed").wait, tidy.start, lambda: handle.created):
        assert raises(dkron.DkronError, call)
    Order.objects.create()
handle.wait(100)
assert raises(dkron.TaskFailedError, unfinished.delay().wait)
for each in [manual.delay(False), elsewhere.delay("asyncio"), elsewhere.delay("asgiref")]:
    assert raises(dkron.TaskFailedError, each.wait)
    assert (each.status().attempts, "left a transaction open" in each.status().error) == (1, True)
transaction.set_autocommit(False)
dropped = count.delay()
transaction.rollback()
by_hand = count.delay()
assert raises(dkron.DkronError, by_hand.wait)
transaction.commit()
transaction.set_autocommit(True)
by_hand.wait(100)
assert raises(dkron.TaskNotFoundError, dropped.status)
assert manual.delay(True).wait(100) == {"value": 1}
for each in [handle, count.delay(), count_async.delay(), asyncio.run(count_async.adelay())]:
    assert asyncio.run(each.await_result(100)) == {"fresh": True, "orders": 1}

with transaction.atomic(), app.inline():
    inline = count.schedule(key="inline")
    forwards.delay()
    assert inline.created is None
assert inline.wait()["orders"] == 1
for key in ("inline", "forwarded"):
    assert raises(dkron.TaskNotFoundError, count.handle(key).status)
with transaction.atomic(), app.inline() as tasks:
    Order.objects.create()
    assert tasks.run_job(count_async)["orders"] == 2
""",
}


SENDER = """
import django; django.setup()
from django.db import transaction
from orders.tasks import count
with transaction.atomic():
    count.schedule(key="{key}", delay="1d")
"""
SETTINGS = {"DJANGO_SETTINGS_MODULE": "site_settings"}


def set_up(project):
    project.write(FILES)
    assert project.start("-m", "django", "migrate", **SETTINGS).wait(PATIENCE) == 0
    return project.worker("--slots", "1", target="scheduler:app")


def test_tasks_are_found_commit_with_their_transaction_and_get_fresh_connections(project):
    set_up(project)

    assert project.start("web.py").wait(PATIENCE) == 0

    jobs = [project.server.call("GET", f"/v1/jobs/{project.name}-{name}") for name in ("tidy", "elsewhere_at_three")]
    assert [job["timezone"] for job in jobs] == ["Pacific/Chatham", "UTC"]


def test_a_worker_or_the_next_sender_delivers_what_a_sender_could_not(project):
    def send(key, **variables):
        assert project.start("-c", SENDER.format(key=key), **SETTINGS, **variables).wait(PATIENCE) == 0

    def is_stored(key):
        return project.server.send("GET", f"/v1/jobs/{project.name}-count/tasks/{key}").status == 200

    worker = set_up(project)
    send("first", DKRON_SERVERS="http://127.0.0.1:1")
    until(lambda: is_stored("first"))
    worker.terminate()
    assert worker.wait(PATIENCE) == 0

    send("second", DKRON_SERVERS="http://127.0.0.1:1")
    assert not is_stored("second")
    send("third")

    assert is_stored("second") and is_stored("third")


def test_without_the_outbox_a_transaction_takes_no_task(project):
    project.write(FILES | {"site_settings.py": FILES["site_settings.py"].replace(', "dkron.django"', "")})

    assert project.start("-c", SENDER.format(key="key"), **SETTINGS).wait(PATIENCE) == 1

    assert 'add "dkron.django" to INSTALLED_APPS' in project.log.read_text()
