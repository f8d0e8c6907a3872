#!/usr/bin/env python3
"""Chooses the tests that the changes since a commit can affect, for ./test changed.

    affected.py COMMIT    prints arguments for Maven, one a line, or "nothing"; explains its choice on standard error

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
DOCUMENT = re.compile(r"(docs|contrib)/.*|[^/]*\.md|LICENSE|Dockerfile|\.dockerignore")

# Integration tests that run only if a changed file of the product, or one that refers to it, has such a path.
EXPENSIVE = {
    "StoreClusterIT": r"dkron-connectors/|dkron-server/.*/(cluster|lease|store)/",
    "StoreExamplesIT": r"dkron-connectors/|dkron-server/.*/(cluster|lease|store)/",
    "BrokersIT": r"dkron-brokers/|dkron-agent/.*/(executor|plugin)/",
    "InstallationIT": r"dkron-cli/.*/(launch/|Main\.java)",
    "ContainerRunIT": r"dkron-agent/.*/(container|run|journal)/|.*/(Container|Image)\w*\.java",
    "ContainerContractIT": r"dkron-agent/.*/(container|executor|run)/|.*/(Container|Image)\w*\.java",
    "ContainerKillIT": r"dkron-agent/.*/(container|run|journal)/",
    "KubernetesExecutorIT": r"dkron-kubernetes/|dkron-agent/.*/(container|run)/|.*/(Kubernetes|RunTransfer)\w*\.java",
    "StockLibertyIT": r"dkron-(ejb|connectors/adapter)/|.*/(WEB|META)-INF/",
    "ClusterFaultsIT": r"(?!dkron-web/)",
    "ClusterCutsIT": r"(?!dkron-web/)",
    "RollingUpgradeIT": r"(?!dkron-web/)",
    "KillLoopIT": r"(?!dkron-web/)",
}
PACKAGING = ("liberty/", "dkron-ear/")  # runs the expensive tests too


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


def select(changed: set[str], files: Mapping[str, str]) -> Selection | str:
    """The tests to run, or the name of a changed file that can affect all. files: the text of each file, by path."""
    modules = {path.removesuffix("/pom.xml") for path in files if path.endswith("/pom.xml")}
    module = {path: module_of(path, modules) for path in changed | files.keys()}
    code = {path for path in changed if not DOCUMENT.fullmatch(path)}
    for path in sorted(code):
        if not module[path] or path.endswith("pom.xml") or not path.startswith(module[path] + "/src/"):
            return path

    users = users_by_file(files)
    reading = with_users(readers(changed, files), users)
    # Nothing shows who uses a resource or used a deleted class, so these count as changes of all the code beside them.
    unknown = {(module[path], is_test_code(path)) for path in code if not (class_name(path) and path in files)}
    code |= {path for path in files if (module[path], is_test_code(path)) in unknown}
    affected = with_users(code, users)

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


def main(commit: str) -> None:
    new = git("ls-files", "-z", "--others", "--exclude-standard")
    changed = git("diff", "-z", "--name-only", "--no-renames", commit, "--") | new
    present = (Path(path) for path in git("ls-files", "-z") | new if not DOCUMENT.fullmatch(path))
    files = {str(path): path.read_text(errors="replace") for path in present if path.is_file()}
    say(f"files changed since {commit[:12]}: {len(changed)}")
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
    main(sys.argv[1])
