#!/bin/sh
# make.sh NAME: a long command that writes NAME.txt. $WITNESS is described in witness.ts.
set -e
host=$(hostname)

# The file stays open, so this line may still be in the client's cache when it loses the server.
exec 3>"$1.txt"
echo "$1 begun on $host" >&3
echo "$1" >>"$WITNESS/starts"
until [ -e "$WITNESS/release" ]; do sleep 1; done
echo "$1" >>"$WITNESS/ends"
echo "$1 finished on $host" >>"$1.txt"
