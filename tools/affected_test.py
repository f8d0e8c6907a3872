"""The choice of ./test changed, on a small made-up project."""

import unittest
from pathlib import Path

from affected import EXPENSIVE, names, select

JOB = "dkron-core/src/main/java/io/dkron/core/Job.java"
STORE = "dkron-core/src/main/java/io/dkron/core/Store.java"
ETCD = "dkron-connectors/etcd/src/main/java/io/dkron/etcd/Etcd.java"
OPENAPI = "dkron-jaxrs/src/main/resources/openapi.json"
SUPPORT = "dkron-tests/src/test/java/io/dkron/tests/Api.java"
MODULES = ("core", "connectors/etcd", "connectors/adapter", "jaxrs", "web", "tests")
FILES = {f"dkron-{module}/pom.xml": "" for module in MODULES} | {
    JOB: "",
    STORE: "/** Holds a {@link Job}. */\nEntry get();",
    "dkron-core/src/main/java/io/dkron/core/Entry.java": "",
    "dkron-core/src/test/java/io/dkron/core/JobTest.java": "",
    "dkron-core/src/test/java/io/dkron/core/ManualTest.java": 'Path.of("..", "docs", "jobs.md")',
    ETCD: "import io.dkron.core.Store;",
    "dkron-connectors/etcd/src/main/resources/META-INF/services/io.dkron.core.Connector": "io.dkron.etcd.Etcd",
    "dkron-connectors/etcd/src/test/java/io/dkron/etcd/EtcdTest.java": "",
    "dkron-connectors/adapter/src/main/java/io/dkron/adapter/Loader.java": "ServiceLoader.load(Connector.class)",
    "dkron-connectors/adapter/src/test/java/io/dkron/adapter/LoaderTest.java": "",
    OPENAPI: "",
    "dkron-web/src/test/js/api.test.js": f"read('../../{OPENAPI}')",
    "dkron-web/src/test/java/io/dkron/web/ScriptsTest.java": "",
    SUPPORT: "",
    "dkron-tests/src/test/java/io/dkron/tests/JobsIT.java": "Api api;",
    "dkron-tests/src/test/java/io/dkron/tests/StoreClusterIT.java": "",
}


def chosen(*changed: str) -> list[str] | str:
    selection = select(set(changed), FILES)
    return selection if isinstance(selection, str) else names(selection.tests)


class AffectedTest(unittest.TestCase):
    def test_a_class_that_no_store_uses_leaves_the_stores_out(self) -> None:
        self.assertEqual(chosen(JOB), ["JobTest", "JobsIT", "ManualTest"])

    def test_a_change_reaches_the_stores_through_their_interface(self) -> None:
        tests = chosen("dkron-core/src/main/java/io/dkron/core/Entry.java")
        self.assertLessEqual({"EtcdTest", "StoreClusterIT"}, set(tests))

    def test_a_service_affects_those_who_load_it(self) -> None:
        self.assertEqual(chosen(ETCD), ["EtcdTest", "JobsIT", "LoaderTest", "StoreClusterIT"])

    def test_resources_and_deleted_classes_count_as_their_whole_module(self) -> None:
        for path in ("dkron-core/src/main/resources/words.txt", "dkron-core/src/main/java/io/dkron/core/Gone.java"):
            self.assertIn("EtcdTest", chosen(path))

    def test_files_affect_the_tests_that_read_them(self) -> None:
        self.assertEqual(chosen("docs/jobs.md"), ["ManualTest"])
        self.assertIn("ScriptsTest", chosen(OPENAPI))
        self.assertEqual(chosen("LICENSE"), [])

    def test_test_support_affects_only_its_users(self) -> None:
        self.assertEqual(chosen(SUPPORT), ["JobsIT"])

    def test_build_files_and_unknown_files_affect_everything(self) -> None:
        for path in ("pom.xml", "dkron-web/pom.xml", "server.xml", "dkron-connectors/etcd/install-server", "new/file"):
            self.assertEqual(chosen(JOB, path), path)

    def test_the_expensive_tests_exist(self) -> None:
        tests = (Path(__file__).parent.parent / "dkron-tests/src/test/java").rglob("*IT.java")
        self.assertLessEqual(set(EXPENSIVE), {path.stem for path in tests})


if __name__ == "__main__":
    unittest.main()
