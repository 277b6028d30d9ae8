#!/bin/bash
# work.sh ITEM ROWS FILE: writes a row every half second, and records its start and end in $WITNESS.
# Each row names the attempt, so that a mixed file shows. Odd items keep the file open, and even
# ones reopen it. A write that fails is repeated, so that only flockstep can end an attempt early.
# The exception is a remount during the attempt, after which it fails.
# Halfway through, it prints more than flockstep keeps in memory, even if its writes are failing.
item=$1 rows=$2 file=$3
attempt=$HOSTNAME-$SRANDOM
remounted=$WITNESS.remounted-$HOSTNAME
[ -e "$remounted" ] && is_in_new_mount=1
give_up() { echo "$HOSTNAME end $item $attempt" >>"$WITNESS"; kill $!; exit 1; }
persist() {
  until "$@" 2>/dev/null; do
    [ -z "$is_in_new_mount" ] && [ -e "$remounted" ] && give_up
    sleep 0.5
  done
}
create() { exec 3>"$file"; }
write() { if ((item % 2)); then echo "$1" >&3; else echo "$1" >>"$file"; fi; }

echo "$HOSTNAME start $item $attempt $FLOCKSTEP_TOKEN" >>"$WITNESS"
{
  [ -e "$WITNESS.calm" ] || sleep $((rows / 4))
  seq 20000
} &
persist test -d .
persist create
for ((row = 1; row <= rows; row++)); do
  persist write "$attempt $item $row"
  [ -e "$WITNESS.calm" ] || sleep 0.5
done
wait
echo "$HOSTNAME end $item $attempt" >>"$WITNESS"
