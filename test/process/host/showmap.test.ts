/**
 * Tests `Workspace`, which measures the coverage of successive batches of inputs, with Debian's
 * AFL++.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { Workspace } from '../../../src/host/fuzzing/coverage/workspace.ts';
import { parentOf, processesWith, procFile, signalEach } from '../../support/processes.ts';
import { waitUntil } from '../../support/wait.ts';
import { missingPrograms, repository } from '../targets/support.ts';

const skip = missingPrograms({ 'afl-clang-fast': 'afl++', 'afl-showmap': 'afl++', clang: 'clang' });

const prepare = (t: TestContext, { hangMs = 60_000, parent = tmpdir(), words = ['@@'] } = {}) => {
  const root = mkdtempSync(join(parent, 'flockstep-showmap-'));
  // Store the programs separately, because `parent` may be /dev/shm, which can be mounted noexec.
  const programs = mkdtempSync(join(tmpdir(), 'flockstep-showmap-'));
  const faulty = join(programs, 'faulty');
  const options = {
    coverage: { argv: [faulty, ...words], digest: '', hangMs },
    bytesMax: 2 ** 22,
    mark: randomUUID(),
  };
  const workspace = new Workspace(join(root, 'workspace'), options);
  t.after(async () => {
    await workspace.stop();
    signalEach(processesWith(faulty), 'SIGKILL');
    for (const path of [root, programs]) rmSync(path, { recursive: true, force: true });
  });
  const source = join(repository, 'test/process/targets/faulty.c');
  execFileSync('afl-clang-fast', ['-O0', '-DODD', '-o', faulty, source], { stdio: 'ignore' });
  const children = (...texts: string[]) => {
    mkdirSync(join(root, 'out'), { recursive: true });
    return texts.map((text, number) => {
      const path = join(root, 'out', `${number}`);
      writeFileSync(path, text);
      return { name: `${number}`, path, role: 'child' as const };
    });
  };
  /**
   * Measures a batch. Returns the kind of finding for each child, or its edge count if it is not a
   * finding.
   */
  const measure = async (...texts: string[]) => {
    const batch = await workspace.measure(children(...texts), () => false);
    if ('failed' in batch) return batch.failed;
    assert.ok(await workspace.clear());
    return batch.files.map(({ finding, features }) => finding?.kind ?? features?.length);
  };
  const targets = () => processesWith(faulty).filter((pid) => procFile(pid, 'comm') === 'faulty\n');
  // Each input runs in a child of AFL's fork server, so look for a target process whose parent is
  // also a target.
  const isHanging = () => targets().some((pid, _, all) => all.includes(parentOf(pid)));
  const untilHanging = () => waitUntil(isHanging, 'the hanging input');
  const untilGone = () => waitUntil(() => processesWith(faulty).length === 0, 'the processes end');
  return { root, workspace, measure, untilHanging, untilGone };
};

test(
  'coverage measurement cleans up between batches and handles a large batch',
  { skip },
  async (t) => {
    const { root, measure } = prepare(t);
    const [loop, crash, plain, ...repeated] = await measure('Lx', 'A', 'x', 'x');
    assert.deepEqual([crash, repeated], ['crash', []]);
    assert.ok(Number(loop) > Number(plain) && Number(plain) > 0);
    assert.deepEqual(await measure('y'), [plain]);
    for (const folder of ['inputs', 'maps'])
      assert.deepEqual(readdirSync(join(root, 'workspace', folder)), []);
    // Remove the workspace, as a temporary file cleaner might. The next batch is large enough for
    // its messages to overflow a pipe buffer.
    rmSync(join(root, 'workspace'), { recursive: true });
    const many = Array.from({ length: 700 }, (_, number) => `${number % 100 ? 'x' : 'A'}${number}`);
    assert.deepEqual(
      await measure(...many),
      many.map((_, number) => (number % 100 ? plain : 'crash')),
    );
  },
);

for (const words of [['@@'], []])
  test(
    `coverage measurement passes empty and large inputs in full via ${words[0] ?? 'stdin'}`,
    { skip },
    async (t) => {
      const { measure } = prepare(t, { words });
      const large = 'x'.repeat(2 ** 20);
      const [plain, ...others] = await measure('x', '', `${large}!`, `${large}x`);
      assert.deepEqual(others, ['crash', 'crash', plain]);
      assert.deepEqual(await prepare(t, { words, hangMs: 500 }).measure(`H${large}`), ['hang']);
      assert.deepEqual(await measure(''), ['crash']);
    },
  );

test(
  'coverage measurement works with its scratch directory in /dev/shm',
  { skip: skip || !existsSync('/dev/shm') },
  async (t) => {
    assert.deepEqual(await prepare(t, { parent: '/dev/shm' }).measure('A', ''), ['crash', 'crash']);
  },
);

test(
  'stopping coverage measurement kills the running target and fails the batch',
  { skip },
  async (t) => {
    const { workspace, measure, untilHanging, untilGone } = prepare(t, { hangMs: 600_000 });
    const measured = measure('H', 'x');
    await untilHanging();
    await workspace.stop();
    assert.match(String(await measured), /aborted by user/);
    assert.equal(await workspace.clear(), false);
    await untilGone();
  },
);
