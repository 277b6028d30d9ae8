// Starts the masters of the demonstration, and lets run.mjs wait for what they report.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

const PROGRAM = new URL('master.mjs', import.meta.url);
const PATIENCE_MS = 60_000;

/** Resolves to the first result of `look` that is not undefined or false. */
export const until = async (what, look) => {
  const deadlineMs = performance.now() + PATIENCE_MS;
  while (performance.now() < deadlineMs) {
    const found = await look();
    if (found !== undefined && found !== false) return found;
    await sleep(20);
  }
  throw new Error(`it has waited in vain for ${what}`);
};

export class Master {
  reports = [];
  requests = 0;

  constructor(directory, rank, size) {
    this.rank = rank;
    this.process = fork(PROGRAM, [directory, rank, size]);
    this.process.on('message', (report) => this.reports.push(report));
    this.closed = once(this.process, 'close');
  }

  /** Resolves to the master's first report that has these fields. */
  reported(fields) {
    const matches = (report) =>
      Object.entries(fields).every(([key, value]) => report[key] === value);
    const what = `master ${this.rank} to report ${JSON.stringify(fields)}`;
    return until(what, () => {
      const found = this.reports.find(matches);
      if (found !== undefined || this.process.connected) return found;
      const error = this.reports.find(({ kind }) => kind === 'outcome')?.error;
      throw new Error(
        `master ${this.rank} has ended early: ${error?.message ?? 'without a cause'}`,
      );
    });
  }

  /** Resolves to the result of one of the `requests` of master.mjs. */
  async ask(name, fields) {
    this.requests += 1;
    const id = this.requests;
    // If the master has ended, `reported` names the cause.
    this.process.send({ id, name, fields }, () => {});
    return (await this.reported({ kind: 'answer', id })).value;
  }

  async stop() {
    this.process.kill('SIGTERM');
    await this.closed;
  }
}
