"""Paths of pages in messages and comments, which the site's link check does not see."""

import re
import unittest
from collections.abc import Iterable
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent

# Released servers print these, so a page that points to the new place stays at each.
IN_RELEASED_MESSAGES = [
    "docs/clustering.md",
    "docs/install.md",
    "docs/java.md",
    "docs/workers.md",
    "docs/stores/dynamodb.md",
    "docs/stores/redis.md",
]


def missing(pages: Iterable[str]) -> list[str]:
    return sorted(page for page in pages if not (ROOT / page).is_file())


class PagePathsTest(unittest.TestCase):
    def test_pages_that_released_messages_name_exist(self) -> None:
        self.assertEqual(missing(IN_RELEASED_MESSAGES), [])

    def test_the_section_that_the_released_chart_names_exists(self) -> None:
        self.assertIn("# Scale the servers\n", (ROOT / "docs/install.md").read_text(encoding="utf-8"))

    def test_pages_that_the_code_names_exist(self) -> None:
        files = [file for pattern in ("*/src/main/**/*", "*/*/src/main/**/*") for file in ROOT.glob(pattern)]
        named = {
            page
            for file in files
            if file.suffix in (".java", ".js", ".properties", ".xhtml", ".yaml")
            for page in re.findall(r"\bdocs/[\w/-]+\.md", file.read_text(encoding="utf-8"))
        }
        self.assertIn("docs/6-reference/job-fields.md", named)
        self.assertEqual(missing(named), [])
