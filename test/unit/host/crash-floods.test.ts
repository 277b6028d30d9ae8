/** Tests which crashes in a batch are examined, using a fake examiner and a simulated clock. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeasuredFile } from '../../../src/base/ports/children.ts';
import { HIT_COUNT_CLASSES } from '../../../src/runner/findings/features.ts';
import { examineBatch } from '../../../src/host/fuzzing/crashes/batch.ts';

const ABORT = { kind: 'crash', signal: 'SIGABRT' } as const;

/** The fake examiner uses the file's path as the crash type. */
const fileOf = (path: string, edges: number[], more: Partial<MeasuredFile>): MeasuredFile => {
  const features = edges.map((edge) => HIT_COUNT_CLASSES * edge);
  return { name: path, path, content: '', bytes: 10, isInput: false, features, ...more };
};

const flood = (count: number): MeasuredFile[] =>
  Array.from({ length: count }, (_, at) =>
    fileOf('flood', [1, 2, 3 + (at % 2)], { finding: ABORT }),
  );

/** Returns the paths in the order of their examination. */
const examine = async (files: MeasuredFile[], eachMs: number): Promise<string[]> => {
  const order: string[] = [];
  const examiner = {
    examine: async (type: string) => {
      order.push(type);
      const crash = { diagnosis: { type, frames: [] }, signal: 'SIGBUS' };
      return { examined: type === 'well' ? null : crash, isInDoubt: false };
    },
  };
  await examineBatch(files, examiner, () => order.length * eachMs);
  return order;
};

test('duplicate crashes are skipped only after 30 s and 100 examined crashes of the same bug', async () => {
  const counts = [];
  for (const eachMs of [10, 200, 5_000]) counts.push((await examine(flood(500), eachMs)).length);
  assert.deepEqual(counts, [500, 150, 100]);
  const files = flood(101);
  await examine(files, 5_000);
  assert.equal(files.filter(({ examination }) => examination === 'unexamined').length, 1);
});

test('while duplicates of a frequent crash are being skipped, unconfirmed crashes and those with different edges or signals are still examined', async () => {
  const late = { finding: ABORT, bytes: 99 };
  const others = [
    fileOf('lacks a common edge', [1, 3], late),
    fileOf('has an edge of another bug', [1, 2, 3, 9], late),
    fileOf('other signal', [1, 2, 3], { ...late, finding: { kind: 'crash', signal: 'SIGSEGV' } }),
    fileOf('suspected', [1, 2, 3], { ...late, suspected: ABORT }),
    fileOf('no edges', [], late),
  ];
  const order = await examine([...flood(300), fileOf('new edge', [9], late), ...others], 5_000);
  assert.equal(order.indexOf('new edge'), 2);
  assert.deepEqual(
    order.slice(101),
    others.map(({ path }) => path),
  );
});

test('a suspected crash is a finding only if it reproduces, and hangs are not rerun', async () => {
  const files = [
    fileOf('crashes', [1], { suspected: ABORT }),
    fileOf('well', [1], { suspected: ABORT }),
    fileOf('well', [1], { finding: ABORT }),
    fileOf('hang', [1], { finding: { kind: 'hang' }, suspected: ABORT }),
    fileOf('child', [1], {}),
  ];
  await examine(files, 1);
  assert.deepEqual(
    files.map(({ finding, examination }) => [finding, examination]),
    [
      [
        { kind: 'crash', signal: 'SIGBUS' },
        { type: 'crashes', frames: [] },
      ],
      [undefined, 'unreproduced'],
      [ABORT, 'unreproduced'],
      [{ kind: 'hang' }, undefined],
      [undefined, undefined],
    ],
  );
});
