"""The scripts that run on macOS use only what it has."""

import unittest
from pathlib import Path

from portability import functions, problems

SCRIPTS = {
    name: (Path(__file__).parent.parent / name).read_text()
    for name in (
        "dkron",
        "test",
        "tools/packages.sh",
        "tools/test-log.sh",
        "liberty/runtime/cut.sh",
        "liberty/src/build/sweep.sh",
        "liberty/src/dist/bin/dkron",
    )
}
KNOWN = functions("".join(SCRIPTS.values())) | set(SCRIPTS)

BAD = r"""flock 9
cores=$(nproc)
cd "$(dirname "$(readlink -f "$0")")"
cat a | sha256sum
if true; then LC_ALL=C sed -un p; fi
case $1 in a | b) setsid x ;; esac
(cd a && find . -printf '%P')
while read -r a; do :; done < <(env -0)
a=(b "$(realpath c)")
rm --force a
grep 'a\?' b
sed 's/a/b/; t; p'
date +%s%N
declare -A a
mapfile a
wait -n
echo "${a,,}"
echo "${a[-1]}"
cat a |& cat
exec {fd}> a
[[ -v a ]]
a=(); echo "${a[@]}" b"""


class PortabilityTest(unittest.TestCase):
    def test_our_scripts_pass(self) -> None:
        for name, script in SCRIPTS.items():
            with self.subTest(name):
                self.assertEqual(list(problems(script, KNOWN)), [])

    def test_each_script_is_read_to_its_end(self) -> None:
        for name, script in SCRIPTS.items():
            with self.subTest(name):
                self.assertIn("nproc: not in macos-programs.txt", problems(script + "nproc\n", KNOWN))

    def test_refuses_what_macos_lacks(self) -> None:
        for line in BAD.splitlines():
            with self.subTest(line):
                self.assertTrue(list(problems(line, set())))

    def test_a_mark_covers_only_its_line_or_function(self) -> None:
        script = "flock 9 # not on macOS\nf() { # not on macOS\n    setsid a\n}\nnproc\n"
        self.assertEqual(list(problems(script, set())), ["nproc: not in macos-programs.txt"])
