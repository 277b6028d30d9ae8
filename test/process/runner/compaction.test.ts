/**
 * Repeatedly kills (SIGKILL) and resumes real masters that compact their ledger logs very
 * frequently. Every item must finish exactly once, and `verify` must find the snapshots consistent
 * with the log.
 */
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { seeded } from '../../support/ledger-world.ts';
import { flockstep, makeFixture, reportIn, waitUntil } from '../cli-helpers.ts';
import { childrenOf } from '../../support/processes.ts';
import { command } from '../../support/command.ts';

const ITEMS = 300;

const shardNames = (dir: string): string[] => {
  const names: string[] = [];
  for (const epoch of readdirSync(join(dir, 'epochs'))) {
    const ledger = join(dir, 'epochs', epoch, 'ledger');
    for (const shard of readdirSync(ledger)) names.push(...readdirSync(join(ledger, shard)));
  }
  return names;
};

/**
 * Returns whether the start of the log has been removed. Two snapshots remain, or three if the job
 * ended before the oldest was removed.
 */
const isCompacted = (names: readonly string[]): boolean => {
  const snapshots = names.filter((name) => name.startsWith('snapshot-')).length;
  return (snapshots === 2 || snapshots === 3) && !names.some((name) => name.startsWith('1-'));
};

test(
  'a job resumes and verifies after masters are repeatedly killed during ledger compaction',
  { timeout: 280_000 },
  async (t) => {
    const fixture = makeFixture(t, ITEMS);
    const dir = join(fixture.path, 'dir');
    const random = seeded(7);
    const words = [
      ...['run', '--input', fixture.input, '--output', fixture.output, '--dir', dir],
      ...['--masters', '2', '--workers', '2', '--shards', '1', '--snapshot-every', '20'],
      ...['--member-ttl', '12', '--json', '--progress', 'none', '--max-attempts', '50'],
      ...['--', 'cat', '{}'],
    ];
    const settledNow = (): number => {
      try {
        return readdirSync(join(fixture.output, 'results'), { recursive: true }).length;
      } catch {
        return 0;
      }
    };
    let kills = 0;
    for (let life = 0; life < 3; life++) {
      const before = settledNow();
      const run = flockstep(t, words);
      const goal = before + 20 + Math.floor(random() * 60);
      await waitUntil(() => settledNow() >= goal || run.child.exitCode !== null, 'some results');
      const masters = childrenOf(run.child.pid ?? 0);
      for (const pid of [run.child.pid ?? 0, ...masters])
        try {
          process.kill(pid, 'SIGKILL');
          kills++;
        } catch {
          // The process has already exited.
        }
      await run.ended;
    }
    assert.ok(kills >= 6, `${kills} processes were killed`);
    let items = ITEMS;
    for (;;) {
      const last = await command(words);
      assert.equal(last.status, 0, last.stderr);
      const report = reportIn(last);
      assert.deepEqual([report.items, report.failed], [items, 0]);
      if (isCompacted(shardNames(dir))) break;
      // The log may not be compacted yet: a kill can prevent a snapshot, and the number of items
      // per transaction varies with the load. Add more work to trigger another snapshot.
      assert.ok(items < 5 * ITEMS, shardNames(dir).join());
      for (const end = items + ITEMS; items < end; items++)
        writeFileSync(join(fixture.input, `${items}.txt`), `input ${items}\n`);
    }
    const verified = await command(['verify', dir, '--output', fixture.output]);
    assert.equal(verified.status, 0, verified.stderr + verified.stdout);
    const header = shardNames(dir).find((name) => name.startsWith('snapshot-')) ?? '';
    assert.match(header, /^snapshot-[0-9]+\.jsonl$/);
    assert.equal(settledNow() > 0, true);
    assert.ok(readFileSync(join(dir, 'flockstep.json')).length > 0);
  },
);
