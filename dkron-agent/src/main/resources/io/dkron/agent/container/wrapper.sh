# shellcheck shell=sh
# The parent of a job's script in its container. Arguments: the script; the stop signal; "init" if an init sends that
# signal to the process group; the file that reports a kill for memory, or nothing if there is no limit.
# Needs only sh and sleep. Variables have a prefix, so that they change none of the job's.
dkron_script=$1 dkron_signal=$2 dkron_init=$3 dkron_marker=$4 dkron_stopped='' dkron_watcher=''
exec 3>&2 2> /dev/null # what this shell says, such as "Terminated", is no output of the job

count_kills() {
    dkron_kills=0
    for dkron_file in /sys/fs/cgroup/memory.events /sys/fs/cgroup/memory/memory.oom_control; do
        [ ! -r $dkron_file ] || while read -r dkron_key dkron_value; do
            [ "$dkron_key" != oom_kill ] || dkron_kills=$dkron_value
        done < $dkron_file
    done
}

# The kernel kills only one process. Engines report that late or not at all, and the script would go on.
check_memory() {
    count_kills
    if [ "$dkron_kills" != "$dkron_kills_before" ]; then
        echo > "$dkron_marker"
        kill -s KILL 0
        exit 137
    fi
}

run() {
    [ -z "$dkron_stopped" ] || exit 143
    # Shells ignore some stop signals, such as QUIT, and would begin the next step. Scripts clean up on TERM.
    # The variable lets the command of a JobScript set the trap again in the shell that it starts.
    [ "$dkron_signal" = TERM ] ||
        dkron_script="dkron_trap='trap \"kill -s TERM \\\$\\\$\" $dkron_signal; '; eval \"\$dkron_trap\"; $dkron_script"
    exec /bin/sh -c "$dkron_script" 2>&3 3>&-
}

group_of() {
    read -r dkron_stat < "$1/stat" || return
    dkron_stat=${dkron_stat##*) ? }
    dkron_stat=${dkron_stat#* }
    echo "${dkron_stat%% *}"
}

has_descendants() {
    for dkron_process in /proc/[0-9]*; do
        [ "${dkron_process#/proc/}" -le $$ ] || return 0
    done
    return 1
}

if [ -n "$dkron_marker" ]; then
    count_kills
    dkron_kills_before=$dkron_kills
    while sleep 1; do check_memory; done &
    dkron_watcher=$!
fi
if [ "$dkron_init" = init ]; then
    trap 'dkron_stopped=yes' "$dkron_signal"
    (run)
else
    # A shell passes signals on only while its child is in the background, where that ignores INT and QUIT: so TERM.
    trap 'dkron_stopped=yes; trap "" TERM; kill -s TERM 0' "$dkron_signal"
    run &
    wait $!
fi
dkron_status=$?
if [ -n "$dkron_watcher" ]; then
    check_memory
    kill "$dkron_watcher"
fi
if [ -n "$dkron_stopped" ]; then
    # Programs such as timeout leave the group, and background processes ignore INT and QUIT.
    for dkron_process in /proc/[0-9]*; do
        [ "${dkron_process#/proc/}" -le $$ ] ||
            [ "$dkron_signal $(group_of "$dkron_process")" = "TERM $(group_of /proc/$$)" ] ||
            kill -s TERM "${dkron_process#/proc/}"
    done
    # The end of this shell would kill those that still clean up.
    while has_descendants; do sleep 0.1 || sleep 1; done
fi
exit $dkron_status
