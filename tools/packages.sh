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
    local jdk=(java:openjdk-25-jdk-headless javac:openjdk-25-jdk-headless)
    [ ! -x "${JAVA_HOME:-/nonexistent}/bin/javac" ] || jdk=()
    install_packages ${jdk[@]+"${jdk[@]}"} mvn:maven unzip:unzip "$@" && use_current_maven
}

# Puts the Maven that pom.xml names on the PATH if the installed one is older than 3.10, as Debian's is. The old one
# fetches it, so the user's mirrors and proxies apply.
use_current_maven() { # not on macOS
    local version home download
    [[ $(mvn -B -v 2> /dev/null) =~ Apache\ Maven\ 3\.[0-9]\. ]] || return 0
    version=$(sed -n 's|.*<version.maven>\(.*\)</version.maven>|\1|p' "$(dirname "${BASH_SOURCE[0]}")/../pom.xml")
    home=${HOME:?}/.cache/dkron/apache-maven-$version
    if [ ! -d "$home" ]; then
        say "the installed Maven is older than 3.10; fetching $version to $home"
        mkdir -p "${home%/*}"
        download=$(mktemp -d "$home.XXXXXX")
        # Of two that fetch at once, the second fails to move its copy, and uses that of the first.
        (cd "$download" && mvn -B -q --strict-checksums dependency:copy -DoutputDirectory=. \
            -Dartifact="org.apache.maven:apache-maven:$version:tar.gz:bin" && tar -xzf ./*.tar.gz &&
            mv -T "${home##*/}" "$home") < /dev/null >&2 || true
        rm -rf "$download"
        [ -d "$home" ] || { say "Maven $version could not be fetched; install it, and put it first on the PATH"; return 1; }
    fi
    export PATH=$home/bin:$PATH
}

# Debian has only older versions of Python and Node.js, so these two install nothing.
require_python() { # not on macOS
    python3 -c 'import sys; sys.exit(sys.version_info < (3, 15))' 2> /dev/null ||
        { say "this needs Python 3.15 or newer as python3 on the PATH"; return 1; }
}

require_node() { # not on macOS
    node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2> /dev/null ||
        { say "this needs Node.js 26 or newer, with npm, on the PATH"; return 1; }
}

# For the simulated disk of the embedded store.
require_c_compiler() { # not on macOS
    has cc || apt_install gcc libc6-dev || return
    cc -std=c23 -E - < /dev/null > /dev/null 2>&1 || { say "this needs a compiler for C23, such as GCC 16, as cc on the PATH"; return 1; }
}

# Exports JAVA_HOME, since Homebrew's Maven would otherwise use another JDK than the launcher. Installs nothing.
require_macos_build_tools() {
    local missing=
    if [ -z "${JAVA_HOME:-}" ]; then
        JAVA_HOME=$(macos_jdk) || missing=' openjdk@25'
    elif [ ! -x "$JAVA_HOME/bin/javac" ]; then
        say "JAVA_HOME is $JAVA_HOME, which holds no JDK; correct it or unset it"
        return 1
    fi
    has mvn || missing="$missing maven"
    if [ -n "$missing" ]; then
        say "the build needs a JDK 25 or newer and Maven. Install what is missing with Homebrew: brew install$missing"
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
        home=$(/usr/libexec/java_home -F -v 25+ 2> /dev/null) || true
    fi
    for home in "$home" {"${HOMEBREW_PREFIX:-/opt/homebrew}",/usr/local}/opt/openjdk{@25,}/libexec/openjdk.jdk/Contents/Home; do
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
    # Debian 12 has no JDK 25. Its default JDK builds and runs Dkron, only without the static checks.
    if [[ $* = *openjdk-25-* ]] && [[ $(LC_ALL=C apt-cache policy openjdk-25-jdk-headless) != *'Candidate: '[0-9]* ]]; then
        packages=("${packages[@]/openjdk-25-/default-}")
    fi
    if ! "${apt[@]}" -y -o DPkg::Lock::Timeout=300 install --no-install-recommends "${packages[@]}" < /dev/null > /dev/null; then
        say "the installation failed; run this as root: $manual"
        return 1
    fi
}
