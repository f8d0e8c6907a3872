"""Finds the application of a Django project."""

import threading

from django import tasks
from django.core.exceptions import ImproperlyConfigured
from django.utils.module_loading import autodiscover_modules

from dkron._values import Json
from dkron.django._app import DjangoApp
from dkron.django._task_functions import TaskSource, declare_django_tasks

_lock = threading.RLock()
_found: dict[str, DjangoApp] = {}  # Django creates a backend for each thread


def app_names() -> list[str]:
    """Of the backends in TASKS, and of the applications that the modules `tasks` declare functions with."""
    autodiscover_modules("tasks")
    of_backends = {each.app_name for each in tasks.task_backends.all() if isinstance(each, TaskSource)}
    return sorted(of_backends | {app.name for app in DjangoApp.instances if app.functions})


def find_app(name: str, options: Json) -> DjangoApp:
    """The project's own application of that name, or else a new one. Two would retire each other's jobs."""
    if name in _found:
        return _found[name]
    autodiscover_modules("tasks")
    with _lock:
        if name not in _found:
            app = _own_app(name, options) or DjangoApp(name, **options)
            declare_django_tasks(app)
            _found[name] = app
        return _found[name]


def _own_app(name: str, options: Json) -> DjangoApp | None:
    named = [app for app in DjangoApp.instances if app.name == name]
    own = [app for app in named if app.functions] or named
    if len(own) > 1:
        raise ImproperlyConfigured(f"the project has several DjangoApp objects named {name}; share one of them")
    if own and options:
        raise ImproperlyConfigured(f"TASKS: give {', '.join(options)} to the project's DjangoApp {name} instead")
    return own[0] if own else None
