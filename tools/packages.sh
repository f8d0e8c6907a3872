# shellcheck shell=bash
# Installs missing system packages. Sourced by ./dkron, ./test, ./lint and the scripts that install what tests start.

declare -F say > /dev/null || say() { echo "$0: $*" >&2; }

has() { command -v "$1" > /dev/null; }

on_macos() { [[ $OSTYPE = darwin* ]]; }

# install_packages COMMAND:PACKAGE...
# Installs each package whose command is missing, and says so first. Where it cannot, it prints the command and fails.
install_packages() {
    local pair packages=()
    for pair in "$@"; do
        if ! has "${pair%%:*}" && [[ " ${packages[*]-} " != *" ${pair#*:} "* ]]; then
            packages+=("${pair#*:}")
        fi
    done
    [ ${#packages[@]} = 0 ] || apt_install ${packages[@]+"${packages[@]}"}
}

# What the build needs. Maven and the launcher also accept a JDK that only JAVA_HOME names.
install_build_tools() {
    if on_macos; then
        require_macos_build_tools
        return
    fi
    local jdk=(java:openjdk-17-jdk-headless javac:openjdk-17-jdk-headless)
    [ ! -x "${JAVA_HOME:-/nonexistent}/bin/javac" ] || jdk=()
    install_packages ${jdk[@]+"${jdk[@]}"} mvn:maven unzip:unzip "$@"
}

# Exports JAVA_HOME, since Homebrew's Maven would otherwise use another JDK than the launcher. Installs nothing.
require_macos_build_tools() {
    local missing=
    if [ -z "${JAVA_HOME:-}" ]; then
        JAVA_HOME=$(macos_jdk) || missing=' openjdk@17'
    elif [ ! -x "$JAVA_HOME/bin/javac" ]; then
        say "JAVA_HOME is $JAVA_HOME, which holds no JDK; correct it or unset it"
        return 1
    fi
    has mvn || missing="$missing maven"
    if [ -n "$missing" ]; then
        say "the build needs a JDK 17 or newer and Maven. Install what is missing with Homebrew: brew install$missing"
        return 1
    fi
    export JAVA_HOME
}

# Prints the home of the JDK that bin/dkron chooses too. /usr/bin/java exists without a JDK, and Homebrew neither
# registers its JDKs nor puts them on the PATH.
macos_jdk() {
    local java home
    if java=$(command -v java) && [ "$java" != /usr/bin/java ]; then
        home=$("$java" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p') || true
    else
        home=$(/usr/libexec/java_home -F -v 17+ 2> /dev/null) || true
    fi
    for home in "$home" {"${HOMEBREW_PREFIX:-/opt/homebrew}",/usr/local}/opt/openjdk{@17,@21,@25,}/libexec/openjdk.jdk/Contents/Home; do
        if [ -n "$home" ] && [ -x "$home/bin/javac" ]; then
            echo "$home"
            return
        fi
    done
    return 1
}

apt_install() { # not on macOS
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
