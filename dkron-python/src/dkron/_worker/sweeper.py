"""Finds the programs that functions have started. As a main program, it kills them once the worker has ended.

Argument: the start of the marker of all the worker's children. Standard input closes when the worker ends.
"""

import contextlib
import itertools
import os
import resource
import secrets
import signal
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path

_RLIMIT_LOCKS = 10


class Sweeper:
    """Starts that program. Children end when `lifeline` closes: after the sweep, which finds programs through them."""

    def __init__(self) -> None:
        self.marker = str(10**11 + secrets.randbelow(9 * 10**11))
        self._children = itertools.count()
        self.lifeline, held = os.pipe()
        self._process = subprocess.Popen(
            [sys.executable, "-m", "dkron._worker.sweeper", self.marker],
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            pass_fds=[held],
            start_new_session=True,
        )

    def child_marker(self) -> str:
        return f"{self.marker}{next(self._children) % 10**6:06}"


def mark_descendants(marker: str) -> None:
    """Unlike the environment, a resource limit reaches every program. Linux shows this one, but does not apply it."""
    if sys.platform == "linux":
        with contextlib.suppress(OSError, ValueError):  # a hard limit is set, so only the environment has the marker
            resource.setrlimit(_RLIMIT_LOCKS, (int(marker), resource.RLIM_INFINITY))


def groups_below(root: int, marker: str) -> set[int]:
    """The process groups of a process's descendants. Orphans are known by the marker."""
    children: defaultdict[int, list[tuple[int, int]]] = defaultdict(list)
    for pid, parent, group, text in _processes():
        children[root if marker.encode() in text else parent].append((pid, group))
    groups, pending = set(), [root]
    while pending:
        for pid, group in children.pop(pending.pop(), []):
            groups.add(group)
            pending.append(pid)
    return groups - {0, os.getpgrp()}


def signal_groups(groups: Iterable[int], number: int) -> None:
    for group in groups:
        # On macOS, a group of zombies gives the second error.
        with contextlib.suppress(ProcessLookupError, PermissionError):
            os.killpg(group, number)


def _processes() -> Iterator[tuple[int, int, int, bytes]]:
    """Each one's id, parent and group, and its limits and environment. Without /proc, its arguments take that place."""
    if not os.path.exists("/proc/self/stat"):
        with contextlib.suppress(OSError):  # no further process can be started
            command = ["/bin/ps", "-A", "-ww", "-o", "pid=", "-o", "ppid=", "-o", "pgid=", "-o", "args="]
            for line in subprocess.run(command, capture_output=True, check=False).stdout.splitlines():
                pid, parent, group = line.split()[:3]
                yield int(pid), int(parent), int(group), line
        return
    for folder in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError, ValueError):  # it has ended meanwhile
            _, parent, group = (folder / "stat").read_bytes().rpartition(b")")[2].split()[:3]
            text = b""
            for name in ("limits", "environ"):
                with contextlib.suppress(OSError):  # it is another user's
                    text += (folder / name).read_bytes()
            yield int(folder.name), int(parent), int(group), text


def main(marker: str) -> None:
    signal.signal(signal.SIGTERM, signal.SIG_IGN)  # service managers send it to all processes
    sys.stdin.buffer.read()
    killed: set[int] = set()
    while groups := groups_below(os.getpid(), marker) - killed:  # one may have started another meanwhile
        signal_groups(groups, signal.SIGKILL)
        killed |= groups


if __name__ == "__main__":
    main(sys.argv[1])
