/**
 * Tests the remote-call journal on real and simulated files: the shared contract suite, and every
 * point at which it can crash or fail.
 */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DirectoryJournalFiles, SyncPredictor } from '../../src/host/fs/journal.ts';
import { SHARED_ROOT, simulate } from '../../src/testing/sim/index.ts';
import { journalContract, type JournalFactory } from './journal-contract.ts';

const PATH = 'epochs/e/call-journals/rank-0';

const onTemporaryDirectory: JournalFactory = async (body) => {
  const root = mkdtempSync(join(realpathSync(tmpdir()), 'flockstep-journal-'));
  const path = join(root, 'journal');
  try {
    await body({
      files: () => new DirectoryJournalFiles(path),
      put: (name, text) => {
        mkdirSync(dirname(join(path, name)), { recursive: true });
        writeFileSync(join(path, name), text);
      },
      names: () =>
        readdirSync(path, { recursive: true, encoding: 'utf8' })
          .filter((name) => statSync(join(path, name)).isFile())
          .toSorted(),
      remove: (name) => rmSync(join(path, name)),
    });
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
};

const simulated: JournalFactory = (body) =>
  simulate({ seed: 'journal' }, async (world) => {
    const full = `${SHARED_ROOT}/${PATH}`;
    await body({
      files: () => world.createMaster({ client: 0 }).ports.journalFiles(PATH),
      put: (name, text) => {
        world.files.put(`${full}/${name}`, Buffer.from(text));
      },
      names: () =>
        world.files
          .paths()
          .filter((path) => path.startsWith(`${full}/`))
          .map((path) => path.slice(full.length + 1)),
      remove: (name) => {
        world.files.removeNow(`${full}/${name}`);
      },
    });
  });

journalContract('real', onTemporaryDirectory);
journalContract('simulated', simulated);

test('a journal sync may block the event loop only if most recent syncs were fast', () => {
  const pace = new SyncPredictor();
  const note = (count: number, tookMs: number): void => {
    for (let times = 0; times < count; times += 1) pace.note(tookMs);
  };
  note(15, 0.2);
  assert.equal(pace.recentWereQuick, false, 'too few are known');
  note(1, 0.2);
  assert.ok(pace.recentWereQuick);
  note(7, 5);
  assert.ok(pace.recentWereQuick, 'some are late on a busy machine');
  note(1, 5);
  assert.equal(pace.recentWereQuick, false);
  note(16, 0.2);
  assert.ok(pace.recentWereQuick);
  note(1, 50);
  note(255, 0.2);
  assert.equal(pace.recentWereQuick, false, 'once bitten');
  note(1, 0.2);
  assert.ok(pace.recentWereQuick);
});
