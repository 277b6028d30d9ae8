/**
 * Measures a directory of inputs with one call of `afl-showmap`, from AFL++ 4.00 on.
 *
 * Without `-r`, version 4.04c drops the edges whose count is not a power of two. A batch writes
 * ordinary maps also for crashes and hangs, so only its messages tell them apart.
 */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { Child } from '../../fs/process/child.ts';
import { exactEnvironment } from '../../fs/process/raw-bytes.ts';
import type { Unmeasured } from '../../ports/children.ts';
import {
  parseFeatures,
  type Finding,
  type Measurement,
} from '../../records/exploration/features.ts';
import type { CoverageBuild } from '../../records/exploration/options.ts';
import { boundedText, messageOf } from '../../records/errors.ts';
import { signalName } from '../command/starter.ts';

export const SHOWMAP = 'afl-showmap';

/** The time for a batch in addition to that of its inputs. */
const START_MS = 60_000;
const TIMER_MS_MAX = 2 ** 31 - 1;
/** The time between TERM and KILL. */
const STOP_MS = 2_000;
/** The fork server inherits the pipes, and ends a moment after `afl-showmap`. */
const PIPE_WAIT_MS = 1_000;
/** These variables change the messages or the maps. */
const WITHHELD = /^AFL_(?:QUIET|DEBUG|DEBUG_CHILD|CMIN_\w+)$/;

export interface ShowmapBatch {
  /** Holds the inputs, named by numbers. */
  readonly inputs: string;
  /** An empty directory. */
  readonly maps: string;
  /** The path under which the program gets each input. By default it is in the working directory. */
  readonly current: string;
  readonly count: number;
}

/** These lines enclose the output of each input, so they are most of all lines. */
const OUTPUT_MARK = /-- Program output (?:begins|ends) --$/;

/** What the messages say about each input, by its number. */
class Messages {
  readonly findings = new Map<number, Finding | null>();
  error = '';
  #number = -1;

  read(coloured: string): void {
    if (OUTPUT_MARK.test(coloured)) return;
    const line = stripVTControlCharacters(coloured).trim();
    const number = /^Processing .*\/(\d+)$/.exec(line)?.[1];
    const signal = /^\+\+\+ Program killed by signal (\d+)/.exec(line)?.[1];
    if (number !== undefined) {
      this.#number = Number(number);
      this.findings.set(this.#number, null);
    } else if (signal !== undefined)
      this.findings.set(this.#number, { kind: 'crash', signal: signalName(Number(signal)) });
    else if (line.startsWith('+++ Program timed'))
      this.findings.set(this.#number, { kind: 'hang' });
    else
      this.error ||= /(?:PROGRAM ABORT|SYSTEM ERROR) : (.*)|aborted by user/.exec(line)?.[0] ?? '';
  }
}

const failure = (why: string): Unmeasured => ({
  failed: boundedText(`${SHOWMAP} could not measure with --coverage: ${why}`),
});

/** Made once, because reading the environment is slow. */
let environment: NodeJS.ProcessEnv | undefined;

const makeEnvironment = (): NodeJS.ProcessEnv => {
  const inherited = Object.entries(exactEnvironment()).filter(([name]) => !WITHHELD.test(name));
  return { ...Object.fromEntries(inherited), AFL_PRINT_FILENAMES: '1' };
};

const start = ({ argv, hangMs }: CoverageBuild, batch: ShowmapBatch): Child => {
  const files = ['-i', batch.inputs, '-o', batch.maps, '-H', batch.current];
  return new Child(SHOWMAP, ['-r', '-t', `${hangMs}`, ...files, '--', ...argv], {
    // Its own process group, so that the terminal's INT lets it finish like a command.
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
    env: (environment ??= makeEnvironment()),
    pipeWaitMs: () => PIPE_WAIT_MS,
  });
};

/** By the number of each input. An empty input is not run, and has no measurement. */
export const showmap = async (
  build: CoverageBuild,
  batch: ShowmapBatch,
  abort?: AbortSignal,
): Promise<Map<number, Measurement> | Unmeasured> => {
  if (abort?.aborted === true) return failure('it was stopped');
  const child = start(build, batch);
  const messages = new Messages();
  child.readLines((line) => messages.read(line));
  child.setDeadline(Math.min(TIMER_MS_MAX, START_MS + 2 * batch.count * build.hangMs), STOP_MS);
  const stop = (): void => {
    // On TERM it kills the input that is running, which KILL would leave behind.
    child.signal('SIGTERM');
    child.setDeadline(STOP_MS);
  };
  abort?.addEventListener('abort', stop);
  const { status, signal, startError } = await child.ended;
  abort?.removeEventListener('abort', stop);
  if (startError !== null) return failure(messageOf(startError));
  if (messages.error !== '') return failure(messages.error.replace(/^.* : /, ''));
  // A status up to 3 may only say that the last input has crashed or hung.
  if (status === null || status > 3)
    return failure(`it ended with ${signal ?? `status ${status}`}`);
  const measurements = new Map<number, Measurement>();
  // Many children take the same path, so each distinct map is parsed once.
  const parsed = new Map<string, Measurement['features']>();
  try {
    for (const [number, finding] of messages.findings) {
      // Node reads UTF-8 in one native call. The digest keeps large maps out of memory.
      const text = readFileSync(`${batch.maps}/${number}`, 'utf8');
      const digest = hash('sha256', text);
      const features = parsed.get(digest) ?? parseFeatures(text).features;
      parsed.set(digest, features);
      measurements.set(number, finding === null ? { features } : { features, finding });
    }
  } catch (error) {
    return failure(messageOf(error));
  }
  return measurements;
};
