/**
 * Tests which files a real group without items leaves behind, and how commands and later members
 * handle its directory.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { join, type Cluster } from 'flockstep';
import type { Status } from '../../../src/base/records/generated/status.ts';
import { command } from '../../support/command.ts';
import { temporaryDirectory } from '../../support/fs.ts';

const afterOneAllreduce = async (context: TestContext) => {
  const root = temporaryDirectory(context);
  const paths = { dir: `${root}/job`, output: `${root}/out`, create: true };
  const member = await join(paths);
  try {
    assert.equal(await member.allreduce(7, (a, b) => a + b), 7);
  } finally {
    await member.leave();
  }
  const entries = readdirSync(root, { recursive: true });
  const input = `${root}/in`;
  mkdirSync(input);
  writeFileSync(`${input}/a`, 'a');
  const run = async (...words: string[]): Promise<string> => {
    const { status, stdout, stderr } = await command([...words, '--output', paths.output]);
    assert.equal(status, 0, `${words.join(' ')}: ${stderr}`);
    return stdout;
  };
  const doneCount = async (): Promise<number> =>
    (JSON.parse(await run('status', '--json')) as Status).items.done;
  return { paths, entries, input, run, doneCount };
};

const completeAll = async (member: Cluster): Promise<void> => {
  for await (const item of member.work()) await item.complete({ stdout: 'done' });
  await member.ended;
};

test('P-320: a one-member group leaves at most 38 directory entries besides its heartbeats, and can be given inputs later', async (context) => {
  const { paths, entries, input, run, doneCount } = await afterOneAllreduce(context);
  // A slower run writes more heartbeats, and each can leave a file until the retention limit.
  const others = entries.filter((path) => !/^job\/registers\/\w+\.d\//.test(String(path)));
  assert.ok(others.length <= 38, others.join('\n'));
  assert.equal(await doneCount(), 0);
  await run('verify');
  await run('results');
  await run('gc', '--yes');
  await completeAll(await join({ ...paths, input }));
  assert.equal(await doneCount(), 1);
  await run('verify');
});

test('P-320: add creates the ledger of a stopped group, and the next run processes the item', async (context) => {
  const { paths, input, run, doneCount } = await afterOneAllreduce(context);
  const added = async (): Promise<unknown> =>
    (JSON.parse(await run('add', '--input', input, '--json')) as { added: number }).added;
  assert.deepEqual([await added(), await added()], [1, 0]);
  await completeAll(await join(paths));
  assert.equal(await doneCount(), 1);
  await run('verify');
});
