"""The choices of ./test changed and ./test remaining, on a small made-up project."""

import unittest
from pathlib import Path

from affected import EXPENSIVE, GROUPS, names, select, unaffected_groups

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


class GroupsTest(unittest.TestCase):
    def affected(self, *changed: str) -> set[str]:
        brokers = "dkron-tests/src/test/java/io/dkron/tests/connect/BrokersIT.java"
        files = FILES | {brokers: 'import io.dkron.tests.Api; Manual.blocks("brokers.md")'}
        return GROUPS.keys() - unaffected_groups(set(changed), files)

    def test_unrelated_changes_affect_no_group(self) -> None:
        self.assertEqual(self.affected(JOB, "docs/jobs.md", ".ci/baseline", "dkron-python/src/dkron/tasks.py"), set())

    def test_a_group_is_affected_through_the_classes_that_it_uses(self) -> None:
        self.assertEqual(self.affected(STORE), {"stores"})
        self.assertEqual(self.affected(SUPPORT), {"brokers"})

    def test_a_group_is_affected_by_the_files_that_it_reads(self) -> None:
        self.assertEqual(self.affected("docs/brokers.md"), {"brokers"})
        self.assertEqual(self.affected("contrib/helm/dkron/values.yaml"), {"kubernetes"})
        self.assertEqual(self.affected("examples/quarkus/pom.xml"), {"examples"})

    def test_build_files_and_unknown_files_affect_every_group(self) -> None:
        for path in ("pom.xml", "test", ".ci/run", "dkron-tests/install-brokers", "liberty/src/dist/bin/dkron", "new"):
            self.assertEqual(self.affected(path), set(GROUPS))

    def test_each_group_has_tests(self) -> None:
        root = Path(__file__).parent.parent
        tests = [str(path.relative_to(root)) for path in (root / "dkron-tests/src/test/java").rglob("*IT.java")]
        for name, group in GROUPS.items():
            self.assertTrue(group.test_code(tests), name)


if __name__ == "__main__":
    unittest.main()
