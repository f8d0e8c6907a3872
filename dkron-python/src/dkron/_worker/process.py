"""A child process, as the worker sees it."""

import contextlib
import json
import math
import os
import signal
import socket
import subprocess
import sys
import time

from dkron._values import Json
from dkron._worker.attempt import Attempt
from dkron._worker.runner import STOP_SIGNAL
from dkron._worker.sweeper import Sweeper, groups_below, signal_groups

_SEND_TIMEOUT = 5
_MAX_PIPE_SIZE = 1 << 20


class ChildProcess:
    """Has a process group and pipes of its own, so that killing it disturbs no other child. For one thread."""

    def __init__(self, target: str, sweeper: Sweeper) -> None:
        self._marker = sweeper.child_marker()
        with contextlib.ExitStack() as far_ends, contextlib.ExitStack() as own_ends:
            self.channel, far_channel = socket.socketpair()
            own_ends.enter_context(self.channel)
            far_ends.enter_context(far_channel)
            self.output, far_output = os.pipe()
            own_ends.callback(os.close, self.output)
            far_ends.callback(os.close, far_output)
            passed = (far_channel.fileno(), sweeper.lifeline)
            self._process = subprocess.Popen(
                [sys.executable, "-u", "-m", "dkron._worker.child", target, *map(str, passed), self._marker],
                stdin=subprocess.DEVNULL,
                stdout=far_output,
                stderr=far_output,
                env=os.environ | {"_DKRON_CHILD": self._marker},
                pass_fds=passed,
                start_new_session=True,
            )
            self._descriptors = own_ends.pop_all()
        self.channel.setblocking(False)
        os.set_blocking(self.output, False)
        self.pid = self._process.pid
        self.ready = False
        self.relays = False  # it sends the rows of the outbox, and is no slot
        self.ending = False
        self.attempt: Attempt | None = None
        self.runs = 0
        self.started = time.monotonic()
        self.stopped = -math.inf  # when its function was first interrupted
        self.deadline = math.inf
        self._groups = {self.pid}
        self._unread = b""

    def send(self, message: Json) -> None:
        self.channel.settimeout(_SEND_TIMEOUT)
        try:
            self.channel.sendall(json.dumps(message).encode() + b"\n")
        finally:
            self.channel.setblocking(False)

    def read_messages(self) -> list[Json] | None:
        """None once the channel is closed."""
        data = _read(self.channel.fileno())
        if data is None:
            return None
        *lines, self._unread = (self._unread + data).split(b"\n")
        messages = []
        for line in filter(None, lines):
            with contextlib.suppress(ValueError):  # a message of progress that RunStopped has cut off
                messages.append(json.loads(line))
        return messages

    def read_output(self) -> bytes | None:
        """All that was printed so far; None once the pipe is closed."""
        return _read(self.output)

    def interrupt(self) -> None:
        """Raises RunStopped in the function first, so that it cannot mistake the end of its programs for their own."""
        self._find_groups()
        os.kill(self.pid, STOP_SIGNAL)
        signal_groups(self._groups, signal.SIGTERM)

    def interrupt_again(self) -> None:
        """Another thread may have taken the signal, which leaves the function in its blocking call."""
        os.kill(self.pid, STOP_SIGNAL)

    def retire(self) -> None:
        """Lets an idle child exit by itself, with its exit handlers."""
        self._find_groups()
        with contextlib.suppress(OSError):  # it has died already
            self.channel.shutdown(socket.SHUT_WR)

    def kill(self) -> None:
        self._find_groups()
        signal_groups(self._groups, signal.SIGKILL)

    def reaped(self, exit_code: int) -> None:
        """Ends the programs that it has left."""
        self._process.returncode = exit_code
        self._find_groups()
        signal_groups(self._groups, signal.SIGKILL)

    def close(self) -> None:
        self._descriptors.close()

    def _find_groups(self) -> None:
        self._groups |= groups_below(self.pid, self._marker)


def _read(descriptor: int) -> bytes | None:
    """Stops at the most that a pipe can have held, so that a flood keeps nothing else waiting."""
    data = b""
    with contextlib.suppress(BlockingIOError, ConnectionResetError):
        while len(data) < _MAX_PIPE_SIZE:
            part = os.read(descriptor, 1 << 16)
            if not part:
                return data or None
            data += part
    return data
