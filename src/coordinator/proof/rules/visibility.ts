/**
 * The pure logic of the visibility test, which measures how soon clients see each other's writes
 * [P-110 to P-112].
 *
 * One master on each client, its representative, takes a turn as the writer. It makes three kinds
 * of write, and announces each. Every other representative measures, on its own clock, how long
 * after the announcement it sees the write. The announcement takes time too, so a delay of 0 means
 * "no later than the message", not "immediately".
 *
 * The result is independent of the lock proof. Visible does not mean durable: a crash may still
 * lose a write that was seen.
 */
import type { Evidence } from '../../../base/records/generated/evidence.ts';
import {
  isPayloadVisibility,
  type PayloadVisibility,
} from '../../../base/records/generated/payload-visibility.ts';
import { VISIBILITY_DEADLINE_MS } from '../../../base/records/limits.ts';
import { boundedText } from '../../../base/strings/error-text.ts';
import { refuse, type PhaseEvaluation } from './phases.ts';

/**
 * The kinds of write, in the order of measurement. `created-name` is last because its readers list
 * the directory, which refreshes their caches and would distort any later measurement.
 */
export const VISIBILITY_KINDS = ['replaced-file', 'in-place-rewrite', 'created-name'] as const;
export type VisibilityKind = (typeof VISIBILITY_KINDS)[number];

export type Visibility = NonNullable<Evidence['visibility']>;
export type VisibilityMeasurement = Visibility['measurements'][number];

export type VisibilityStep =
  /** The writer creates its files and announces their common base name. */
  | { readonly phase: string; readonly writer: number; readonly act: 'prepare' }
  /** Readers read the old contents, to fill their caches. */
  | { readonly phase: string; readonly writer: number; readonly act: 'prime' }
  /** The writer makes one kind of write (`write`), or the readers wait to see it (`see`). */
  | {
      readonly phase: string;
      readonly writer: number;
      readonly act: 'write' | 'see';
      readonly kind: VisibilityKind;
    };

/**
 * Lists the steps of the test. Each representative's turn as the writer has eight: it creates its
 * files (`prepare`), the readers cache them (`prime`), and then there is a write and a read for
 * each of the three kinds of write.
 */
export const visibilitySteps = (representatives: readonly number[]): VisibilityStep[] =>
  representatives.flatMap((writer): VisibilityStep[] => [
    { phase: `visibility-${writer}-prepare`, writer, act: 'prepare' },
    { phase: `visibility-${writer}-prime`, writer, act: 'prime' },
    ...VISIBILITY_KINDS.flatMap((kind): VisibilityStep[] => [
      { phase: `visibility-${writer}-${kind}-write`, writer, act: 'write', kind },
      { phase: `visibility-${writer}-${kind}-see`, writer, act: 'see', kind },
    ]),
  ]);

export const visibilityMessage = (
  rank: number,
  message: Partial<Pick<PayloadVisibility, 'name' | 'nonce' | 'delayMs' | 'error'>> = {},
): PayloadVisibility => ({
  schema: 'flockstep-payload-visibility-v1',
  rank,
  name: message.name ?? '',
  nonce: message.nonce ?? '',
  delayMs: message.delayMs ?? null,
  error: boundedText(message.error ?? ''),
});

/** The state of the test, which is equal on all masters. */
export interface VisibilityProgress {
  readonly representatives: readonly number[];
  /** The common base name of the current writer's files. */
  readonly name: string;
  /**
   * The random value that the writer has just written, and that the readers wait to see; '' if the
   * write failed.
   */
  readonly nonce: string;
  /** Errors by rank; '' or absent means none. An error lasts until the next writer's turn. */
  readonly errors: ReadonlyMap<number, string>;
  readonly measurements: readonly VisibilityMeasurement[];
}

export const beginVisibility = (representatives: readonly number[]): VisibilityProgress => ({
  representatives,
  name: '',
  nonce: '',
  errors: new Map(),
  measurements: [],
});

const isMessageOf = (payload: unknown, rank: number): payload is PayloadVisibility =>
  isPayloadVisibility(payload) && payload.rank === rank;

/** Applies the messages of a step, given in rank order. */
export const applyVisibilityStep = (
  progress: VisibilityProgress,
  step: VisibilityStep,
  payloads: readonly unknown[],
): PhaseEvaluation<{ readonly progress: VisibilityProgress }> => {
  const messages = payloads.every(isMessageOf) ? payloads : null;
  const writerMessage = messages?.[step.writer];
  if (messages === null || writerMessage === undefined)
    return refuse(`malformed messages in phase ${step.phase}`);
  const errors = new Map(step.act === 'prepare' ? [] : progress.errors);
  for (const { rank, error } of messages)
    if (error !== '' && !errors.has(rank)) errors.set(rank, error);
  const next = { ...progress, errors };
  if (step.act === 'prepare') return { ok: true, progress: { ...next, name: writerMessage.name } };
  if (step.act === 'prime') return { ok: true, progress: next };
  if (step.act === 'write') return { ok: true, progress: { ...next, nonce: writerMessage.nonce } };
  const readers = progress.representatives.filter((rank) => rank !== step.writer);
  const writerError = errors.get(step.writer) ?? '';
  const measured = readers.map((reader): VisibilityMeasurement => {
    const readerError = errors.get(reader) ?? '';
    const error = writerError === '' ? readerError : boundedText(`the writer: ${writerError}`);
    const delayMs = error === '' ? (messages[reader]?.delayMs ?? null) : null;
    return { kind: step.kind, writer: step.writer, reader, delayMs, error };
  });
  const measurements = [...progress.measurements, ...measured];
  return { ok: true, progress: { ...next, nonce: '', measurements } };
};

/**
 * Summarizes the test. The stored `verdict` is 'failed' if a measurement failed, and 'late' if a
 * write was not seen in time.
 */
export const visibilityOf = (progress: VisibilityProgress, error = ''): Visibility => {
  const { measurements } = progress;
  const isFailed = error !== '' || measurements.some((each) => each.error !== '');
  const isLate = measurements.some(({ delayMs }) => delayMs === null);
  return {
    verdict: isFailed ? 'failed' : isLate ? 'late' : 'seen',
    deadlineMs: VISIBILITY_DEADLINE_MS,
    measurements: measurements.map((each) => ({ ...each })),
    error: boundedText(error),
  };
};

/**
 * Checks a stored result: each combination of writer, reader and kind must appear once, and
 * `verdict` must match the measurements.
 */
export const verifyVisibility = (
  visibility: Visibility,
  representatives: readonly number[],
): string[] => {
  const { verdict, deadlineMs, measurements, error } = visibility;
  const found: string[] = [];
  const describeMeasurement = (kind: string, writer: number, reader: number): string =>
    `how soon rank ${reader} saw a write by rank ${writer} (test '${kind}')`;
  const seen = measurements.map(({ kind, writer, reader }) =>
    describeMeasurement(kind, writer, reader),
  );
  const expected = representatives.flatMap((writer) =>
    VISIBILITY_KINDS.flatMap((kind) =>
      representatives
        .filter((reader) => reader !== writer)
        .map((reader) => describeMeasurement(kind, writer, reader)),
    ),
  );
  for (const [index, name] of seen.entries()) {
    if (!expected.includes(name))
      found.push(`the record has an extra measurement, which is not part of the proof: ${name}`);
    if (seen.indexOf(name) !== index) found.push(`the record has two measurements of ${name}`);
  }
  for (const name of expected)
    if (error === '' && !seen.includes(name))
      found.push(`the record lacks a measurement of ${name}`);
  for (const { kind, writer, reader, delayMs } of measurements)
    if (delayMs !== null && delayMs > deadlineMs)
      found.push(
        `the measurement of ${describeMeasurement(kind, writer, reader)} is ${delayMs} ms, ` +
          `which exceeds its ${deadlineMs} ms deadline`,
      );
  const measured = { ...beginVisibility(representatives), measurements };
  const impliedVerdict = visibilityOf(measured, error).verdict;
  const outcomes = {
    seen: 'every write reached the other clients in time',
    late: 'some writes did not reach the other clients in time',
    failed: 'the test of write delays failed',
  };
  if (verdict !== impliedVerdict)
    found.push(
      `the record says that ${outcomes[verdict]}, but its measurements show that ` +
        `${outcomes[impliedVerdict]}`,
    );
  return found;
};
