/**
 * Runs the benchmarks and prints their figures, such as the overhead per item, the cost of idle
 * masters, and worker utilization.
 *
 *   npm run bench [-- --short] [--only NAME…] [--json FILE] [--doc] [--beside CHECKOUT] [--job DIRECTORY]
 *
 * - `--doc` saves the figures in docs/benchmarks.json, from which the docs and the README are
 *   generated. Parts that were not measured keep their old figures.
 * - `--beside` also prints the figures of another build, for the parts that support it. These are
 *   never saved.
 * - `--job` names a job created by large-job.ts, so that the `done` part need not generate one of
 *   that size.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir, totalmem } from 'node:os';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { format, resolveConfig } from 'prettier';
import { mountOf } from '../src/host/fs/mount/mount.ts';
import { benchBusy } from './busy.ts';
import { benchFiles } from './files.ts';
import { benchGroup } from './group.ts';
import { benchIdle } from './idle.ts';
import { benchIterate } from './iterate.ts';
import { benchItems } from './items.ts';
import { benchLarge, benchListings } from './large.ts';
import { benchMpi } from './mpi.ts';
import { benchOperations } from './operations.ts';
import {
  busyText,
  groupText,
  idleText,
  itemsText,
  iterateText,
  largeText,
  mpiText,
  operationsText,
  pipelineText,
  pythonText,
  readersText,
  renewalText,
  serverText,
  unchangedText,
  type BenchRecord,
} from './page.ts';
import { benchPipeline } from './pipeline.ts';
import { buildIn, type Build } from './product.ts';
import { benchPython } from './python.ts';
import { benchRenewal } from './renewal.ts';
import { benchResume } from './resume.ts';
import { benchServer } from './server.ts';
import { benchSpace } from './space.ts';
import { benchUnchanged } from './unchanged.ts';
import { benchReaders } from './readers.ts';

const NAMES = [
  'items',
  'files',
  'server',
  'readers',
  'space',
  'idle',
  'busy',
  'python',
  'resume',
  'pipeline',
  'open',
  'done',
  'unchanged',
  'group',
  'iterate',
  'mpi',
  'operations',
  'renewal',
] as const;
const SCHEMA = 'flockstep-bench-v2';

const pathOf = (name: string): string => fileURLToPath(new URL(`../../${name}`, import.meta.url));
const RECORD = pathOf('docs/benchmarks.json');
/** The script that generates the docs and the README's figures from the saved results. */
const GENERATE = pathOf('test/tools/docs/generate.mjs');

const formatted = async (text: string): Promise<string> =>
  format(text, { ...(await resolveConfig(RECORD)), parser: 'markdown' });

/** Rounds to four significant digits, which already exceeds the precision of a measurement. */
const jsonOf = (record: BenchRecord): string => {
  const short = (_: string, value: unknown): unknown =>
    typeof value === 'number' ? Number(value.toPrecision(4)) : value;
  return `${JSON.stringify(record, short, 2)}\n`;
};

const keep = (anew: BenchRecord): void => {
  const before = existsSync(RECORD) ? (JSON.parse(readFileSync(RECORD, 'utf8')) as object) : {};
  writeFileSync(RECORD, jsonOf({ ...before, ...anew }));
  execFileSync(process.execPath, [GENERATE], { stdio: 'inherit' });
};

const refuse = (message: string): never => {
  process.stderr.write(`bench: ${message}\n`);
  process.exit(2);
};

const readArguments = () => {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        short: { type: 'boolean', default: false },
        only: { type: 'string', multiple: true, default: [] },
        json: { type: 'string' },
        beside: { type: 'string' },
        job: { type: 'string' },
        doc: { type: 'boolean', default: false },
      },
    });
  } catch (error) {
    return refuse((error as Error).message);
  }
};

const { values, positionals } = readArguments();
// `--only items idle` is the same as `--only items --only idle`.
const names = [...values.only, ...positionals];
if (positionals.length > 0 && values.only.length === 0) refuse(`what is ${positionals.join(' ')}?`);
for (const name of names)
  if (!NAMES.some((each) => each === name))
    refuse(`there is no part ${name}; there are ${NAMES.join(', ')}`);
const isWanted = (name: (typeof NAMES)[number]): boolean =>
  names.length === 0 || names.includes(name);

const other = values.beside === undefined ? null : buildIn(resolve(values.beside));
if (other?.command.every((path) => existsSync(path)) === false)
  refuse(`${values.beside} is not built`);

const where = {
  measuredOn: new Date().toISOString().slice(0, 10),
  processors: availableParallelism(),
  memoryGb: Math.round(totalmem() / 2 ** 30),
  node: process.version,
  fileSystem: mountOf(tmpdir()).type,
};
const load = loadavg()[0] ?? 0;
if (load > where.processors / 2)
  process.stderr.write(
    `bench: other programs use the processors as well (load ${load.toFixed(1)})\n`,
  );

let record: BenchRecord = { schema: SCHEMA };
/** Prints and saves one part's results immediately, so that they survive if a later part fails. */
const tell = async (part: BenchRecord, text: string): Promise<void> => {
  record = { ...record, ...part };
  process.stdout.write(`${await formatted(text)}\n`);
  if (values.json !== undefined) writeFileSync(values.json, jsonOf(record));
  if (values.doc) keep(record);
};

const tellOfOther = async (textOf: (build: Build) => Promise<string>): Promise<void> => {
  if (other === null) return;
  const text = `The same with the build in \`${values.beside}\`. ${await textOf(other)}`;
  process.stdout.write(`${await formatted(text)}\n`);
};

const options = { short: values.short, job: values.job };
if (isWanted('items')) {
  const items = { ...where, ...(await benchItems(options)) };
  await tell({ schema: SCHEMA, items }, itemsText(items));
}
if (isWanted('files')) {
  const files = { ...where, ...(await benchFiles(options)) };
  await tell({ schema: SCHEMA, files }, idleText(files));
}
if (isWanted('server')) {
  const server = { ...where, ...(await benchServer(options)) };
  await tell({ schema: SCHEMA, server }, serverText(server));
  await tellOfOther(async (build) =>
    serverText({ ...where, ...(await benchServer(options, build)) }),
  );
}
if (isWanted('readers')) {
  const readers = { ...where, ...(await benchReaders(options)) };
  await tell({ schema: SCHEMA, readers }, readersText(readers));
  await tellOfOther(async (build) =>
    readersText({ ...where, ...(await benchReaders(options, build)) }),
  );
}
if (isWanted('space')) {
  const space = { ...where, ...(await benchSpace(options)) };
  await tell({ schema: SCHEMA, space }, idleText(space));
}
if (isWanted('idle')) {
  const idle = { ...where, ...(await benchIdle(options)) };
  await tell({ schema: SCHEMA, idle }, idleText(idle));
}
if (isWanted('busy')) {
  const busy = { ...where, ...(await benchBusy(options)) };
  await tell({ schema: SCHEMA, busy }, busyText(busy));
}
if (isWanted('python')) {
  const python = { ...where, ...benchPython(options) };
  await tell({ schema: SCHEMA, python }, pythonText(python));
}
if (isWanted('resume')) {
  const resume = { ...where, ...(await benchResume(options)) };
  await tell({ schema: SCHEMA, resume }, idleText(resume));
  await tellOfOther(async (build) =>
    idleText({ ...where, ...(await benchResume(options, build)) }),
  );
}
if (isWanted('pipeline')) {
  const pipeline = { ...where, ...benchPipeline(options) };
  await tell({ schema: SCHEMA, pipeline }, pipelineText(pipeline));
}
for (const kind of (['open', 'done'] as const).filter(isWanted)) {
  const part = { ...where, ...(await benchLarge(kind, options)) };
  await tell({ schema: SCHEMA, [kind]: part }, largeText(part));
}
if (isWanted('done'))
  await tellOfOther(async (build) =>
    largeText({ ...where, ...(await benchListings(options, build)) }),
  );
if (isWanted('unchanged')) {
  const unchanged = { ...where, ...(await benchUnchanged(options)) };
  await tell({ schema: SCHEMA, unchanged }, unchangedText(unchanged));
  await tellOfOther(async (build) =>
    unchangedText({ ...where, ...(await benchUnchanged(options, build)) }),
  );
}
if (isWanted('group')) {
  const group = { ...where, ...(await benchGroup(options)) };
  await tell({ schema: SCHEMA, group }, groupText(group));
  await tellOfOther(async (build) =>
    groupText({ ...where, ...(await benchGroup(options, build)) }),
  );
}
if (isWanted('iterate')) {
  const iterate = { ...where, ...(await benchIterate(options)) };
  await tell({ schema: SCHEMA, iterate }, iterateText(iterate));
}
if (isWanted('mpi')) {
  const mpi = { ...where, ...(await benchMpi(options)) };
  await tell({ schema: SCHEMA, mpi }, mpiText(mpi));
}
if (isWanted('operations')) {
  const operations = { ...where, fileSystem: 'NFS 4.2', ...(await benchOperations()) };
  await tell({ schema: SCHEMA, operations }, operationsText(operations));
}
if (isWanted('renewal')) {
  const renewal = { ...where, ...(await benchRenewal(options)) };
  await tell({ schema: SCHEMA, renewal }, renewalText(renewal));
}
