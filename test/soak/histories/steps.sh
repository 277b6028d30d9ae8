#!/bin/bash
# steps.sh ROWS ITEMS MASTER…: a pipeline whose two steps write to declared paths.
set -eu
rows=$1 items=$2
shift 2
set -- "$@" --rerun changed

# shellcheck disable=SC2086
"$@" --output first --makes 'rows/{}' -- "${0%/*}/work.sh" '{}' "$rows" 'rows/{}' ::: $items
# This shell's own working directory does not survive a remount.
until cd "$PWD"; do sleep 0.5; done
# shellcheck disable=SC2016
"$@" --output second --from first --makes 'copies/{/}' \
  -- sh -c 'echo "- copy $0" >>"$WITNESS"; until cp "rows/$0" "copies/$0"; do sleep 0.5; done' '{/}'
