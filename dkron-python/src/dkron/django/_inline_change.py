"""Applies the changes of a transaction to the inline mode."""

import itertools
import threading
import weakref
from collections.abc import Callable

from dkron._inline import InlineBackend

_numbers = itertools.count()
_lock = threading.Lock()
# A rollback makes Django drop its callbacks, and so they leave this set.
_registered: weakref.WeakSet[InlineChange] = weakref.WeakSet()


class InlineChange:
    """A callback for the commit. Tasks run only after the last one, since a later change may cancel or replace them."""

    def __init__(self, backend: InlineBackend, connection: object, change: Callable[[], None]) -> None:
        self._backend = backend
        self._place = (backend, connection)
        self._change = change
        with _lock:
            self._number = next(_numbers)
            _registered.add(self)

    def __call__(self) -> None:
        with _lock:
            _registered.discard(self)
            is_last = not any(each._place == self._place and each._number > self._number for each in _registered)
        self._backend.apply(self._change, run_due=is_last)
