# Runs one order after the other, each in a session of its own. An order costs three forks, cat and setsid.
# $1 orders (FIFO), $2 events (FIFO), $3 number, $4 how many files a job may open, if said. Ends when the node does: then reading orders gives the end of the file.
# Opened for both ways first: no open may wait for a node that has ended meanwhile.
[ -p "$1" ] && [ -p "$2" ] && exec 6<>"$1" && exec 3<"$1" 4<>"$2" 6<&- </dev/null >/dev/null 2>&1 || exit 1
# A shell ends when it cannot fork. The node then refuses commands, until another supervisor gets as far as its hello.
# By exec, since after a failed fork bash would wait for the last copier at the end of any other command.
trap "case \$? in [!0]*) exec /bin/sh -c 'echo F $3' >&4 ;; esac" EXIT
IFS= read -r _dk_boot </proc/sys/kernel/random/boot_id
IFS= read -r _dk_me </proc/self/stat
[ -z "$4" ] || ulimit -S -n "$4"
# As sh -c, bash is silent about signals unless told to be itself; other shells have no such option, or nothing against it.
(set +o posix) && set +o posix
CDPATH=
set -C
# The files of a run are for the node's user alone; what a job creates is as the node was told.
_dk_u=$(umask)
umask 077
# Most shells make a here-document of a pipe, which saves a call of mkfifo.
_dk_anonymous_pipe() {
  exec 8<<END

END
  [ -p /proc/self/fd/8 ] && read -r _dk_x <&8 && exec 7>>/proc/self/fd/8
}
_dk_named_pipe() {
  mkfifo "$1" && exec 7<>"$1" && exec 8<"$1" && exec 7>>"$1"
}
# Either opens a new pipe: 7 writes, 8 reads.
_dk_pipe=_dk_named_pipe
(_dk_anonymous_pipe) && _dk_pipe=_dk_anonymous_pipe
# Copies from 8 until its last writer has ended, and says on 7 that it has begun. A pipe without a reader would kill the
# job, so cat is started again after a write error, and outlasts a TERM that is sent to all processes.
_dk_copy() {
  trap '' HUP TERM
  export LC_ALL=C
  while :; do
    cat <&8 7>&- &
    printf '%-9s\n' $! 1<>"$_dk_d/copier" && echo >&7 # in place, which needs no disk space
    exec 7>&-
    wait $! && exit
    _dk_s=$?
    true >>"$_dk_d/lost"
    case $_dk_s in 126 | 127) exit ;; esac
    sleep 0.1
  done
}
# Not from stat: dash reads a byte at a time, and that line is seven times as long as the top of status.
_dk_state() {
  while IFS=' ' read -r _dk_t _dk_x; do
    case $_dk_t in State:*) _dk_t=${_dk_t#State:?}; return ;; esac
  done <"/proc/$1/status"
  _dk_t=Z
}
# Waits until the copier has written what was in its pipe: then it sleeps, or $1 has ended. A background process can keep
# it busy, so it is also enough that it has written more than a pipe holds, or fails again and again.
_dk_drain() {
  _dk_n=0 _dk_from=
  while IFS=' ' read -r _dk_p <"$_dk_d/copier" || _dk_p=$1; _dk_state "$_dk_p"; do
    case $_dk_t in
      [RD]) ;;
      [ZX]) _dk_state "$1"; [ "$_dk_t" != Z ] && [ $_dk_n -lt 100 ] || break ;;
      *) break ;;
    esac
    _dk_n=$((_dk_n + 1))
    [ $_dk_n -gt 3 ] || continue
    if IFS=: read -r _dk_x _dk_to <"/proc/$_dk_p/fdinfo/1"; then
      [ $(($_dk_to - ${_dk_from:=$_dk_to})) -lt 2097152 ] || break
    fi
    # With "command eval", dash survives a fork that fails.
    if [ $_dk_n -lt 20 ]; then LC_ALL=C command eval 'sleep 0.001'; else command eval 'sleep 0.02'; fi
  done
}
# Copies a file that a job with su has written to the run's directory; see JobDirectory. One byte above the limit shows that it is too large.
_dk_fetch() {
  _dk_x=$_dk_d/job-directory/$1 _dk_to=$_dk_d/$1
  [ -f "$_dk_x" ] && { [ ! -s "$_dk_x" ] || command eval 'head -c 32769 <"$_dk_x" >|"$_dk_to"' 2>/dev/null; }
}
# Room for a run: its copier, cat, its first process, and a child of that.
( ( ( (:) && :) && :) && :) || exit 1
echo "H $3 ${_dk_me%% *}" >&4
while IFS= read -r _dk_d <&3; do
  # Secrets come by this pipe alone, in lines that begin with +: they stand in no file and no argument.
  _dk_e=
  while [ "${_dk_d#+}" != "$_dk_d" ]; do
    _dk_e=$_dk_e${_dk_d#+}'
'
    IFS= read -r _dk_d <&3 || exit 0
  done
  # Whoever makes the claim may start the run; the other leaves everything as it is.
  echo "$_dk_boot" >"$_dk_d/claim" && {
    if [ -n "$_dk_e" ]; then
      # It has secrets, which are masked line by line. The pipe is opened once sed has read what to mask.
      eval "$_dk_e"
      _dk_filter | LC_ALL=C stdbuf -oL sed -f /dev/stdin "$_dk_d/pipe" >>"$_dk_d/output" 2>/dev/null 3<&- 4<&- 5<&- &
      echo $! 2>/dev/null >|"$_dk_d/copier"
      exec 9>>"$_dk_d/pipe"
    else
      # Never the file itself: a script that opens /dev/stderr would empty it.
      $_dk_pipe "$_dk_d/begun-$$" && exec 6<&8 9>&7 && $_dk_pipe "$_dk_d/pipe-$$" || exit 1
      { exec 7>&9 >>"$_dk_d/output" 2>/dev/null 3<&- 4<&- 5<&- 6<&- 9>&-; _dk_copy; } &
      exec 9>&7 7>&- 8<&-
      read -r _dk_x <&6 || exit 1
      exec 6<&-
    fi
    ( umask "$_dk_u"; [ -z "$_dk_e" ] || _dk_export; . "$_dk_d/order" ) >&9 2>&1 3<&- 5<&- 9>&-
    _dk_s=$?
    if [ -L "$_dk_d/job-directory" ] && ! { _dk_fetch result && _dk_fetch retry; }; then
      echo 'dkron: the result or the retry file could not be stored' >&9
      _dk_s=125
    fi
    if [ -n "$_dk_e" ]; then
      # A restarted node has forgotten the secrets. It accepts the result only if masking has changed nothing.
      if [ -f "$_dk_d/result" ] && [ -s "$_dk_d/result" ]; then
        command eval '_dk_filter | LC_ALL=C sed -f /dev/stdin "$_dk_d/result" | head -c 32769 >"$_dk_d/result-masked"' 2>/dev/null
      fi
      unset -f _dk_export _dk_filter
      exec 9>&- # sed holds back an unfinished line until its input ends
    fi
    _dk_drain $! 2>/dev/null
    exec 9>&-
    echo "exit $_dk_s $(( (_dk_s * 31 + 7) % 9973 ))" >&5
  } 5<>"$_dk_d/status" 2>&5
  echo "D $3" >&4
  jobs >/dev/null # or the shell would remember every copier that has ended
done
