"""Finds what macOS lacks in a shell script: programs and flags outside macos-programs.txt, and bash after 3.2.

A line that ends with "# not on macOS" is left out; if it opens a function, so is the function. This reads the shell
that we write, not all of it: it does not see a program that a variable names, or that another program starts.
"""

import re
from collections.abc import Iterator
from pathlib import Path

# Of bash 3.2, with their flags.
BUILTINS = """cd -P, command -v, declare -F -a, echo -n, export, local -a, printf -v, read -a -d -n -r,
    set -e -o -u, ulimit -S -n, unset, wait, trap, shift, return, exit, break, continue, :, ."""
# Keywords, and programs that the scripts look for before they start them. Their arguments are not checked.
UNCHECKED = {"[", "for", "case", "esac", "fi", "done", "}", "mvn", "python3", "xcode-select", "/usr/libexec/java_home"}
BEFORE_COMMAND = re.compile(r"if|then|elif|else|while|until|do|exec|time|!|\{|\w+(\[.*\])?\+?=.*", re.S)
REFUSED = {
    r"\$\{\w+(\[[^]]*\])?(\^|,|@[A-Za-z]|:[\w ]+: ?-\d)|\$\{\w+\[-": "an expansion of bash 4",
    r"\|&|&>>|;&|(?<!\$)\{\w+\}[<>]|\[ (! )?-v |\{\d+\.\.\d+\.\.|%\(.*\)T|\$'[^']*\\u": "syntax of bash 4",
    r"\b(BASHPID|EPOCHSECONDS|EPOCHREALTIME|SRANDOM)\b": "a variable of a newer bash",
    r"\b(sed|grep) .*\\[?+|sSwWb<>]|\bsed .*[;' ][tb] ?\w*;": "a GNU extension of sed or grep",
    r"\bdate .*%N|\bhead -[nc] ?-\d": "a GNU extension of date or head",
}
# Comments, arithmetic, conditions, redirections and the names of new functions hold no command.
NO_COMMAND = re.compile(r"#.*|\\\n|\(\(.*?\)\)+|\[\[ .*? \]\]|\d*[<>]+&?(?!\()|\w+\(\)")
PATTERN = re.compile(r"\s*[^\s()]+( \| [^\s()]+)*\)")


class Scanner:
    """Splits a script into the words of its commands, including those in substitutions."""

    def __init__(self, script: str) -> None:
        self.rest = script
        self.commands: list[list[str]] = []
        while self.rest:
            self.commands += self.block()

    def take(self, pattern: str | re.Pattern[str]) -> str:
        found = re.match(pattern, self.rest)
        self.rest = self.rest[found.end() :] if found else self.rest
        return found[0] if found else ""

    def block(self) -> list[list[str]]:
        """The commands up to the closing parenthesis."""
        commands: list[list[str]] = [[]]
        while self.rest and not self.take(r"\)"):
            if skipped := self.take(r"[ \t]+") or self.take(NO_COMMAND):
                if re.fullmatch(r"\d*[<>]+&?", skipped):
                    self.take(" *")
                    self.word()
            elif commands[-1][-3::2] == ["case", "in"] or self.take(";;"):
                self.take(r"(\s*#.*)*")
                self.take(PATTERN)
                commands.append([])
            elif self.take(r"[\n;|&]"):
                commands.append([])
            else:
                commands[-1].append(self.word())
        return commands

    def word(self) -> str:
        word, quoted = "", False
        while self.rest and (quoted or self.rest[0] not in " \t\n;|&)"):
            if self.take(r"\$\(\(.*?\)\)"):
                word += "$"
            elif self.take(r"\$\(" if quoted else r"[$<>]\(" if word else r"[$<>]?\("):
                self.commands.extend(self.block())
                word += "$"
            elif self.take('"'):
                quoted = not quoted
            elif not quoted and self.take(r"\("):
                self.block()  # the elements of an array
            else:
                word += self.take(r"(?s)\\.|." if quoted else r"(?s)\\.|'[^']*'|\$\{[^{}(]*\}|.")
        return word


def allowed_flags() -> dict[str, list[str]]:
    lines = Path(__file__).with_name("macos-programs.txt").read_text().splitlines() + BUILTINS.split(",")
    return {words[0]: words[1:] for line in lines if (words := line.partition("#")[0].split())}


def functions(script: str) -> set[str]:
    return set(re.findall(r"(\w+)\(\) \{", script))


def problems(script: str, known: set[str]) -> Iterator[str]:
    """What would fail on macOS. Known are the names of our own functions and scripts."""
    script = re.sub(r"(?m)^\w+\(\) \{ # not on macOS\n(.*\n)*?\}$|^.* # not on macOS$|^ *#.*", "", script)
    for pattern, what in REFUSED.items():
        yield from (f"{found[0]}: {what}" for found in re.finditer(pattern, script))
    for array in re.findall(r"(\w+)=\(\)", script):
        if re.search(r'(?<!\+)"\$\{' + array + r'\[[@*]\]\}"', script):
            yield f'{array}: an empty array is unset in bash 3.2; write ${{{array}[@]+"${{{array}[@]}}"}}'
    allowed = allowed_flags()
    for words in Scanner(script).commands:
        while words and BEFORE_COMMAND.fullmatch(words[0]):
            words = words[1:]
        if not words or words[0].startswith("$") or words[0] in UNCHECKED | known:
            continue
        if words[0] not in allowed:
            yield f"{words[0]}: not in macos-programs.txt"
            continue
        flags = allowed[words[0]]
        for word in words[1:]:
            if words[0] == "env" and word.startswith("$"):
                break  # the rest belongs to the program that it starts
            if word.startswith("-") and word not in flags and any(f"-{letter}" not in flags for letter in word[1:]):
                yield f"{words[0]} {word}: not in macos-programs.txt"
