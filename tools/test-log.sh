# shellcheck shell=bash
# Reads Maven's output for ./test, which defines say. It uses no Python, which the short level does not require.

# Prints a line for each module and each test class of the output on standard input.
show_progress() {
    sed -un 's/^\[INFO\] Building \(Dkron[^[]*[^[ ]\) .*\[\(.*\)\]$/test: \2 \1/p; s/^\[[A-Z]*\].* Tests run: \(.*\) -- in \(.*\)$/test:     \2: \1/p; s/^\[[A-Z]*\].* Tests run: \(.*\) <<<.* -- in \(.*\)$/test:     \2: \1/p' >&2
}

# count_tests LOG: prints how many tests passed and how many failed, from the summary of each module.
count_tests() {
    awk -F '[:,] ' '/ Tests run: [0-9]+, Failures: [0-9]+, Errors: [0-9]+, Skipped: [0-9]+$/ {
        failed += $(NF - 4) + $(NF - 2)
        passed += $(NF - 6) - $(NF - 4) - $(NF - 2) - $NF
    } END { print passed + 0, failed + 0 }' "$1"
}

# check_node_starts LOG LIMIT: starting nodes is the largest cost of the tests, and unlike seconds it is the same on any machine.
check_node_starts() {
    local starts
    starts=$(sed -n 's/.*nodes started by the tests: \([0-9]*\).*/\1/p' "$1" | tail -n 1)
    if ((${starts:-0} > $2)); then
        say "the tests started $starts nodes, but this level allows $2; use a shared node, or move a test to a longer level"
        return 1
    fi
}
