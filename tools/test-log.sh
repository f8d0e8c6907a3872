# shellcheck shell=bash
# Reads Maven's output for ./test and ./dkron, which define say. It uses no Python, which the short level does not require.
# The locale is C because the tools of macOS otherwise fail at bytes that are not UTF-8.

# show_progress [PREFIX]: prints a line for each module and each test class of the output on standard input, and the lines
# that start with PREFIX. No flag makes every sed or awk pass lines on at once.
show_progress() {
    local line module='^\[INFO\] Building (Dkron[^[]*[^[ ]) .*\[(.*)\]$' class='^\[[A-Z]*\].* Tests run: (.*) -- in (.*)$'
    { LC_ALL=C grep -a --line-buffered -E "Building Dkron|Tests run: ${1:+|^$1}" || true; } | while IFS= read -r line; do
        if [[ $line =~ $module ]]; then
            say "${BASH_REMATCH[2]} ${BASH_REMATCH[1]}"
        elif [[ $line =~ $class ]]; then
            say "    ${BASH_REMATCH[2]}: ${BASH_REMATCH[1]}"
        elif [[ -n ${1:-} && $line = "$1"* ]]; then
            echo "$line" >&2
        fi
    done
}

# count_tests LOG: prints how many tests passed and how many failed, from the summary of each module.
count_tests() {
    LC_ALL=C awk -F '[:,] ' '/ Tests run: [0-9]+, Failures: [0-9]+, Errors: [0-9]+, Skipped: [0-9]+$/ {
        failed += $(NF - 4) + $(NF - 2)
        passed += $(NF - 6) - $(NF - 4) - $(NF - 2) - $NF
    } END { print passed + 0, failed + 0 }' "$1"
}
