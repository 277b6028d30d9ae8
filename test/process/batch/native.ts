/**
 * Each batch system's own commands for listing, holding and cancelling batch jobs. Tests use them
 * to inspect the queue independently of flockstep.
 */

export interface Queued {
  readonly id: string;
  readonly queue: string;
  readonly isHeld: boolean;
}

interface Native {
  /** Lists the user's batch jobs that have not ended. */
  readonly list: string;
  readonly parse: (listed: string) => Queued[];
  /** The option that submits a batch job in the held state, and the command that releases it. */
  readonly hold: string;
  readonly release: string;
  /** The command that cancels batch jobs, given their IDs as arguments. */
  readonly cancel: string;
}

const found = (pattern: RegExp, text: string): string => pattern.exec(text)?.[1] ?? '';

export const NATIVE = {
  slurm: {
    list: 'squeue --noheader --me --format="%i %P %r"',
    parse: (listed) =>
      [...listed.matchAll(/^(\S+) (\S+) (.*)$/gm)].map(([, id = '', queue = '', reason]) => ({
        id,
        queue,
        isHeld: reason === 'JobHeldUser',
      })),
    hold: '--hold',
    release: 'scontrol release',
    cancel: 'scancel',
  },
  gridengine: {
    list: 'qstat -xml -r',
    parse: (listed) =>
      listed
        .split('<job_list ')
        .slice(1)
        .map((job) => ({
          id: found(/<JB_job_number>(\d+)/, job),
          queue: found(/<hard_req_queue>([^<@]*)/, job),
          isHeld: /<state>\w*h/.test(job),
        })),
    hold: '-h',
    release: 'qrls',
    cancel: 'qdel',
  },
  pbs: {
    list: 'qstat -f',
    parse: (listed) =>
      listed
        .split(/^Job Id: /m)
        .slice(1)
        .map((job) => ({
          id: found(/^(\S+)/, job),
          queue: found(/^ +queue = (\S+)/m, job),
          isHeld: /^ +job_state = H/m.test(job),
        })),
    hold: '-h',
    release: 'qrls',
    cancel: 'qdel',
  },
  lsf: {
    list: `bjobs -o 'jobid stat queue' || true`,
    parse: (listed) =>
      [...listed.matchAll(/^(\d+) +(\S+) +(\S+)/gm)].map(([, id = '', status, queue = '']) => ({
        id,
        queue,
        isHeld: status === 'PSUSP',
      })),
    hold: '-H',
    release: 'bresume',
    cancel: 'bkill',
  },
} satisfies Record<string, Native>;

export type SystemName = keyof typeof NATIVE;
