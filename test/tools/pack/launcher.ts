/**
 * The shell code that starts Node. A shell comes first because only a shell can still see that
 * nohup has set HUP to be ignored; Node resets that when it starts. It also sizes the thread pool.
 */
import { SIZE_POOL_IN_SHELL } from '../../../src/host/process/thread-pool.ts';

const SIZE_POOL = `case \${1-} in run|explore|master|executor) ${SIZE_POOL_IN_SHELL};; esac`;

/** HUP is bit 0 of SigIgn. */
const DETECT_NOHUP = `grep -qs '^SigIgn:.*[13579bdf]$' /proc/$$/status 2>/dev/null && export FLOCKSTEP_NOHUP=$$`;

/** dash drops variables whose names are not identifiers, such as functions exported by bash. */
const DROPPED_VARIABLES =
  String.raw`$({ LC_ALL=C sed -zE "/^[A-Za-z_][A-Za-z0-9_]*=/d; /=/!d; s/'/'\\\\''/g; s/.*/'&' /" ` +
  String.raw`/proc/$$/environ | tr -d '\0'; } 2>/dev/null)`;

/**
 * The first process of a container inherits every orphan, and Node reaps only its own children. So there
 * the shell stays: `wait` reaps them all. A terminal sends its INT to Node too, so that is not passed on.
 */
const AS_FIRST_PROCESS = [
  // Standard input takes a detour, because that of a background command would be /dev/null.
  '{ flockstep_start "$@" <&9 9<&- & } 9<&0',
  'for name in HUP INT QUIT TERM USR1 USR2 XCPU ALRM CONT; do ' +
    'trap "signalled=1; kill -s $name $! 2>/dev/null" $name; done',
  `[ ! -t 0 ] || trap signalled=1 INT QUIT`,
  'while signalled=; wait $!; status=$?; [ "$signalled" ] && [ $status -gt 128 ]; do :; done',
  'exit $status',
].join('; ');

/** Runs `command` in the original environment, in place of the shell. It must hold no single quote. */
const execute = (command: string): string =>
  `flockstep_start() { eval "exec /usr/bin/env -- ${DROPPED_VARIABLES}" '${command}'; }; ` +
  `[ $$ = 1 ] || flockstep_start "$@"; ${AS_FIRST_PROCESS}`;

/** Makes main.js a shell script too. To Node, the second line is a comment. */
export const COMMAND_HEADER = `#!/bin/sh\n//bin/sh -c :; ${DETECT_NOHUP}; ${SIZE_POOL}; ${execute('node "$0" "$@"')}\n`;

/**
 * `bin/flockstep` of the standalone archive; `node` and `main` are paths below the archive's folder,
 * unless `node` is absolute.
 * `env` would take a path with "=" for a variable, so it starts such a Node through `nice`. BusyBox may
 * lack that, but its shell drops no variables.
 */
export const standaloneLauncher = (node: string, main: string): string =>
  [
    '#!/bin/sh',
    '# Starts flockstep with its own Node. Symbolic links may point to this file.',
    'flockstep_root=$(command -p readlink -f -- "$0") || exit 126',
    'flockstep_root=${flockstep_root%/*/*}',
    `flockstep_node=${node.startsWith('/') ? '' : '$flockstep_root/'}'${node.replaceAll("'", "'\\''")}'`,
    DETECT_NOHUP,
    SIZE_POOL,
    `set -- "$flockstep_node" "$flockstep_root/${main}" "$@"`,
    'case $1 in *=*)',
    '  if flockstep_nice=$(command -pv nice); then set -- "$flockstep_nice" -n 0 "$@"',
    `  else set -- /bin/sh -c 'exec "$@"' sh "$@"; fi;;`,
    'esac',
    execute('"$@"'),
    '',
  ].join('\n');
