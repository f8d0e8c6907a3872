"""A real server, workers as processes, and a proxy that can misbehave."""

import http.server
import json
import os
import signal
import ssl
import subprocess
import sys
import threading
import time
from pathlib import Path

import urllib3

PACKAGE = Path(__file__).parent.parent
PATIENCE = 120


def until(condition):
    deadline = time.monotonic() + PATIENCE
    while not (value := condition()):
        assert time.monotonic() < deadline, "the condition never held"
        time.sleep(0.05)
    return value


def is_alive(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except OSError:
        return False


class Server:
    def __init__(self, url, token):
        self.url = url
        self._headers = {"Authorization": f"Bearer {token}", "Prefer": "respond-async"}

    def send(self, method, path, body=None):
        return urllib3.request(method, self.url + path, json=body, headers=self._headers, timeout=PATIENCE)

    def call(self, method, path, body=None):
        response = self.send(method, path, body)
        assert response.status < 300, response.data
        return json.loads(response.data or "{}")


class Project:
    """An application with a folder, and a token that has only the grant work:APP."""

    def __init__(self, server, name, folder):
        self.server, self.name, self.folder = server, name, folder
        self.token = server.call("POST", "/v1/tokens", {"name": name, "grants": [f"work:{name}"]})["token"]
        self.log = folder / "worker.log"
        self.processes = []

    def write(self, files):
        for name, text in files.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text)

    def start(self, *arguments, **variables):
        environment = {name: value for name, value in os.environ.items() if not name.startswith("DKRON_")} | {
            "APP": self.name,
            "DKRON_SERVERS": self.server.url,
            "DKRON_TOKEN": self.token,
            "PYTHONPATH": f"{PACKAGE / 'src'}:{PACKAGE / 'tests'}",
            "PYTHONDONTWRITEBYTECODE": "1",
        }
        with self.log.open("ab") as log:
            process = subprocess.Popen(
                [sys.executable, *arguments], cwd=self.folder, env=environment | variables, stdout=log, stderr=log
            )
        self.processes.append(process)
        return process

    def worker(self, *options, target="functions:app", **variables):
        return self.start_worker("-m", "dkron", "worker", target, *options, **variables)

    def start_worker(self, *arguments, **variables):
        before = self.workers()
        process = self.start(*arguments, **variables)
        until(lambda: process.poll() is not None or self.workers() - before)
        return process

    def workers(self):
        app = self.server.send("GET", f"/v1/apps/{self.name}").json()
        return {worker["id"] for worker in app.get("workers", [])}

    def executions(self, function):
        return self.server.call("GET", f"/v1/jobs/{self.name}-{function}/executions")

    def last_run(self, function, handle):
        job = f"/v1/jobs/{self.name}-{function}"
        execution = self.server.call("GET", f"{job}/tasks/{handle.key}")["execution"]
        return self.server.call("GET", f"{job}/executions/{execution}")

    def lines(self, name):
        file = self.folder / name
        return file.read_text().split() if file.exists() else []

    def close(self):
        for process in self.processes:
            process.send_signal(signal.SIGKILL)
            process.wait()
        print(self.log.read_text(errors="replace")[-5000:] if self.log.exists() else "")
        for worker in self.workers():
            self.server.send("DELETE", f"/v1/apps/{self.name}/workers/{worker}")
        until(lambda: all([self._delete(job["name"]) for job in self._jobs()]))
        self.server.call("DELETE", f"/v1/tokens/{self.name}")

    def _jobs(self):
        return self.server.send("GET", f"/v1/apps/{self.name}").json().get("jobs", [])

    def _delete(self, job):
        path = f"/v1/jobs/{job}"
        if self.server.send("DELETE", f"{path}?cascade=true").status in (200, 404):
            return True
        self.server.send("POST", f"{path}/cancel?settle")
        for change in ("cancel-scheduled", "cancel-failed"):
            self.server.send("POST", f"{path}/task-changes", {"change": change})
        return False


class Proxy(http.server.ThreadingHTTPServer):
    """`fault(path, body)` returns None to pass a request on, a status to refuse it, or "lose" to drop its response."""

    daemon_threads = True

    def __init__(self, server, certificate=None):
        super().__init__(("127.0.0.1", 0), ProxyHandler)
        self.target = server.url
        self.fault = lambda path, body: None
        self.url = f"{'https' if certificate else 'http'}://127.0.0.1:{self.server_port}"
        if certificate:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*certificate)
            self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()

    def handle_error(self, request, client_address):
        """Workers are killed while their poll is open."""

    def __exit__(self, *failure):
        self.shutdown()
        self.server_close()


class ProxyHandler(http.server.BaseHTTPRequestHandler):
    def forward(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        fault = self.server.fault(self.path, body.decode())
        if isinstance(fault, int):
            self.send_error(fault)
            return
        headers = {name: value for name, value in self.headers.items() if name != "Host"}
        response = urllib3.request(self.command, self.server.target + self.path, body=body, headers=headers, timeout=60)
        if fault != "lose":
            self.send_response(response.status)
            self.send_header("Content-Length", str(len(response.data)))
            self.end_headers()
            self.wfile.write(response.data)

    do_GET = do_PUT = do_POST = do_DELETE = forward

    def log_message(self, *message):
        pass
