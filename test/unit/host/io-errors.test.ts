/** An I/O error on one of the user's files is never taken for a missing file. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { blockingCalls, pooledCalls } from '../../../src/host/fs/file-calls.ts';
import { DeclaredOutputs } from '../../../src/host/inputs/paths/declared-outputs.ts';
import { checkDeclaredPath, isProvablyIntact } from '../../../src/host/inputs/paths/made-paths.ts';
import { PathRecorder } from '../../../src/host/inputs/paths/path-recorder.ts';
import { PathComparison } from '../../../src/host/inputs/paths/path-comparison.ts';
import { put } from '../support/inputs.ts';
import { enterNewDirectory, itemOf, recordsOf } from '../support/line.ts';

/** Makes stat fail for matching paths, with an errno that is not retried. Returns the remedy. */
const breakPaths = (t: TestContext, pattern: RegExp): (() => void) => {
  for (const calls of [blockingCalls, pooledCalls])
    for (const name of ['stat', 'lstat'] as const) {
      const original = calls[name];
      t.mock.method(calls, name, (path: string | Buffer) =>
        pattern.test(String(path))
          ? Promise.reject(
              Object.assign(new Error('needs cleaning'), { code: 'EUCLEAN', syscall: name }),
            )
          : original(path),
      );
    }
  return () => t.mock.restoreAll();
};

const prepare = (warnings: string[] = []) =>
  new DeclaredOutputs({ command: ['true'], makes: ['out/{}'] }, null).prepare(
    itemOf('a'),
    recordsOf('job'),
    undefined,
    { isWanted: async () => true, warn: (text) => void warnings.push(text) },
  );

for (const [what, pattern] of [
  ['file', /out\/a\/page$/],
  ['directory', /out|saved/],
] as const)
  test(`a failing ${what} is neither missing output nor a reason to name a backup`, async (t) => {
    enterNewDirectory(t);
    const warnings: string[] = [];
    const prepared = await prepare(warnings);
    assert.ok(prepared && 'findMade' in prepared);
    put('out', { 'a/page': 'result' });
    const repair = breakPaths(t, pattern);
    await prepared.recordEnd?.();
    await assert.rejects(prepared.findMade(false), { code: 'E_STORE' });
    repair();
    const found = await prepared.findMade(false);
    assert.ok('made' in found);
    assert.equal(await isProvablyIntact(found.made[0]!), true);
    breakPaths(t, pattern);
    await assert.rejects(checkDeclaredPath(found.made[0]!), { code: 'E_STORE' });
    assert.equal(await isProvablyIntact(found.made[0]!), false);
    assert.deepEqual(warnings, []);
  });

test('a command does not start if a file that may need a backup cannot be examined', async (t) => {
  put(enterNewDirectory(t), { 'out/a/notes': 'mine' });
  for (const pattern of [/notes$/, /made\/.*json$/]) {
    const repair = breakPaths(t, pattern);
    assert.match(JSON.stringify(await prepare()), /"refusal":"not run: cannot examine .*EUCLEAN/);
    repair();
  }
});

test('an input that fails while it is recorded or compared counts neither as output nor as unchanged', async (t) => {
  put(enterNewDirectory(t), { 'ref.fa': 'acgt' });
  const named = [{ name: 'ref.fa', isLikePath: true, outputs: [] }];
  const recorded = await (await new PathRecorder().begin(named)).paths(false);
  const repair = breakPaths(t, /ref\.fa$/);
  await assert.rejects(new PathComparison().differing(recorded), /ref\.fa: EUCLEAN/);
  const files = await new PathRecorder().begin(named);
  repair();
  const unknown = await files.paths(false);
  assert.deepEqual(await new PathComparison().differing(unknown), [{ name: 'ref.fa' }]);
});
