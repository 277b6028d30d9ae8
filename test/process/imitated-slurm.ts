/**
 * A fake Slurm, whose batch jobs are started explicitly by the test. It stores its state in the
 * files `submitted`, `queue` and `asked` in the working directory.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cliArgv } from './targets/support.ts';

const PROGRAMS = {
  flockstep: `exec ${cliArgv([])
    .map((word) => `'${word}'`)
    .join(' ')} "$@"`,
  sbatch: `id=$(($(wc -l <submitted) + 1))
    [ "$id" -le "\${LIMIT:-99}" ] || { echo 'sbatch: error: QOSMaxSubmitJobPerUserLimit' >&2; exit 1; }
    for word; do script=$ticket; ticket=$word; done
    echo "$script $ticket" >>submitted; echo "$id|PENDING|main|N/A|Priority" >>queue; echo "$id"`,
  squeue: 'echo >>asked; cat queue',
  sinfo: ':',
  scancel: 'for id; do sed -i "/^$id|/d" queue; done',
  scontrol: '[ "$1" != requeue ] || echo "$2|PENDING|main|N/A|BeginTime" >>queue',
  /** Removes a batch job from the queue and runs it to completion. */
  begin: 'sed -i "/^$1|/d" queue; SLURM_JOB_ID=$1 exec bash $(sed -n "$1p" submitted)',
  /**
   * Like `begin`, but the queue lists the batch job as running, so that a slow master is not
   * presumed gone.
   */
  'begin-listed': `sed -i "/^$1|/s/PENDING/RUNNING/" queue
    SLURM_JOB_ID=$1 bash $(sed -n "$1p" submitted); status=$?
    sed -i "/^$1|/d" queue; exit $status`,
  /**
   * Sends the warning signal to the master whose PID is in the file `pid`, and waits until it
   * starts draining.
   */
  'warn-master': `read -r master <pid; kill -USR2 $master
    until grep -rqs '"lifecycle":"draining"' flockstep-out/.flockstep/registers; do
      kill -0 $master || exit; sleep 0.1
    done`,
};

/** Writes the fake programs to `root`/bin, and returns a PATH that includes them. */
export const imitateSlurm = (root: string): { PATH: string } => {
  mkdirSync(join(root, 'bin'));
  for (const [name, text] of Object.entries(PROGRAMS))
    writeFileSync(join(root, 'bin', name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  return { PATH: `${root}/bin:${process.env['PATH'] ?? ''}` };
};
