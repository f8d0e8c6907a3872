#!/usr/bin/env bash
# Cuts the Liberty runtime to the features that the configurations name.
#
#   cut.sh RUNTIME_ZIP TARGET SERVER_XML...
#
# Leaves it in TARGET/wlp-KEY, KEY from the zip's name and the features, and the link TARGET/wlp to it. Does nothing when
# that is there already: a change of Java code never comes here.
set -euo pipefail

zip=$1 target=$2
shift 2
features=$(grep -oh '<feature>[^<]*</feature>' "$@" | sort -u)
key=$(printf '%s\n%s\n' "$(basename "$zip")" "$features" | cksum | cut -d ' ' -f 1)
mkdir -p "$target"
target=$(cd "$target" && pwd)
cut=$target/wlp-$key

if [ ! -d "$cut" ]; then
    command -v unzip > /dev/null || { echo "dkron: unzip is not installed; the build needs it" >&2; exit 1; }
    echo "dkron: reducing the Liberty runtime to the features we use (once, takes half a minute)" >&2
    work=$(mktemp -d "$target/cut.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    unzip -q "$zip" -d "$work/whole"
    mkdir -p "$work/usr/servers/dkron"
    printf '<server><featureManager>%s</featureManager><httpEndpoint id="defaultHttpEndpoint" httpPort="-1" httpsPort="-1"/></server>\n' \
        "$features" > "$work/usr/servers/dkron/server.xml"
    # It ends before the optimising compiler pays off.
    JVM_ARGS="-XX:TieredStopAtLevel=1 ${JVM_ARGS:-}" WLP_USER_DIR=$work/usr \
        "$work/whole/wlp/bin/server" package dkron --include=minify --archive="$work/cut.zip" > "$work/log" 2>&1 ||
        { cat "$work/log" >&2; exit 1; }
    unzip -q "$work/cut.zip" -d "$work/cut"
    rm -rf "$work/cut/wlp/usr"
    mv "$work/cut/wlp" "$cut"
fi
[ -f "$cut/NOTICES" ] || unzip -qoj "$zip" wlp/LICENSE wlp/NOTICES -d "$cut"
ln -sfn "$(basename "$cut")" "$target/wlp"
