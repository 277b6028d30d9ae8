#!/bin/bash
# contender.sh TOOL ACTION DIRECTORY PREFIX: the counterpart of contender.ts, for commands.
set -e
tool=$1 action=$2 prefix=$4
report() { echo "$2" >"$prefix.part" && mv "$prefix.part" "$prefix.$1"; }

if [ "$tool" = locked ]; then
  report acquired $$
  # A builtin waits, because a child would inherit the descriptor of flock(1).
  pipe=$(mktemp -u) && mkfifo "$pipe" && exec 9<>"$pipe" && rm "$pipe"
  if [ "$action" = compute ]; then read -rt 120 -u 9 || report computed 0; exit; fi
  until [ -e "$prefix.stop" ]; do read -rt 0.1 -u 9 || :; done
  exit
fi
mkdir -p "$3" && cd "$3"
if [ "$tool" = flock ]; then lock=(flock counter.lock); else lock=("$FLOCKSTEP" lock counter.lock --); fi
report ready 0
[ "$action" != idle ] || exit 0
[ "$action" != once ] || exec "${lock[@]}" true
exec "${lock[@]}" bash "$0" locked "$action" "$3" "$prefix"
