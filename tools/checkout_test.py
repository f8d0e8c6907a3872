"""./dkron and the launcher, with only the programs of macOS and with scripts in place of Java and Maven."""

import contextlib
import fcntl
import os
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from portability import allowed_flags

ROOT = Path(__file__).parent.parent
LAUNCHER = "liberty/src/dist/bin/dkron"
KEG = "brew/opt/openjdk@25/libexec/openjdk.jdk/Contents/Home"
TIMEOUT = 60

# The build lasts until its input ends.
MAVEN = """echo "$JAVA_HOME" >> builds
echo '[INFO] Building Dkron :: Core 1.0   [1/2]'
cat > /dev/null
mkdir -p liberty/target/dkron/bin
cp started liberty/target/dkron/bin/dkron
"""


class CheckoutTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(tempfile.mkdtemp(prefix="a checkout "))
        self.addCleanup(shutil.rmtree, self.root)
        for name in ("dkron", "test", "tools/packages.sh", "tools/test-log.sh", "liberty/src/build/sweep.sh", LAUNCHER):
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(ROOT / name, self.root / name)
        self.script("started", "echo started")
        self.script("path/mvn", MAVEN)
        self.script(f"{KEG}/bin/javac", "")
        for name in allowed_flags().keys() - {"."}:
            self.link(name)
        # A read of a script's output has no timeout of its own.
        signal.signal(signal.SIGALRM, lambda *_: self.fail(f"no end within {TIMEOUT} s"))
        signal.alarm(TIMEOUT)
        self.addCleanup(signal.alarm, 0)

    def link(self, name: str) -> None:
        if program := shutil.which(name):
            (self.root / "path" / name).symlink_to(program)

    def script(self, name: str, text: str) -> None:
        file = self.root / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f"#!/bin/sh\n{text}\n")
        file.chmod(0o755)

    def start(self, script: str = "dkron", *arguments: str) -> subprocess.Popen[str]:
        process = subprocess.Popen(
            [self.root / script, *arguments],
            env={"PATH": f"{self.root}/path", "OSTYPE": "darwin23", "HOMEBREW_PREFIX": f"{self.root}/brew"},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        )
        self.addCleanup(self.kill, process)
        return process

    def kill(self, process: subprocess.Popen[str]) -> None:
        with process, contextlib.suppress(ProcessLookupError):
            if process.returncode is None:
                os.killpg(process.pid, signal.SIGKILL)

    def start_build(self) -> subprocess.Popen[str]:
        process = self.start()
        self.assertIn("dkron: 1/2 Dkron :: Core 1.0\n", process.stdout)
        return process

    def assert_ends(self, process: subprocess.Popen[str], status: int, text: str) -> None:
        self.assertIn(text, process.communicate()[0])
        self.assertEqual(process.returncode, status)

    def test_missing_tools_get_the_homebrew_command_which_is_not_run(self) -> None:
        self.script("path/brew", f"touch '{self.root}/brewed'")
        (self.root / "path/mvn").unlink()
        self.assert_ends(self.start(), 1, "brew install maven\n")
        shutil.rmtree(self.root / "brew")
        self.assert_ends(self.start(), 1, "brew install openjdk@25 maven\n")
        self.assert_ends(self.start("test"), 1, "brew install openjdk@25 maven\n")
        self.assert_ends(self.start(LAUNCHER), 1, "brew install openjdk@25")
        self.assertFalse((self.root / "brewed").exists())

    def test_the_launcher_finds_the_jdk_of_homebrew(self) -> None:
        self.script(f"{KEG}/bin/java", 'echo "$@"')
        (self.root / KEG / "release").write_text('JAVA_VERSION="25.0.3"\n')
        self.script("liberty/src/dist/usr/servers/dkron/build.id", "")
        self.assert_ends(self.start(LAUNCHER, "agent", "--server"), 0, "io.dkron.cli.Main agent --server\n")

    def test_only_the_short_level_runs(self) -> None:
        self.assert_ends(self.start("test"), 0, "0 passed, 0 failed\n")
        self.assert_ends(self.start("test", "full"), 2, "need Linux")

    def test_concurrent_starts_build_once(self) -> None:
        processes = [self.start_build(), self.start(), self.start()]
        with (self.root / "liberty/target/build.lock").open() as lock, self.assertRaises(BlockingIOError):
            fcntl.flock(lock, fcntl.LOCK_SH | fcntl.LOCK_NB)
        for process in processes:
            self.assert_ends(process, 0, "started\n")
        self.assertEqual((self.root / "builds").read_text(), f"{self.root / KEG}\n")

    def test_concurrent_starts_build_once_with_flock(self) -> None:
        self.link("flock")
        self.test_concurrent_starts_build_once()

    def test_a_killed_build_leaves_no_lock(self) -> None:
        self.kill(self.start_build())
        self.assert_ends(self.start(), 0, "started\n")
