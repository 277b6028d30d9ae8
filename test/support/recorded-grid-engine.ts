/**
 * Stand-ins for the commands of Grid Engine. Their answers were recorded from Grid Engine 8.1.9, and
 * are shortened to the elements that flockstep reads and a few of their neighbours.
 */
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';

export interface Answer {
  readonly out?: string;
  readonly error?: string;
  readonly status?: number;
}

/** Answers, keyed by a shell pattern for the command line. The first matching pattern is used. */
export type Answers = Readonly<Record<string, string | Answer>>;

export const QMASTER_DOWN: Answer = {
  error:
    'error: commlib error: got select error (Connection refused)\n' +
    'error: unable to send message to qmaster using port 6444 on host "ctl": got send error',
  status: 1,
};

export const NO_SUBMIT_HOST: Answer = {
  error: 'error: denied: host "n1" is neither submit nor admin host',
  status: 1,
};

export const COMPLEXES = `#name               shortcut   type      relop requestable consumable default  urgency
#--------------------------------------------------------------------------------------
h_rt                h_rt       TIME      <=    YES         NO         0:0:0    0
mem_free            mf         MEMORY    <=    YES         NO         0        0
mem_total           mt         MEMORY    <=    YES         NO         0        0
slots               s          INT       <=    YES         YES        1        1000
# >#< starts a comment but comments are not saved across edits --------
`;

export const listOf = (running: string, pending = ''): string => `<?xml version='1.0'?>
<job_info  xmlns:xsd="http://arc.liv.ac.uk/repos/darcs/sge/source/dist/util/resources/schemas/qstat/qstat.xsd">
  <queue_info>
${running}  </queue_info>
  <job_info>
${pending}  </job_info>
</job_info>
`;

type Values = Readonly<Record<string, string>>;

const elements = (tag: string, more: string, values: Values): string =>
  Object.entries(values)
    .map(([name, value]) => `      <${tag} name="${name}" ${more}>${value}</${tag}>\n`)
    .join('');

export const jobOf = (id: number, name: string, state: string, requests: Values = {}): string =>
  `    <job_list state="${state.includes('q') ? 'pending' : 'running'}">
      <JB_job_number>${id}</JB_job_number>
      <JAT_prio>0.25000</JAT_prio>
      <JB_name>${name}</JB_name>
      <state>${state}</state>
      <slots>1</slots>
${elements('hard_request', 'resource_contribution="0.000000"', requests)}    </job_list>
`;

export const instanceOf = (slots: number, resources: Values = {}, jobs = ''): string =>
  `    <Queue-List>
      <name>all.q@n1</name>
      <qtype>BIP</qtype>
      <slots_used>0</slots_used>
      <slots_total>${slots}</slots_total>
${elements('resource', 'type="hl"', { mem_total: '23.538G', ...resources })}${jobs}    </Queue-List>
`;

/** Lines of the file `trace` of sge_shepherd. */
export const TRACED = {
  softLimit: '12/27/2026 04:24:52 [0:371]: kill(-415, USR1)\n',
  suspension:
    '12/27/2026 04:35:14 [0:324]: kill(-368, USR1) -> notification for delayed (1 s) signal STOP\n',
  kill: '12/27/2026 04:24:50 [0:324]: kill(-368, USR2) -> notification for delayed (20 s) signal KILL\n',
};

const quoted = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`;

export class RecordedGridEngine {
  readonly path = mkdtempSync(join(tmpdir(), 'flockstep-grid-engine-'));
  readonly variables = { PATH: `${this.path}:${process.env['PATH']}`, SGE_ROOT: this.path };
  /** The variables of batch job 7. */
  readonly ofJob = {
    ...this.variables,
    JOB_ID: '7',
    SGE_TASK_ID: 'undefined',
    QUEUE: 'all.q',
    SGE_JOB_SPOOL_DIR: this.path,
  };

  constructor(t: TestContext, answers: Answers) {
    t.after(() => rmSync(this.path, { recursive: true, force: true }));
    mkdirSync(join(this.path, 'default/common'), { recursive: true });
    this.write('calls', '');
    this.write('config', 'forbid_reschedule=0\nhost=n1\n');
    this.answer(answers);
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.path, name), text);
  }

  answer(answers: Answers): void {
    const cases = Object.entries(answers).map(([pattern, answer]) => {
      const {
        out = '',
        error = '',
        status = 0,
      } = typeof answer === 'string' ? { out: answer } : answer;
      const printing = `printf %s ${quoted(out)}; printf %s ${quoted(error)} >&2`;
      return `${pattern.replaceAll(' ', '\\ ')}) ${printing}; exit ${status};;`;
    });
    const script = `#!/bin/sh
echo "\${0##*/} $*" >>"$SGE_ROOT/calls"
case "\${0##*/} $*" in
${cases.join('\n')}
*) echo "no answer is recorded" >&2; exit 3;;
esac
`;
    for (const name of ['qsub', 'qstat', 'qdel', 'qconf', 'qalter', 'qmod']) {
      this.write(name, script);
      chmodSync(join(this.path, name), 0o755);
    }
  }

  get calls(): string[] {
    return readFileSync(join(this.path, 'calls'), 'utf8').split('\n').slice(0, -1);
  }
}
