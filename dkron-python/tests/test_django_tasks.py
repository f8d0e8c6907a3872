"""A project that uses django.tasks and manage.py, and names Dkron only in its settings."""

from support import PATIENCE, is_alive, until

FILES = {
    "manage.py": """
import os, sys
sys.path.append("lib")
os.environ["DJANGO_SETTINGS_MODULE"] = "site_settings"
from django.core.management import execute_from_command_line
execute_from_command_line()
""",
    "site_settings.py": """
import os
SECRET_KEY = "x"
INSTALLED_APPS = ["orders", "letters", "dkron.django"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db.sqlite"}}
TASKS = {"default": {"BACKEND": "dkron.django.backends.DkronBackend", "OPTIONS": {"app": os.environ["APP"]}}}
LOGGING = {
    "version": 1,
    "loggers": {"django": {"handlers": ["errors"]}},
    "handlers": {"errors": {"class": "logging.FileHandler", "filename": "errors.log", "level": "ERROR"}},
}
DKRON_INLINE = "TESTING" in os.environ
""",
    "orders/__init__.py": "",
    "orders/tasks.py": """
import decimal, os
from django.db import transaction
from django.dispatch import receiver
from django.tasks import task
from django.tasks.signals import task_finished

@task
def send(value=None):
    return value

@task(takes_context=True, retries=1, retry_delay=0)
async def flaky(context):
    if context.attempt == 1:
        raise ConnectionError("away")
    return [context.attempt, context.task_result.id]

@task
def fails():
    return decimal.Decimal("x")

@task
def unfinished():
    transaction.atomic().__enter__()

@receiver(task_finished)
def finished(task_result, **_):
    with open("finished", "a") as file:
        print(task_result.task.name, task_result.status, file=file)

@task(timeout=0.2)
def hangs():
    import time; time.sleep(600)

@task
def crashes():
    os._exit(9)

@task
def version():
    with open("versions", "a") as file:
        print("one", os.getpid(), file=file)
""",
    "orders/elsewhere.py": """
from django.tasks import task

@task
def hidden(): ...
""",
    "lib/letters/__init__.py": "",
    "lib/letters/tasks/__init__.py": "",
    "lib/letters/tasks/post.py": """
from django.tasks import task

@task
def send():
    open("letter", "w").close()
    return "a letter"
""",
    "web.py": """
import asyncio, datetime, decimal, dkron, pytest, sqlite3
from django.db import transaction
from django.tasks import default_task_backend
from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist, TaskResultMismatch
from django.utils import timezone
from letters.tasks import post
from orders import elsewhere, tasks
from support import until

def ended(result):
    until(lambda: result.refresh() or result.is_finished)
    return result

for value in (None, False, "false", {"a b": [1.5]}):
    result = ended(tasks.send.enqueue(value))
    assert (result.status, result.return_value, result.attempts, result.args) == ("SUCCESSFUL", value, 1, [value])
assert len(result.id) < 64 and result.enqueued_at <= result.started_at <= result.finished_at
assert ended(asyncio.run(post.send.aenqueue())).return_value == "a letter"
assert asyncio.run(default_task_backend.aget_result(result.id)).task.func is tasks.send.func
pytest.raises(TaskResultMismatch, post.send.get_result, result.id)
for unknown in ("nothing", result.id + "0", result.id + "/"):
    pytest.raises(TaskResultDoesNotExist, tasks.send.get_result, unknown)

flaky = ended(tasks.flaky.enqueue())
assert flaky.return_value == [2, flaky.id]
failed = dkron.TaskFailedError
for task, error in [(tasks.crashes, failed), (tasks.fails, decimal.InvalidOperation), (tasks.hangs, failed)]:
    result = ended(task.enqueue())
    assert (result.status, result.errors[0].exception_class) == ("FAILED", error)

assert ended(tasks.unfinished.enqueue()).status == "FAILED"
assert [line for line in open("finished") if "unfinished" in line] == ["unfinished FAILED\\n"]

with transaction.atomic():  # it has the lock for writing, so the relay cannot write between its read and its write
    pytest.raises(sqlite3.OperationalError, sqlite3.connect("db.sqlite", timeout=0).execute, "BEGIN IMMEDIATE")
    dropped = tasks.send.enqueue()
    dropped.refresh()
    transaction.set_rollback(True)
pytest.raises(TaskResultDoesNotExist, dropped.refresh)
later = tasks.send.using(run_after=timezone.now() + datetime.timedelta(days=1)).enqueue()
ended(tasks.send.enqueue())
assert tasks.send.get_result(later.id).status == "READY"

pytest.raises(InvalidTask, tasks.send.using, priority=1)
pytest.raises(InvalidTask, elsewhere.hidden.enqueue).match("Import it in")
pytest.raises(TypeError, tasks.send.enqueue, wrong=1)
""",
    "orders/tests.py": """
import dkron, os
from django.db import transaction
from django.tasks import default_task_backend
from django.test import TestCase, TransactionTestCase
from letters.tasks import post
from orders import tasks

class Commits(TestCase):
    def test_a_task_runs_at_the_commit(self):
        with self.captureOnCommitCallbacks(execute=True):
            result = tasks.send.enqueue(17)
        result.refresh()
        self.assertEqual(result.return_value, 17)

    def test_a_callback_that_outlasts_the_context_runs_inline_too(self):
        with self.captureOnCommitCallbacks(execute=True), default_task_backend.app.inline():
            transaction.on_commit(post.send.enqueue)
        os.remove("letter")

    def test_only_what_a_transaction_leaves_of_its_tasks_runs(self):
        with default_task_backend.app.inline() as inline:
            queue = default_task_backend.app.queue("orders-tasks-send")
            with self.captureOnCommitCallbacks(execute=True):
                queue.schedule({"args": [0]}, key="cancelled")
                queue.schedule({"wrong": "so it would raise"}, key="replaced")
                queue.cancel("cancelled")
                queue.schedule({"args": [2]}, key="replaced", replace=True)
                with transaction.atomic():
                    queue.cancel("replaced")
                    transaction.set_rollback(True)
            self.assertEqual([task.state for task in inline.tasks(tasks.send)], ["cancelled", "success"])

    def test_an_application_that_knows_nothing_of_django_is_inline_too(self):
        self.assertRaisesRegex(dkron.ApiError, "import its module", dkron.App("other").queue("x").schedule)

class RealCommits(TransactionTestCase):
    def test_a_task_runs_at_once(self):
        self.assertEqual(post.send.get_result(post.send.enqueue().id).return_value, "a letter")
""",
}


def manage(project, *arguments, **variables):
    assert project.start("manage.py", *arguments, **variables).wait(PATIENCE) == 0


def test_the_backend_runs_tasks_and_gives_their_results(project):
    project.write(FILES)
    manage(project, "migrate")
    worker = project.start_worker("manage.py", "dkron_worker", "--slots", "1", "--quiet")

    manage(project, "shell", "-c", "import web")

    errors = (project.folder / "errors.log").read_text()
    assert errors.count("path=orders.tasks.fails state=FAILED") == errors.count("decimal.InvalidOperation") == 1
    assert errors.count("error=the process of the function exited with status 9") == 1
    (run,) = project.executions("orders-tasks-fails")
    assert ", in fails" in run["output"]
    worker.terminate()
    assert worker.wait(PATIENCE) == 0 and "state=success" not in project.log.read_text()


def test_one_setting_keeps_all_tests_from_the_servers(project, proxy):
    project.write(FILES)
    requests = []
    proxy.fault = lambda path, body: requests.append(path)

    manage(project, "test", "orders", TESTING="1", DKRON_SERVERS=proxy.url)

    assert "Ran 5 tests" in project.log.read_text() and requests == []


def test_the_worker_restarts_when_the_code_changes_even_after_an_error_in_it(project):
    def save(text, until_it_shows):
        # The watcher takes a file as unchanged when it first sees it, so one write may be too early.
        until(lambda: (project.folder / "orders/tasks.py").write_text(text) and until_it_shows())

    def run():
        project.app.queue("orders-tasks-version").schedule().wait(PATIENCE)
        return project.lines("versions")[-2:]

    def restarts():
        return project.log.read_text().count("so the worker restarts")

    project.write(FILES)
    manage(project, "migrate")
    command = project.start_worker("manage.py", "dkron_worker", "--slots", "1", "--reload")
    assert run()[0] == "one"

    save("def broken(:", restarts)
    until(lambda: "no child process can load" in project.log.read_text())
    before = restarts()
    save(FILES["orders/tasks.py"].replace('"one"', '"two"'), lambda: restarts() > before)

    version, child = run()
    assert version == "two"
    command.terminate()
    assert command.wait(PATIENCE) == 0 and not is_alive(child)
