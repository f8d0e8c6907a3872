#!/usr/bin/env python3
"""Reads the reports of the tests that ran, below the current folder, and prints for ./test:

report.py failed                    each test that failed, with the first line of its message
report.py skipped                   each test that this machine could not run; not those that only ./test all runs
report.py times SECONDS CPU CORES   where the time went; CPU: hundredths of a second of all processes together
"""
import collections
import glob
import sys
import xml.etree.ElementTree as xml


def suites():
    for folder in ("*/target/*-reports", "dkron-connectors/*/target/*-reports"):
        for file in sorted(glob.glob(folder + "/TEST-*.xml")):
            yield file.split("/target/")[0], xml.parse(file).getroot()


def short(name):
    return name.rsplit(".", 1)[-1]


def cases(*kinds):
    for _, suite in suites():
        for case in suite.iter("testcase"):
            for kind in kinds:
                for found in case.iter(kind):
                    yield "%s.%s" % (short(case.get("classname")), case.get("name")), found


def failed():
    for name, failure in cases("failure", "error"):
        message = (failure.get("message") or failure.text or "").strip().splitlines()
        print("    %s: %s" % (name, (message or [failure.get("type", "")])[0][:200]))


def skipped():
    for name, skip in cases("skipped"):
        why = "%s %s" % (skip.get("message"), skip.text)
        if "dkron.tests.long" not in why and "the backend " not in why:  # what a kind of store does not have
            reason = skip.get("message") or (skip.text or "").strip().partition("\n")[0].split("Assumption failed: ")[-1]
            print("    %s: %s" % (name, reason))


def times(took, used, cores):
    modules, classes = collections.Counter(), {}
    for module, suite in suites():
        seconds = float(suite.get("time").replace(",", ""))
        modules[module] += seconds
        classes[short(suite.get("name"))] = seconds
    print("    tests, in seconds: " + ", ".join("%s %d" % pair for pair in modules.most_common()))
    print("    the slowest: " + ", ".join("%s %d" % c for c in sorted(classes.items(), key=lambda c: -c[1])[:10]))
    print("    %d cores were busy for %d %% of %d s" % (cores, used / max(1, took) / cores, took))


if __name__ == "__main__":
    {"failed": failed, "skipped": skipped, "times": times}[sys.argv[1]](*map(int, sys.argv[2:]))
