/**
 * Tests hints, the file system events that trigger an early scan of watched inputs. Without hints,
 * or with too many files, only the polling interval applies.
 */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { InputHints } from '../../../src/host/inputs/files/hints.ts';

const HOUR_MS = 3_600_000;
const HUNG_MS = 60_000;

const open = async (context: TestContext, admit = (_path: string): boolean => true) => {
  const root = mkdtempSync(join(tmpdir(), 'flockstep-hints-'));
  mkdirSync(join(root, 'queue'));
  mkdirSync(join(root, 'own'));
  writeFileSync(join(root, 'queue', 'first'), '1');
  const hints = new InputHints([root], admit);
  context.after(async () => {
    await hints.close();
    rmSync(root, { recursive: true, force: true });
  });
  await hints.open();
  return { root, hints };
};

/**
 * Returns whether `change` produces a hint. The change is repeated, because the watcher may not be
 * listening yet.
 */
const hintOf = async (hints: InputHints, change: (round: number) => void): Promise<boolean> => {
  const hung = AbortSignal.timeout(HUNG_MS);
  let round = 0;
  const changing = setInterval(() => change(round++), 100);
  await hints.wait(HOUR_MS, hung);
  clearInterval(changing);
  // Consume the hint from the last change, which would otherwise end the next wait.
  await hints.wait(300);
  return !hung.aborted;
};

test('a new file anywhere under the input directory wakes the watcher', async (context) => {
  const { root, hints } = await open(context);
  const made = (place: string) => (round: number) =>
    writeFileSync(join(root, place, `new-${round}`), 'x');
  assert.ok(await hintOf(hints, made('')), 'in the root');
  assert.ok(await hintOf(hints, made('queue')), 'in a directory that was there');
  mkdirSync(join(root, 'later'));
  assert.ok(await hintOf(hints, made('later')), 'in a directory that came later');
});

test('excluded files do not wake the watcher, but a timeout or abort does', async (context) => {
  const { root, hints } = await open(context, (path) => !path.endsWith('/own'));
  assert.ok(await hintOf(hints, (round) => writeFileSync(join(root, `new-${round}`), 'x')));
  const beganAt = performance.now();
  const waiting = hints.wait(700);
  writeFileSync(join(root, 'own', 'file'), 'x');
  await waiting;
  assert.ok(performance.now() - beganAt >= 690, 'its time passed');
  const abort = new AbortController();
  const aborted = hints.wait(HOUR_MS, abort.signal);
  abort.abort();
  await aborted;
});

test('--watch switches from file events to polling when there are more than 4096 directory entries', async (context) => {
  const { hints } = await open(context);
  await hints.closeIfTooLarge(4_096);
  assert.equal(hints.isOpen, true);
  await hints.closeIfTooLarge(4_097);
  assert.equal(hints.isOpen, false);
  await hints.wait(10);
});
