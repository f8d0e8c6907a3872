"""A granted run, from its grant until a server has stored its end."""

import codecs
import threading
import time

from dkron._values import Json

MAX_OUTPUT = 256 << 10

CANCELLED: Json = {"state": "cancelled", "error": "cancelled"}
TIMED_OUT: Json = {"state": "failed", "reason": "timeout", "error": "timeout: the function was stopped"}
SHUT_DOWN: Json = {"state": "failed", "reason": "node-stopped", "error": "the worker's shutdown stopped the function"}
NOT_BEGUN: Json = {"state": "failed", "begun": False, "error": "the worker had no process for the function"}
_NOT_PREPARED: Json = {"state": "failed", "begun": False, "error": "the outbox or the workspace has not responded"}
_RESULT_REFUSED: Json = {"state": "failed", "retry": False, "error": "the server has refused the result"}

# What a report is cut to after each refusal of it. The last step fails a run that has a result.
_OUTPUT_LIMITS = (MAX_OUTPUT, MAX_OUTPUT, 32 << 10, 2 << 10, 0)


class Attempt:
    """The supervisor writes to it, and the reporter reads it."""

    def __init__(self, grant: Json) -> None:
        self.grant = grant
        self.id: str = grant["id"]
        self.began = time.monotonic()
        self.preparing = False  # its child reads the outbox or opens the workspace, so the function has not begun
        self.stop_reason: Json | None = None
        self.end: Json | None = None
        self.report_due = 0.0
        self.refusals = 0
        self._lock = threading.Lock()
        self._decoder = codecs.getincrementaldecoder("utf-8")("replace")
        self._tail = bytearray()
        self._size = 0
        self._sent = 0
        self._progress: Json = {}

    def add_output(self, data: bytes, final: bool = False) -> None:
        text = self._decoder.decode(data, final).encode()
        with self._lock:
            self._size += len(text)
            self._tail += text
            del self._tail[:-MAX_OUTPUT]

    def set_progress(self, share: float, message: str) -> None:
        self._progress = {"progress": share, "message": message}

    def function_ended(self, report: Json, interrupted: bool) -> None:
        """Work that was complete before the stop reached it is a success, or a retry would repeat it."""
        if self.stop_reason is None:
            self.set_end(report)
        elif report["state"] == "success" and not interrupted:
            self.set_end(report | {"late": self.stop_reason is TIMED_OUT})
        else:
            self.process_ended(report)

    def process_ended(self, report: Json) -> None:
        """The reason of a stop replaces the report."""
        never_began = self.preparing and self.stop_reason in (TIMED_OUT, SHUT_DOWN)
        self.set_end(_NOT_PREPARED if never_began else self.stop_reason or report)

    def set_end(self, report: Json) -> None:
        self.add_output(b"", final=True)
        self.end = report | {"duration_ms": round((time.monotonic() - self.began) * 1000)}

    def live_report(self) -> Json | None:
        """The output since the last one, and the progress. That is sent each time, since a new leader lacks it."""
        with self._lock:
            new, self._sent = self._size - self._sent, self._size
            fields = self._output(min(new, MAX_OUTPUT // 2)) | self._progress
        return {"id": self.id} | fields if fields else None

    def final_report(self) -> Json:
        assert self.end is not None
        limit = _OUTPUT_LIMITS[min(self.refusals, len(_OUTPUT_LIMITS) - 1)]
        with self._lock:
            report = {"id": self.id} | self.end | self._output(limit)
        if limit == 0:
            if report.pop("result", None):
                report |= _RESULT_REFUSED
            report.pop("retry_at", None)
            report["error"] = report.get("error", "")[:200].encode("ascii", "replace").decode()
        return report

    def _output(self, limit: int) -> Json:
        # Ignoring errors drops only the rest of a character that the limit has cut.
        text = self._tail[-limit:].decode(errors="ignore") if limit else ""
        return {"output": text, "output_offset": self._size - len(text.encode())} if text else {}
