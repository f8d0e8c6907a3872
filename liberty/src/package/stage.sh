#!/usr/bin/env bash
# Makes what the packages put below /usr:   stage.sh DISTRIBUTION TARGET
set -euo pipefail

dkron=$1/bin/dkron to=$2/share
sources=$(dirname "$0")/../../..
rm -rf "$2"
install -Dm644 -t "$2/lib/systemd/system" "$(dirname "$0")/dkron.service"
install -Dm644 -t "$2/lib/systemd/system/dkron.service.d" "$(dirname "$0")/hardening.conf"
cp -r "$1" "$2/lib/dkron"
rm -rf "$2/lib/dkron/cache"
mkdir -p "$to"/{bash-completion/completions,zsh/{vendor-completions,site-functions},fish/vendor_completions.d,doc/dkron}
"$dkron" completion bash > "$to/bash-completion/completions/dkron"
"$dkron" completion fish > "$to/fish/vendor_completions.d/dkron.fish"
# Debian's zsh reads the first folder, others the second.
tee "$to/zsh/vendor-completions/_dkron" > "$to/zsh/site-functions/_dkron" << 'END'
#compdef dkron
source /usr/share/bash-completion/completions/dkron
_bash_complete -o default -F _complete_dkron
END
"$dkron" doc --man --dir "$to/man/man1"
gzip -9n "$to"/man/man1/*
cp -r "$sources"/{README.md,CHANGELOG.md,SECURITY.md,docs,contrib} "$to/doc/dkron"
cat "$1"/{LICENSE,THIRD-PARTY.md} > "$to/doc/dkron/copyright"
