"""The workspaces on a volume that this worker shares with other workers and nodes, by the protocol's rules."""

import contextlib
import logging
import os
import queue
import re
import shutil
import stat
import threading
import time
import uuid
from collections.abc import Callable, Iterable
from pathlib import Path

_ID = re.compile(r"[0-9a-f][0-9a-f-]{0,63}")
# Only the ids that servers make expire, so that a folder such as `db` or `2024` never does.
_SERVER_ID = re.compile(r"[0-9a-f]{12}-[0-9a-f]{16}(-1)?-[0-9a-f]{12}")
_DELETED = ".deleted-"
_HOUR = 3600
_RETENTION = 14 * 24 * _HOUR
_MIN_FREE_BYTES = 100 << 20
_MAX_QUEUED = 10_000


def open_workspace(directory: str, name: str, is_new: bool) -> Path | None:
    """None if it is gone. Raises OSError if it cannot be used now, although it may exist."""
    if not _ID.fullmatch(name):
        raise OSError("its id is invalid")
    if not os.path.isdir(directory):
        raise OSError(f"the volume is not mounted at {directory}")
    folder = Path(directory, name)
    if not _is_folder(folder):
        if not is_new:
            return None
        space = shutil.disk_usage(directory)
        if space.total > 0 and space.free < _MIN_FREE_BYTES:  # some file systems report no size
            raise OSError(f"{directory} has less than {_MIN_FREE_BYTES >> 20} MiB free")
        try:
            folder.mkdir(0o700)
        except FileExistsError:
            if not _is_folder(folder):  # or else a parallel step was faster
                raise
    touch(folder)
    return folder


def touch(folder: Path) -> None:
    os.utime(folder, follow_symlinks=False)


def _is_folder(path: Path) -> bool:
    """Unlike `is_dir`, it does not take a volume that cannot be read for an empty one."""
    try:
        return stat.S_ISDIR(path.lstat().st_mode)
    except FileNotFoundError:
        return False


class WorkspaceCleaner:
    """Has a thread, so that a volume that hangs delays no heartbeat. `in_use` gives the ids of the running steps."""

    def __init__(self, directory: str, in_use: Callable[[], set[str]]) -> None:
        self._directory = Path(directory)
        self._in_use = in_use
        self._deletions: queue.Queue[str] = queue.Queue(_MAX_QUEUED)

    def start(self) -> None:
        threading.Thread(target=self._run, name="dkron-workspaces", daemon=True).start()

    def delete_soon(self, names: Iterable[str]) -> None:
        """If the volume hangs and too many wait, the folders are left to expire."""
        with contextlib.suppress(queue.Full):
            for name in filter(_ID.fullmatch, names):
                self._deletions.put_nowait(name)

    def _run(self) -> None:
        while True:
            _attempt(self.sweep, self._directory)
            next_sweep = time.monotonic() + _HOUR
            with contextlib.suppress(queue.Empty):
                while (left := next_sweep - time.monotonic()) > 0:
                    _attempt(_delete, self._directory / self._deletions.get(timeout=left))

    def sweep(self, directory: Path) -> None:
        """Marks the folders in use, deletes the expired ones, and completes deletions that were cut short."""
        in_use = self._in_use()
        for path in list(directory.iterdir()):
            if path.name in in_use:
                _attempt(touch, path)
            elif path.name.startswith(_DELETED) and _ID.fullmatch(path.name.removeprefix(_DELETED)):
                _attempt(_delete_tree, path)
            elif _SERVER_ID.fullmatch(path.name):
                _attempt(_delete_if_expired, path)


def _delete_if_expired(path: Path) -> None:
    # A run elsewhere may just have set the time back, as `rsync -a` and `tar` do. That changes ctime.
    status, now = path.lstat(), time.time()
    if status.st_mtime < now - _RETENTION and status.st_ctime < now - 2 * _HOUR:
        _delete(path)


def _delete(folder: Path) -> None:
    """Renames it first, so that a half-deleted folder never passes for a whole one."""
    if _is_folder(folder):
        _delete_tree(folder.rename(folder.with_name(f"{_DELETED}{uuid.uuid4()}")))


def _delete_tree(folder: Path) -> None:
    """A step may have left folders that even their owner cannot write to."""
    if _is_folder(folder):
        folder.chmod(0o700)
        for parent, names, _ in folder.walk():
            for name in names:
                if not os.access(parent / name, os.R_OK | os.W_OK | os.X_OK):
                    (parent / name).chmod(0o700)
        shutil.rmtree(folder)


def _attempt(action: Callable[[Path], None], path: Path) -> None:
    try:
        action(path)
    except OSError as error:
        # Another user of the volume may have deleted it.
        level = logging.DEBUG if isinstance(error, FileNotFoundError) else logging.WARNING
        logging.getLogger("dkron").log(level, "workspace not marked as used or not deleted path=%s: %s", path, error)
