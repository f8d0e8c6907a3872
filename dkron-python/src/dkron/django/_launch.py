"""Loads the project in the processes that `manage.py dkron_worker` starts.

To a worker, each application is an attribute of this module. As a main program, it exits once the code has changed.
"""

import json
import os
import signal
import sys

import django
from django import tasks
from django.utils import autoreload

from dkron.django._app import DjangoApp
from dkron.django._project import app_names, find_app
from dkron.django.backends import DkronBackend

# Not PYTHONPATH, which the programs that functions start would inherit.
PATH_VARIABLE = "_DKRON_SYS_PATH"
TARGET_PREFIX = "app:"


def _load_project() -> dict[str, DjangoApp]:
    sys.path[:] = json.loads(os.environ.pop(PATH_VARIABLE))
    django.setup()
    of_backends = {each.app_name: each.app for each in tasks.task_backends.all() if isinstance(each, DkronBackend)}
    return {name: of_backends.get(name) or find_app(name, {}) for name in app_names()}


def __getattr__(attribute: str) -> DjangoApp:
    if not attribute.startswith(TARGET_PREFIX):
        raise AttributeError(attribute)
    try:
        return _load_project()[attribute.removeprefix(TARGET_PREFIX)]
    except AttributeError as error:  # the worker would take it for a missing application
        raise ImportError(f"the project cannot be loaded: {error}") from error


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # Ctrl-C reaches all processes, and the command ends this one
    autoreload.start_django(autoreload.get_reloader(), _load_project)
