/**
 * Measures a folder of inputs with one call of `afl-showmap`, from AFL++ 4.00 on.
 *
 * Without `-r`, version 4.04c drops the edges whose count is not a power of two. A batch writes
 * ordinary maps also for crashes and hangs, so only its messages tell them apart.
 */
import { readFileSync, unlinkSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { yieldIfDue } from '../../fs/listing.ts';
import { Child, type ChildEnd } from '../../fs/process/child.ts';
import { exactEnvironment } from '../../fs/process/raw-bytes.ts';
import type { Unmeasured } from '../../ports/children.ts';
import { parseMap, type Finding, type Measurement } from '../../records/exploration/features.ts';
import type { CoverageBuild } from '../../records/exploration/options.ts';
import { boundedText, messageOf } from '../../records/errors.ts';
import { createCapturePipes, type CapturePipe } from '../command/capture-pipe.ts';
import { signalName } from '../command/starter.ts';

export const SHOWMAP = 'afl-showmap';

/** The time for a batch in addition to that of its inputs. */
const START_MS = 60_000;
const TIMER_MS_MAX = 2 ** 31 - 1;
/** The time between TERM and KILL. */
const STOP_MS = 2_000;
/** These variables change the messages or the maps. */
const WITHHELD = /^AFL_(?:QUIET|DEBUG|DEBUG_CHILD|CMIN_\w+)$/;

const FATE = /^Processing .*\/(\d+)$|^\+\+\+ Program (?:killed by signal (\d+)|timed)/gm;
const ERROR = /(?:PROGRAM ABORT|SYSTEM ERROR) : .*|aborted by user/;

/** By the number of each input that the messages name. */
const findingsIn = (messages: string): Map<number, Finding | null> => {
  const findings = new Map<number, Finding | null>();
  let number = -1;
  for (const match of messages.matchAll(FATE)) {
    if (match[1] !== undefined) {
      number = Number(match[1]);
      findings.set(number, null);
    } else if (match[2] === undefined) findings.set(number, { kind: 'hang' });
    else findings.set(number, { kind: 'crash', signal: signalName(Number(match[2])) });
  }
  return findings;
};

/** Why the call has failed, or ''. */
const faultOf = ({ status, signal, startError }: ChildEnd, messages: string): string => {
  if (startError !== null) return messageOf(startError);
  const [error] = ERROR.exec(messages) ?? [];
  if (error !== undefined) return error.replace(/^.* : /, '').trim();
  // A status up to 3 may only say that the last input has crashed or hung.
  return status === null || status > 3 ? `it ended with ${signal ?? `status ${status}`}` : '';
};

const failure = (why: string): Unmeasured => ({
  failed: boundedText(`${SHOWMAP} could not measure with --coverage: ${why}`),
});

/** Made once, because reading the environment is slow. */
let environment: NodeJS.ProcessEnv | undefined;

const makeEnvironment = (): NodeJS.ProcessEnv => {
  const inherited = Object.entries(exactEnvironment()).filter(([name]) => !WITHHELD.test(name));
  return { ...Object.fromEntries(inherited), AFL_PRINT_FILENAMES: '1' };
};

export class Showmap {
  readonly #build: CoverageBuild;
  readonly #directory: string;
  /** Takes the messages, because Node's own pipe would wake this process for each line. */
  #pipe: CapturePipe | null = null;
  #child: Child | null = null;
  #isClosed = false;

  /** Uses the names `maps` and `current` in `directory`, which is an absolute path. */
  constructor(build: CoverageBuild, directory: string) {
    this.#build = build;
    this.#directory = directory;
  }

  /**
   * Measures the `count` files in this folder of the directory, which are named by numbers. An empty
   * input is not run, and has no measurement. Calls must not overlap.
   */
  async measure(folder: string, count: number): Promise<Map<number, Measurement> | Unmeasured> {
    if (this.#isClosed) return failure('it was stopped');
    try {
      const { end, messages } = await this.#run(folder, count);
      const fault = faultOf(end, messages);
      return fault === '' ? await this.#takeMaps(messages) : failure(fault);
    } catch (error) {
      return failure(messageOf(error));
    }
  }

  async #run(folder: string, count: number): Promise<{ end: ChildEnd; messages: string }> {
    const pipe = (this.#pipe ??= createCapturePipes(1)[0] as CapturePipe);
    const chunks: Buffer[] = [];
    pipe.onData = (chunk) => {
      chunks.push(chunk);
      return null;
    };
    const child = this.#start(folder, pipe.hold());
    this.#child = child;
    pipe.listen();
    child.setDeadline(Math.min(TIMER_MS_MAX, START_MS + 2 * count * this.#build.hangMs), STOP_MS);
    const end = await child.ended;
    this.#child = null;
    if (pipe.finish() === 'held') this.#closePipe();
    return { end, messages: stripVTControlCharacters(Buffer.concat(chunks).toString()) };
  }

  #start(folder: string, stdout: number): Child {
    const { argv, hangMs } = this.#build;
    const directory = this.#directory;
    // Without "/.", a map in /dev/shm would be taken for a device that exists already.
    const files = ['-i', `${directory}/${folder}`, '-o', `/.${directory}/maps`];
    const options = ['-r', '-t', `${hangMs}`, ...files, '-H', `${directory}/current`];
    return new Child(SHOWMAP, [...options, '--', ...argv], {
      // Its own process group, so that the terminal's INT lets it finish like a command.
      detached: true,
      stdio: ['ignore', stdout, 'ignore'],
      env: (environment ??= makeEnvironment()),
    });
  }

  async #takeMaps(messages: string): Promise<Map<number, Measurement>> {
    const measurements = new Map<number, Measurement>();
    for (const [number, finding] of findingsIn(messages)) {
      await yieldIfDue();
      const path = `${this.#directory}/maps/${number}`;
      // Node reads UTF-8 in one native call.
      const features = parseMap(readFileSync(path, 'utf8'));
      unlinkSync(path);
      measurements.set(number, finding === null ? { features } : { features, finding });
    }
    return measurements;
  }

  #closePipe(): void {
    this.#pipe?.close();
    this.#pipe = null;
  }

  /** Ends a running measurement, and fails all later ones. */
  async close(): Promise<void> {
    this.#isClosed = true;
    // On TERM it kills the input that is running, which KILL would leave behind.
    this.#child?.signal('SIGTERM');
    this.#child?.setDeadline(STOP_MS);
    await this.#child?.ended;
    this.#closePipe();
  }
}
