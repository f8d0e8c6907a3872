#!/usr/bin/env python3
"""Chooses the tests that the changes since a commit can affect, for ./test changed and ./test remaining.

    affected.py COMMIT             prints arguments for Maven, one a line, or "nothing"
    affected.py --groups COMMIT    prints a line with the GROUPS that are not affected, and then the arguments for Maven
                                   that leave out only those

Both explain their choice on standard error.

A module's unit tests run if any of its files refers to a changed file, directly or through other files. Integration
tests see the product from outside, so any change of it runs them all, except those in EXPENSIVE. A change that these
rules do not cover runs everything.
"""

import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

INTEGRATION = "dkron-tests"

# Files that no build reads. They affect only the tests that name them.
DOCUMENT = re.compile(r"(docs|contrib)/.*|[^/]*\.md|LICENSE|Dockerfile|\.dockerignore|\.ci/baseline")

STORES = r"dkron-connectors/|dkron-server/.*/(cluster|lease|store)/"
BROKERS = r"dkron-brokers/|dkron-agent/.*/(executor|plugin)/"
CONTAINERS = r"dkron-agent/.*/(container|executor|run|journal)/|.*/(Container|Image)\w*\.java"
KUBERNETES = r"dkron-kubernetes/|dkron-agent/.*/(container|run)/|.*/(Kubernetes|RunTransfer)\w*\.java"

# Integration tests that run only if a changed file of the product, or one that refers to it, has such a path.
EXPENSIVE = {
    "StoreClusterIT": STORES,
    "StoreExamplesIT": STORES,
    "BrokersIT": BROKERS,
    "InstallationIT": r"dkron-cli/.*/(launch/|Main\.java)",
    "ContainerRunIT": r"dkron-agent/.*/(container|run|journal)/|.*/(Container|Image)\w*\.java",
    "ContainerContractIT": CONTAINERS,
    "ContainerKillIT": r"dkron-agent/.*/(container|run|journal)/",
    "KubernetesExecutorIT": KUBERNETES,
    "StockLibertyIT": r"dkron-(ejb|connectors/adapter)/|.*/(WEB|META)-INF/",
    "ClusterFaultsIT": r"(?!dkron-web/)",
    "ClusterCutsIT": r"(?!dkron-web/)",
    "RollingUpgradeIT": r"(?!dkron-web/)",
    "KillLoopIT": r"(?!dkron-web/)",
}
PACKAGING = ("liberty/", "dkron-ear/")  # runs the expensive tests too


@dataclass(frozen=True)
class Group:
    """Tests that need much installation or time. Both fields are patterns for the start of a path."""

    tests: str  # its test code, below the package of the integration tests
    triggers: str  # the other files that it tests or reads

    def test_code(self, files: Iterable[str]) -> set[str]:
        return {path for path in files if re.match(f"{INTEGRATION}/src/test/java/io/dkron/tests/({self.tests})", path)}


GROUPS = {
    "brokers": Group("connect/BrokersIT", BROKERS),
    "containers": Group("container/", CONTAINERS),
    "examples": Group(
        "libraries/(JavaApplicationsIT|Framework)",
        r"examples/|dkron-(bom|cdi|client|spring-boot-starter|worker|worker-test)/|.*/src/main/.*/worker/",
    ),
    "kubernetes": Group("kubernetes/|chart/", KUBERNETES + r"|contrib/(helm|kubernetes)/|dkron-agent/.*/config/"),
    "stores": Group("cluster/Store(Cluster|Examples)IT", STORES + r"|docs/5-operations/stores"),
}
# Files without Java code whose effect on the groups is known: none, unless a group names them.
INDEPENDENT = re.compile(r"(examples|dkron-(python|node)|\.github|tools/(lint|manual))/.*")


@dataclass(frozen=True)
class Selection:
    modules: frozenset[str]  # all their unit tests run
    tests: frozenset[str]  # paths of all test classes that run


def module_of(path: str, modules: Iterable[str]) -> str:
    """The innermost module that holds the file; empty if none does."""
    return max((module for module in modules if path.startswith(module + "/")), key=len, default="")


def is_test_code(path: str) -> bool:
    return "/src/test/" in path


def is_test_class(path: str) -> bool:
    return "/src/test/java/" in path and path.endswith(("Test.java", "Tests.java", "IT.java"))


def class_name(path: str) -> str:
    """The qualified name of the class in a Java file; empty for other files."""
    found = re.search(r"/src/\w+/java/(.*)\.java$", path)
    return found[1].replace("/", ".") if found else ""


def users_by_file(files: Mapping[str, str]) -> dict[str, set[str]]:
    """For each file, those that name its class, or load the services that it lists."""
    classes, services = defaultdict(set), defaultdict(set)
    for path in files:
        classes[class_name(path)].add(path)
        if "/META-INF/services/" in path:
            services[path.rpartition(".")[2]].add(path)
    users = defaultdict(set)
    for path, text in files.items():
        code = re.sub(r"(?m)^\s*(/\*\*|\* |//).*", "", text)  # a link in a comment is no dependency
        package = class_name(path).rpartition(".")[0]
        packages = [package, *re.findall(r"import ([a-z0-9.]+)\.\*;", code)]
        names = set(re.findall(r"\bio\.dkron\.[a-z0-9.]*[A-Z]\w*", code))
        names.update(f"{each}.{word}" for word in set(re.findall(r"\b[A-Z]\w*", code)) for each in packages)
        used = [file for name in names & classes.keys() for file in classes[name]]
        used += [file for name in re.findall(r"ServiceLoader\.load\(\s*(\w+)\.class", code) for file in services[name]]
        for file in used:
            users[file].add(path)
    return users


def with_users(start: Iterable[str], users: Mapping[str, set[str]]) -> set[str]:
    found = set(start)
    pending = list(found)
    while pending:
        new = users.get(pending.pop(), set()) - found
        found |= new
        pending += new
    return found


def readers(changed: Iterable[str], files: Mapping[str, str]) -> set[str]:
    """Test code that names the top folder of a changed file outside its own module, and so may read that file."""
    tops = {path.partition("/")[0] for path in changed if not is_test_code(path)}
    if any(top.endswith(".md") for top in tops):
        tops.add("docs")
    patterns = {top: re.compile("[\"'/]" + re.escape(top) + "[\"'/]") for top in tops}
    return {
        path
        for path, text in files.items()
        if is_test_code(path) and any(not path.startswith(top) and it.search(text) for top, it in patterns.items())
    }


def modules_by_file(changed: set[str], files: Mapping[str, str]) -> dict[str, str]:
    modules = {path.removesuffix("/pom.xml") for path in files if path.endswith("/pom.xml")}
    return {path: module_of(path, modules) for path in changed | files.keys()}


def first_build_file(code: Iterable[str], module: Mapping[str, str]) -> str:
    """A file that is not in the sources of a module, and so can affect any test; empty if there is none."""
    for path in sorted(code):
        if not module[path] or path.endswith("pom.xml") or not path.startswith(module[path] + "/src/"):
            return path
    return ""


def with_neighbours(code: set[str], files: Mapping[str, str], module: Mapping[str, str]) -> set[str]:
    """Nothing shows who uses a resource or used a deleted class, so these count as changes of all code beside them."""
    unknown = {(module[path], is_test_code(path)) for path in code if not (class_name(path) and path in files)}
    return code | {path for path in files if (module[path], is_test_code(path)) in unknown}


def unaffected_groups(changed: set[str], files: Mapping[str, str]) -> list[str]:
    """The groups whose tests the changes cannot affect; none if that cannot be told."""
    module = modules_by_file(changed, files)
    code = {path for path in changed if not (DOCUMENT.fullmatch(path) or INDEPENDENT.fullmatch(path))}
    if first_build_file(code, module) or any(path.startswith(PACKAGING) for path in code):
        return []
    affected = with_users(with_neighbours(code, files, module), users_by_file(files)) | changed

    def is_affected(group: Group) -> bool:
        tests = group.test_code(files)
        return (
            not tests.isdisjoint(affected)
            or any(re.match(group.triggers, path) for path in affected)
            or any(Path(document).name in files[test] for document in changed - code for test in tests)
        )

    return [name for name, group in GROUPS.items() if not is_affected(group)]


def select(changed: set[str], files: Mapping[str, str]) -> Selection | str:
    """The tests to run, or the name of a changed file that can affect all. files: the text of each file, by path."""
    module = modules_by_file(changed, files)
    code = {path for path in changed if not DOCUMENT.fullmatch(path)}
    if build_file := first_build_file(code, module):
        return build_file

    users = users_by_file(files)
    reading = with_users(readers(changed, files), users)
    affected = with_users(with_neighbours(code, files, module), users)

    whole = {module[path] for path in affected} | {module[path] for path in reading if not class_name(path)}
    if code:
        whole.add(INTEGRATION)  # its unit tests check lists of all other tests
    tests = {path for path in files if module[path] in whole and not path.endswith("IT.java")} | affected | reading
    product = {path for path in affected if not is_test_code(path) and module[path] != INTEGRATION}
    if product:
        for path in files:
            trigger = EXPENSIVE.get(Path(path).stem, "")
            if path.endswith("IT.java") and any(re.match(trigger, it) or it.startswith(PACKAGING) for it in product):
                tests.add(path)
    classes = frozenset(path for path in tests if is_test_class(path) and path in files)
    return Selection(frozenset(whole & {module[path] for path in classes}), classes)


def git(*arguments: str) -> set[str]:
    output = subprocess.run(["git", *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout
    return set(output.split("\0")) - {""}


def say(text: str) -> None:
    print(f"test: {text}", file=sys.stderr)


def names(paths: Iterable[str]) -> list[str]:
    return sorted({Path(path).stem for path in paths})


def read_changes(commit: str) -> tuple[set[str], dict[str, str]]:
    """The paths that differ from the commit, and the text of each file that is no document."""
    new = git("ls-files", "-z", "--others", "--exclude-standard")
    changed = git("diff", "-z", "--name-only", "--no-renames", commit, "--") | new
    present = (Path(path) for path in git("ls-files", "-z") | new if not DOCUMENT.fullmatch(path))
    files = {str(path): path.read_text(errors="replace") for path in present if path.is_file()}
    say(f"files changed since {commit[:12]}: {len(changed)}")
    return changed, files


def print_groups(changed: set[str], files: Mapping[str, str]) -> None:
    groups = unaffected_groups(changed, files)
    say("left out, because these changes cannot affect them: " + (", ".join(groups) or "nothing"))
    print(" ".join(groups))
    left_out = names(path for name in groups for path in GROUPS[name].test_code(files) if is_test_class(path))
    if left_out:
        print("-Dit.test=" + ",!".join(["*IT", *left_out]))
    if "stores" in groups:
        print("-Ddkron.tests.skipStores=true")


def print_selection(changed: set[str], files: Mapping[str, str]) -> None:
    selection = select(changed, files)
    if isinstance(selection, str):
        say(f"running everything, because {selection} can affect any test")
        return
    if not selection.tests:
        say("no test is affected")
        print("nothing")
        return
    unit = [path for path in selection.tests if not path.endswith("IT.java")]
    integration = names(selection.tests.difference(unit))
    left_out = names(path for path in files.keys() - selection.tests if path.endswith("IT.java"))
    single = names(path for path in unit if not module_of(path, selection.modules))
    say("unit tests: " + (", ".join(sorted(selection.modules) + single) or "none"))
    if len(left_out) < len(integration):
        say("integration tests: all" + (" but " + ", ".join(left_out) if left_out else ""))
    else:
        say("integration tests: " + (", ".join(integration) or "none"))
    print("-Dtest=" + (",".join(names(unit)) or "None"))
    print("-Dsurefire.failIfNoSpecifiedTests=false")
    print("-Dit.test=" + ",".join(integration) if integration else "-DskipITs")


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["--groups", base]:
            print_groups(*read_changes(base))
        case [base]:
            print_selection(*read_changes(base))
        case _:
            sys.exit(__doc__)
