/**
 * Checks what a user gets after a crash. The job is resumed from the surviving files with the same
 * command line. Its results, the output of `verify` and `status`, and the executions that the
 * commands logged are then compared with what flockstep had reported before the crash.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { readResults } from 'flockstep';
import { messageOf } from '../../../src/base/errors/errors.ts';
import { repair } from './damage.ts';
import { writeTree, type Tree } from './disk.ts';
import { endingOf, failedOf, filesOf, hasTables, itemsOf, layOut, type Job } from './jobs.ts';
import { runProgram } from './record.ts';
import { sha256 } from '../fs.ts';
import { command } from '../command.ts';

/** The state at the moment of a crash. */
export interface Crash {
  readonly left: Tree;
  /** The content of the file `ran`, which has one line per execution so far. */
  readonly ran: string;
  readonly reported: Reported;
}

export interface Reported {
  /** The items that were individually reported as done. */
  readonly items: ReadonlySet<string>;
  /** The visible results, keyed by path. */
  readonly results: ReadonlyMap<string, Buffer>;
  /** The number of finished items, according to the progress counters. */
  readonly count: number;
  /** Whether the job had reported that it was finished. */
  readonly isOver: boolean;
}

/** The fields of a result record that these checks use. See docs/reference/file-formats.md. */
export interface Shown {
  readonly item: string;
  readonly token: number;
  readonly name: string | null;
  /** The digest covers the complete standard output. */
  readonly stdout: { readonly sha256: string; readonly file?: { readonly sha256: string } };
  readonly files: readonly { readonly name: string; readonly sha256: string }[];
}

/** Parses a result record. Returns null if it is invalid or incomplete. */
export const shownIn = (bytes: Buffer): Shown | null => {
  try {
    return JSON.parse(bytes.toString()) as Shown;
  } catch {
    return null;
  }
};

/**
 * Strips the directory, because an output file that became an item may be reported under its
 * original path.
 */
export const labelOf = (name: string | null): string => (name ?? '').replace(/^.*\//, '');

const RESUME_MS = 90_000;

const linesIn = (text: string): string[] => text.split('\n').slice(0, -1);

/**
 * Extracts the results from pairs of path and content. A result is either a JSON file or, in a
 * results table, the complete line with the highest token for its item.
 */
export const resultsAmong = (files: Iterable<readonly [string, Buffer]>): Map<string, Buffer> => {
  const results = new Map<string, Buffer>();
  const tokens = new Map<string, number>();
  for (const [path, bytes] of files) {
    if (path.endsWith('.json')) results.set(path, bytes);
    if (!path.endsWith('.jsonl')) continue;
    for (const line of linesIn(bytes.toString()).map((text) => Buffer.from(text))) {
      const shown = shownIn(line);
      if (shown === null || shown.token <= (tokens.get(shown.item) ?? 0)) continue;
      tokens.set(shown.item, shown.token);
      results.set(`the line of ${shown.item}`, line);
    }
  }
  return results;
};

export const resultsBelow = (directory: string, folder = 'results'): Map<string, Buffer> => {
  const root = join(directory, 'out', folder);
  if (!existsSync(root)) return new Map();
  const paths = readdirSync(root, { recursive: true, encoding: 'utf8' });
  return resultsAmong(
    paths
      .filter((path) => /\.jsonl?$/.test(path))
      .map((path) => [`out/${folder}/${path}`, readFileSync(join(root, path))]),
  );
};

/**
 * Reports the stored files that a record references but that are missing or do not match their
 * digest.
 */
const wrongContents = (directory: string, { name, stdout, files }: Shown): string[] =>
  [...files, ...(stdout.file === undefined ? [] : [stdout.file])].flatMap(({ sha256: id }) => {
    const path = join(directory, 'out/files', id.slice(0, 2), id);
    const isWhole = existsSync(path) && sha256(readFileSync(path)) === id;
    return isWhole ? [] : [`${labelOf(name)} names a content that is not whole`];
  });

const wrongRecords = (job: Job, directory: string, status: 'done' | 'failed'): string[] => {
  const faults: string[] = [];
  const seen = new Map<string, number>();
  const folder = status === 'done' ? 'results' : 'failures';
  for (const [path, bytes] of resultsBelow(directory, folder)) {
    const shown = shownIn(bytes);
    if (shown === null) {
      faults.push(`${path} is no result: ${bytes.length} bytes`);
      continue;
    }
    const label = labelOf(shown.name);
    const ending = endingOf(label, job.word);
    // A table retains the lines of earlier runs. `wrongReadings` checks that readers ignore them.
    if (hasTables(job) && ending.status !== status) continue;
    seen.set(label, (seen.get(label) ?? 0) + 1);
    if (shown.stdout.sha256 !== sha256(ending.output)) faults.push(`${label} has another output`);
    const names = shown.files.map(({ name }) => name).toSorted();
    if (names.join() !== filesOf(label).join())
      faults.push(`${label} has the files ${names.join()}`);
    faults.push(...wrongContents(directory, shown));
  }
  for (const label of itemsOf(job)) {
    const ending = endingOf(label, job.word);
    if (hasTables(job) && ending.output === '') continue;
    const wanted = ending.status === status && ending.output !== '' ? 1 : 0;
    const count = seen.get(label) ?? 0;
    if (count !== wanted) faults.push(`${label} has ${count} ${folder} instead of ${wanted}`);
  }
  return faults;
};

const readingsOf = async (output: string): Promise<string[]> => {
  const read: string[] = [];
  for await (const { name, status, stdoutBytes } of readResults({ output }))
    read.push(`${labelOf(name)} ${status} ${stdoutBytes}`);
  return read.toSorted();
};

/**
 * Checks `readResults`. With the ledger, it must list every item. Without the ledger, it may omit
 * items that printed nothing.
 */
const wrongReadings = async (job: Job, output: string): Promise<string[]> => {
  const expected = itemsOf(job)
    .map((label) => ({ label, ...endingOf(label, job.word) }))
    .map(({ label, status, output: text }) => `${label} ${status} ${text.length}`)
    .toSorted();
  const read = await readingsOf(output);
  if (read.join() !== expected.join()) return [`readResults gives ${read.join()}`];
  const [ledger, aside] = [join(output, '.flockstep'), join(output, '../aside')];
  renameSync(ledger, aside);
  const alone = await readingsOf(output).finally(() => renameSync(aside, ledger));
  return [
    ...alone.filter((each) => !expected.includes(each)).map((each) => `gives ${each}`),
    ...expected
      .filter((each) => !each.endsWith(' 0') && !alone.includes(each))
      .map((each) => `lacks ${each}`),
  ].map((fault) => `without .flockstep readResults ${fault}`);
};

const LINES_REPORTED = 4;

/** The last few lines of standard error, excluding the progress line. */
export const lastOf = (stderr: string): string =>
  stderr
    .replaceAll('\u001b[K', '')
    .split(/[\r\n]+/)
    .filter((line) => line !== '' && !line.startsWith('['))
    .slice(-LINES_REPORTED)
    .join(' | ');

const wrongStatus = (job: Job, stdout: string, stderr: string): string[] => {
  const items = itemsOf(job).length;
  const found = /"items":(\{[^}]*\})/.exec(stdout)?.[1] ?? stderr.trim();
  const failed = failedOf(job).length;
  const isRight =
    found.includes(`"items":${items},`) && found.includes(`"done":${items - failed},`);
  const isOver =
    failed > 0 ? found.includes(`"failed":${failed}`) : stdout.includes('"state":"done"');
  return isRight && isOver ? [] : [`status tells ${found}`];
};

const wrongPromises = (
  job: Job,
  { reported, ran }: Pick<Crash, 'reported' | 'ran'>,
  after: { readonly ran: readonly string[]; readonly results: ReadonlyMap<string, Buffer> },
): string[] => {
  const again = new Set(after.ran);
  const faults = [...reported.items]
    .filter((label) => again.has(label))
    .map((label) => `${label} was told as done and was run again`);
  for (const [path, bytes] of reported.results) {
    const label = labelOf(shownIn(bytes)?.name ?? null);
    const now = after.results.get(path);
    if (again.has(label)) faults.push(`${label} had a visible result and was run again`);
    if (now === undefined) faults.push(`${label} had a visible result that is gone`);
    else if (!now.equals(bytes)) faults.push(`${label} has another result than was visible`);
  }
  const items = itemsOf(job).length;
  if (items - again.size < reported.count)
    faults.push(
      `${reported.count} of ${items} were told as done, and then ran ${[...again].join()}`,
    );
  const everRun = new Set([...linesIn(ran), ...after.ran]);
  for (const label of itemsOf(job)) if (!everRun.has(label)) faults.push(`${label} was never run`);
  return faults;
};

/** Returns the problems found in the finished job in `directory`. */
export const faultsIn = async (
  job: Job,
  before: Pick<Crash, 'reported' | 'ran'>,
  directory: string,
): Promise<string[]> => {
  const output = join(directory, 'out');
  const dir = join(output, '.flockstep');
  const ran = linesIn(readFileSync(join(directory, 'ran'), 'utf8').slice(before.ran.length));
  const results = resultsBelow(directory);
  const verify = () => command(['verify', dir, '--output', output]);
  const damage = await repair(directory, verify);
  const verified = await verify();
  const status = await command(['status', dir, '--json']);
  return [
    ...wrongPromises(job, before, { ran, results }),
    ...damage,
    ...wrongRecords(job, directory, 'done'),
    ...wrongRecords(job, directory, 'failed'),
    ...(await wrongReadings(job, output)),
    ...(verified.status === 0 ? [] : [`verify: ${lastOf(verified.stderr)}`]),
    ...wrongStatus(job, status.stdout, status.stderr),
  ];
};

/**
 * Resumes the crashed job in `directory`, which it creates and then removes. Returns the problems
 * found, if any.
 */
export const judge = async (job: Job, crash: Crash, directory: string): Promise<string[]> => {
  mkdirSync(directory);
  try {
    layOut(job, directory);
    writeTree(crash.left, directory);
    writeFileSync(join(directory, 'ran'), crash.ran);
    // A user would not resume a job that reported it was finished, so it must already be correct.
    const early = crash.reported.isOver ? await faultsIn(job, crash, directory) : [];
    if (early.length > 0) return early.map((fault) => `over, and not resumed: ${fault}`);
    const words = job.runs.at(-1) ?? [];
    const dashes = words.indexOf('--');
    const resumed = await runProgram({
      words: [
        process.execPath,
        ...words.toSpliced(dashes < 0 ? words.length : dashes, 0, ...job.resumed),
      ],
      cwd: directory,
      timeoutMs: RESUME_MS,
    });
    return resumed.status === (failedOf(job).length > 0 ? 1 : 0)
      ? await faultsIn(job, crash, directory)
      : [`the resumed job ended with ${resumed.status}: ${lastOf(resumed.stderr)}`];
  } catch (error) {
    return [`it could not be looked at: ${messageOf(error)}`];
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
};
