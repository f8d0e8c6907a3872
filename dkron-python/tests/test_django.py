"""A Django project on SQLite, with its worker and its web process."""

from support import PATIENCE

FILES = {
    "site_settings.py": """
INSTALLED_APPS = ["orders"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db.sqlite", "CONN_MAX_AGE": 0}}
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
""",
    "web.py": """
import contextlib, os, django, dkron
os.environ["DJANGO_SETTINGS_MODULE"] = "site_settings"
django.setup()
from django.db import connection, transaction
from orders.models import Order
from orders.tasks import app, count, count_async, elsewhere, manual, unfinished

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
    assert raises(dkron.TaskNotFoundError, count.handle("committed").status)
    assert raises(dkron.DkronError, handle.wait)
    Order.objects.create()
handle.wait(100)
assert raises(dkron.TaskFailedError, unfinished.delay().wait)
for each in [manual.delay(False), elsewhere.delay("asyncio"), elsewhere.delay("asgiref")]:
    assert raises(dkron.TaskFailedError, each.wait)
    assert (each.status().attempts, "left a transaction open" in each.status().error) == (1, True)
transaction.set_autocommit(False)
with transaction.atomic():
    assert raises(dkron.DkronError, count.delay)
transaction.rollback()
transaction.set_autocommit(True)
assert manual.delay(True).wait(100) == {"value": "1"}
for each in [handle, count.delay(), count_async.delay(), count_async.delay()]:
    assert each.wait(100) == {"fresh": "true", "orders": "1"}

with transaction.atomic(), app.inline():
    inline = count.schedule(key="inline")
    assert inline.created is None
assert inline.wait()["orders"] == "1"
assert raises(dkron.TaskNotFoundError, count.handle("inline").status)
with transaction.atomic(), app.inline() as tasks:
    Order.objects.create()
    assert tasks.run_job(count_async)["orders"] == "2"
""",
}


def test_tasks_are_found_sent_after_the_commit_and_get_fresh_connections(project):
    (project.folder / "orders").mkdir()
    for name, text in FILES.items():
        (project.folder / name).write_text(text)
    assert project.worker("--slots", "1", target="scheduler:app").poll() is None

    assert project.start("web.py").wait(PATIENCE) == 0
