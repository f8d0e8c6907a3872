"""The removal of outdated classes before an incremental build."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPT = "liberty/src/build/sweep.sh"
CURRENT = "dkron-cli/target/classes/io/Main.class"
OUTDATED = "dkron-core/target/classes/io/Removed.class"
UNPACKED = "dkron-connectors/rocksdb/target/classes/org/RocksDB.class"
SOURCES = ("dkron-cli/src/main/java/io/Main.java", "dkron-core/src/main/java/io/Job.java")


class SweepTest(unittest.TestCase):
    def test_only_classes_whose_source_was_removed_are_deleted(self) -> None:
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in (SCRIPT, CURRENT, OUTDATED, UNPACKED, *SOURCES):
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).touch()
        shutil.copy(Path(__file__).parent.parent / SCRIPT, root / SCRIPT)

        subprocess.run([root / SCRIPT], check=True)

        left = {str(path.relative_to(root)) for path in root.rglob("*.class")}
        self.assertEqual(left, {CURRENT, UNPACKED})
