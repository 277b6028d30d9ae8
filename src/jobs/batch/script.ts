/**
 * Generates the batch script for `submit`.
 *
 * Guarantee: each of the user's arguments reaches the master unchanged, whatever bytes it contains.
 * None appears at the start of a line, where the batch system could mistake it for a directive such
 * as #SBATCH. The script contains no control characters except newlines, because sbatch rejects
 * some of them.
 */
import { SIZE_POOL_IN_SHELL } from '../../host/process/thread-pool.ts';
import { shellWords, shellWord } from '../../base/strings/words.ts';
import type { BatchSystem } from './batch-system.ts';

/**
 * The environment variable that counts the script's restarts within one batch job. A successor
 * batch job must not inherit it.
 */
export const RESTARTS_VARIABLE = 'flockstep_restarts';

/**
 * Returns a shell line that re-executes the script within the same allocation, at most `max` times.
 * If a master is killed, its script normally recovers by requeueing the batch job. On batch systems
 * where it cannot do that, it runs this line instead (see `requeueLine` below).
 */
export const restartLine = (max: number): string => {
  const count = `\${${RESTARTS_VARIABLE}:-0}`;
  return `[ "${count}" -ge ${max} ] || ${RESTARTS_VARIABLE}=$((${count} + 1)) exec "$BASH" "$0" "$@"`;
};

export interface ScriptParts {
  readonly system: BatchSystem;
  /** The command that submits the script. Used only for a comment in the script. */
  readonly submitCommand: readonly string[];
  /**
   * The submission's unique ID. A batch job that finds another ID stored in the job does nothing.
   */
  readonly identity: string;
  /** The most times that the script restarts a killed master (`--max-replacements`). */
  readonly replacementsMax: number;
  /** The master's working directory. */
  readonly directory: string;
  /** The Node executable, its option and flockstep's main script. */
  readonly program: readonly [string, string, string];
  /** Shell lines that give the master further flags, through its environment. */
  readonly exports?: readonly string[];
  /** The master's flags. */
  readonly options: readonly string[];
  readonly command: readonly string[];
  /** The directory in which the script must open its own log, or null. */
  readonly logs: string | null;
}

export const batchScript = (parts: ScriptParts): string => {
  const { system, program, logs } = parts;
  const id = `$${system.script.idVariable}`;
  const { identity = parts.identity, ticket } = system.script;
  const master = [
    `"\${program[@]}" master --join --allocation="${identity}.${ticket}"`,
    ...parts.options.map(shellWord),
    `-- ${shellWords(parts.command)}`,
  ];
  return `#!/bin/bash
# For each node, flockstep submit runs:
#   ${shellWords(parts.submitCommand)}
${logs === null ? '' : `exec >>${shellWord(logs)}/"${id}.log" 2>&1\n`}cd ${shellWord(parts.directory)} || exit 69
warned=
${system.script.preamble ?? ''}program=(${shellWords(program)})
[ -x "\${program[0]}" ] && [ -r "\${program[2]}" ] || program=(flockstep)
${[SIZE_POOL_IN_SHELL, ...(parts.exports ?? [])].join('\n')}

${master.join(' \\\n  ')} </dev/null &
master=$!

# This script forwards TERM and USR2 to the master as USR2, which tells the master to stop.
# That is harmless if the master has already received the signal itself.
trap 'warned=yes; sleep 1; kill -USR2 "$master" 2>/dev/null' TERM USR2
trap : USR1
while kill -0 "$master" 2>/dev/null; do wait "$master"; done
wait "$master"
status=$?

# A killed master cannot request its own replacement, so this script restarts the batch job.
if [ "$status" -gt 128 ] && [ -z "$warned" ]; then
  ${system.script.requeueLine(parts.replacementsMax)}
fi
exit "$status"
`;
};
