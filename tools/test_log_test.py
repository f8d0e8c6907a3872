"""What ./test reads from Maven's output."""

import subprocess
import unittest
from pathlib import Path

LOG = """\
[INFO] Tests run: 7, Failures: 0, Errors: 0, Skipped: 1, Time elapsed: 0.4 s -- in io.dkron.FirstTest
[WARNING] Tests run: 7, Failures: 0, Errors: 0, Skipped: 1
nodes started by the tests: 9 {FailoverIT=3}
[ERROR] Tests run: 20, Failures: 2, Errors: 1, Skipped: 0
"""


def call(command: str) -> subprocess.CompletedProcess[str]:
    script = f'say() {{ echo "$*"; }}; . ./test-log.sh; {command}'
    return subprocess.run(
        ["bash", "-c", script], cwd=Path(__file__).parent, input=LOG, capture_output=True, text=True, check=False
    )


class TestLogTest(unittest.TestCase):
    def test_counts_each_test_once_and_no_skipped_one(self) -> None:
        self.assertEqual(call("count_tests -").stdout, "23 3\n")
