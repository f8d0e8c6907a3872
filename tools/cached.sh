# shellcheck shell=bash
# Installs pinned tools once, outside the clone. Sourced after packages.sh by ./lint and ./manual, which define say.

# cached NAME PINS INSTALLER: prints the folder of a set of tools, after `INSTALLER FOLDER PINS` has filled it once.
cached() {
    local cache=${HOME:?}/.cache/dkron-tests folder
    folder=$cache/$1-$(sha256sum < "$2" | cut -c 1-12)
    if [ ! -e "$folder/.complete" ]; then
        mkdir -p "$cache"
        (
            flock 9
            [ ! -e "$folder/.complete" ] || exit 0
            say "installing its tools to $folder"
            rm -rf "$folder" && mkdir "$folder" && "$3" "$folder" "$2" >&2 9>&- && touch "$folder/.complete"
        ) 9> "$folder.lock" || { say "the tools of $2 could not be installed"; return 1; }
    fi
    echo "$folder"
}

install_python() {
    { python3 -c 'import venv, ensurepip' 2> /dev/null || apt_install python3-venv; } &&
        python3 -m venv "$1" &&
        "$1/bin/pip" install -q --disable-pip-version-check -r "$2"
}
