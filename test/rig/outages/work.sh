#!/bin/sh
# work.sh NAME: a long command. It is observed and controlled through $WITNESS (see witness.ts).
name=${1##*/}
await() { until [ -e "$WITNESS/$1" ]; do sleep 1; done; }

echo "$name" >>"$WITNESS/starts"
if rmdir "$WITNESS/ends-early" 2>/dev/null; then
  # This result has to be stored while the server does not answer.
  await outage
else
  await release
  echo "$name" >"$name.txt" || exit
fi
echo "$name" >>"$WITNESS/ends"
