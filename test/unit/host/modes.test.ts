import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { contentDigest } from '../../../src/base/records/content.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { outputLayout } from '../../../src/base/records/output-layout.ts';
import { DurableContents } from '../../../src/host/inputs/durable-contents.ts';
import { InputStore } from '../../../src/host/inputs/files/store.ts';
import { modeOfCopy, readersOf } from '../../../src/host/fs/modes.ts';
import { restrictJobTo } from '../../../src/host/fs/private-job.ts';
import { temporaryDirectory } from '../../support/fs.ts';

test("a source's group bits count only for the same group", () => {
  const readers = (mode: number, gid: number) =>
    readersOf({ mode, gid: 5, isFile: () => true }, gid);
  assert.deepEqual(
    [readers(0o600, 5), readers(0o640, 5), readers(0o640, 6), readers(0o644, 6), readers(0o711, 5)],
    [0o700, 0o770, 0o700, 0o777, 0o700],
  );
});

test('a copy is protected like its source, including the directories above it', async (t) => {
  const root = temporaryDirectory(t);
  const job = join(root, 'job');
  mkdirSync(job);
  mkdirSync(join(root, 'closed'), 0o700);
  for (const name of ['open', 'closed/file']) {
    writeFileSync(join(root, name), '');
    chmodSync(join(root, name), 0o644);
  }
  symlinkSync('closed/file', join(root, 'link'));
  const modes = ['open', 'closed/file', 'link'].map((name) => modeOfCopy(join(root, name), job));
  assert.deepEqual(await Promise.all(modes), [0o664, 0o600, 0o600]);
});

test("a job stays open to its table's group, keeps its setgid bit and is never reopened", async (t) => {
  const root = temporaryDirectory(t);
  const [output, table] = [join(root, 'out'), join(root, 'table')];
  const job = { output, directory: join(output, '.flockstep') };
  mkdirSync(job.directory, { recursive: true });
  chmodSync(output, 0o2775);
  writeFileSync(table, '');
  const modes: number[] = [];
  for (const mode of [0o644, 0o640, 0o600, 0o644]) {
    chmodSync(table, mode);
    await restrictJobTo(job, [table, '/dev/null', join(root, 'absent')], () => {});
    modes.push(statSync(output).mode & 0o7777);
  }
  assert.deepEqual(modes, [0o2775, 0o2770, 0o2700, 0o2700]);
});

test('the copies of a private listed file and of a private published file are private', async (t) => {
  const root = temporaryDirectory(t);
  const path = join(root, 'input');
  writeFileSync(path, 'secret', { mode: 0o600 });
  const id = contentDigest(Buffer.from('secret'));
  await new InputStore({ root, epoch: id, bytesMax: 100 }).add(path, null);
  await new DurableContents(root).keep({ path }, 100);
  for (const copy of [layout.input(id, id), outputLayout.file(id)])
    assert.equal(statSync(join(root, copy)).mode & 0o777, 0o600, copy);
});
