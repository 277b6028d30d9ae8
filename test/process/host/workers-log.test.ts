/** Tests how command output is written to the log, and how `logs ITEM` retrieves it. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { cachedStatus, isSameFile } from '../../../src/host/fs/file-stamp.ts';
import { isLogRecord } from '../../../src/base/records/generated/log-record.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { tailOf } from '../../../src/base/records/output-cut.ts';
import { LogWriter } from '../../../src/host/workers/log-writer.ts';
import { extractLog, type LogEntry } from '../../../src/jobs/reader/logs/log-reader.ts';
import { mountsMissing } from '../../support/mounts.ts';
import { itemId, shell, startPool } from '../workers-helpers.ts';
import { temporaryDirectory } from '../../support/fs.ts';
import { waitUntil } from '../../support/wait.ts';

const EPOCH = 'e'.repeat(64);
const logOf = (directory: string, incarnation: string): string =>
  join(directory, layout.log(EPOCH, incarnation));

const output = (entries: readonly LogEntry[], stream: 'stdout' | 'stderr'): Buffer =>
  Buffer.concat(
    entries.flatMap((entry) =>
      entry.kind === 'output' && entry.stream === stream ? [entry.bytes] : [],
    ),
  );
const kinds = (entries: readonly LogEntry[]): string[] => entries.map(({ kind }) => kind);

test("the log lists an item's attempts from two masters, oldest first", async (t) => {
  const directory = temporaryDirectory(t);
  const first = await startPool(t, { logPath: logOf(directory, 'b'.repeat(32)) });
  const second = await startPool(t, { logPath: logOf(directory, 'a'.repeat(32)) });
  const item = itemId(0xabc);
  // Print each line only after the previous one has reached the log, so that each gets its own
  // record.
  const logged = (text: string): string =>
    `sleep 0.5; until grep -qs '"text":"${text}' ${logOf(directory, 'b'.repeat(32))}; do sleep 0.05; done`;
  await first.run(shell(`echo one; ${logged('one')}; echo two >&2; ${logged('two')}; echo three`), {
    item,
    token: 1,
    name: 'in/abc',
  });
  await first.run(shell('echo other'), { item: itemId(0xdef), token: 2, name: 'in/def' });
  await second.run(shell('echo again; exit 4'), { item, token: 3, name: 'in/abc' });
  for (const bench of [first, second]) await bench.pool.shutdown({ seed: item, graceMs: 60_000 });
  for (const query of ['in/abc', item, item.slice(0, 63)]) {
    const entries = [...extractLog(directory, EPOCH, query)];
    assert.deepEqual(kinds(entries), [
      'execution',
      'output',
      'output',
      'output',
      'end',
      'execution',
      'output',
      'end',
    ]);
    assert.deepEqual(
      entries.flatMap((entry) => (entry.kind === 'execution' ? [entry.token] : [])),
      [1, 3],
    );
    assert.equal(output(entries, 'stdout').toString(), 'one\nthree\nagain\n');
    assert.equal(output(entries, 'stderr').toString(), 'two\n');
    const at = entries.flatMap((entry) => (entry.kind === 'output' ? [entry.at] : []));
    assert.ok((at[1] ?? 0) >= 490 && (at[2] ?? 0) >= 990, 'offsets grow with time');
    const end = entries.at(-1);
    assert.ok(end?.kind === 'end' && end.exitStatus === 4 && !end.stdout.truncated);
  }
  assert.deepEqual([...extractLog(directory, EPOCH, 'in/none')], []);
  assert.equal(kinds([...extractLog(directory, EPOCH, '0')]).length, 8 + 3, 'a prefix of both');
});

test('binary output and characters split by the pipe come back byte for byte', async (t) => {
  const directory = temporaryDirectory(t);
  const bench = await startPool(t, { logPath: logOf(directory, 'a'.repeat(32)) });
  // Split a UTF-8 character with a pause longer than the log's flush interval.
  await bench.run(shell("printf 'a\\303'; sleep 0.6; printf '\\251b'"), { item: itemId(1) });
  await bench.run(shell("printf '\\377\\000x'; printf '\\303' >&2"), { item: itemId(2) });
  await bench.pool.shutdown({ seed: itemId(1), graceMs: 60_000 });
  const split = [...extractLog(directory, EPOCH, itemId(1))];
  assert.equal(output(split, 'stdout').toString(), 'aéb');
  const lines = readFileSync(logOf(directory, 'a'.repeat(32)), 'utf8').split(itemId(2));
  assert.ok(!lines[0]?.includes('base64'));
  const binary = [...extractLog(directory, EPOCH, itemId(2))];
  assert.deepEqual(output(binary, 'stdout'), Buffer.from([0xff, 0, 0x78]));
  assert.deepEqual(output(binary, 'stderr'), Buffer.from([0xc3]));
});

test('each stream is logged up to its size limit, and the completion record notes any truncation', async (t) => {
  const directory = temporaryDirectory(t);
  const outputBytesMax = 1_000_000;
  const bench = await startPool(t, {
    logPath: logOf(directory, 'a'.repeat(32)),
    commands: { outputBytesMax },
  });
  const more = outputBytesMax + 100_000;
  await bench.run(shell(`yes é | head -c ${more}; yes x | head -c 200000 >&2`), {
    item: itemId(1),
  });
  await bench.pool.shutdown({ seed: itemId(1), graceMs: 60_000 });
  const entries = [...extractLog(directory, EPOCH, itemId(1))];
  const stdout = output(entries, 'stdout');
  assert.equal(stdout.indexOf('\n[flockstep: '), outputBytesMax - 1, 'cut between characters');
  assert.equal(tailOf(stdout)?.length, 65_535);
  assert.equal(output(entries, 'stderr').length, 200_000);
  const end = entries.at(-1);
  assert.ok(end?.kind === 'end');
  assert.deepEqual([end.stdout.truncated, end.stderr.truncated], [true, false]);
  assert.equal(end.stdout.bytes, more);
  for (const line of readFileSync(logOf(directory, 'a'.repeat(32)), 'utf8')
    .trimEnd()
    .split('\n'))
    assert.ok(isLogRecord(JSON.parse(line)));
});

test('output of a running command is in the log before it ends', async (t) => {
  const directory = temporaryDirectory(t);
  const bench = await startPool(t, { logPath: logOf(directory, 'a'.repeat(32)) });
  const running = bench.run(shell('echo early; exec sleep 600'), { item: itemId(1) });
  const read = (): LogEntry[] => [...extractLog(directory, EPOCH, itemId(1))];
  await waitUntil(() => output(read(), 'stdout').length > 0, 'the first line is logged');
  assert.equal(read().at(-1)?.kind, 'unfinished');
  bench.pool.killAll();
  assert.equal((await running).signal, 'SIGTERM');
});

test('the log reader reports damaged lines, ignores a torn last line and returns everything else', async (t) => {
  const directory = temporaryDirectory(t);
  const path = logOf(directory, 'a'.repeat(32));
  const bench = await startPool(t, { logPath: path });
  await bench.run(shell('echo one'), { item: itemId(1) });
  await bench.run(shell('echo two'), { item: itemId(2) });
  await bench.pool.shutdown({ seed: itemId(1), graceMs: 60_000 });
  const lines = readFileSync(path, 'utf8').split('\n');
  lines.splice(
    3,
    0,
    '{"schema":"flockstep-log-v1","kind":"st',
    '{"schema":"flockstep-log-v2"}',
    '',
    'x'.repeat(3_000_000),
  );
  writeFileSync(path, lines.join('\n'));
  appendFileSync(path, '{"schema":"flockstep-log-v1","ki');
  const entries = [...extractLog(directory, EPOCH, itemId(2))];
  const damaged = entries.flatMap((entry) =>
    entry.kind === 'damaged' ? [`${entry.line} ${entry.reason}`] : [],
  );
  assert.equal(damaged.length, 4);
  assert.equal(damaged[0], '4 incomplete or invalid JSON');
  assert.match(damaged[1] ?? '', /^5 malformed/);
  assert.equal(damaged[2], '6 empty');
  assert.equal(damaged[3], '7 too long to be a log record');
  assert.equal(output(entries, 'stdout').toString(), 'two\n');
  assert.equal(entries.at(-1)?.kind, 'end');
});

test('an unwritable log is reported once and does not affect commands', async (t) => {
  const directory = temporaryDirectory(t);
  const logPath = join(directory, 'file', 'log');
  writeFileSync(dirname(logPath), 'a file where a directory must be');
  const bench = await startPool(t, { logPath });
  for (let count = 0; count < 3; count++) assert.equal((await bench.run(['true'])).exitStatus, 0);
  await waitUntil(() => bench.notices.length > 0, 'the notice');
  assert.equal(bench.notices.length, 1);
  assert.match(bench.notices[0] ?? '', /log-failed: .*(ENOTDIR|EEXIST)/);
});

const startRecord = (token: number, name: string | null = null) => ({
  schema: 'flockstep-log-v1' as const,
  kind: 'start' as const,
  item: itemId(1),
  token,
  worker: 1,
  name,
  startedAt: 0,
});
const tokensIn = (text: string): number[] =>
  text.split('\n').flatMap((line) => {
    try {
      return [(JSON.parse(line) as { token: number }).token];
    } catch {
      return [];
    }
  });

test('a log from an earlier version that has no host names is still readable', async (t) => {
  const directory = temporaryDirectory(t);
  const writer = new LogWriter(logOf(directory, 'a'.repeat(32)), () => {});
  writer.append(startRecord(1, 'in/old'));
  await writer.close();
  assert.deepEqual(
    [...extractLog(directory, EPOCH, 'in/old')],
    [
      {
        kind: 'execution',
        incarnation: 'a'.repeat(32),
        item: itemId(1),
        token: 1,
        worker: 1,
        name: 'in/old',
        startedAt: 0,
      },
      { kind: 'unfinished' },
    ],
  );
});

test('the log is closed between batches, so that other clients can read it', async (t) => {
  const path = join(temporaryDirectory(t), 'log');
  const writer = new LogWriter(path, () => {});
  writer.append(startRecord(1));
  await writer.flush();
  const open = readdirSync('/proc/self/fd').map((name) => cachedStatus(`/proc/self/fd/${name}`));
  await writer.close();
  assert.deepEqual(tokensIn(readFileSync(path, 'utf8')), [1]);
  assert.ok(!open.some((status) => isSameFile(status, cachedStatus(path))));
});

test('the log writer preserves record order and counts the records it could not write', async (t) => {
  const path = join(temporaryDirectory(t), 'sub', 'log');
  const writer = new LogWriter(path, () => {});
  const tokens = Array.from({ length: 500 }, (_, index) => index + 1);
  for (const token of tokens) writer.append(startRecord(token));
  await writer.close();
  assert.deepEqual(tokensIn(readFileSync(path, 'utf8')), tokens);
  const failures: string[] = [];
  const full = new LogWriter('/dev/full', (text) => failures.push(text));
  for (const token of [1, 2]) {
    full.append(startRecord(token));
    await full.flush();
  }
  await full.close();
  assert.equal(full.lostRecords, 2);
  assert.equal(failures.length, 1, 'told once');
  assert.match(failures[0] ?? '', /ENOSPC/);
});

test(
  'logging resumes on a new line after a full file system has space again',
  { skip: mountsMissing },
  async (t) => {
    const directory = temporaryDirectory(t);
    const mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=64k', 'tmpfs', directory]);
    assert.equal(mounted.status, 0, String(mounted.stderr));
    try {
      await fillAndGoOn(directory);
    } finally {
      spawnSync('umount', [directory]);
    }
  },
);

const fillAndGoOn = async (directory: string): Promise<void> => {
  const writer = new LogWriter(join(directory, 'log'), () => {});
  writer.append(startRecord(1));
  await writer.flush();
  // Fill the file system, so that the next record is truncated at a page boundary.
  const filler = join(directory, 'filler');
  assert.throws(() => writeFileSync(filler, Buffer.alloc(100_000)), { code: 'ENOSPC' });
  writer.append(startRecord(2, 'x'.repeat(4096)));
  writer.append(startRecord(2, 'x'.repeat(4096)));
  await writer.flush();
  rmSync(filler);
  writer.append(startRecord(3));
  writer.append(startRecord(4));
  await writer.close();
  assert.equal(writer.lostRecords, 2);
  const text = readFileSync(join(directory, 'log'), 'utf8');
  assert.ok(text.includes('xxxx'), 'the cut record is there in part');
  assert.deepEqual(tokensIn(text), [1, 3, 4]);
};
