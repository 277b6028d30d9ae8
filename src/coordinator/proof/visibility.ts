/**
 * Runs this master's part of the visibility test (rules/visibility.ts), which measures how soon
 * clients see each other's writes.
 *
 * Guarantee: it resolves with a result, and each measurement ends by its deadline as long as the
 * file system responds. The test removes its files, and the next view's proof removes any left by a
 * crash. The resolution of a measurement is limited by the polling interval [P-111].
 */
import type { Clock } from '../../base/ports/clock.ts';
import type { RegisterWriter } from '../../base/ports/directory.ts';
import { sealRecord } from '../../base/records/envelope.ts';
import type { Exchange } from '../../base/ports/exchange.ts';
import type { PayloadVisibility } from '../../base/records/generated/payload-visibility.ts';
import { layout } from '../../base/records/layout.ts';
import { REGISTER_PAGE_BYTES, VISIBILITY_DEADLINE_MS } from '../../base/records/limits.ts';
import {
  applyVisibilityStep,
  beginVisibility,
  visibilityOf,
  visibilitySteps,
  visibilityMessage,
  type Visibility,
  type VisibilityKind,
  type VisibilityProgress,
  type VisibilityStep,
} from './rules/visibility.ts';
import { describe, mustPropagate, ignoreOrdinaryError } from '../../base/async/containment.ts';
import { NONCE_FILE_BYTES_MAX, NONCE_BYTES, parseLatestNonce, nonceLine } from './nonce-files.ts';
import { NONCE } from '../../base/records/generated/nonce.ts';
import { doublingPauses } from '../../base/async/waiting.ts';
import type { ControlPorts } from '../../base/ports/master.ts';

const POLL_MS_MAX = 10;

export interface VisibilityContext extends Pick<ControlPorts, 'directory' | 'clock' | 'random'> {
  readonly epoch: string;
  readonly rank: number;
  /** The lowest rank on each client, in ascending order. Only these masters write and read. */
  readonly representatives: readonly number[];
  /**
   * Creates the barrier that ends a phase of the test, at which the masters exchange their
   * messages. Each barrier gets a new deadline, because some phases wait for slow readers.
   */
  readonly exchange: () => Exchange;
}

export const measureVisibility = async (context: VisibilityContext): Promise<Visibility> => {
  const files = new VisibilityFiles(context);
  let progress = beginVisibility(context.representatives);
  try {
    for (const step of visibilitySteps(context.representatives)) {
      const message = await runStep(context, files, step, progress);
      const exchanged = await context.exchange()(step.phase, message);
      if (!exchanged.ok) return visibilityOf(progress, exchanged.error);
      const evaluation = applyVisibilityStep(progress, step, exchanged.payloads);
      if (!evaluation.ok) return visibilityOf(progress, evaluation.error);
      progress = evaluation.progress;
    }
    return visibilityOf(progress);
  } catch (error) {
    if (mustPropagate(error)) throw error;
    return visibilityOf(progress, describe(error));
  } finally {
    await files.remove();
  }
};

/**
 * Runs this master's part of a step and returns its message, which reports any ordinary failure.
 */
const runStep = async (
  context: VisibilityContext,
  files: VisibilityFiles,
  step: VisibilityStep,
  progress: VisibilityProgress,
): Promise<PayloadVisibility> => {
  const { rank, representatives } = context;
  const isWriter = rank === step.writer;
  const isReader = !isWriter && representatives.includes(rank);
  // The clients take turns as the writer. If this master or the current writer has failed, skip the
  // rest of the turn and send empty messages.
  const hasFailed =
    step.act !== 'prepare' && (progress.errors.has(rank) || progress.errors.has(step.writer));
  try {
    if (hasFailed) return visibilityMessage(rank);
    if (step.act === 'prepare')
      return visibilityMessage(rank, isWriter ? { name: await files.create() } : {});
    if (step.act === 'write')
      return visibilityMessage(rank, isWriter ? { nonce: await files.write(step.kind) } : {});
    if (!isReader) return visibilityMessage(rank);
    if (step.act === 'prime') {
      const isPrimed =
        (await measureDelayMs(context.clock, () => files.prime(progress.name))) !== null;
      const error = isPrimed ? '' : 'the files of the writer did not become visible in time';
      return visibilityMessage(rank, { error });
    }
    const isSeen = (): boolean => files.isSeen(step.kind, progress);
    return visibilityMessage(rank, { delayMs: await measureDelayMs(context.clock, isSeen) });
  } catch (error) {
    if (mustPropagate(error)) throw error;
    return visibilityMessage(rank, { error: describe(error) });
  }
};

/** Milliseconds until the predicate holds, or null if it does not hold by the deadline. */
const measureDelayMs = async (clock: Clock, isSeen: () => boolean): Promise<number | null> => {
  const announcedMs = clock.now();
  const nextPauseMs = doublingPauses(1, POLL_MS_MAX);
  for (;;) {
    // Take the time before the read, so that a slow read does not count as a visibility delay.
    const afterMs = clock.now() - announcedMs;
    if (afterMs > VISIBILITY_DEADLINE_MS) return null;
    // Rounded to microseconds.
    if (isSeen()) return Math.round(afterMs * 1000) / 1000;
    await clock.sleep(nextPauseMs());
  }
};

/**
 * The extension of a test file, which tells how it is written: `file` is rewritten in place,
 * `replaced` is replaced with a new file, and `fresh` is created under a new name.
 */
type Suffix = 'file' | 'replaced' | 'fresh';
const PREPARED_SUFFIXES = ['replaced', 'file'] as const;

/** Writes this master's test files, and reads those of other writers. */
class VisibilityFiles {
  readonly #context: VisibilityContext;
  readonly #root: string;
  #prepared: { readonly name: string; readonly register: RegisterWriter } | null = null;
  #freshFileNonce: string | null = null;
  #sequence = 0;

  constructor(context: VisibilityContext) {
    this.#context = context;
    this.#root = layout.litmus(context.epoch);
  }

  /** Creates the files that later steps modify, and returns their common base name. */
  async create(): Promise<string> {
    const { directory, random } = this.#context;
    const name = random.hex(NONCE_BYTES);
    await directory.makeDirectory(this.#root);
    const register = directory.createRegister(this.#path(name, 'file'), REGISTER_PAGE_BYTES);
    this.#prepared = { name, register };
    this.#rewrite(random.hex(NONCE_BYTES));
    this.#rewrite(random.hex(NONCE_BYTES));
    await directory.replace(this.#path(name, 'replaced'), this.#sealNonce(random.hex(NONCE_BYTES)));
    return name;
  }

  /** Writes a new random value (a nonce) with the given kind of write, and returns the value. */
  async write(kind: VisibilityKind): Promise<string> {
    const { directory, random } = this.#context;
    const nonce = random.hex(NONCE_BYTES);
    const name = this.#prepared?.name ?? '';
    if (kind === 'in-place-rewrite') this.#rewrite(nonce);
    else if (kind === 'replaced-file')
      await directory.replace(this.#path(name, 'replaced'), this.#sealNonce(nonce));
    else {
      this.#freshFileNonce = nonce;
      const path = this.#path(nonce, 'fresh');
      await directory.createOnce(path, this.#sealNonce(nonce), { durable: false });
    }
    return nonce;
  }

  /** Loads a writer's files into this client's caches. Returns false while they are not visible. */
  prime(name: string): boolean {
    this.#context.directory.listFresh(this.#root);
    return PREPARED_SUFFIXES.every((suffix) => this.#readNonce(name, suffix) !== null);
  }

  isSeen(kind: VisibilityKind, { name, nonce }: VisibilityProgress): boolean {
    const { directory } = this.#context;
    if (kind === 'replaced-file') return this.#readNonce(name, 'replaced') === nonce;
    if (kind === 'in-place-rewrite') return this.#readNonce(name, 'file') === nonce;
    // List first, because a client may cache a name as absent if it is looked up too early [P-2].
    if (directory.listFresh(this.#root)?.includes(`${nonce}.fresh`) !== true) return false;
    return this.#readNonce(nonce, 'fresh') === nonce;
  }

  /** Removes this master's test files. Ignores errors, because the measurements are complete. */
  async remove(): Promise<void> {
    const { directory } = this.#context;
    const prepared = this.#prepared;
    prepared?.register.close();
    const paths =
      prepared === null ? [] : PREPARED_SUFFIXES.map((suffix) => this.#path(prepared.name, suffix));
    if (this.#freshFileNonce !== null) paths.push(this.#path(this.#freshFileNonce, 'fresh'));
    for (const path of paths) await directory.remove(path).catch(ignoreOrdinaryError);
  }

  #readNonce(name: string, suffix: Suffix): string | null {
    const bytes = this.#context.directory.readFresh(this.#path(name, suffix), NONCE_FILE_BYTES_MAX);
    return bytes === null ? null : parseLatestNonce(bytes);
  }

  #rewrite(nonce: string): void {
    this.#sequence += 1;
    this.#prepared?.register.write(nonceLine(nonce, this.#sequence), this.#sequence);
  }

  #sealNonce(nonce: string): Uint8Array {
    this.#sequence += 1;
    return sealRecord({ schema: NONCE.schema, nonce, sequence: this.#sequence });
  }

  #path = (name: string, suffix: Suffix): string => `${this.#root}/${name}.${suffix}`;
}
