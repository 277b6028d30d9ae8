/**
 * Tests that programming errors are never mistaken for file system failures or corrupt data, or
 * vice versa.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { deferred } from '../../../src/base/async/queues.ts';
import { check } from '../../../src/base/errors/assert.ts';
import { storeError } from '../../../src/base/errors/errors.ts';
import { callForeign, unlessFailing } from '../../../src/base/errors/expected-failures.ts';
import { tryStringifyJson } from '../../../src/base/strings/json.ts';
import { RealClock } from '../../../src/host/process/clock.ts';
import { withSourcePositions } from '../../../src/host/process/stack-traces.ts';
import { controlOf } from '../../../src/library/api/defaults.ts';
import { FirstError, shutdownStep } from '../../../src/coordinator/members/membership.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const BUG = new TypeError('x is not a function');

test('a bug in a file operation raises E_INVARIANT rather than the retryable E_STORE', () => {
  const { code, cause } = storeError('read', 'file', BUG);
  assert.deepEqual({ code, cause }, { code: 'E_INVARIANT', cause: BUG });
  const failure = Object.assign(new Error('i/o error'), { code: 'EIO' });
  assert.equal(storeError('read', 'file', failure).code, 'E_STORE');
});

test('a bug terminates a master with E_INVARIANT', () => {
  const first = new FirstError();
  first.set(BUG);
  assert.equal(first.error?.code, 'E_INVARIANT');
});

test('unlessFailing does not swallow a failed assertion', () => {
  assert.throws(() => unlessFailing(() => check(false, 'it holds')), /it holds/);
});

test('JSON nested too deeply to serialize is treated as bad data rather than a bug', () => {
  const depth = 100_000;
  assert.equal(tryStringifyJson(JSON.parse('['.repeat(depth) + ']'.repeat(depth)) as object), null);
});

test("a TypeError in a program's callback is not blamed on flockstep", () => {
  const { onEvent } = controlOf({
    onEvent: () => {
      throw BUG;
    },
  });
  const first = new FirstError();
  first.set(callForeign(() => onEvent({ kind: 'waiting', why: '' })).thrown);
  assert.deepEqual([first.error?.code, first.error?.message], ['E_CONTROL', BUG.message]);
});

test('an error from a shutdown step that already timed out is logged instead of thrown', async () => {
  const logged: unknown[] = [];
  const note = (fields: object): void => void logged.push(fields);
  const log = { debug: note, info: note, warn: note, error: note };
  const step = deferred();
  await shutdownStep({ clock: new RealClock(), log }, 'closing', () => step.promise, 2);
  step.reject(BUG);
  await nextTurn();
  assert.deepEqual(logged.slice(1), [{ error: BUG.message }]);
});

test('an invalid source map leaves the stack trace unchanged', (t) => {
  const path = `${temporaryDirectory(t)}/program.js`;
  const stack = `at main (${pathToFileURL(path).href}:1:1)`;
  for (const text of ['', 'null', '{}']) {
    writeFileSync(`${path}.map`, text);
    assert.equal(withSourcePositions(stack), stack);
  }
});

test('a worker host that cannot start for lack of descriptors is reported with its errno', () => {
  const program = `
    import { openSync } from 'node:fs';
    import { HostedWorkerPool } from '${new URL('../../../src/host/workers/pool.js', import.meta.url).href}';
    const pool = new HostedWorkerPool({ size: 1, logPath: '/dev/null', onNotice: () => {} });
    const { stdout } = process;
    try { for (;;) openSync('/dev/null'); } catch {}
    await pool.start({}).catch((error) => stdout.write(error.code + ' ' + error.message));`;
  const words = [process.execPath, '--input-type=module', '-e', program];
  const { stdout, stderr } = spawnSync('sh', ['-c', 'ulimit -n 256; exec "$@"', 'sh', ...words]);
  assert.match(
    String(stdout),
    /^E_CONTROL cannot start flockstep's helper process for running commands: .*EMFILE/,
    String(stderr),
  );
});
