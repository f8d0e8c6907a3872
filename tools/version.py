#!/usr/bin/env python3
"""Keeps the project's version equal in all files that repeat it.

    version.py            prints the version; fails if a copy differs
    version.py VERSION    sets it everywhere, such as to 1.1.0 or 1.2.0-SNAPSHOT

The property "revision" of pom.xml is the original. The other poms refer to it, so they hold no copy.
"""

import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
VERSION = r"\d+\.\d+\.\d+(?:-SNAPSHOT|\.dev0)?"
PYTHON_PROJECT = "dkron-python/pyproject.toml"

PAGES = ("*.md", "docs/**/*.md", "examples/*/*.md")
HISTORY = ("CHANGELOG.md", "docs/5-operations/upgrading.md")  # name each release by its own number

# Files, and the text that precedes a copy in them.
PLACES = (
    (("pom.xml",), r"<revision>"),
    ((*PAGES, "examples/*/pom.xml"), r"<artifactId>dkron[a-z-]*</artifactId>\s*<version>"),
    # An image, a Gradle dependency, or a file or folder. The original's image is dkron/dkron.
    ((*PAGES, "contrib/**/*.yaml"), r"(?<!dkron/)\bdkron:|\bdkron(?:-[a-z]+)*[-_]|\bdkron(?:-[a-z]+)+[:/]"),
    (("contrib/helm/dkron/Chart.yaml",), r"(?m:^(?:version|appVersion): )"),
    (("Dockerfile",), r"image\.version="),
    ((PYTHON_PROJECT,), r'(?m:^version = ")'),
    (("dkron-node/package*.json",), r'"name": "dkron",\s*"version": "'),
)


@dataclass(frozen=True)
class Place:
    file: Path
    pattern: re.Pattern[str]  # group 1 precedes the version, which is group 2

    def spelling(self, version: str) -> str:
        """Python's packages have no snapshots, and call such a version a development release."""
        return version.replace("-SNAPSHOT", ".dev0") if self.file.match(PYTHON_PROJECT) else version


def places(root: Path) -> Iterator[Place]:
    for globs, before in PLACES:
        pattern = re.compile(f"({before})({VERSION})")
        files = {file for glob in globs for file in root.glob(glob)} - {root / name for name in HISTORY}
        yield from (Place(file, pattern) for file in sorted(files))


def current(root: Path) -> str:
    return (root / "pom.xml").read_text(encoding="utf-8").partition("<revision>")[2].partition("<")[0]


def differences(root: Path) -> list[str]:
    """Each copy that is not the version of pom.xml, as FILE:LINE: VERSION."""
    version, found = current(root), []
    for place in places(root):
        text = place.file.read_text(encoding="utf-8")
        for copy in place.pattern.finditer(text):
            if copy[2] != place.spelling(version):
                line = text.count("\n", 0, copy.end()) + 1
                found.append(f"{place.file.relative_to(root)}:{line}: {copy[2]}")
    return found


def set_version(root: Path, version: str) -> None:
    for place in places(root):
        text = place.file.read_text(encoding="utf-8")
        changed = place.pattern.sub(rf"\g<1>{place.spelling(version)}", text)
        if changed != text:
            place.file.write_text(changed, encoding="utf-8")


def main(arguments: list[str]) -> int:
    if len(arguments) > 1 or (arguments and not re.fullmatch(r"\d+\.\d+\.\d+(-SNAPSHOT)?", arguments[0])):
        print("usage: tools/version.py [VERSION], with a version such as 1.1.0 or 1.2.0-SNAPSHOT", file=sys.stderr)
        return 2
    if arguments:
        set_version(ROOT, arguments[0])
    version = current(ROOT)
    if found := differences(ROOT):
        print(*found, f"These differ from pom.xml; run tools/version.py {version}", sep="\n", file=sys.stderr)
        return 1
    print(version)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
