/** Tests which files of a declared path are replaced by copies at a takeover, and how. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { statSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { filesOfDroppedAttempt, giveNewInodes } from '../../../src/host/inputs/paths/new-inodes.ts';
import type { OldOutput } from '../../../src/host/inputs/paths/old-output.ts';
import { readTree } from '../../../src/host/inputs/paths/trees.ts';
import { enterNewDirectory } from '../support/line.ts';

const BEGAN_MS = 100;
/** The times at which each file was created and last changed. */
const TIMES_MS = {
  finished: [10, 10],
  overwritten: [10, 150],
  created: [120, 150],
  usersLog: [10, 150],
  usersNotes: [10, 10],
} as const;

const replaced = (creator: OldOutput['creator'], { hasBirthTimes = true } = {}): string[] => {
  const files = Object.entries(TIMES_MS).map(([name, [bornMs, changedMs]]) => {
    const [birthtimeNs, ctimeNs] = [hasBirthTimes ? bornMs : 0, changedMs].map((ms) =>
      BigInt(ms * 1e6),
    );
    return [name, { birthtimeNs, ctimeNs, mtimeNs: ctimeNs, isFile: () => true }] as const;
  });
  const old = {
    creator,
    tree: { files: new Map(files) },
    own: new Map([['finished', {}]]),
    record: { files: [{ name: 'finished' }, { name: 'overwritten' }] },
  };
  return filesOfDroppedAttempt(old as unknown as OldOutput, BEGAN_MS);
};

test("P-352: the files that the dropped attempt wrote are replaced, but not the user's", () => {
  assert.deepEqual(replaced('user'), ['overwritten', 'created']);
});

test("P-352: without birth times, unrecorded files are replaced only in the job's own directory", () => {
  assert.deepEqual(replaced('user', { hasBirthTimes: false }), ['overwritten']);
  assert.deepEqual(replaced('job', { hasBirthTimes: false }), [
    'overwritten',
    'created',
    'usersLog',
  ]);
});

test("P-352: the copy keeps the file's ACL, so that its group gains no access", async (context) => {
  enterNewDirectory(context);
  writeFileSync('result', 'partial', { mode: 0o600 });
  if (spawnSync('setfacl', ['-m', 'user:12345:rw', 'result']).status !== 0)
    return context.skip('needs setfacl (Debian package acl) and a file system with ACLs');
  const readAcl = (): string => execFileSync('getfacl', ['result'], { encoding: 'utf8' });
  const [acl, { ino }] = [readAcl(), statSync('result')];
  const old = { path: 'result', tree: await readTree('result') } as OldOutput;
  await giveNewInodes(old, ['.'], { isWanted: async () => true, warn: assert.fail });
  assert.notEqual(statSync('result').ino, ino);
  assert.equal(readAcl(), acl);
});

test('P-352: without GNU cp, the copy keeps the mode, and a warning mentions the ACL', async (context) => {
  const directory = enterNewDirectory(context);
  writeFileSync('result', 'partial', { mode: 0o640 });
  const { PATH } = process.env;
  context.after(() => void (process.env['PATH'] = PATH));
  process.env['PATH'] = directory;
  const warnings: string[] = [];
  const old = { path: 'result', tree: await readTree('result') } as OldOutput;
  const control = { isWanted: async () => true, warn: (text: string) => void warnings.push(text) };
  await giveNewInodes(old, ['.'], control);
  assert.equal(statSync('result').mode & 0o777, 0o640);
  assert.match(warnings.join(), /mode of result, .* could not copy ACLs/);
});
