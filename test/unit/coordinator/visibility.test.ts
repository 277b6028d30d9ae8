/**
 * Tests the pure logic of the visibility test, which measures how soon clients see each other's
 * writes: the role of each master, and the result derived from their messages.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VISIBILITY_DEADLINE_MS } from '../../../src/base/records/limits.ts';
import {
  applyVisibilityStep,
  beginVisibility,
  verifyVisibility,
  visibilityOf,
  visibilitySteps,
  visibilityMessage,
  type Visibility,
  type VisibilityProgress,
  type VisibilityStep,
} from '../../../src/coordinator/proof/rules/visibility.ts';
import { golden } from '../../support/golden.ts';

type Word = Parameters<typeof visibilityMessage>[1];

const NONCE = 'a'.repeat(32);

/** Runs all steps with `size` masters, whose messages come from `say`. */
const run = (
  representatives: readonly number[],
  size: number,
  say: (rank: number, step: VisibilityStep) => Word,
): VisibilityProgress => {
  let progress = beginVisibility(representatives);
  for (const step of visibilitySteps(representatives)) {
    const words = Array.from({ length: size }, (_, rank) =>
      visibilityMessage(rank, say(rank, step)),
    );
    const admitted = applyVisibilityStep(progress, step, words);
    assert.ok(admitted.ok, admitted.ok ? '' : admitted.error);
    progress = admitted.progress;
  }
  return progress;
};

const honest =
  (delayMs: number | null) =>
  (rank: number, step: VisibilityStep): Word => {
    if (rank === step.writer)
      return step.act === 'prepare'
        ? { name: NONCE }
        : step.act === 'write'
          ? { nonce: NONCE }
          : {};
    return step.act === 'see' ? { delayMs } : {};
  };

test('to measure how soon writes become visible, clients take turns as the writer, and each write is followed by a read phase', () => {
  const steps = visibilitySteps([0, 2]);
  assert.deepEqual(
    steps.map(({ phase }) => phase),
    [0, 2].flatMap((writer) => [
      `visibility-${writer}-prepare`,
      `visibility-${writer}-prime`,
      ...['replaced-file', 'in-place-rewrite', 'created-name'].flatMap((kind) => [
        `visibility-${writer}-${kind}-write`,
        `visibility-${writer}-${kind}-see`,
      ]),
    ]),
  );
  assert.ok(steps.every(({ phase }) => /^[a-z0-9-]{1,64}$/.test(phase)));
});

test('visibility delay is measured for each client pair and write kind, using one master per client', () => {
  // Rank 1 is on the client of rank 0.
  const seen = visibilityOf(
    run([0, 2], 3, (rank, step) => (rank === 1 ? { delayMs: 1_999 } : honest(12.5)(rank, step))),
  );
  assert.equal(seen.verdict, 'seen');
  assert.deepEqual(
    seen.measurements.map(({ kind, writer, reader, delayMs }) => [kind, writer, reader, delayMs]),
    [
      ['replaced-file', 0, 2, 12.5],
      ['in-place-rewrite', 0, 2, 12.5],
      ['created-name', 0, 2, 12.5],
      ['replaced-file', 2, 0, 12.5],
      ['in-place-rewrite', 2, 0, 12.5],
      ['created-name', 2, 0, 12.5],
    ],
  );
  assert.deepEqual(verifyVisibility(seen, [0, 2]), []);
});

test('a write that another client does not see in time is reported as late, and a write error as a failed measurement', () => {
  const late = visibilityOf(
    run([0, 1], 2, (rank, step) => honest(step.act === 'see' && rank === 1 ? null : 3)(rank, step)),
  );
  assert.equal(late.verdict, 'late');
  assert.deepEqual(verifyVisibility(late, [0, 1]), []);
  const failed = visibilityOf(
    run([0, 1], 2, (rank, step) =>
      step.act === 'write' && step.kind === 'in-place-rewrite' && rank === 0 && step.writer === 0
        ? { error: 'EIO' }
        : honest(3)(rank, step),
    ),
  );
  assert.equal(failed.verdict, 'failed');
  // The failure affects the rest of that writer's round, but not the next writer's.
  assert.deepEqual(
    failed.measurements.map(({ error, delayMs }) => [error, delayMs]),
    [
      ['', 3],
      ['the writer: EIO', null],
      ['the writer: EIO', null],
      ['', 3],
      ['', 3],
      ['', 3],
    ],
  );
  assert.deepEqual(verifyVisibility(failed, [0, 1]), []);
});

test('while measuring how soon writes become visible, masters reject messages that are malformed or from the wrong rank', () => {
  const [step] = visibilitySteps([0, 1]);
  assert.ok(step);
  const good = [visibilityMessage(0, { name: NONCE }), visibilityMessage(1)];
  assert.ok(applyVisibilityStep(beginVisibility([0, 1]), step, good).ok);
  for (const words of [
    [good[1], good[0]],
    [good[0], { ...good[1], extra: 1 }],
    [good[0], { ...good[1], delayMs: -1 }],
    [{ ...good[0], name: '../x' }, good[1]],
    [],
  ])
    assert.equal(applyVisibilityStep(beginVisibility([0, 1]), step, words).ok, false);
});

test('verifyVisibility reports inconsistent stored measurements', (t) => {
  const whole = visibilityOf(run([0, 1], 2, honest(5)));
  const [first, ...others] = whole.measurements;
  assert.ok(first);
  const cases: readonly Visibility[] = [
    { ...whole, verdict: 'late' },
    { ...whole, measurements: others },
    { ...whole, measurements: [...whole.measurements, first] },
    { ...whole, measurements: [{ ...first, reader: 7 }, ...others] },
    {
      ...whole,
      measurements: [{ ...first, delayMs: VISIBILITY_DEADLINE_MS + 1 }, ...others],
    },
    { ...whole, measurements: [{ ...first, delayMs: null }, ...others] },
  ];
  for (const visibility of cases) golden(t, verifyVisibility(visibility, [0, 1]).join('\n'));
  // If the message exchange fails midway, its error accounts for the missing measurements.
  assert.deepEqual(
    verifyVisibility({ ...whole, verdict: 'failed', measurements: [first], error: 'x' }, [0, 1]),
    [],
  );
});
