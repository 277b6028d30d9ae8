/**
 * Tests that `logs ITEM` reads little more than that item's records, and gives the same output
 * whatever the state of the log's index.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { layout } from '../../../src/base/records/layout.ts';
import { LogWriter } from '../../../src/host/workers/log-writer.ts';
import { extractLog, IndexedLogs } from '../../../src/jobs/reader/logs/log-reader.ts';
import { command } from '../../support/command.ts';
import { makeFixture } from '../cli-helpers.ts';
import { sha256 } from '../../support/fs.ts';
import { CLI } from '../../support/processes.ts';

/**
 * Writes a log of `count` items, plus one slow item whose output is interleaved with theirs from
 * start to finish.
 */
const writeLog = async (path: string, count: number, token = 1): Promise<void> => {
  const writer = new LogWriter(path, assert.fail);
  const common = (name: string) =>
    ({ schema: 'flockstep-log-v1', item: sha256(name), token, worker: 1 }) as const;
  const start = (name: string): void =>
    writer.append({ ...common(name), kind: 'start', name, startedAt: 0 });
  const print = (name: string, text: string): void =>
    writer.append({ ...common(name), kind: 'output', stream: 'stdout', at: 0, text });
  const stream = { bytes: 0, sha256: sha256(''), truncated: false };
  const ending = { at: 1, exitStatus: 0, signal: null, timedOut: false, startError: null };
  start('slow');
  for (let index = 0; index < count; index++) {
    const name = `case-${index}`;
    start(name);
    print(name, `é ${name}\n`.padStart(2000));
    writer.append(
      { ...common(name), kind: 'end', ...ending, stdout: stream, stderr: stream },
      index === 7,
    );
    if (index % 100 !== 99) continue;
    print('slow', `step ${index}\n`);
    await writer.flush();
  }
  await writer.close();
};

/**
 * Runs flockstep and measures the bytes that it reads. The shell's I/O counters include those of
 * the children that it has waited for.
 */
const measured = (...words: readonly string[]): { stdout: string; bytes: number } => {
  const script = '"$@"; cat /proc/$$/io >&2';
  const { stdout, stderr } = spawnSync(
    'sh',
    ['-c', script, 'sh', process.execPath, CLI, ...words],
    // Disable the code cache. Some runs read it twice and others not at all, which would obscure
    // the log reads.
    { encoding: 'utf8', env: { ...process.env, FLOCKSTEP_CODE_CACHE: 'off' } },
  );
  return { stdout, bytes: Number(/^rchar: (\d+)$/m.exec(stderr)?.[1]) };
};

const skip = !existsSync('/proc/self/io') && 'the kernel counts no bytes';

test(
  'logs for one of 20,000 items reads only a small part of the log and none of the ledger',
  { skip },
  async (t) => {
    const { input, output, quick } = makeFixture(t, 1);
    await command(['run', '--input', input, '--output', output, '--', quick, '{}']);
    const dir = join(output, '.flockstep');
    const [epoch = ''] = readdirSync(join(dir, layout.epochs));
    const log = readdirSync(join(dir, layout.logs(epoch))).find((name) => name.endsWith('.ndjson'));
    const path = join(dir, layout.logs(epoch), log ?? '');
    const base = measured('logs', output, '0.txt').bytes;
    await writeLog(path, 20_000);
    const { size } = statSync(path);
    for (const [query, text] of [
      ['case-12345', /é case-12345\n--- exit 0/],
      [sha256('case-7').slice(0, 12), /é case-7\n--- the command left processes/],
      ['slow', /step 99\n[^]*step 19999\n--- no end/],
    ] as const) {
      const { stdout, bytes } = measured('logs', output, query);
      t.diagnostic(
        `${query}: ${bytes - base} bytes more than in a job of one item; the log has ${size}`,
      );
      assert.match(stdout, text);
      assert.ok(bytes - base < size / 15, `${query}: ${bytes - base} of ${size} bytes`);
    }
  },
);

test('logs finds every attempt even if its index is missing, damaged or outdated', async (t) => {
  const { path: dir } = makeFixture(t, 0);
  const epoch = 'e'.repeat(64);
  const path = join(dir, layout.log(epoch, 'a'.repeat(32)));
  const index = path.replace('.ndjson', '.index');
  await writeLog(path, 300, 2);
  await writeLog(join(dir, layout.log(epoch, 'b'.repeat(32))), 300, 1);
  const intact = readFileSync(index, 'utf8');
  const changes: Readonly<Record<string, () => void>> = {
    intact: () => undefined,
    'cut index': () => writeFileSync(index, intact.slice(0, intact.length / 2)),
    'damaged line': () => writeFileSync(index, intact.replace('\n{', '\n?')),
    'no index': () => rmSync(index),
    'edited log': () => {
      writeFileSync(index, intact);
      writeFileSync(path, readFileSync(path, 'utf8').replace('é case-0', 'é case-000'));
    },
  };
  for (const [what, change] of Object.entries(changes)) {
    change();
    const logs = new IndexedLogs(dir, epoch);
    const started = logs.started({ mention: '', isWanted: () => true });
    assert.equal(started?.size, what === 'no index' ? undefined : 301, what);
    for (const name of ['case-0', 'case-150', 'case-299', 'slow']) {
      const entries = [...logs.entriesOf(sha256(name))];
      assert.equal(entries.filter(({ kind }) => kind === 'execution').length, 2, what);
      assert.deepEqual(entries, [...extractLog(dir, epoch, sha256(name))], `${what}: ${name}`);
    }
  }
});

test("logs does not show an old version's output for an edited input that has not started yet", async (t) => {
  const { input, output } = makeFixture(t, 0);
  const run = () => command(['run', '--input', input, '--output', output, '--', 'sh', '{}']);
  writeFileSync(join(input, 'kept'), 'seq 20000');
  writeFileSync(join(input, 'edited'), 'echo old');
  await run();
  writeFileSync(join(input, 'edited'), 'echo newer');
  const epochs = join(output, '.flockstep', layout.epochs);
  const logs = join(epochs, readdirSync(epochs)[0] ?? '', 'logs');
  const earlier = readdirSync(logs);
  assert.ok(earlier.some((name) => name.endsWith('.index')));
  await run();
  // Removing the newer item's log makes it look as if that item has not started.
  for (const name of readdirSync(logs)) if (!earlier.includes(name)) rmSync(join(logs, name));
  assert.match((await command(['logs', output, 'kept'])).stdout, /^20000$/m);
  const edited = await command(['logs', output, 'edited']);
  assert.deepEqual([edited.status, edited.stdout], [1, '']);
});
