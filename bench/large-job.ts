/**
 * Creates a large job without running its commands. A real run creates the job with its first item.
 * flockstep's ledger code then adds, claims and commits the other items with synthetic results.
 * These are stored as with `--results table`, unless they have files. The job has no logs for these
 * items, and no final state from a root master.
 *
 *   node dist/bench/large-job.js DIRECTORY ITEMS [DONE]
 */
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readResults } from '../src/library/api/results.ts';
import { numberingFields } from '../src/host/inputs/files/order.ts';
import { openJob } from '../src/jobs/reader/open.ts';
import { Ledger } from '../src/runner/ledger/ledger.ts';
import { readJob } from '../src/runner/ledger/selection/job-record.ts';
import { contentDigest } from '../src/base/records/content.ts';
import type { Lease } from '../src/base/records/items/item.ts';
import { digestOfValues, valuesOf } from '../src/base/records/items/values.ts';
import { layout } from '../src/base/records/layout.ts';
import { outputLayout, tableName } from '../src/base/records/output-layout.ts';
import { buildResult, type Result } from '../src/base/records/result.ts';
import { LONG_LIST_MIN, newItemOf } from '../src/runner/scheduler/input-import.ts';
import { environment, THIS_BUILD, type Build } from './product.ts';
import { ContentIndex } from '../src/jobs/store/content-index.ts';
import { writeWithParents } from '../src/host/fs/user-files.ts';
import type { OutputFile } from '../src/base/ports/results.ts';
import { digestOfList, storeLastList } from '../src/host/inputs/last-list.ts';
import type { SelectionOfJob } from '../src/host/inputs/stored-order.ts';
import { Values } from '../src/host/inputs/values/value-inputs.ts';
import { checksumOf } from '../src/runner/ledger/selection/whole-list.ts';

/** The arguments that run the job again, in its directory. Its output directory is `out`. */
export const LARGE_JOB_LINE: readonly string[] = [
  ...['run', '--each-line', 'list', '--output', 'out', '--results', 'table'],
  ...['--', 'echo', 'result of', '{}'],
];

const ADDED_AT_ONCE = 4096;
/** Roughly the number of quick items that one master commits in half a second. */
const ENDED_AT_ONCE = 256;
const LINES_PER_TABLE = 1024 * ENDED_AT_ONCE;

const streamOf = (bytes: Buffer) => ({ bytes: bytes.length, sha256: contentDigest(bytes) });
const NO_OUTPUT = streamOf(Buffer.alloc(0));

const recordOf = (epoch: string, lease: Lease, files: readonly OutputFile[] = []): Buffer => {
  const output = Buffer.from(`result of ${lease.name}\n`);
  const durationMs = Number.parseInt(lease.item.slice(-3), 16);
  const stdout = { ...streamOf(output), truncated: false };
  const end = {
    exitStatus: 0,
    signal: null,
    timedOut: false,
    durationMs,
    stdout,
    stderr: NO_OUTPUT,
  };
  const result = { ...end, stdoutBase64: output.toString('base64'), stderrBase64: '' };
  const where = {
    host: `node${durationMs % 16}`,
    worker: 1 + (durationMs % 7),
    startedAt: Date.now(),
  };
  const attempt = { ...end, ...where, attempts: 1, usage: { cpuMs: durationMs } };
  return Buffer.from(buildResult({ epoch, lease, result, attempt, files }));
};

const EARLIER_JOB = 'e'.repeat(64);

/**
 * Stores a result with one file, as well as an older result that it replaced. Returns the newer
 * record.
 */
const storeWithFiles = (output: string, epoch: string, lease: Lease): Buffer => {
  const store = (job: string, path: string, text: string): Buffer => {
    const file = { name: 'file', ...streamOf(Buffer.from(text)) };
    const record = recordOf(job, lease, [file]);
    writeWithParents(join(output, outputLayout.file(file.sha256)), Buffer.from(text));
    writeWithParents(join(output, path), record);
    return record;
  };
  store(
    EARLIER_JOB,
    outputLayout.replaced(lease.item, { epoch: EARLIER_JOB, token: 1 }),
    `older file of ${lease.name}\n`,
  );
  return store(epoch, outputLayout.result(lease.item), `file of ${lease.name}\n`);
};

interface Store {
  readonly epoch: string;
  readonly output: string;
  readonly index: ContentIndex;
  readonly hasFiles: boolean;
}

const addItems = async (ledger: Ledger, column: string, items: number): Promise<void> => {
  for (let from = 2; from <= items; from += ADDED_AT_ONCE) {
    const length = Math.min(ADDED_AT_ONCE, items + 1 - from);
    const batch = Array.from({ length }, (_, index) => {
      const number = from + index;
      const name = `${number}`;
      const values = [{ name: column, value: name }];
      const place = numberingFields({ number, position: number }, values);
      return newItemOf({ name, id: digestOfValues(values), bytes: name.length, ...place });
    });
    await ledger.add(batch);
    ledger.compact(true);
  }
};

/** Writes the record that a real run stores after listing a long input list. */
const recordList = async (ledger: Ledger, file: string, job: SelectionOfJob): Promise<void> => {
  const { count, text: checksum } = checksumOf(ledger.states(), job.selection);
  if (count < LONG_LIST_MIN) return;
  const values = new Values(
    { kind: 'lines', file, endsWithNul: false },
    { command: [], remark: () => undefined },
  );
  await storeLastList(job, { list: await digestOfList({ values }), count, checksum, orders: [] });
};

const endItems = async (
  ledger: Ledger,
  { epoch, output, index, hasFiles }: Store,
  count: number,
): Promise<void> => {
  for (let ended = 0; ended < count;) {
    const leases = await ledger.claim(Math.min(ENDED_AT_ONCE, count - ended));
    const commit = async (lease: Lease): Promise<Buffer> => {
      const record = hasFiles ? storeWithFiles(output, epoch, lease) : recordOf(epoch, lease);
      const sealed = record.toString().trimEnd();
      await ledger.beginCommit(lease, contentDigest(record), { sealed });
      await index.note(JSON.parse(sealed) as Result, output);
      return record;
    };
    const records = await Promise.all(leases.map(commit));
    const table = tableName(epoch, `${Math.floor(ended / LINES_PER_TABLE)}`.padStart(16, '0'));
    if (!hasFiles)
      appendFileSync(join(output, outputLayout.results, table), Buffer.concat(records));
    await Promise.all(leases.map((lease) => ledger.finishCommit(lease)));
    ledger.compact();
    ended += leases.length;
  }
};

/** Resolves to the job's output directory. At least one item is done. */
export const makeLargeJob = async (
  directory: string,
  {
    items,
    done = items,
    hasFiles = false,
    build = THIS_BUILD,
  }: {
    readonly items: number;
    readonly done?: number;
    readonly hasFiles?: boolean;
    readonly build?: Build;
  },
): Promise<string> => {
  const [list, output] = [join(directory, 'list'), resolve(directory, 'out')];
  mkdirSync(directory, { recursive: true });
  writeFileSync(list, '1\n');
  const [program = '', ...words] = [...build.command, ...LARGE_JOB_LINE];
  execFileSync(program, words, { cwd: directory, env: environment(), stdio: 'pipe' });
  writeFileSync(list, Array.from({ length: items }, (_, index) => `${index + 1}\n`).join(''));
  let column = '';
  for await (const { parameters } of readResults({ output }))
    column = valuesOf(parameters)[0]?.name ?? '';
  const { ports, view: first } = await openJob(join(output, '.flockstep'), 'benchmark');
  const { epoch, view } = first;
  // The real run recorded a list with one line. Remove that record, or readers would report the
  // full list as edited.
  rmSync(ports.directory.hostPath(layout.inputLists(epoch)), { force: true });
  const { shards, incarnation } = await readJob(ports, epoch);
  const member = { view, incarnation, members: [incarnation], selection: view, revision: 1 };
  const ledger = new Ledger({ epoch, shards, ...member, isNamed: true, maxAttempts: 1 }, ports);
  await ledger.recover();
  await addItems(ledger, column, items);
  await recordList(ledger, list, { directory: ports.directory, epoch, selection: view });
  await endItems(
    ledger,
    { epoch, output, hasFiles, index: new ContentIndex(ports.directory, epoch) },
    done - 1,
  );
  await ledger.stop();
  // Remove the masters' state files, from which readers would take the item counts of the real run.
  const registers = ports.directory.hostPath(layout.registers);
  for (const name of readdirSync(registers)) rmSync(join(registers, name), { recursive: true });
  rmSync(ports.directory.hostPath(layout.overview(epoch, view)), { force: true });
  return output;
};

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [directory = '.', items, done = items] = process.argv.slice(2);
  await makeLargeJob(directory, { items: Number(items), done: Number(done) });
}
