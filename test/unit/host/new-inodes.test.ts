/** Tests which files in a declared directory are replaced by copies at a takeover. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { filesOfDroppedAttempt } from '../../../src/host/inputs/paths/new-inodes.ts';
import type { OldOutput } from '../../../src/host/inputs/paths/old-output.ts';

const BEGAN_MS = 100;
/** The times at which each file was created and last changed. */
const TIMES_MS = {
  finished: [10, 10],
  overwritten: [10, 150],
  created: [120, 150],
  usersLog: [10, 150],
  usersNotes: [10, 10],
} as const;

const replaced = (origin: OldOutput['origin'], { hasBirthTimes = true } = {}): string[] => {
  const files = Object.entries(TIMES_MS).map(([name, [bornMs, changedMs]]) => {
    const [birthtimeNs, ctimeNs] = [hasBirthTimes ? bornMs : 0, changedMs].map((ms) =>
      BigInt(ms * 1e6),
    );
    return [name, { birthtimeNs, ctimeNs, mtimeNs: ctimeNs, isFile: () => true }] as const;
  });
  const old = {
    origin,
    tree: { files: new Map(files) },
    own: new Map([['finished', {}]]),
    record: { files: [{ name: 'finished' }, { name: 'overwritten' }] },
  };
  return filesOfDroppedAttempt(old as unknown as OldOutput, BEGAN_MS);
};

test("P-352: the files that the dropped attempt wrote are replaced, but not the user's", () => {
  assert.deepEqual(replaced('foreign'), ['overwritten', 'created']);
});

test("P-352: without birth times, unrecorded files are replaced only in the job's own directory", () => {
  assert.deepEqual(replaced('foreign', { hasBirthTimes: false }), ['overwritten']);
  assert.deepEqual(replaced('created', { hasBirthTimes: false }), [
    'overwritten',
    'created',
    'usersLog',
  ]);
});
