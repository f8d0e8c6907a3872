"""Tests that ./test full leaves out run only if the workflow names their part."""

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).parent.parent


class WorkflowTest(unittest.TestCase):
    def test_every_part_of_the_whole_run_is_scheduled(self) -> None:
        parts = re.findall(r"^ +(\w+)\) rounds=", (ROOT / "test").read_text(), re.MULTILINE)
        scheduled = re.findall(r'"all (\w+)"', (ROOT / ".github/workflows/test.yml").read_text())
        self.assertIn("rest", parts)
        self.assertCountEqual(scheduled, parts)
