# shellcheck shell=bash
# Installs missing system packages. Sourced by ./dkron, ./test, ./lint and the scripts that install what tests start.

declare -F say > /dev/null || say() { echo "$0: $*" >&2; }

has() { command -v "$1" > /dev/null; }

# install_packages COMMAND:PACKAGE...
# Installs each package whose command is missing, and says so first. Where it cannot, it prints the command and fails.
install_packages() {
    local pair packages=()
    for pair in "$@"; do
        if ! has "${pair%%:*}" && [[ " ${packages[*]-} " != *" ${pair#*:} "* ]]; then
            packages+=("${pair#*:}")
        fi
    done
    [ ${#packages[@]} = 0 ] || apt_install "${packages[@]}"
}

# What the build needs. Maven and the launcher also accept a JDK that only JAVA_HOME names.
install_build_tools() {
    local jdk=(java:openjdk-17-jdk-headless javac:openjdk-17-jdk-headless)
    [ ! -x "${JAVA_HOME:-/nonexistent}/bin/javac" ] || jdk=()
    install_packages ${jdk[@]+"${jdk[@]}"} mvn:maven unzip:unzip "$@"
}

apt_install() {
    local manual="apt-get update && apt-get install $*" apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq -o Acquire::Retries=3)
    if ! has apt-get; then
        say "missing: $*. There is no apt-get here, so install their equivalents with this system's package manager."
        say "On Debian and Ubuntu the command is: $manual"
        return 1
    fi
    if [ "$(id -u)" = 0 ]; then
        say "installing with apt-get: $*"
    elif has sudo; then
        say "installing with sudo apt-get: $*"
        apt=(sudo "${apt[@]}")
    else
        say "missing: $*. There is no sudo here, so run this as root: $manual"
        return 1
    fi
    # One broken source fails the update, although the others may have the packages. Input and output belong to the
    # command that the caller runs next.
    "${apt[@]}" update < /dev/null >&2 || say "apt-get update failed; trying the package lists as they are"
    local packages=("$@")
    # Debian 13 has no JDK 17, and its default JDK is newer.
    if [[ $* = *openjdk-17-* ]] && [[ $(LC_ALL=C apt-cache policy openjdk-17-jdk-headless) != *'Candidate: '[0-9]* ]]; then
        packages=("${packages[@]/openjdk-17-/default-}")
    fi
    if ! "${apt[@]}" -y -o DPkg::Lock::Timeout=300 install --no-install-recommends "${packages[@]}" < /dev/null > /dev/null; then
        say "the installation failed; run this as root: $manual"
        return 1
    fi
}
