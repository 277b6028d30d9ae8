/**
 * Runs a job with real masters and a command that logs when it starts and ends. Tests read this log
 * (the witness) instead of relying on the masters' reports. Each command waits until the test
 * releases its item.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { cliArgv, publishedResults, start } from './targets/support.ts';
import type { Ended, Started } from './targets/support.ts';
import { temporaryDirectory, linesIn, sha256 } from '../support/fs.ts';
import { waitUntil } from '../support/wait.ts';

const TTL_S = 12;
const WORKERS = 2;

interface LogLine {
  readonly master: string;
  readonly item: string;
  readonly token: number;
  readonly event: string;
}

export interface RunPlan {
  readonly run?: string;
  readonly flags?: readonly string[];
  /** Extra environment variables for each master, by rank. */
  readonly environments?: Readonly<Record<number, Readonly<Record<string, string>>>>;
}

export class WitnessedJob {
  readonly items: number;
  readonly directory: string;
  readonly input: string;
  readonly output: string;
  readonly #log: string;
  readonly #context: TestContext;

  constructor(context: TestContext, items: number) {
    const scratch = temporaryDirectory(context);
    this.items = items;
    this.directory = join(scratch, 'dir');
    this.input = join(scratch, 'in');
    this.output = join(scratch, 'out');
    this.#log = join(scratch, 'witness');
    this.#context = context;
    mkdirSync(this.input);
    for (let item = 0; item < items; item += 1)
      writeFileSync(join(this.input, `${item}`), `${item}\n`);
  }

  startMaster(name: string, flags: readonly string[], environment = {}): Started {
    const log = (event: string): string =>
      `echo "$HOST $FLOCKSTEP_ITEM $FLOCKSTEP_TOKEN ${event}" >> "$1"`;
    const wait = 'while [ -e "$1" ] && [ ! -e "$1.$FLOCKSTEP_ITEM" ]; do sleep 0.2; done';
    const script = `${log('start')}; ${wait}; cat "$2"; ${log('end')}`;
    const places = ['--dir', this.directory, '--input', this.input, '--output', this.output];
    const limits = ['--create', '--workers', `${WORKERS}`, '--member-ttl', `${TTL_S}`, '--json'];
    const command = ['--', 'sh', '-c', script, 'sh', this.#log, '{}'];
    const argv = cliArgv(['master', ...places, ...limits, ...flags, ...command]);
    return start(this.#context, argv, { ...environment, HOST: name });
  }

  /** The masters are named `RUN/RANK`. */
  startRun(size: number, { run = 'first', flags = [], environments }: RunPlan = {}): Started[] {
    return Array.from({ length: size }, (_, rank) => {
      const member = ['--size', `${size}`, '--rank', `${rank}`, '--run-id', run];
      return this.startMaster(`${run}/${rank}`, [...member, ...flags], environments?.[rank]);
    });
  }

  lines(): LogLine[] {
    return linesIn(this.#log).map((line) => {
      const [master = '', item = '', token = '', event = ''] = line.split(' ');
      return { master, item, token: Number(token), event };
    });
  }

  starts(name?: string): LogLine[] {
    return this.lines().filter(
      ({ master, event }) => event === 'start' && (name ?? master) === master,
    );
  }

  /** Releases the commands that the named master has started so far. */
  release(name: string): void {
    for (const { item } of this.starts(name)) writeFileSync(`${this.#log}.${item}`, '');
  }

  releaseAll({ except = '' } = {}): void {
    for (let index = 0; index < this.items; index += 1) {
      const item = sha256(`${index}\n`);
      if (item !== except) writeFileSync(`${this.#log}.${item}`, '');
    }
  }

  untilBusy(name: string, starts = WORKERS): Promise<void> {
    return waitUntil(() => this.starts(name).length >= starts, `master ${name} to be busy`);
  }

  untilProved(view: number): Promise<void> {
    const epochs = join(this.directory, 'epochs');
    const isProved = (epoch: string): boolean =>
      existsSync(join(epochs, epoch, 'evidence', `${view}.0.json`));
    return waitUntil(() => readdirSync(epochs).some(isProved), `the proof of view ${view}`);
  }

  /**
   * Asserts that each item has one result, from a command that ran to completion, and that its
   * lease tokens strictly increased.
   */
  assertComplete(): void {
    const newest = new Map<string, number>();
    for (const { item, token } of this.starts()) {
      assert.ok(token > (newest.get(item) ?? 0), `item ${item} began under token ${token} again`);
      newest.set(item, token);
    }
    const results = publishedResults(this.output);
    assert.equal(results.length, this.items);
    const ends = this.lines().filter(({ event }) => event === 'end');
    for (const { item, record } of results)
      assert.ok(
        ends.some((end) => end.item === item && end.token === record.token),
        'a published command ran to its end',
      );
  }
}

/** Waits for the masters, each of which must exit with `expected`. */
export const allExitWith = async (
  expected: number,
  masters: readonly Started[],
): Promise<Ended[]> => {
  const ends = await Promise.all(masters.map(({ ended }) => ended));
  for (const { status, stderr } of ends) assert.equal(status, expected, stderr);
  return ends;
};
