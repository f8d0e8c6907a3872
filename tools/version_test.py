"""The project has one version, and one command changes it."""

import re
import shutil
import tempfile
import unittest
from pathlib import Path

from version import PYTHON_PROJECT, ROOT, current, differences, places, set_version


class VersionTest(unittest.TestCase):
    def copy(self) -> Path:
        root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, root)
        for file in {place.file for place in places(ROOT)}:
            copy = root / file.relative_to(ROOT)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, copy)
        return root

    def test_all_copies_are_equal(self) -> None:
        self.assertEqual(differences(ROOT), [], f"run tools/version.py {current(ROOT)}")

    def test_each_module_takes_its_version_from_the_property(self) -> None:
        poms = [ROOT / "pom.xml", *ROOT.glob("*/pom.xml"), *ROOT.glob("*/*/pom.xml")]
        for pom in poms:
            if not {"examples", "target"} & set(pom.relative_to(ROOT).parts):
                with self.subTest(pom):
                    ours = r"<groupId>io\.dkron</groupId>\s*<artifactId>[^<]+</artifactId>\s*<version>([^<]+)"
                    versions = set(re.findall(ours, pom.read_text(encoding="utf-8")))
                    self.assertEqual(versions - {"${project.version}"}, {"${revision}"})

    def test_a_new_version_leaves_the_old_one_only_in_prose(self) -> None:
        root = self.copy()
        old = re.compile(rf"(?<![\d.]){re.escape(current(root))}(?!\.?\d|-SNAPSHOT)")

        set_version(root, "77.1.0")

        self.assertEqual(differences(root), [])
        for file in {place.file for place in places(root)}:
            text = file.read_text(encoding="utf-8")
            if file.suffix == ".md":
                text = "".join(re.findall(r"(?ms)^ *```.*?^ *```", text))
            if file != root / "pom.xml" and file.name != "package-lock.json":  # a dependency may have the same number
                with self.subTest(file.relative_to(root)):
                    self.assertEqual([line for line in text.splitlines() if old.search(line)], [], "extend PLACES")

    def test_a_copy_that_differs_is_named(self) -> None:
        root = self.copy()
        (root / "docs/new.md").write_text("# New\ndocker run dkron:0.1.0\ndocker run dkron/dkron:4.0.0\n")

        self.assertEqual(differences(root), ["docs/new.md:2: 0.1.0"])

    def test_a_snapshot_is_a_development_release_in_python(self) -> None:
        root = self.copy()

        set_version(root, "77.1.0-SNAPSHOT")

        self.assertEqual(current(root), "77.1.0-SNAPSHOT")
        self.assertIn('version = "77.1.0.dev0"', (root / PYTHON_PROJECT).read_text())
        self.assertEqual(differences(root), [])
