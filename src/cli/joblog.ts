/** `--joblog`: a line for each item that has ended, in the columns of GNU parallel. */
import { closeSync, fstatSync, openSync, writeSync } from 'node:fs';
import { constants } from 'node:os';
import { storeError, type FlockstepError } from '../errors.ts';
import type { EndedCommand } from './telling.ts';

const TITLES = [
  ...['Seq', 'Host', 'Starttime', 'JobRuntime', 'Send', 'Receive', 'Exitval', 'Signal', 'Command'],
].join('\t');

/** As GNU parallel tells a command that took too long. */
const TIMED_OUT = { exit: -1, signal: constants.signals.SIGTERM };

/** 0 for none. The name of a real-time signal is its number: SIG35. */
const signalNumber = (name: string | null): number => {
  const signals = constants.signals as Readonly<Record<string, number | undefined>>;
  return name === null ? 0 : (signals[name] ?? Number(name.slice('SIG'.length)));
};

export const joblogLine = (ended: EndedCommand): string => {
  const { exit, signal } = ended.timedOut
    ? TIMED_OUT
    : { exit: ended.exitStatus ?? 0, signal: signalNumber(ended.signal) };
  return [
    ended.place ?? 0,
    ended.host.replaceAll(/\s/g, '?'),
    (ended.startedAt / 1000).toFixed(3),
    (ended.durationMs / 1000).toFixed(3).padStart(10),
    ...[0, ended.stdout.bytes, exit, signal],
    // A line is a line for whoever reads it.
    ended.command.replaceAll('\n', '\0'),
  ].join('\t');
};

export class Joblog {
  private readonly path: string;
  private readonly descriptor: number;
  private isBroken = false;

  /** Appends; throws E_STORE at once when that cannot be. */
  constructor(path: string) {
    this.path = path;
    try {
      this.descriptor = openSync(path, 'a');
    } catch (error) {
      throw storeError('open', path, error);
    }
    if (fstatSync(this.descriptor).size === 0) this.write(TITLES);
  }

  /** A line that can't be written is no reason to end the run: said once, by the result. */
  add(ended: EndedCommand): FlockstepError | null {
    if (this.isBroken) return null;
    try {
      this.write(joblogLine(ended));
      return null;
    } catch (error) {
      this.isBroken = true;
      return storeError('write to', this.path, error);
    }
  }

  close(): void {
    closeSync(this.descriptor);
  }

  private write(line: string): void {
    writeSync(this.descriptor, `${line}\n`);
  }
}
